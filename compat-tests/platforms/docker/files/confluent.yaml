# A team's file with ZooKeeper, two brokers, a registry, an init container and a database.
x-broker: &broker
  image: confluentinc/cp-kafka:7.6.0
  depends_on:
    zookeeper: { condition: service_healthy }
x-variables: &variables
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:32181
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INNER:PLAINTEXT,OUTER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INNER

services:
  zookeeper:
    image: confluentinc/cp-zookeeper:7.6.0
    environment: { ZOOKEEPER_CLIENT_PORT: 32181 }
    healthcheck: { test: zkServer.sh status }
  kafka:
    <<: *broker
    ports: ['127.0.0.1:19092:19092']
    volumes: ['records:/var/lib/kafka/data']
    environment:
      <<: *variables
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INNER://kafka:29092,OUTER://localhost:19092
    healthcheck: { test: 'kafka-topics --bootstrap-server localhost:29092 --list', interval: 2s, retries: 30 }
  kafka2:
    <<: *broker
    ports: ['127.0.0.1:19093:19093']
    environment:
      <<: *variables
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INNER://kafka2:29092,OUTER://localhost:19093
  registry:
    image: confluentinc/cp-schema-registry:7.6.0
    depends_on: [kafka]
    ports: ['127.0.0.1:18085:8085']
    environment:
      SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:8085
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: kafka:29092
      SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: full
    healthcheck: { test: 'curl -f http://localhost:8085/subjects' }
  topics:
    image: confluentinc/cp-kafka:7.6.0
    depends_on:
      kafka: { condition: service_healthy }
    command: >
      bash -c "cub kafka-ready -b kafka:29092 2 60 &&
      kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic orders --replication-factor 2"
  app:
    image: ${APP_IMAGE:-app}
    command: [sleep, '600']
    init: true
    depends_on:
      topics: { condition: service_completed_successfully }
      registry: { condition: service_healthy }
      postgres: { condition: service_healthy }
  postgres:
    image: postgres:15-alpine
    ports: ['127.0.0.1:15432:5432']
    volumes: ['tables:/var/lib/postgresql/data']
    environment: { POSTGRES_PASSWORD: tea }
    healthcheck: { test: 'pg_isready -h 127.0.0.1', interval: 1s, retries: 60 }
  migrate:
    image: postgres:15-alpine
    depends_on:
      postgres: { condition: service_healthy }
    command: psql postgres://postgres:tea@postgres -c 'create table if not exists orders ()'

volumes: { records: {}, tables: {} }
