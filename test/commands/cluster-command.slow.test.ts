/** `ottla start --brokers`: a cluster on this machine, with each broker in a process of its own. */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Kafka, logLevel } from 'kafkajs';
import { endAll, ottla, ready, type Run } from '../support/command.ts';
import { until } from '../support/until.ts';

const WITHOUT_EXTRAS = ['--port', '0', '--host', '127.0.0.1', '--no-metrics', '--no-schema-registry'];

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-cluster-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

/** Resolves to the addresses of the brokers when the ready message is printed. */
async function clusterReady(run: Run): Promise<string[]> {
  for (;;) {
    const match = /Ottla is ready: \d+ brokers on (\S+), data/.exec(run.output());
    if (match?.[1] !== undefined) return match[1].split(',');
    if (run.process.exitCode !== null) throw new Error(`it did not start: ${run.output()}`);
    await new Promise((next) => setTimeout(next, 20));
  }
}

const clientOf = (brokers: string[]): Kafka =>
  new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 50, retries: 20 } });

async function values(kafka: Kafka, topic: string, count: number): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `readers-${Math.random()}` });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const found: string[] = [];
  await new Promise<void>((done) => {
    void consumer.run({
      eachMessage: async ({ message }) => {
        if (found.push(String(message.value)) === count) done();
      },
    });
  });
  await consumer.disconnect();
  return found;
}

test('a cluster names the release of --as, and the cluster id that its folder keeps', async () => {
  const start = async (id: string): Promise<Run> => {
    const flags = ['--brokers', '2', '--as', '2.8', '--data-dir', folder, ...WITHOUT_EXTRAS];
    const run = ottla(['start', ...flags], { env: { CLUSTER_ID: id } });
    await until(() => run.output().includes('The broker imitates Apache Kafka 2.8'), 'the release is named');
    return run;
  };
  const first = await start('MkU3OEVBNTcwNTJENDM2Qg');
  await endAll();
  expect(first.output()).not.toContain('keeps its cluster id');
  const second = await start('4L6g3nShT-eMCtK--X86sw');
  await until(() => second.output().includes('keeps its cluster id MkU3OEVBNTcwNTJENDM2Qg'), 'the kept id is named');
}, 120_000);

test('a killed broker is restarted on its port, and the others serve clients meanwhile', async () => {
  const run = ottla(['start', '--brokers', '3', '--data-dir', folder, ...WITHOUT_EXTRAS]);
  const addresses = await clusterReady(run);
  expect(new Set(addresses).size).toBe(3);
  const kafka = clientOf(addresses);
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ waitForLeaders: false, topics: [{ topic: 'orders', numPartitions: 1 }] });
  // The controller creates the topic a moment before the brokers receive its metadata.
  const partition = async () => {
    const found = await admin.fetchTopicMetadata({ topics: ['orders'] }).catch(() => undefined);
    return found?.topics[0]?.partitions[0];
  };
  let before = await partition();
  while (before === undefined) before = await partition();
  expect(before?.replicas).toHaveLength(3);
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'before' }] });
  const pid = Number(new RegExp(`broker ${before?.leader} .*process (\\d+)`).exec(run.output())?.[1]);
  process.kill(pid, 'SIGKILL');
  await producer.send({ topic: 'orders', messages: [{ value: 'after' }] });
  expect((await partition())?.leader).not.toBe(before?.leader);
  expect(await values(kafka, 'orders', 2)).toEqual(['before', 'after']);
  await until(async () => (await partition())?.isr.length === 3);
  expect(new Set((await admin.describeCluster()).brokers.map(({ host, port }) => `${host}:${port}`))).toEqual(
    new Set(addresses),
  );
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
});

test('the folder of a single node becomes that of the first broker', async () => {
  const single = ottla(['start', '--data-dir', folder, ...WITHOUT_EXTRAS]);
  const address = `127.0.0.1:${await ready(single)}`;
  const producer = clientOf([address]).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'from the single node' }] });
  await producer.disconnect();
  single.process.kill('SIGTERM');
  await single.ended;
  const cluster = ottla(['start', '--brokers', '2', '--data-dir', folder, ...WITHOUT_EXTRAS]);
  expect(await values(clientOf(await clusterReady(cluster)), 'orders', 1)).toEqual(['from the single node']);
  expect(cluster.output()).toContain('held the data of a single node');
});

test('if the parent process is killed, its brokers end, and the next start serves all records immediately', async () => {
  const args = ['start', '--brokers', '3', '--data-dir', folder, ...WITHOUT_EXTRAS];
  const killed = ottla(args);
  const producer = clientOf(await clusterReady(killed)).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'before' }] });
  await producer.disconnect();
  killed.process.kill('SIGKILL');
  // Standard output closes when the last broker has ended.
  await killed.ended;
  const next = ottla(args);
  expect(await values(clientOf(await clusterReady(next)), 'orders', 1)).toEqual(['before']);
  // The next start does not wait until the sessions of the killed brokers have expired.
  expect(next.output()).not.toContain('another broker with node.id');
});

test('a properties file of a single node applies, except for the configs that each node needs for itself', async () => {
  // Neither the brokers nor the controller of the cluster may use the addresses in the file.
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  let connections = 0;
  other.on('connection', (socket) => {
    connections++;
    socket.destroy();
  });
  const file = join(folder, 'server.properties');
  const lines = [
    'num.partitions=5',
    'process.roles=broker,controller',
    'broker.id=1',
    `controller.quorum.bootstrap.servers=${address}`,
    `controller.quorum.voters=1@${address}`,
    `listeners=PLAINTEXT://${address},CONTROLLER://${address}`,
    `advertised.listeners=PLAINTEXT://${address}`,
    `log.dir=${folder}/data`,
    `metadata.log.dir=${folder}/metadata`,
    `ottla.metrics.listener=${address}`,
  ];
  writeFileSync(file, lines.join('\n'));
  const run = ottla(['start', '--brokers', '2', '--properties', file, ...WITHOUT_EXTRAS]);
  const admin = clientOf(await clusterReady(run)).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'orders' }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] });
  expect(topics[0]?.partitions).toHaveLength(5);
  await admin.disconnect();
  expect(connections).toBe(0);
  expect(readdirSync(folder).sort()).toEqual(['data', 'server.properties']);
  other.close();
});

test('a suspended broker stops with the others', async () => {
  const run = ottla(['start', '--brokers', '2', '--memory', ...WITHOUT_EXTRAS]);
  await clusterReady(run);
  process.kill(Number(/broker 2 .*process (\d+)/.exec(run.output())?.[1]), 'SIGSTOP');
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
});

test.each([
  ['a config that is chosen for each broker', ['--config', 'node.id=7'], '--brokers chooses node.id for each broker'],
  ['more replicas than brokers', ['--config', 'default.replication.factor=3'], 'start it with --brokers 3'],
  ['too few ports', ['--port', '65535'], '--port 65535 is too high'],
  ['ports that overlap', ['--port', '9403'], '--metrics-port 9404 needs a port that --port takes (9403 to 9404)'],
  [
    'a control API on a port for metrics',
    ['--control', '127.0.0.1:9405'],
    '--control 9405 needs a port that --metrics-port takes',
  ],
  ['flags that contradict each other', ['--no-metrics', '--metrics-port', '1'], 'contradict each other'],
])('%s: refused in one line', async (_what, args, message) => {
  const run = ottla(['start', '--brokers', '2', '--memory', ...args]);
  expect(await run.ended).toBe(2);
  expect(run.output()).toMatch(/^ottla: .*\n$/);
  expect(run.output()).toContain(message);
});

test('the ports for metrics begin at the one in OTTLA_METRICS_LISTENER', async () => {
  const run = ottla(['start', '--brokers', '2', '--memory', '--port', '0'], {
    env: { OTTLA_METRICS_LISTENER: ':65535' },
  });
  expect(await run.ended).toBe(2);
  expect(run.output()).toContain('2 brokers need the ports up to 65536');
});

test('a port in use is refused with advice, before any broker starts', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const run = ottla(['start', '--brokers', '2', '--memory', ...WITHOUT_EXTRAS, '--port', String(port)]);
  expect(await run.ended).toBe(1);
  expect(run.output()).toMatch(
    new RegExp(`^ottla: .* cannot listen on 127.0.0.1:${port}: the port is in use.*\\n.*--port 0.*\\n$`),
  );
  other.close();
});

test.each([[[]], [['--brokers', '2']]])('a file as data folder is refused in one line (flags: %j)', async (flags) => {
  const file = join(folder, 'notes.txt');
  writeFileSync(file, 'notes');
  const run = ottla(['start', '--data-dir', file, ...flags, ...WITHOUT_EXTRAS]);
  expect(await run.ended).toBe(1);
  expect(run.output()).toBe(`ottla: ${file} is a file, not a folder: choose another path with --data-dir\n`);
});
