# Voters without brokers, and a broker that names them all.
x-common: &common
  CLUSTER_ID: MkU3OEVBNTcwNTJENDM2Qk
  KAFKA_CONTROLLER_QUORUM_VOTERS: 2@controller2:9093,1@controller1:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_PROCESS_ROLES: controller
  KAFKA_LISTENERS: CONTROLLER://:9093
services:
  controller1:
    image: ottla
    environment: { <<: *common, KAFKA_NODE_ID: 1 }
  controller2:
    image: ottla
    environment: { <<: *common, KAFKA_NODE_ID: 2 }
  broker:
    image: ottla
    depends_on:
      controller1: { condition: service_healthy }
      controller2: { condition: service_healthy }
    environment: { <<: *common, KAFKA_NODE_ID: 4, KAFKA_PROCESS_ROLES: broker, KAFKA_LISTENERS: 'PLAINTEXT://:9092' }
