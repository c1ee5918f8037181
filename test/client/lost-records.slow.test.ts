/** `produce` ends with 0 only if the logs still have the records that they have acknowledged. */
import { PassThrough } from 'node:stream';
import { afterEach, describe, expect, test } from '@jest/globals';
import { nextTurn, systemClock } from '../../src/base/index.ts';
import { Client, networkTransport, parseBootstrapServers, readRanges, ReadSamples } from '../../src/client/index.ts';
import { clientProgram } from '../../src/cli/client-commands.ts';
import { connectTcp } from '../../src/adapters/network/index.ts';
import { startCluster, type ClusterBroker, type TestBroker, type TestCluster } from '../../src/test-kit/index.ts';
import { ApiVersions, Metadata } from '../../src/wire/messages/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor, onTerminal } from '../support/client-command.ts';
import { until } from '../support/until.ts';

const LOST = /^ottla: o-0: acknowledged records are lost, .* those at offsets? \d.* are missing$/m;

/** Starts `produce o`, which runs until `end`. */
function producing(kafka: TestBroker, flags = '', servers = kafka.bootstrapServers) {
  const stdin = new PassThrough();
  const ran = onTerminal(async (terminal) => {
    const line = `produce o -b ${servers}${flags}`;
    await clientProgram(Object.assign(terminal, { stdin })).parseAsync(line.split(' '), { from: 'user' });
  });
  return {
    async send(value: string): Promise<void> {
      stdin.write(`${value}\n`);
      await kafka.waitForRecords('o', { value }, { timeout: '1 min' });
    },
    end: (last?: string) => (stdin.end(last), ran),
  };
}

async function createAgain(kafka: TestBroker): Promise<void> {
  await commandsFor(kafka.bootstrapServers).json('topics delete o --execute');
  await kafka.createTopics('o');
}

const clientOf = (servers: string, clientId = 'test'): Client =>
  new Client({
    transport: networkTransport(parseBootstrapServers(servers), connectTcp, 'client'),
    clock: systemClock,
    clientId,
  });

/** A broker with the version of Metadata that Apache Kafka 2.7 has. */
async function withoutTopicIds(): Promise<TestBroker> {
  const kafka = await broker({ topics: ['o'] });
  const client = clientOf(kafka.bootstrapServers);
  const { apiKeys } = await client.toAny(ApiVersions, { clientSoftwareName: 'a', clientSoftwareVersion: '1' });
  client.close();
  const older = apiKeys.map((each) => (each.apiKey === Metadata.request.apiKey ? { ...each, maxVersion: 9 } : each));
  kafka.addFault({ api: 'ApiVersions', clientId: 'ottla', answer: { apiKeys: older } });
  return kafka;
}

describe.each(['', ' -X acks=1'])('produce%s', (flags) => {
  test.each([
    ['stays empty', [], true],
    ['gets as many records from others', ['x'], true],
    ['stays empty, without topic ids', [], false],
    ['gets as many records from others, without topic ids', ['x'], false],
  ])('fails if its topic is created again and %s', async (_, others, hasIds) => {
    const kafka = hasIds ? await broker({ topics: ['o'] }) : await withoutTopicIds();
    const producer = producing(kafka, flags);
    await producer.send('first');
    await createAgain(kafka);
    for (const value of others) await kafka.produce('o', { value, timestamp: 1 });
    expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
  });

  test('fails if its topic is created again between two records with consecutive offsets', async () => {
    const kafka = await broker({ topics: ['o'] });
    const producer = producing(kafka, flags);
    await producer.send('first');
    await createAgain(kafka);
    await kafka.produce('o', { value: 'x', timestamp: 1 });
    expect(await producer.end('second')).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
  });

  test('succeeds without topic ids, also without the right to read', async () => {
    const kafka = await withoutTopicIds();
    expect(await producing(kafka, flags).end('a')).toMatchObject({ code: 0, err: '' });
    kafka.addFault({ api: 'Fetch', clientId: 'ottla', error: 'TOPIC_AUTHORIZATION_FAILED' });
    expect(await producing(kafka, flags).end('b')).toMatchObject({ code: 0, err: '' });
  });

  test.each([
    ['older', () => 1],
    ['later', () => Date.now() + 60_000],
  ])(
    'fails without topic ids and the right to read, if its topic is created again with %s records',
    async (_, time) => {
      const kafka = await withoutTopicIds();
      kafka.addFault({ api: 'Fetch', clientId: 'ottla', error: 'TOPIC_AUTHORIZATION_FAILED' });
      const producer = producing(kafka, flags);
      await producer.send('first');
      await createAgain(kafka);
      await kafka.produce('o', { value: 'x', timestamp: time() });
      expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringContaining('offset 0 may be lost') });
    },
  );

  test('succeeds if its topic is created again before the first record', async () => {
    const kafka = await broker({ topics: ['o'] });
    const opened = kafka.addFault({
      api: 'Metadata',
      when: ({ body }) => body['allowAutoTopicCreation'] === true,
      delay: 0,
    });
    const producer = producing(kafka, flags);
    await opened.wait(1, { timeout: '1 min' });
    await createAgain(kafka);
    await producer.send('first');
    expect(await producer.end()).toMatchObject({ code: 0, err: '' });
  });
});

test('consume notices a topic that was created again, without topic ids', async () => {
  const kafka = await withoutTopicIds();
  const { run } = commandsFor(kafka.bootstrapServers);
  await kafka.produce('o', { value: 'old', timestamp: 1 });
  expect(await run('consume o')).toEqual({ code: 0, out: 'old\n', err: '' });
  let isHeld = true;
  const held = kafka.addFault({
    api: 'Fetch',
    clientId: 'ottla',
    when: ({ body }) => isHeld && JSON.stringify(body).includes('"fetchOffset":1'),
    error: 'NOT_LEADER_OR_FOLLOWER',
  });
  const consuming = run('consume o --follow --max 2');
  await held.wait(1, { timeout: '1 min' });
  await createAgain(kafka);
  await kafka.produce('o', 'missed', 'new');
  isHeld = false;
  expect(await consuming).toMatchObject({
    code: 1,
    out: 'old\nnew\n',
    err: expect.stringContaining('o-0: the log no longer has the record that was read at offset 0'),
  });
});

test('consume --follow notices it too if a signal ends it', async () => {
  const kafka = await withoutTopicIds();
  await kafka.produce('o', { value: 'old', timestamp: 1 });
  const held = kafka.addFault({
    api: 'Fetch',
    clientId: 'ottla',
    when: ({ body }) => JSON.stringify(body).includes('"fetchOffset":1'),
    error: 'NOT_LEADER_OR_FOLLOWER',
  });
  let signal = (): void => {};
  const consuming = commandsFor(kafka.bootstrapServers).run('consume o --follow', {
    once: (_, listener) => void (signal = listener),
  });
  await held.wait(1, { timeout: '1 min' });
  await createAgain(kafka);
  await kafka.produce('o', 'missed');
  signal();
  expect(await consuming).toMatchObject({ code: 1, out: 'old\n', err: expect.stringContaining('at offset 0') });
});

test('a long read finds a topic that was created again after retention has removed the first record', async () => {
  const kafka = await withoutTopicIds();
  const client = clientOf(kafka.bootstrapServers, 'ottla');
  const samples = new ReadSamples(client);
  await kafka.produce('o', { value: 'a', timestamp: 1 }, { value: 'b', timestamp: 2 });
  for await (const records of readRanges(client, [{ topic: 'o', partition: 0, offset: 0, end: 2 }]))
    samples.add(records);
  expect(await samples.confirm()).toEqual([]);
  await createAgain(kafka);
  await kafka.produce('o', 'c', 'missed');
  await commandsFor(kafka.bootstrapServers).json('topics empty o --execute --before 1');
  expect(await samples.confirm()).toMatchObject([{ message: expect.stringContaining('read at offset 1') }]);
  expect(await samples.confirm()).toEqual([]);
  client.close();
});

describe('in a cluster', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.stop());

  async function start() {
    const topics = [{ name: 'o', config: { 'unclean.leader.election.enable': true } }];
    cluster = await startCluster({ brokers: 2, config: { 'min.insync.replicas': 1 }, topics });
    const leader = await cluster.leader('o');
    const producer = producing(cluster);
    await producer.send('first');
    await cluster.waitForReplicas('o');
    return { producer, leader, follower: cluster.brokers.find((each) => each !== leader) };
  }

  test.each([
    ['after its last record', false],
    ['although its offsets only grow', true],
  ])('produce notices an unclean election %s', async (_, continues) => {
    const { producer, leader, follower } = await start();
    await follower?.stop();
    await producer.send('second');
    // A record can be read before its response is sent. Without the response, the producer would send it again.
    await until(() => cluster.requests().every(({ api, answer }) => api !== 'Produce' || answer !== undefined));
    await nextTurn(systemClock);
    await leader.kill();
    await follower?.restart();
    await cluster.leader('o');
    if (continues) {
      await cluster.produce('o', 'x', 'y', 'z');
      await producer.send('third');
    }
    expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
  });

  test('produce notices an unclean election by the offset of a record that it sends again', async () => {
    const { producer, leader, follower } = await start();
    await follower?.stop();
    await producer.send('second');
    // The producer sends the next record only after it has the acknowledgement of the last.
    const unanswered = cluster.addFault({ api: 'Produce', answer: false, times: 1 });
    const ended = producer.end('next');
    await unanswered.wait();
    await leader.kill();
    await follower?.restart();
    expect(await ended).toMatchObject({
      code: 1,
      err: expect.stringMatching(/acknowledged records are lost.*ended at offset 2, and continued at 1/),
    });
  });

  /** The producer's bootstrap server is the leader. */
  async function startAtLeader(flags = '') {
    const config = { 'min.insync.replicas': 1, 'broker.session.timeout.ms': 600_000 };
    cluster = await startCluster({ brokers: 2, config, topics: ['o'] });
    const leader = await cluster.leader('o');
    const producer = producing(cluster, flags, leader.address);
    await producer.send('first');
    return { producer, leader };
  }

  /** Makes a broker answer the commands as it does now, like one that gets no more news from the controller. */
  async function freezeMetadata({ address, nodeId }: ClusterBroker): Promise<void> {
    const client = clientOf(address);
    const answer = await client.metadata(['o']);
    client.close();
    cluster.addFault({ api: 'Metadata', clientId: 'ottla', nodeId, answer });
  }

  test('produce with acks=1 fails if no follower copies its records', async () => {
    const { producer, leader } = await startAtLeader(' -X acks=1 --timeout 1s');
    cluster.cut(leader);
    expect(await producer.end('second')).toMatchObject({
      code: 1,
      err: expect.stringMatching(/o-0: acknowledged records at offset 1 may be lost: .*have not copied them/),
    });
  });

  test('produce does not believe one broker that still has the deleted topic', async () => {
    const { producer, leader } = await startAtLeader(' --timeout 1s');
    await freezeMetadata(leader);
    await commandsFor(cluster.bootstrapServers).json('topics delete o --execute -X client.id=other');
    expect(await producer.end()).toMatchObject({
      code: 1,
      err: expect.stringMatching(/topic o: brokers \d and \d disagree whether it was deleted/),
    });
  });

  test('commands find the new leader although their broker is cut off and believes that it leads', async () => {
    const config = {
      'min.insync.replicas': 1,
      'broker.session.timeout.ms': 2_000,
      'broker.heartbeat.interval.ms': 100,
    };
    cluster = await startCluster({ brokers: 2, config, topics: ['o'] });
    const former = await cluster.leader('o');
    const producer = producing(cluster, ' -X acks=1', former.address);
    await producer.send('first');
    await commandsFor(former.address).json('groups reset g --to earliest -t o --execute');
    cluster.cut(former);
    const { address } = await cluster.leader('o');
    await commandsFor(address).run('produce o', { input: 'x\ny' });
    await commandsFor(address).json('topics create later -r 1');
    const { run, json } = commandsFor(former.address);
    expect(await run('consume o')).toEqual({ code: 0, out: 'first\nx\ny\n', err: '' });
    expect(await run('consume later')).toEqual({ code: 0, out: '', err: '' });
    expect(await json('groups reset g --to latest -t o')).toMatchObject({ offsets: [{ new: 3 }] });
    expect(await producer.end('second')).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
  });

  test('clean elections lose nothing, and the check needs no right to read', async () => {
    const { producer, leader } = await start();
    cluster.addFault({ api: 'Fetch', clientId: 'ottla', error: 'TOPIC_AUTHORIZATION_FAILED' });
    await leader.restart();
    await producer.send('second');
    await cluster.waitForReplicas('o');
    await (await cluster.leader('o')).restart();
    expect(await producer.end()).toMatchObject({ code: 0, err: '' });
  });
});

test.each([
  ['Fetch', 'TOPIC_AUTHORIZATION_FAILED', /may be lost.*no ACL allows/],
  ['Metadata', undefined, /the check that the logs still have them failed/],
])('produce fails if its check gets no answer to %s', async (api, error, message) => {
  const kafka = await broker({ topics: ['o'] });
  const producer = producing(kafka, ' --timeout 3s');
  await producer.send('first');
  await createAgain(kafka);
  await kafka.produce('o', 'x');
  kafka.addFault({ api, clientId: 'ottla', ...(error === undefined ? { close: 'before' } : { error }) });
  expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(message) });
});
