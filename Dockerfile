# Builds the broker, then keeps only what it needs to run. The data folder is a volume; the user is not root.
FROM node:24-alpine AS build
WORKDIR /app
COPY package.json package-lock.json tsconfig.json tsconfig.build.json ./
COPY scripts scripts
COPY src src
RUN npm ci && npm prune --omit=dev --ignore-scripts && chmod +x dist/cli/main.js

FROM node:24-alpine
LABEL org.opencontainers.image.title="ottla" org.opencontainers.image.licenses="Apache-2.0"
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY docker-entrypoint.sh /usr/local/bin/ottla
# Apache Kafka's scripts, on the path and where other Kafka images have them.
RUN for folder in /usr/bin /opt/kafka/bin /opt/bitnami/kafka/bin; do \
      mkdir -p $folder && for name in $(node dist/cli/main.js kafka-scripts); do \
        ln -s /app/dist/cli/main.js $folder/$name && ln -s $name $folder/$name.sh; \
      done; \
    done
# A new volume gets the owner and the mode of the folder on which it is mounted. Any user may write there, for `--user`. The folders
# after /data are those of other Kafka images.
RUN install -d -o node -g node -m 1777 /data /var/lib/kafka/data /tmp/kraft-combined-logs /tmp/kafka-logs /bitnami/kafka/data
USER node
WORKDIR /data
VOLUME /data
EXPOSE 8081 9092 9404
# Without other variables, clients on the host connect to localhost:9092: see docs/docker.md.
ENV OTTLA_METRICS_LISTENER=:9404 OTTLA_SCHEMA_REGISTRY_LISTENER=:8081
HEALTHCHECK --interval=5s --timeout=3s --start-period=2s \
  CMD ["node", "-e", "fetch('http://localhost:9404/health').then(({ status }) => process.exit(status < 500 ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["ottla"]
CMD ["start"]
