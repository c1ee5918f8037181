# Apache Kafka's way to name a key store and the files with its passwords. The suite writes ./secrets.
services:
  kafka:
    image: ottla
    ports: ['9093:9093']
    volumes: ['./secrets:/etc/kafka/secrets']
    environment:
      KAFKA_ADVERTISED_LISTENERS: SSL://localhost:9093
      KAFKA_INTER_BROKER_LISTENER_NAME: SSL
      KAFKA_SSL_KEYSTORE_FILENAME: broker.p12
      KAFKA_SSL_KEYSTORE_CREDENTIALS: password
      KAFKA_SSL_KEY_CREDENTIALS: password
