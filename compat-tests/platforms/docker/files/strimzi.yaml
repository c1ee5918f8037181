# A team's file with Strimzi's image, whose commands start ZooKeeper and the broker.
services:
  zookeeper:
    image: quay.io/strimzi/kafka:0.43.0-kafka-3.8.0
    command: [sh, -c, bin/zookeeper-server-start.sh config/zookeeper.properties]
  kafka:
    image: quay.io/strimzi/kafka:0.43.0-kafka-3.8.0
    command: >
      sh -c "bin/kafka-server-start.sh config/server.properties --override listeners=$${KAFKA_LISTENERS}
      --override advertised.listeners=$${KAFKA_ADVERTISED_LISTENERS} --override zookeeper.connect=zookeeper:2181"
    depends_on: [zookeeper]
    ports: ['127.0.0.1:19092:19092']
    environment:
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:19092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:19092
