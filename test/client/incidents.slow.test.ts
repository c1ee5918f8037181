/** What the commands do when logs, groups and brokers change under them. */
import { EventEmitter } from 'node:events';
import { describe, expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import {
  Client,
  committedOffsets,
  deleteRecords,
  deleteTopics,
  listOffsets,
  networkTransport,
  parseBootstrapServers,
  Producer,
  type ConsumedRecord,
  type Incident,
} from '../../src/client/index.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster, type FaultRequest, type TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { numbers, sortedValues, Stage, take } from './stage.ts';

async function onStage(started: TestBroker, use: (stage: Stage) => Promise<void>): Promise<void> {
  const transport = networkTransport(parseBootstrapServers(started.bootstrapServers), connectTcp, 'client');
  const stage = new Stage(new Client({ transport, clock: systemClock }));
  await use(stage).finally(() => stage.close());
}

async function withRecords(options: Parameters<typeof broker>[0] = {}) {
  const kafka = await broker({ topics: ['o'], ...options });
  for (const value of 'abc') await kafka.produce('o', value);
  return { kafka, ...commandsFor(kafka.bootstrapServers) };
}

const emptyFetch = (highWatermark: number) => (request: { readonly body: Readonly<Record<string, unknown>> }) => {
  const [topic] = request.body['topics'] as object[];
  const partitions = [
    { partitionIndex: 0, errorCode: 0, highWatermark, lastStableOffset: highWatermark, records: null },
  ];
  return { answer: { responses: [{ ...topic, partitions }] }, delay: 20 };
};

describe('an empty response', () => {
  const tiered = { name: 'o', config: { 'remote.storage.enable': true, 'local.retention.ms': 60_000 } };

  test.each(['', ' --idle 10ms', ' --last 9'])('from slow remote storage does not end consume%s', async (flags) => {
    const { kafka, run } = await withRecords({ remoteStorage: true, topics: [tiered] });
    await kafka.clock.advance('2 min');
    kafka.addFault({ remoteStorage: 'slow', delay: 700, times: 1 });
    expect(await run(`consume o${flags}`)).toEqual({ code: 0, out: 'a\nb\nc\n', err: '' });
  });

  test('for remote records is an error after the time limit', async () => {
    const { kafka, run } = await withRecords({ remoteStorage: true, topics: [tiered] });
    await kafka.clock.advance('2 min');
    kafka.addFault((request) => request.api === 'Fetch' && emptyFetch(3)(request));
    expect(await run('consume o --timeout 100ms')).toMatchObject({
      code: 1,
      err: expect.stringContaining('o-0: remote storage has not delivered the records at offset 0'),
    });
  });

  test('for local offsets means that compaction has left no record there', async () => {
    const { kafka, run } = await withRecords();
    kafka.addFault((request) => request.api === 'Fetch' && emptyFetch(3)(request));
    expect(await run('consume o')).toEqual({ code: 0, out: '', err: '' });
  });
});

test('after an unclean election, a consumer and a group continue where the logs diverge', async () => {
  const cluster = await startCluster({
    brokers: 3,
    config: { 'min.insync.replicas': 1, 'offsets.topic.num.partitions': 1 },
  });
  const { run } = commandsFor(cluster.bootstrapServers);
  const incidents: Incident[] = [];
  await onStage(cluster, async (stage) => {
    const configs = { 'unclean.leader.election.enable': 'true' };
    const topic = await stage.createTopic({ partitions: 1, replicationFactor: 2, configs });
    await cluster.produce(topic, '0');
    await cluster.waitForReplicas(topic);
    const [{ replicaNodes = [] } = {}] = (await stage.client.metadata([topic])).topics[0]?.partitions ?? [];
    const [leader, follower] = replicaNodes.map((id) => cluster.brokers.find(({ nodeId }) => nodeId === id));
    await run(`consume ${topic} -g g`);
    await follower?.stop();
    await cluster.produce(topic, '1', '2');
    const consumer = stage.consumer({ onIncident: (each) => incidents.push(each) });
    await take(consumer, 3);
    await run(`consume ${topic} -g g`);
    await leader?.kill();
    await follower?.restart();
    await cluster.leader(topic);
    await cluster.produce(topic, '3', '4', '5');
    expect(sortedValues(await take(consumer, 3))).toEqual([3, 4, 5]);
    const message = `${topic}-0: the log was truncated: it no longer has the records that were read at offsets 1 to 2; reading continues at offset 1`;
    expect(incidents).toEqual([{ kind: 'lost', message }]);
    expect(await run(`consume ${topic} -g g`)).toEqual({ code: 1, out: '3\n4\n5\n', err: `ottla: ${message}\n` });
  }).finally(() => cluster.stop());
});

test('records that were deleted ahead of a group or an offset are named', async () => {
  const { kafka, run } = await withRecords();
  await run('consume o -g g --max 1');
  await onStage(
    kafka,
    async ({ client }) => void (await deleteRecords(client, [{ topic: 'o', partition: 0, offset: 2 }])),
  );
  const err = 'ottla: o-0: the records at offset 1 were deleted before they were read; reading continues at offset 2\n';
  for (const flags of ['-g g', '-o 1']) expect(await run(`consume o ${flags}`)).toEqual({ code: 1, out: 'c\n', err });
  for (const flags of ['-o 0', '-n 9'])
    expect(await run(`consume o ${flags}`)).toEqual({ code: 0, out: 'c\n', err: '' });
});

test('an offset after the end is named, and fails if no partition has it', async () => {
  const { kafka, run } = await withRecords({ topics: ['o', 'empty'] });
  const err = 'ottla: --offset 4 is after the end of o-0 at 3\n';
  for (const flags of ['', ' -n 2']) expect(await run(`consume o -o 4${flags}`)).toEqual({ code: 1, out: '', err });
  expect(await run('consume o -o 3')).toEqual({ code: 0, out: '', err: '' });
  expect(await run('consume o empty -o 2')).toEqual({
    code: 0,
    out: 'c\n',
    err: '--offset 2 is after the end of empty-0 at 0.\n',
  });
  await kafka.clear();
  for (const flags of ['', ' -n 2'])
    expect(await run(`consume o -o 1${flags}`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('at offsets 1 to 2 were deleted before they were read'),
    });
});

test.each(['classic', 'consumer'] as const)(
  'a %s group reads a topic that is created again from its start',
  async (protocol) => {
    const kafka = await broker({
      config: { 'group.consumer.min.heartbeat.interval.ms': 50, 'group.consumer.heartbeat.interval.ms': 50 },
    });
    await onStage(kafka, async (stage) => {
      await stage.createTopic();
      await new Producer(stage.client).send(stage.numbered(9));
      const incidents: Incident[] = [];
      const group = { groupId: 'g', protocol, heartbeatMs: 20, commitIntervalMs: 0 };
      const consumer = stage.consumer({ group, onUnavailable: () => {}, onIncident: (each) => incidents.push(each) });
      await take(consumer, 9);
      await consumer.poll(0);
      await deleteTopics(stage.client, [stage.name]);
      await stage.createTopic();
      await new Producer(stage.client).send(stage.numbered(12, 9));
      expect(sortedValues(await take(consumer, 12))).toEqual(numbers(12, 9));
      expect(incidents).toContainEqual({ kind: 'lost', message: expect.stringContaining('deleted and created again') });
    });
  },
);

test.each(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])(
  'a consumer continues after %s for a commit',
  async (error) => {
    const kafka = await broker();
    await onStage(kafka, async (stage) => {
      await stage.createTopic({ partitions: 1 });
      const refused = kafka.addFault({ api: 'OffsetCommit', error, times: 1 });
      const consumer = stage.consumer({ group: { groupId: 'g' } });
      await refused.wait(1, { timeout: '1 min' });
      await kafka.produce(stage.name, 'a');
      consumer.processed((await take(consumer, 1))[0] as ConsumedRecord);
      await consumer.close();
      expect(await committedOffsets(stage.client, ['g'])).toMatchObject([{ offsets: [{ offset: 1 }] }]);
    });
  },
);

describe('the last commit', () => {
  test.each(['REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'])(
    'is reported after %s',
    async (error) => {
      const { kafka, run } = await withRecords();
      kafka.addFault({ api: 'OffsetCommit', error });
      expect(await run('consume o -g g')).toEqual({
        code: 1,
        out: 'a\nb\nc\n',
        err: expect.stringContaining('group g may read records again, because the commit of o-0@3 failed'),
      });
    },
  );

  test('is not overwritten by the retry of an earlier one', async () => {
    const kafka = await broker();
    await onStage(kafka, async (stage) => {
      await stage.createTopic({ partitions: 1 });
      await kafka.produce(stage.name, 'a');
      // The first commit finds no coordinator for a while, as after the death of a broker.
      let refusals = Infinity;
      const when = ({ body }: FaultRequest): boolean => JSON.stringify(body).includes('"committedOffset":0');
      const loading = kafka.addFault({
        api: 'OffsetCommit',
        error: 'COORDINATOR_LOAD_IN_PROGRESS',
        when: (request) => when(request) && refusals-- > 0,
      });
      const accepted = kafka.addFault({ api: 'OffsetCommit', when, delay: 0 });
      kafka.addFault({ api: 'LeaveGroup', answer: {} });
      const consumer = stage.consumer({ group: { groupId: 'g' } });
      await loading.wait(1, { timeout: '1 min' });
      consumer.processed((await take(consumer, 1))[0] as ConsumedRecord);
      refusals = 3;
      await consumer.close();
      await accepted.wait(1, { timeout: '1 min' });
      expect(await committedOffsets(stage.client, ['g'])).toMatchObject([{ offsets: [{ offset: 1 }] }]);
    });
  });
});

describe('a throttled client', () => {
  test('sends nothing to the broker before the throttle time is over', async () => {
    const kafka = await broker();
    const times: number[] = [];
    kafka.addFault({ api: 'Metadata', throttle: 200, when: () => times.push(systemClock.elapsed()) > 0 });
    await onStage(kafka, async ({ client }) => {
      await client.metadata([]);
      await client.metadata([]);
    });
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(200);
  });

  test('names the quota when its delivery time is over', async () => {
    const { kafka, run } = await withRecords();
    kafka.addFault({ api: 'Produce', throttle: '1 h' });
    const ran = await run('produce o -X batch.size=1 -X delivery.timeout.ms=200', { input: 'd\ne' });
    expect(ran).toMatchObject({
      code: 1,
      err: expect.stringMatching(/line 2: .*exceeded a quota.*\n.*1 record was sent/),
    });
  });
});

test.each([
  ['ApiVersions', { close: 'before' }],
  ['Metadata', { close: 'after' }],
  ['Metadata', { answer: false }],
] as const)('a command repeats its first %s after %j', async (api, effect) => {
  const { kafka, run } = await withRecords();
  kafka.addFault({ api, times: 1, ...effect });
  expect(await run('consume o --timeout 4s')).toEqual({ code: 0, out: 'a\nb\nc\n', err: '' });
});

test('a retry without idempotence is reported', async () => {
  const { kafka, run } = await withRecords();
  kafka.addFault({ api: 'Produce', close: 'after', times: 1 });
  expect(await run('produce o -X acks=1', { input: 'd' })).toMatchObject({
    code: 1,
    err: 'ottla: o-0: the records at offset 4 were sent again without idempotence, and may be in the log twice\n',
  });
});

describe('a retry without idempotence', () => {
  const TWICE = { code: 1, err: expect.stringContaining('may be in the log twice') };

  test.each([
    [{ close: 'before' }, 1, { code: 0, err: '' }],
    [{ close: 'before' }, 2, { code: 0, err: '' }],
    [{ error: 'NOT_LEADER_OR_FOLLOWER' }, 2, { code: 0, err: '' }],
    [{ close: 'after' }, 2, TWICE],
  ] as const)('after %j of request %i is reported only if the log has a copy', async (effect, call, result) => {
    const kafka = await broker({ topics: ['o'] });
    await kafka.produce('o', { value: 'earlier', timestamp: 1 });
    kafka.addFault({ api: 'Produce', call, ...effect });
    const { run } = commandsFor(kafka.bootstrapServers);
    expect(await run('produce o -X acks=1 -X batch.size=1', { input: 'd\ne\nf' })).toMatchObject(result);
    expect(await kafka.records('o')).toHaveLength(4 + result.code);
  });

  test('is reported if the first request can have arrived after it', async () => {
    const kafka = await broker({ topics: ['o'] });
    kafka.addFault({ api: 'Produce', close: 'before', times: 1 });
    await onStage(kafka, async ({ client }) => {
      const incidents: Incident[] = [];
      const producer = new Producer(client, { acks: 'leader', onIncident: (each) => incidents.push(each) });
      await producer.send([{ topic: 'o', key: null, value: Buffer.from('a') }]);
      await kafka.produce('o', 'a');
      await producer.confirm();
      expect(incidents).toMatchObject([{ kind: 'repeated' }]);
    });
  });
});

test.each<['2.8' | '3.9', number[]]>([
  ['2.8', [-3, -4, -5, -6]],
  ['3.9', [-6]],
])('Apache Kafka %s is not asked for the timestamps %j', async (as, refused) => {
  const { kafka } = await withRecords({ as });
  await onStage(kafka, async ({ client }) => {
    for (const timestamp of [-1, -2, -3, -4, -5, -6]) {
      const [listed] = await listOffsets(client, [{ topic: 'o', partition: 0 }], timestamp);
      const code = refused.includes(timestamp) ? ErrorCode.UNSUPPORTED_VERSION : undefined;
      expect([timestamp, listed?.error?.code]).toEqual([timestamp, code]);
    }
  });
});

test('consume names the partitions that other members of its group read', async () => {
  const kafka = await broker({ topics: [{ name: 'o', partitions: 2 }] });
  const { run } = commandsFor(kafka.bootstrapServers);
  const signals = new EventEmitter();
  const joined = kafka.addFault({ api: 'Heartbeat', delay: 0 });
  const other = run('consume o -g g -f -X heartbeat.interval.ms=20', {
    once: (name, then) => signals.once(name, then),
  });
  await joined.wait(1, { timeout: '1 min' });
  expect(await run('consume o -g g')).toMatchObject({
    code: 0,
    err: expect.stringMatching(/^Other members .* o-\d\.\n$/),
  });
  signals.emit('SIGINT');
  await other;
});
