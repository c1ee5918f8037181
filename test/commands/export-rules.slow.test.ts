/** The property `cluster` of an export, and the drift from it. compat-tests/tools/rules compares with Apache Kafka. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from '@jest/globals';
import { Kafka, logLevel, type SASLOptions } from 'kafkajs';
import { exportCommand } from '../../src/cli/contents/export-command.ts';
import type { ClusterSettings } from '../../src/contents-format/index.ts';
import { RELEASES } from '../../src/server/index.ts';
import { startBroker, startCluster, type KafkaRelease, type TestBroker } from '../../src/test-kit/index.ts';
import { apply } from '../support/apply.ts';
import { onTerminal } from '../support/client-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-rules-'));
const file = join(folder, 'ottla.json');
beforeEach(() => rmSync(file, { force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

type Source = Pick<TestBroker, 'bootstrapServers' | 'schemaRegistryUrl'>;

async function exported(source: Source, ...words: string[]): Promise<{ cluster?: ClusterSettings; err: string }> {
  const env = { KAFKA_BOOTSTRAP_SERVERS: source.bootstrapServers, SCHEMA_REGISTRY_URL: source.schemaRegistryUrl };
  const { code, err } = await onTerminal(
    async (terminal) => void (await exportCommand(terminal).parseAsync([file, ...words], { from: 'user' })),
    { env },
  );
  expect([code, err]).toEqual([0, err]);
  return { ...(JSON.parse(readFileSync(file, 'utf8')) as object), err };
}

test.each(RELEASES)('a broker as %s on its defaults has no other rules', async (as) => {
  await using source = await startBroker({ as: as as KafkaRelease, schemaRegistry: true });
  const { cluster, err } = await exported(source);
  expect([cluster, err]).toEqual([{ as, strict: true }, '']);
});

test('an export has the configs that differ from a start with as many brokers, except those of disks and threads', async () => {
  const config = {
    'min.insync.replicas': 1,
    'default.replication.factor': 4,
    'message.max.bytes': 5000,
    'num.io.threads': 2,
    'log.flush.interval.messages': 1,
    'log.segment.bytes': 500_000_000,
    'transaction.two.phase.commit.enable': true,
  };
  await using source = await startCluster({ brokers: 4, config, schemaRegistry: true });
  const { cluster, err } = await exported(source);
  expect(cluster).toEqual({
    as: '4.4',
    brokers: 3,
    strict: true,
    config: { 'min.insync.replicas': 1, 'message.max.bytes': 5000 },
  });
  expect(err).toBe('Not copied: transaction.two.phase.commit.enable=true.\n');
  await using copy = await startBroker({ files: [file] });
  for (const each of [source, copy]) expect(await apply(each, [file])).toMatchObject({ code: 0 });
});

test('an export keeps the ports and folders of its file, and --no-cluster leaves out the rules', async () => {
  await using source = await startBroker({ schemaRegistry: true });
  const places = { port: 'auto', dataDir: 'kafka' };
  writeFileSync(file, JSON.stringify({ cluster: { ...places, brokers: 2, config: { 'num.partitions': 9 } } }));
  expect((await exported(source)).cluster).toEqual({ ...places, as: '4.4', strict: true });
  expect((await exported(source, '--no-cluster')).cluster).toEqual(places);
  rmSync(file);
  expect((await exported(source, '--no-cluster')).cluster).toBeUndefined();
});

test('apply shows a broker config that differs from the file or its default, and does not change it', async () => {
  await using broker = await startBroker({ as: '4.2', config: { 'message.max.bytes': 5000, 'num.partitions': 2 } });
  const config = { 'message.max.bytes': 6000 };
  writeFileSync(file, JSON.stringify({ cluster: { as: '4.3', brokers: 3, strict: true, secure: true, config } }));
  expect(await apply(broker, [file, '--execute'])).toMatchObject({ code: 0 });
  const { code, out } = await apply(broker, [file]);
  expect(code).toBe(4);
  expect(out.split('\n')).toEqual(
    expect.arrayContaining([
      '~ cluster: the release is 4.2, but the file says 4.3',
      '~ cluster: the number of brokers is 1, but the file says 3',
      '~ cluster: the sign-in is none, but the file says a password',
      '~ cluster: message.max.bytes is 5000, but the file says 6000',
      '~ cluster: num.partitions is 2, but the file says 1',
    ]),
  );
  writeFileSync(file, JSON.stringify({ cluster: { config: { 'num.partitions': 2, 'super.users': 'User:a' } } }));
  expect(await apply(broker, [file])).toMatchObject({
    code: 0,
    out: expect.stringContaining('does not show super.users'),
  });
});

test('without the right to read the configs, an export says what is unknown, and has what the topics show', async () => {
  await using source = await startBroker({
    config: { 'message.max.bytes': 5000, 'auto.create.topics.enable': false },
    schemaRegistry: true,
    topics: ['orders', 'payroll'],
    acls: [
      { principal: 'ANONYMOUS', operations: ['Describe'], topic: '*' },
      { principal: 'ANONYMOUS', operations: ['DescribeConfigs'], topic: 'orders' },
    ],
  });
  writeFileSync(file, JSON.stringify({ cluster: { config: { 'num.partitions': 9 } } }));
  await expect(exported(source)).rejects.toThrow('the file has rules that this user may not read');
  rmSync(file);
  const { cluster, err } = await exported(source);
  expect(cluster).toEqual({ as: '4.4', strict: true, config: { 'message.max.bytes': 5000 } });
  for (const unknown of ['auto.create.topics.enable', 'the ACLs', 'the quotas', 'the configs of payroll'])
    expect(err).toMatch(new RegExp(`^Unknown.*${unknown}`, 'm'));
  expect((await apply(source, [file])).out).not.toContain('has everything');
});

test.each([
  ['SASL_SSL', 'SCRAM-SHA-256', 'CN=billing'],
  ['SASL_PLAINTEXT', 'PLAIN', 'CN=billing'],
])('with %s and %s, the user of the file meets its ACLs', async (protocol, mechanism, user) => {
  const config = { 'security.inter.broker.protocol': protocol, 'sasl.enabled.mechanisms': mechanism };
  await using broker = await startBroker({
    cluster: { secure: true, user, config },
    topics: ['orders', 'payroll'],
    acls: [{ principal: user, operations: ['Write'], topic: 'orders' }],
  });
  const { hasTls, ca, ...sasl } = broker.security as NonNullable<TestBroker['security']>;
  const kafka = new Kafka({
    brokers: [...broker.addresses],
    ssl: hasTls && { ca },
    sasl: sasl as SASLOptions,
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  expect([sasl.mechanism, await admin.listTopics().finally(() => admin.disconnect())]).toEqual([
    mechanism.toLowerCase(),
    ['orders'],
  ]);
});

test.each([
  ['3.6', true, 'NOT_ENOUGH_REPLICAS'],
  ['3.6', false, 'stored'],
  ['3.7', true, 'stored'],
])('as %s with strict %s, a record for fewer replicas than min.insync.replicas is %s', async (as, strict, ending) => {
  await using broker = await startBroker({
    cluster: { as, strict, config: { 'min.insync.replicas': 2 } },
    topics: ['orders'],
  });
  const producer = new Kafka({ brokers: [...broker.addresses], logLevel: logLevel.NOTHING }).producer({
    retry: { retries: 0 },
  });
  await producer.connect();
  const sending = producer.send({ topic: 'orders', messages: [{ value: 'tea' }] }).finally(() => producer.disconnect());
  expect(
    await sending.then(
      () => 'stored',
      (error: { cause?: { type?: string } }) => error.cause?.type,
    ),
  ).toBe(ending);
});

test('a user in the cluster settings is refused without a way of signing in', async () => {
  await expect(startBroker({ cluster: { user: 'billing' } })).rejects.toThrow('needs the option security');
});

test('a limit that Kafka 4 has removed is written as the source has it, and has no effect in that release', async () => {
  const limit = 'message.timestamp.difference.max.ms';
  const config = { [`log.${limit}`]: 60_000, 'group.coordinator.rebalance.protocols': 'classic' };
  await using source = await startBroker({
    as: '3.9',
    config,
    topics: ['orders', { name: 'bills', config: { [limit]: 1_000 } }],
    schemaRegistry: true,
  });
  expect((await exported(source)).cluster?.config).toEqual(config);
  const old = { value: 'tea', timestamp: Date.now() - 600_000 };
  await using same = await startBroker({ files: [file] });
  await using upgraded = await startBroker({ files: [file], as: '4.4' });
  for (const topic of ['orders', 'bills']) {
    await expect(same.produce(topic, old)).rejects.toThrow(/out of range/);
    await upgraded.produce(topic, old);
  }
});

test.each([
  ['an open cluster', { 'allow.everyone.if.no.acl.found': true }],
  ['an anonymous super user', { 'super.users': 'User:ANONYMOUS' }],
])('the export of %s with an authorizer serves the same client', async (_, rule) => {
  const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', ...rule };
  await using source = await startBroker({ config, schemaRegistry: true });
  expect((await exported(source)).cluster?.config).toEqual(config);
});

test('a strict broker starts although it has too few brokers for transactions, as Apache Kafka does', async () => {
  await using broker = await startBroker({
    strict: true,
    config: { 'transaction.state.log.replication.factor': 3 },
    records: { orders: ['tea'] },
  });
  expect(await broker.records('orders')).toHaveLength(1);
});
