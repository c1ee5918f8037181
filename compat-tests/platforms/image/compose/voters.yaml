# Three voters that are brokers too, without a cluster id.
x-common: &common
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_CREATE_TOPICS: orders:3:3
services:
  kafka3:
    image: ottla
    environment: { <<: *common, KAFKA_NODE_ID: 3 }
  kafka2:
    image: ottla
    environment: { <<: *common, KAFKA_NODE_ID: 2 }
  kafka1:
    image: ottla
    environment: { <<: *common, KAFKA_NODE_ID: 1 }
