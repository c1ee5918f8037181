/** `ottla.yaml`, `init`, `restart`, free ports that stay, and the diagnosis of a detached broker. */
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { readAllContents } from '../../src/operations/contents/index.ts';
import { startBroker } from '../../src/test-kit/index.ts';
import { COMMAND } from '../support/command.ts';
import { callsTo } from '../support/console.ts';
import { composeFile, freePort, INIT_SCRIPT, TestProject } from '../support/project.ts';

const withCluster = (cluster: object, contents: object = {}): TestProject =>
  new TestProject({ 'ottla.yaml': JSON.stringify({ cluster, ...contents }), 'sub/file': '' });

const kafkaAt = (addresses: string): Kafka =>
  new Kafka({ brokers: addresses.split(','), clientId: 'shop', logLevel: logLevel.NOTHING, retry: { retries: 2 } });

async function send(addresses: string, topic: string, value: string, acks = -1): Promise<void> {
  const producer = kafkaAt(addresses).producer();
  await producer.connect();
  await producer.send({ topic, acks, messages: [{ value }] }).finally(() => producer.disconnect());
}

const urlsIn = (text: string): string[] => text.match(/localhost:\d+/g) ?? [];

describe('ottla.yaml', () => {
  test('marks the root of a project, and restart applies it again with the same data and ports', async () => {
    const cluster = { port: 'auto', config: { 'auto.create.topics.enable': false } };
    const project = withCluster(cluster, { topics: ['orders'] });
    const first = await project.output('start -d', 0, { cwd: project.path('sub') });
    expect(first).toContain(`Using ${project.path('ottla.yaml')}`);
    const { bootstrapServers, dataFolders } = await project.status();
    expect(dataFolders).toEqual([project.path('data')]);
    await send(bootstrapServers, 'orders', 'tea');
    await expect(send(bootstrapServers, 'ordres', 'tea')).rejects.toThrow('does not host this topic');

    project.write('ottla.yaml', 'cluster:\n  brokers: many\n');
    expect(await project.output('restart', 1)).toMatch(/line 2: cluster.brokers must be[^]*still runs/);
    project.write('ottla.yaml', 'topics: [{ name: new, config: { retention.ms: soon } }]');
    expect(await project.output('restart', 1)).toMatch(/retention\.ms[^]*still runs/);
    project.write('ottla.yaml', JSON.stringify({ cluster: { port: 'auto', config: { 'log.retention.hours': 1 } } }));
    expect(await project.output('restart', 2)).toMatch(
      /can delete records.* add --config log.retention.ms=3600000 once/,
    );
    await project.output('restart --config log.retention.ms=3600000');
    project.write('ottla.yaml', JSON.stringify({ cluster: { port: 'auto' } }));
    expect(urlsIn(await project.output('restart'))).toEqual(urlsIn(first));
    await send(bootstrapServers, 'ordres', 'coffee');
    expect(await project.output('consume --all-topics --value tea')).toMatch(/ orders-0@0 .* tea\n$/);
    expect(await project.output('consume --all-topics --value coffee')).toMatch(/ ordres-0@0 .* coffee\n$/);

    await project.output('stop');
    const port = Number(bootstrapServers.split(':')[1]);
    const other = createServer().listen(port, '127.0.0.1');
    await once(other, 'listening');
    const moved = await project.output('start -d').finally(() => other.close());
    expect(moved).toContain(`port ${port} of the last start is in use`);
    expect(urlsIn(moved).slice(1)).toEqual(urlsIn(first).slice(1));
  });

  test('gives ottla run its rules, but not the ports and data of the running broker; a flag wins', async () => {
    const port = await freePort();
    const project = withCluster({ port, dataDir: 'kept', as: 3.9, config: { 'num.partitions': 4 } }, { topics: ['a'] });
    const topics = ['--', process.execPath, COMMAND, 'topics', '--json'];
    const output = await project.output(['run', '--log-level=info', ...topics]);
    expect(output).toMatch(/Using .*ottla\.yaml[^]*data in memory[^]*Apache Kafka 3\.9[^]*"partitions": ?4/);
    expect([output.includes(`:${port}`), existsSync(project.path('kept'))]).toEqual([false, false]);
    expect(await project.output(['run', '-c', 'num.partitions=2', ...topics])).toMatch(/"partitions": ?2/);
    expect(await project.output(['run', '--no-project-file', ...topics])).not.toContain('partitions');
  });

  test('gives a test broker its brokers, configs and passwords', async () => {
    const project = withCluster({ brokers: 2, secure: true, port: 1, config: { 'message.max.bytes': 500 } });
    await using broker = await startBroker({ files: [project.path('ottla.yaml')], topics: ['a'] });
    expect([broker.addresses.length, broker.security?.username]).toEqual([2, expect.any(String)]);
    await expect(broker.produce('a', 'x'.repeat(600))).rejects.toThrow(/MESSAGE_TOO_LARGE|larger/);
  });

  test('does not apply its sign-in to a test that turns security off, as a hunt does', async () => {
    const config = { 'security.inter.broker.protocol': 'SASL_PLAINTEXT', 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' };
    const project = withCluster({ secure: true, user: 'billing', config }, { topics: ['a'] });
    await using broker = await startBroker({ files: [project.path('ottla.yaml')], security: false });
    await send(broker.bootstrapServers, 'a', 'tea');
    expect(await broker.records('a')).toHaveLength(1);
  });

  test.each([
    ['host: 0.0.0.0', 'the flag --host, which a file cannot set'],
    ['withServices: true', 'the flag --with-services, which a file cannot set'],
    ['data-dir: a', 'write dataDir'],
    ['config: { num.partitions: many }', "num.partitions cannot be 'many'"],
    ['as: 1.1', 'must be one of 2.8'],
  ])('is refused by its line with %s', async (line, reason) => {
    const project = new TestProject({ 'ottla.yaml': `cluster:\n  ${line}\n` });
    await expect(readAllContents([project.path('ottla.yaml')])).rejects.toThrow(
      new RegExp(`line 2: .*${RegExp.escape(reason)}`),
    );
  });

  test('keeps the super user of a secure run, which gets no variable of the running broker', async () => {
    const project = withCluster({ secure: true, acls: true, config: { 'super.users': 'User:ops' } });
    await project.output(['run', '--', process.execPath, COMMAND, 'topics', 'create', 'a']);
    const env = { OTTLA_PROJECT: 'localhost:1 /shop', KAFKA_SCHEMA_REGISTRY_URL: 'https://localhost:2' };
    const print = ['--', process.execPath, '-p', 'process.env.KAFKA_SCHEMA_REGISTRY_URL'];
    expect(await project.output(['run', '--no-project-file', ...print], 0, { env })).toMatch(/^undefined$/m);
  });

  test('keeps the settings that an export cannot read from a cluster, and the export names what it removes', async () => {
    await using source = await startBroker({ topics: ['orders'], schemaRegistry: true });
    const own = { users: { billing: '${PASSWORD:-a}' }, records: { orders: ['tea'] } };
    const project = withCluster({ port: 'auto', config: { 'super.users': 'User:ops' } }, { topics: ['old'], ...own });
    const env = { SCHEMA_REGISTRY_URL: source.schemaRegistryUrl ?? '' };
    expect(await project.output(`export ottla.yaml -b ${source.bootstrapServers}`, 0, { env })).toContain(
      'Removed from the file:\n  topics[old]\n',
    );
    expect(await readAllContents([project.path('ottla.yaml')], {})).toMatchObject([
      {
        cluster: { port: 'auto', config: { 'super.users': 'User:ops' } },
        users: { billing: 'a' },
        records: own.records,
      },
    ]);
  });

  test('with a taken port fails, and names the owner and the setting', async () => {
    const owner = withCluster({ port: 'auto' });
    await owner.output('start -d');
    const schemaRegistryPort = Number(new URL((await owner.status()).registryUrl ?? '').port);
    const second = withCluster({ port: await freePort(), schemaRegistryPort, metrics: false });
    expect(await second.output('start -d', 1)).toMatch(new RegExp(`project in ${owner.folder} has it[^]*port: auto`));
  });
});

test('init writes a file that names the compose file, and never replaces one', async () => {
  const project = new TestProject({ 'compose.yaml': composeFile(await freePort()), 'init.sh': INIT_SCRIPT });
  expect(await project.output('init')).toContain('It starts the Kafka of compose.yaml');
  await project.output('start -d --console-port 0');
  await project.output('topics create mine');
  const ofRun = await project.output(['run', '--', process.execPath, COMMAND, 'topics']);
  expect([/own on free ports[^]*\norders/.test(ofRun), ofRun.includes('mine')]).toEqual([true, false]);
  project.write('ottla.yaml', 'cluster: { compose: compose.yaml, port: auto }');
  const urls = urlsIn(await project.output('restart'));
  expect(urlsIn(await project.output('restart'))).toEqual(urls);
  expect(await project.output('topics')).toContain('mine');
  expect(await project.output('init', 1)).toContain('exists already');

  const withoutKafka = new TestProject({ 'compose.yaml': 'services: { db: { image: postgres } }' });
  expect(await withoutKafka.output('init')).toContain('has no Kafka broker');
  expect(await readAllContents([withoutKafka.path('ottla.yaml')])).toEqual([{ cluster: {}, topics: [] }]);
  expect(readFileSync(withoutKafka.path('ottla.yaml'), 'utf8')).toContain('# compose: compose.yaml');
});

test.each([
  ['--memory', 'would lose the data in memory'],
  ['-c ssl.key.password=hunter2', 'has not stored the flags'],
])('restart leaves a broker with %s running', async (flags, reason) => {
  const project = new TestProject();
  await project.output(`start -d --port 0 ${flags}`);
  expect(await project.output('restart', 1)).toContain(reason);
  expect((await project.status()).state).toBe('running');
});

test.each([{}, { brokers: 2 }])(
  'a detached broker explains groups and findings, also in the console: %j',
  async (more) => {
    const project = withCluster({ port: 'auto', ...more }, { topics: ['orders'] });
    await project.output('start -d');
    const { bootstrapServers, consoleUrl = '' } = await project.status();
    await send(bootstrapServers, 'orders', 'tea', 1);
    await project.output('consume orders --group kitchen');
    const findings = await project.output('explain findings');
    expect(findings).toContain('unsafe-acks');
    expect(findings).not.toMatch(/incomplete|this test/);
    expect(await project.output('explain')).toMatch(/shop.*\n +writes +orders \(1 record/);
    expect(await project.output('explain findings --allow unsafe-acks')).not.toContain('shop');
    expect(await project.output('explain group kitchen')).toContain('Stable');
    const { call } = callsTo(consoleUrl);
    expect(await call('findings', {})).toContainEqual(expect.objectContaining({ kind: 'unsafe-acks' }));
    await expect(call('advanceClock', { duration: '1 s' })).rejects.toThrow('without --control');
  },
);
