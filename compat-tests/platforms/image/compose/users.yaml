# Bitnami's users, with the older name of the authorizer.
services:
  kafka:
    image: ottla
    ports: ['39092:39092']
    environment:
      KAFKA_CFG_LISTENERS: INTERNAL://:9092,CLIENT://:39092
      KAFKA_CFG_ADVERTISED_LISTENERS: INTERNAL://kafka:9092,CLIENT://localhost:39092
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CLIENT:SASL_PLAINTEXT
      KAFKA_CFG_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CFG_AUTHORIZER_CLASS_NAME: kafka.security.authorizer.AclAuthorizer
      KAFKA_CFG_SUPER_USERS: User:alice
      KAFKA_CLIENT_USERS: alice,bob
      KAFKA_CLIENT_PASSWORDS: first,second
