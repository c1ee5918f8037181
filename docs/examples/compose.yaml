# `docker compose run --rm tests` runs the tests of this project with a broker in memory.
services:
  kafka:
    build: ./ottla # a checkout of Ottla
    command: [start, --memory]
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
      KAFKA_CREATE_TOPICS: orders:3:1
      # OTTLA_AS: '3.9'
      # OTTLA_STRICT: 'true'

  tests:
    build: .
    command: [npm, test]
    environment:
      BOOTSTRAP_SERVERS: kafka:9092
    depends_on:
      kafka:
        condition: service_healthy
