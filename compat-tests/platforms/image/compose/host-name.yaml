# Bitnami's way: a listener without a host advertises the name of the container.
services:
  kafka:
    image: ottla
    hostname: broker
    volumes: ['kafka:/bitnami']
    environment:
      KAFKA_CFG_NODE_ID: 0
      KAFKA_CFG_PROCESS_ROLES: controller,broker
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: 0@kafka:9093
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CFG_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  client:
    image: ottla
    depends_on:
      kafka: { condition: service_healthy }
    command: kafka-cluster list-endpoints --bootstrap-server kafka:9092
