/** `ottla start` keeps the configured security with every other flag, and says what is open. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { silentLogger } from '../../src/base/index.ts';
import { readClusterConfigs } from '../../src/launch/plan/cluster-configs.ts';
import { ConfigResourceType } from '../../src/metadata/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { DescribeConfigs } from '../../src/wire/messages/index.ts';
import { client } from '../support/broker.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const LOCAL = ['--host', '127.0.0.1', '--port', '0'];
const CLUSTER = ['--brokers', '2', '-c', 'min.insync.replicas=2', ...LOCAL];

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-secure-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const start = (...flags: string[]): Run =>
  ottla(['start', '--memory', '--no-metrics', '--no-schema-registry', ...flags]);
const brokersOf = async (run: Run): Promise<string[]> =>
  (await printed(run, /brokers on (\S+), data/))[1]?.split(',') ?? [];

function propertiesFile(...lines: string[]): string {
  const file = join(folder, 'server.properties');
  writeFileSync(file, lines.join('\n'));
  return file;
}

/** Resolves when all in-sync replicas have a record. */
async function produce(config: KafkaConfig, retries = 20): Promise<void> {
  const retry = { retries, initialRetryTime: 50, maxRetryTime: 500 };
  const producer = new Kafka({ ...config, logLevel: logLevel.NOTHING, connectionTimeout: 20_000, retry }).producer();
  try {
    await producer.connect();
    await producer.send({ topic: 'orders', acks: -1, messages: [{ value: 'one' }] });
  } finally {
    await producer.disconnect();
  }
}

test('--brokers with --secure and an authorizer replicates, and git ignores the keys', async () => {
  const brokers = await brokersOf(start(...CLUSTER, '--secure', folder, '-c', AUTHORIZER, 'super.users=User:admin'));
  const config = createRequire(import.meta.url)(join(folder, 'kafkajs.cjs')) as Required<KafkaConfig>;
  expect(config.brokers).toEqual(brokers);
  await produce(config);
  await expect(produce({ brokers, ssl: config.ssl }, 0)).rejects.toThrow();
  const ignored = readFileSync(join(folder, '.gitignore'), 'utf8').split('\n');
  expect(readdirSync(folder).filter((name) => !ignored.includes(`/${name}`))).toEqual([]);
});

test('--brokers keeps the listeners of a file, and its restart command works without showing a password', async () => {
  const file = propertiesFile(
    'listeners=OUTER://:9092,INNER://:9093',
    'listener.security.protocol.map=OUTER:SASL_PLAINTEXT,INNER:PLAINTEXT',
    'inter.broker.listener.name=INNER',
    'sasl.enabled.mechanisms=PLAIN',
  );
  const run = start(
    ...CLUSTER,
    '--properties',
    file,
    '-c',
    `listener.name.outer.plain.sasl.jaas.config=${PLAIN} user_alice="sésame";`,
  );
  const brokers = await brokersOf(run);
  expect(run.output()).toContain('Programs on this machine can connect to listener INNER without signing in');
  await expect(produce({ brokers }, 0)).rejects.toThrow();
  process.kill(Number(/broker 2 .*process (\d+)/.exec(run.output())?.[1]), 'SIGTERM');
  const args = (await printed(run, /start it again with: ottla ([^"\n]+)/))[1]?.split(' ') ?? [];
  expect(run.output()).not.toMatch(/sésame|password=/);
  const secrets = args[args.indexOf('--secrets') + 1] ?? '';
  expect(statSync(secrets).mode & 0o077).toBe(0);
  await printed(ottla(args), /Ottla is ready/);
  await produce({ brokers, sasl: { mechanism: 'plain', username: 'alice', password: 'sésame' } });
  await endAll();
  expect(existsSync(secrets)).toBe(false);
});

test('the restart command of --brokers keeps an authorizer from the environment, in a shell without its variables', async () => {
  const env = { KAFKA_AUTHORIZER_CLASS_NAME: AUTHORIZER.split('=')[1] ?? '' };
  const run = ottla(['start', '--memory', '--no-metrics', '--no-schema-registry', '--brokers', '1', ...LOCAL], { env });
  await printed(run, /Ottla is ready/);
  process.kill(Number(/broker 1 .*process (\d+)/.exec(run.output())?.[1]), 'SIGTERM');
  const args = (await printed(run, /start it again with: ottla ([^"\n]+)/))[1]?.split(' ') ?? [];
  const [, port] = await printed(ottla(args), /Ottla is ready on 127.0.0.1:(\d+)/);
  const wire = await client({ port: Number(port) });
  const resources = [{ resourceType: ConfigResourceType.broker, resourceName: '1', configurationKeys: null }];
  expect((await wire.request(DescribeConfigs, 4, { resources })).results).toMatchObject([
    { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED },
  ]);
});

test('--brokers passes the configs of --secrets on to its brokers', async () => {
  const secrets = propertiesFile(AUTHORIZER);
  const { forChildren } = await readClusterConfigs(
    { mode: 'server', brokers: 3, secrets, metrics: false, schemaRegistry: false },
    { logger: silentLogger, variables: process.env },
  );
  expect(forChildren.get('authorizer.class.name')).toContain('StandardAuthorizer');
});

test('--brokers opens no address that a single node would not', async () => {
  const properties = propertiesFile('listeners=SSL://:7000,PLAINTEXT://localhost:7001');
  const { firstBroker, layout } = await readClusterConfigs(
    { mode: 'server', brokers: 3, properties, metrics: true, schemaRegistry: true },
    { logger: silentLogger, variables: process.env },
  );
  expect(firstBroker.metrics.listener).toMatchObject({ host: 'localhost', port: 9404 });
  expect(firstBroker.listeners).toMatchObject([
    { name: 'SSL', host: '', port: 7000 },
    { name: 'PLAINTEXT', host: 'localhost', port: 7003 },
    { name: 'OTTLA_NODES', host: '127.0.0.1' },
  ]);
  expect(layout.configs.get('listener.security.protocol.map')).toContain(`${layout.controller.name}:SASL_PLAINTEXT`);
});

test.each([[[]], [['--brokers', '2']]])(
  '--secure is refused if no listener has security (flags: %j)',
  async (flags) => {
    const run = start(
      ...flags,
      '--secure',
      folder,
      '-c',
      'listeners=PLAINTEXT://127.0.0.1:0',
      'security.inter.broker.protocol=PLAINTEXT',
    );
    expect(await run.ended).toBe(2);
    expect(run.output()).toContain('--secure would have no effect');
  },
);

test('--secure names the listener that it protects, an open one, and the control API', async () => {
  const run = start(
    '--secure',
    folder,
    '--control',
    '127.0.0.1:0',
    '-c',
    'listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0',
  );
  await printed(run, /Clients of listener SASL_SSL need TLS and a password/);
  expect(run.output()).toContain('can connect to listener PLAINTEXT without signing in');
  expect(run.output()).toContain('The control API needs no password');
  await produce(createRequire(import.meta.url)(join(folder, 'kafkajs.cjs')) as KafkaConfig);
});
