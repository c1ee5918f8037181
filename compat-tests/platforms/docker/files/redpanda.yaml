# A team's file with Redpanda, which has the registry and the HTTP proxy built in.
services:
  kafka:
    image: redpandadata/redpanda:v24.2.1
    command:
      - redpanda start
      - --kafka-addr inner://0.0.0.0:29092,outer://0.0.0.0:19092
      - --advertise-kafka-addr inner://kafka:29092,outer://localhost:19092
      - --schema-registry-addr inner://0.0.0.0:8081,outer://0.0.0.0:18085
    ports: ['127.0.0.1:19092:19092', '127.0.0.1:18085:18085', '127.0.0.1:18082:8082']
    volumes: ['records:/var/lib/redpanda/data']
    healthcheck: { test: rpk cluster health }
  app:
    image: ${APP_IMAGE:-app}
    command: [sleep, '600']
    init: true
    depends_on:
      kafka: { condition: service_healthy }

volumes: { records: {} }
