/** The Kafka modules of Testcontainers, with Ottla's image. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { assertServes, STORE_PASSWORD, writeSecrets } from '../image/clients.ts';
import { install, installed } from '../../support/installed.ts';
import {
  compiledJava,
  kafkaClassPath,
  mavenJars,
  testcontainersForGo,
  testcontainersForNode,
  testcontainersForPython,
} from '../../support/toolchain.ts';
import { IMAGE, OTTLA, output, type Checks } from './engine.ts';

interface NodeContainer {
  withKraft(): NodeContainer;
  withSaslSslListener(options: object): NodeContainer;
  start(): Promise<{ getMappedPort(port: number): number; stop(): Promise<unknown> }>;
}

const home = join(repository, 'compat-tests/platforms/docker');
/** Gets the address as its last argument. */
const WRITE_AND_READ = [
  'sh',
  '-ec',
  `echo first | "${OTTLA}" produce orders -b $0 >&2; "${OTTLA}" consume orders -b $0`,
];

/** Downloads and compiles the clients. */
export async function testcontainersChecks(): Promise<Checks> {
  // Both need further images, and each client removes its container itself.
  Object.assign(process.env, { TESTCONTAINERS_RYUK_DISABLED: 'true', TESTCONTAINERS_CHECKS_DISABLE: 'true' });
  const jars = `${await mavenJars('org.testcontainers:testcontainers-kafka:2.0.5')}/*:${await kafkaClassPath()}`;
  const classPath = await compiledJava([join(home, 'Start.java')], jars);
  await install();
  const python = await testcontainersForPython();
  const go = await testcontainersForGo();
  const { folder: packages } = await testcontainersForNode();
  const require = createRequire(import.meta.url);
  const { KafkaContainer } = require(join(packages, 'node_modules/@testcontainers/kafka')) as {
    KafkaContainer: new (image: string) => NodeContainer;
  };

  const java = (kind: string) => async () =>
    assert.match(await output('java', ['-cp', classPath, 'Start', IMAGE, kind]), /\[orders\]/);
  const switched = (image: string, kind: string) => async () => {
    const flags = [`-Dottla.image=${IMAGE}`, '-cp', [classPath, installed.jar, installed.switchJar].join(':')];
    assert.match(await output('java', [...flags, 'Start', image, kind]), /\[orders\]/);
  };
  const inPython = (kind: string) => async () =>
    assert.equal(await output(python, [join(home, 'start.py'), IMAGE, kind, ...WRITE_AND_READ]), 'first');
  return {
    'Testcontainers for Java: KafkaContainer': java('apache'),
    'Testcontainers for Java: ConfluentKafkaContainer': java('confluent'),
    'Testcontainers for Java: the deprecated KafkaContainer, with ZooKeeper': java('zookeeper'),
    'ottla-switch replaces apache/kafka-native': switched('apache/kafka-native:4.0.0', 'apache'),
    'ottla-switch replaces confluentinc/cp-kafka': switched('confluentinc/cp-kafka:7.6.1', 'zookeeper'),
    'Testcontainers for Python: ZooKeeper': inPython('ZooKeeper'),
    'Testcontainers for Python: KRaft': inPython('KRaft'),
    'Testcontainers for Go': async () => assert.equal(await output(go, [IMAGE, ...WRITE_AND_READ]), 'first'),
    async 'Testcontainers for Node, with TLS and a user'({ folder }) {
      const ca = writeSecrets(join(folder, 'secrets'));
      const keystore = { content: readFileSync(join(folder, 'secrets/broker.p12')), passphrase: STORE_PASSWORD };
      const sasl = { mechanism: 'SCRAM-SHA-512', user: { name: 'app', password: 'secret' } };
      const container = await new KafkaContainer(IMAGE)
        .withKraft()
        .withSaslSslListener({ port: 9096, sasl, keystore })
        .start();
      try {
        await assertServes(container.getMappedPort(9093));
        await assertServes(container.getMappedPort(9096), {
          ssl: { ca },
          sasl: { mechanism: 'scram-sha-512', username: 'app', password: 'secret' },
        });
      } finally {
        await container.stop();
      }
    },
  };
}
