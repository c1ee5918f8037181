/** `produce` ends with 0 only if the logs still have the records that they have acknowledged. */
import { PassThrough } from 'node:stream';
import { afterEach, describe, expect, test } from '@jest/globals';
import { clientProgram } from '../../src/commands/index.ts';
import { startCluster, type TestBroker, type TestCluster } from '../../src/testing/index.ts';
import { broker } from '../kit/broker.ts';
import { commandsFor, onTerminal } from '../kit/client-command.ts';

const LOST = /^ottla: o-0: acknowledged records are lost, .* those at offsets? \d.* are missing$/m;

/** Starts `produce o`, which runs until `end`. */
function producing(kafka: TestBroker, flags = '') {
  const stdin = new PassThrough();
  const ran = onTerminal(async (terminal) => {
    const line = `produce o -b ${kafka.bootstrapServers}${flags}`;
    await clientProgram(Object.assign(terminal, { stdin })).parseAsync(line.split(' '), { from: 'user' });
  });
  return {
    async send(value: string): Promise<void> {
      stdin.write(`${value}\n`);
      await kafka.waitForRecords('o', { value }, { timeout: '1 min' });
    },
    end: () => (stdin.end(), ran),
  };
}

async function createAgain(kafka: TestBroker): Promise<void> {
  await commandsFor(kafka.bootstrapServers).json('topics delete o');
  await kafka.createTopics('o');
}

describe.each(['', ' -X acks=1'])('produce%s', (flags) => {
  test.each([
    ['stays empty', []],
    ['gets as many records from others', ['x']],
  ])('fails if its topic is created again and %s', async (_, others) => {
    const kafka = await broker({ topics: ['o'] });
    const producer = producing(kafka, flags);
    await producer.send('first');
    await createAgain(kafka);
    for (const value of others) await kafka.produce('o', { value, timestamp: 1 });
    expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
  });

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
    // The producer sends this one only after it has the acknowledgement of the last.
    await producer.send('next');
    await leader.kill();
    await follower?.restart();
    await cluster.leader('o');
    if (continues) {
      await cluster.produce('o', 'x', 'y', 'z');
      await producer.send('third');
    }
    expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(LOST) });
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
  kafka.addFault({ api, clientId: 'ottla', ...(error === undefined ? { close: 'before' } : { error }) });
  expect(await producer.end()).toMatchObject({ code: 1, err: expect.stringMatching(message) });
});
