/**
 * What the Kafka modules of Testcontainers do with an image: they start a shell that waits for a script, learn the published
 * port, copy the script into the container, and wait for a line of the log, the health check or ports.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertServes, STORE_PASSWORD, writeSecrets } from './clients.ts';
import { sh, type Checks } from './compose-checks.ts';
import type { Container, Network } from './containers.ts';

const CONFLUENT = '/etc/confluent/docker';
const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw';
const RUNNING = /Transitioning from RECOVERY to RUNNING/;
const STARTED = /\[KafkaServer id=\d+\] started/;

const common = {
  KAFKA_BROKER_ID: '1',
  KAFKA_LISTENERS: 'PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807',
};

type Env = typeof common & Record<string, string>;

const withKraft = (env: Env): Env => ({
  ...env,
  KAFKA_NODE_ID: '1',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_LISTENERS: `${env.KAFKA_LISTENERS},CONTROLLER://0.0.0.0:9094`,
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `${env.KAFKA_LISTENER_SECURITY_PROTOCOL_MAP},CONTROLLER:PLAINTEXT`,
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9094',
});

const withZooKeeper = (env: Env): Env => ({ ...env, KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181' });

const startZooKeeper = ['echo clientPort=2181 > zookeeper.properties', 'zookeeper-server-start zookeeper.properties &'];
const skipChecks = `echo '' > ${CONFLUENT}/ensure`;
const format = (flags: string): string[] => [
  `sed -i /KAFKA_ZOOKEEPER_CONNECT/d ${CONFLUENT}/configure`,
  `echo 'kafka-storage format --ignore-formatted -c /etc/kafka/kafka.properties ${flags}' >> ${CONFLUENT}/configure`,
];
const configureAndLaunch = [`. ${CONFLUENT}/bash-config`, `${CONFLUENT}/configure`, `${CONFLUENT}/launch`];

interface Module {
  readonly env: Env;
  readonly lines: readonly string[];
  /** Whether the module replaces the entry point of the image. */
  readonly hasEntryPoint: boolean;
  readonly shell?: 'sh';
  readonly keyStore?: Buffer;
}

async function start(network: Network, { env, lines, hasEntryPoint, shell, keyStore }: Module): Promise<Container> {
  const path = '/tmp/testcontainers_start.sh';
  const wait = ['-c', `until [ -f ${path} ]; do sleep 0.1; done; ${shell ?? ''} ${path}`];
  const program = hasEntryPoint ? { entrypoint: ['sh'], command: wait } : { command: ['sh', ...wait] };
  const container = await network.run({
    names: [],
    env,
    ...program,
    ports: [
      [0, 9093],
      [0, 9096],
    ],
  });
  const advertised = [`PLAINTEXT://localhost:${container.ports.get(9093)}`, 'BROKER://$(hostname -i):9092'];
  if (keyStore !== undefined) {
    container.copy('/etc/kafka/secrets/server.pfx', keyStore);
    advertised.push(`SECURE://localhost:${container.ports.get(9096)}`);
  }
  container.copy(
    path,
    ['#!/bin/bash', `export KAFKA_ADVERTISED_LISTENERS=${advertised.join()}`, ...lines, ''].join('\n'),
    0o755,
  );
  return container;
}

const waitsFor =
  (line: RegExp, module: Module) =>
  async (network: Network): Promise<void> => {
    const container = await start(network, module);
    await container.printed(line);
    await assertServes(container.ports.get(9093));
  };

/** The module for Node with `withSaslSslListener`. It waits for the health check; older releases wait for the ports. */
async function nodeWithSasl(network: Network, isKraft: boolean): Promise<void> {
  const ca = writeSecrets(join(network.folder, 'secrets'));
  const env = {
    ...common,
    KAFKA_LISTENERS: `SECURE://0.0.0.0:9096,${common.KAFKA_LISTENERS}`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `${common.KAFKA_LISTENER_SECURITY_PROTOCOL_MAP},SECURE:SASL_SSL`,
    KAFKA_SSL_PROTOCOL: 'TLSv1.2',
    KAFKA_SSL_KEYSTORE_LOCATION: '/etc/kafka/secrets/server.pfx',
    KAFKA_SSL_KEYSTORE_PASSWORD: STORE_PASSWORD,
    KAFKA_SSL_KEYSTORE_TYPE: 'PKCS12',
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512',
    'KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  };
  const before = isKraft
    ? format(`-t ${CLUSTER_ID} --add-scram "SCRAM-SHA-512=[name=app,password=secret]"`)
    : [skipChecks, ...startZooKeeper];
  const container = await start(network, {
    env: isKraft ? { ...withKraft(env), CLUSTER_ID } : withZooKeeper(env),
    lines: [...before, `${CONFLUENT}/run`],
    hasEntryPoint: true,
    keyStore: readFileSync(join(network.folder, 'secrets/broker.p12')),
  });
  await container.healthy();
  if (!isKraft) {
    await container.healthy(['bash', '-c', '</dev/tcp/localhost/2181']);
    const user = "--entity-type users --entity-name app --add-config 'SCRAM-SHA-512=[password=secret]'";
    await sh(container, `kafka-configs --alter --zookeeper localhost:2181 ${user}`);
  }
  const sasl = { mechanism: 'scram-sha-512', username: 'app', password: 'secret' } as const;
  await assertServes(container.ports.get(9096), { ssl: { ca }, sasl });
}

const kraft = { ...withKraft(common), CLUSTER_ID };

export const testcontainersChecks: Checks = {
  'Testcontainers for Java: KafkaContainer': waitsFor(RUNNING, {
    env: kraft,
    lines: ['/etc/kafka/docker/run'],
    hasEntryPoint: false,
  }),
  'Testcontainers for Java: ConfluentKafkaContainer': waitsFor(RUNNING, {
    env: kraft,
    lines: [`${CONFLUENT}/run`],
    hasEntryPoint: false,
  }),
  'Testcontainers for Java: the deprecated KafkaContainer, with ZooKeeper': waitsFor(STARTED, {
    env: withZooKeeper(common),
    lines: [skipChecks, ...startZooKeeper, `${CONFLUENT}/run`],
    hasEntryPoint: true,
  }),
  'Testcontainers for Node: KRaft, with TLS and a user': (network) => nodeWithSasl(network, true),
  'Testcontainers for Node: ZooKeeper, with TLS and a user': (network) => nodeWithSasl(network, false),
  'Testcontainers for Go': waitsFor(RUNNING, {
    env: { ...withKraft(common), KAFKA_REST_BOOTSTRAP_SERVERS: common.KAFKA_LISTENERS },
    lines: [...format('-t "$(kafka-storage random-uuid)"'), skipChecks, ...configureAndLaunch],
    hasEntryPoint: true,
  }),
  'Testcontainers for Python: ZooKeeper': waitsFor(STARTED, {
    env: common,
    lines: [...startZooKeeper, 'export KAFKA_ZOOKEEPER_CONNECT=localhost:2181', ...configureAndLaunch],
    hasEntryPoint: false,
    shell: 'sh',
  }),
  'Testcontainers for Python: KRaft': waitsFor(/Kafka Server started/, {
    env: kraft,
    lines: [...format(`-t ${CLUSTER_ID}`), ...configureAndLaunch],
    hasEntryPoint: false,
    shell: 'sh',
  }),
};
