apiVersion: v2
name: ottla
description: A broker for Kafka clients, as one node or as a cluster that survives any one node
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: '>=1.27.0-0'
keywords: [kafka, streaming]
