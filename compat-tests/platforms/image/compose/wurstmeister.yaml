services:
  kafka:
    image: ottla
    ports: ['29092:9092']
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_HOST_NAME: 127.0.0.1
      KAFKA_ADVERTISED_PORT: 29092
      KAFKA_CREATE_TOPICS: orders:3:1,prices:1:1:compact
      BROKER_ID_COMMAND: echo 7
