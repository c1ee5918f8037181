# docs/operating/kubernetes.md describes the common cases.

# As in Bitnami's charts, a chart that includes this one can set these for all its parts.
global:
  # Replaces image.registry.
  imageRegistry: ''
  # In addition to image.pullSecrets.
  imagePullSecrets: []
  # The first of persistence.storageClass and these two applies.
  storageClass: ''
  defaultStorageClass: ''
  compatibility:
    openshift:
      # Leaves the user and the groups of the pods to OpenShift: auto (on OpenShift), force or disabled.
      adaptSecurityContext: auto

# 1, or 3 and more. The first three nodes hold the metadata; further ones are only brokers.
replicaCount: 1

image:
  registry: ''
  repository: ottla
  # Empty for the version of the chart.
  tag: ''
  # sha256:…, which replaces the tag.
  digest: ''
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

nameOverride: ''
fullnameOverride: ''
clusterDomain: cluster.local
# For all objects. The pods get the labels too.
commonLabels: {}
commonAnnotations: {}

# Configs of all nodes, such as `log.retention.hours: 24`.
overrideConfiguration: {}
# A variable wins over overrideConfiguration.
extraEnvVars: []
# The name of a Secret with further variables, such as the credentials for S3.
extraEnvVarsSecret: ''
# For the nodes, and for the job that checks their configs before an upgrade.
extraVolumes: []
extraVolumeMounts: []

listeners:
  client:
    # PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. The listeners between the nodes and for the outside have the same.
    protocol: PLAINTEXT

tls:
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it.
  existingSecret: ''
  # Whether clients need a certificate: none, requested or required.
  sslClientAuth: none

sasl:
  # A Secret with client-passwords (one for each user, with commas), inter-broker-password and controller-password.
  existingSecret: ''
  enabledMechanisms: PLAIN
  client:
    users: [user1]

# Enforces ACLs. Needs SASL.
authorization:
  enabled: false
  # Names of users that need no ACLs.
  superUsers: []

provisioning:
  enabled: true
  # Created after each install and upgrade unless they exist: name, partitions, replicationFactor, config.
  topics: []

schemaRegistry:
  enabled: true

# Without this, the console is reachable only by `kubectl port-forward`.
console:
  enabled: false
  # The origin under which browsers reach it, such as https://kafka.example.com.
  origin: ''

# Kafka over HTTP, with the API of Confluent's REST Proxy, on port 8082 of the Service. It has the TLS and the users of the clients.
proxy:
  enabled: false

tieredStorage:
  # s3://bucket/prefix
  location: ''

# The Service through which clients find the nodes. Clients outside the cluster also need externalAccess, and use the port `external`.
service:
  # ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  # Empty for any free one.
  nodePorts:
    client: ''
    external: ''
  annotations: {}

# One Service for each node.
externalAccess:
  enabled: false
  service:
    # NodePort or LoadBalancer.
    type: NodePort
    # With NodePort: one port for each node.
    nodePorts: []
    # With NodePort: the host that clients use. Empty for the address of the pod's machine.
    domain: ''
    # With LoadBalancer: for each node, the name under which clients reach its Service.
    loadBalancerNames: []
    annotations: {}

metrics:
  serviceMonitor:
    enabled: false
    # With sign-in: a Secret with username and password of one of sasl.client.users, or for client certificates with tls.crt and tls.key.
    existingSecret: ''
    interval: 30s
    labels: {}

persistence:
  # Without it, a deleted pod loses its data.
  enabled: true
  size: 8Gi
  # Empty for the default class.
  storageClass: ''

resources:
  requests:
    cpu: 100m
    memory: 256Mi

# Created with 3 and more nodes.
pdb:
  create: true
updateStrategy:
  # RollingUpdate, or OnDelete: an upgrade replaces only the pods that you delete.
  type: RollingUpdate
# hard: never two nodes on one machine. soft: preferably not. Empty: no rule.
podAntiAffinityPreset: soft
# A podAntiAffinity in it replaces the preset.
affinity: {}
# `zone` takes broker.rack from the zone of the pod, and spreads the pods over the zones. Needs Kubernetes 1.35.
brokerRackAssignment: ''
# The time in which a stopping node hands over its partitions.
terminationGracePeriodSeconds: 120

# `enabled: false` leaves a context out.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
containerSecurityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]

serviceAccount:
  # An existing account, such as one with rights for S3.
  name: ''
priorityClassName: ''
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
