# Builds the broker, then keeps only what it needs to run. The image's scripts are in docker/. The user is not root.
FROM node:26-alpine AS build
WORKDIR /app
COPY package.json package-lock.json .npmrc tsconfig.json ./
COPY scripts scripts
COPY src src
COPY docker docker
RUN npm ci && npm prune --omit=dev --ignore-scripts && chmod +x dist/cli/main.js

FROM golang:1.27-alpine AS etcd
COPY docker/build-etcd /
RUN sh /build-etcd /out

FROM node:26-alpine
LABEL org.opencontainers.image.title="ottla" org.opencontainers.image.licenses="Apache-2.0"
RUN apk add --no-cache bash
COPY --from=build /app/package.json /app/
COPY --from=build /app/node_modules /app/node_modules
COPY --from=build /app/dist /app/dist
COPY --from=etcd /out /app/etcd
COPY LICENSE /app/
COPY docker /app/docker
RUN bash /app/docker/install
# The user `node`. Kubernetes needs the number to see that it is not root.
USER 1000
# As in Apache Kafka's image, whose users write `./opt/kafka/bin/…`. The command `ottla` runs in /data.
WORKDIR /
VOLUME /data
EXPOSE 8081 9092 9404
# Without other variables, clients on the host connect to localhost:9092: see docs/starting/docker.md.
ENV OTTLA_METRICS_LISTENER=:9404 OTTLA_SCHEMA_REGISTRY_LISTENER=:8081 OTTLA_IMAGE_STATE=/dev/shm/ottla KAFKA_HOME=/opt/kafka
ENV KAFKA_CONF_FILE=/opt/bitnami/kafka/config/server.properties
HEALTHCHECK --interval=2s --timeout=45s --retries=15 CMD ["/app/docker/bin/engine-health-check"]
ENTRYPOINT ["/app/docker/bin/entry-point"]
CMD ["start"]
