# Health checks and init containers that call Kafka's scripts, in the ways of the other images.
services:
  kafka:
    image: ottla
    ports: ['19092:19092']
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093,PLAINTEXT_HOST://:19092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,PLAINTEXT_HOST://localhost:19092
    healthcheck:
      test: ./opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server localhost:9092
  with-bash:
    image: ottla
    depends_on:
      kafka: { condition: service_healthy }
    entrypoint: [/bin/bash, -ec]
    command:
      - |
        topics=(orders)
        /opt/bitnami/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --create --topic "$${topics[0]}"
        /usr/bin/kafka-configs --bootstrap-server kafka:9092 --alter --topic orders --add-config retention.ms=60000
  with-sh:
    image: ottla
    depends_on:
      with-bash: { condition: service_completed_successfully }
    command: sh -c 'cub kafka-ready -b kafka:9092 1 20 && echo coffee | kafka-console-producer.sh --broker-list kafka:9092 --topic orders'
