# Confluent's way with ZooKeeper, and the one variable that makes the brokers a cluster.
x-common: &common
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9190,2@kafka2:9190
services:
  kafka1:
    image: ottla
    environment: { <<: *common, KAFKA_BROKER_ID: 1, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka1:29092' }
  kafka2:
    image: ottla
    environment: { <<: *common, KAFKA_BROKER_ID: 2, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka2:39092' }
  setup:
    image: ottla
    depends_on:
      kafka1: { condition: service_healthy }
      kafka2: { condition: service_healthy }
    command:
      - sh
      - -ec
      - |
        cub zk-ready zookeeper:2181 60
        kafka-topics --zookeeper zookeeper:2181 --create --topic orders --replication-factor 2
