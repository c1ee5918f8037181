/** One suite for one broker and for three, in code and over HTTP. Each wait is also seen to fail. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker, type TestBrokerOptions } from '../../src/test-kit/index.ts';
import { inCode, overHttp, type Controls } from '../support/controls.ts';
import { Clients, PATIENT, send } from '../support/kafkajs-clients.ts';

const NOW = { timeout: 0 } as const;

const OPTIONS: TestBrokerOptions = {
  topics: ['orders', 'payments', { name: 'prices', config: { 'cleanup.policy': 'compact' } }],
  schemas: { 'bills-value': { schema: { type: 'record', name: 'Bill', fields: [{ name: 'id', type: 'long' }] } } },
  records: { orders: ['tea'] },
  // No broker loses its session, neither on a busy machine nor in the time of a test.
  config: { 'broker.session.timeout.ms': 600_000 },
  logger: { ...silentLogger },
};

async function expectFalse(wait: Promise<unknown>, reason: string): Promise<void> {
  await expect(wait).rejects.toMatchObject({ name: 'WaitTimeoutError', message: expect.stringContaining(reason) });
}

describe.each([
  ['one broker in code', startBroker, inCode],
  ['one broker over HTTP', startBroker, overHttp],
  ['three brokers in code', startCluster, inCode],
  ['three brokers over HTTP', startCluster, overHttp],
])('%s', (_, start, controlsOf) => {
  let running: TestBroker;
  let kafka: Controls;
  let clients: Clients;

  beforeAll(async () => {
    running = await start(OPTIONS);
    kafka = controlsOf(running);
    clients = new Clients(running);
  });
  beforeEach(() => kafka.reset());
  afterAll(() => running.stop());

  const values = async (topic = 'orders'): Promise<unknown[]> => (await kafka.records(topic)).map(({ value }) => value);

  test('waits for topics, and for records by count and order', async () => {
    await expectFalse(kafka.waitForTopic('menus', NOW), 'topic menus does not exist');
    await kafka.createTopics('menus');
    await kafka.waitForTopic('menus', NOW);
    await kafka.produce('orders', { key: 7, value: { drink: 'cola' } }, 'tea');
    expect(await kafka.waitForRecords('orders', { key: 7, value: { drink: 'cola' } }, NOW)).toHaveLength(1);
    await expectFalse(kafka.waitForRecords('orders', { value: { drink: 'cole' } }, NOW), 'value.drink is "cola"');
    await expectFalse(kafka.waitForRecords('orders', 'tea', { count: 3, ...NOW }), 'has 2 of 3 records');
    await expectFalse(kafka.waitForRecords('orders', ['tea', 'tea', { key: 7 }], NOW), 'match 3 of 3');
    await expect(kafka.waitForRecords('orders', 'tea', { exact: true })).rejects.toMatchObject({
      name: 'TooManyRecordsError',
    });
  });

  test('matches bytes, repeated headers and records with a schema', async () => {
    const binary = { valueBytes: '/wAB', headers: [['hop', 'a'] as const, ['hop', 'b'] as const] };
    await kafka.produce('bills', binary, { value: { id: 7 }, schema: true });
    await kafka.waitForRecords('bills', [binary, { value: { id: 7 } }], NOW);
    await expectFalse(kafka.waitForRecords('bills', { valueBytes: '/wAC' }, NOW), 'has 0 of 1');
    await expectFalse(kafka.waitForRecords('bills', { headers: binary.headers.toReversed() }, NOW), 'has 0 of 1');
    await expectFalse(kafka.waitForRecords('bills', { value: { id: 8 } }, NOW), 'value.id is 7');
  });

  test('waits for the members of a group, and for all topics to which they subscribe', async () => {
    await expectFalse(kafka.waitForGroup('kitchen', { members: 0, ...NOW }), 'does not exist');
    const { consumer } = await clients.consumer(['orders', 'payments']);
    expect(await kafka.waitForGroup('kitchen', PATIENT)).toHaveLength(1);
    await expectFalse(kafka.waitForGroup('kitchen', { members: 2, ...NOW }), 'is Stable with 1');
    await expectFalse(kafka.waitForGroup('kitchen', { members: 0, ...NOW }), 'is Stable with 1');
    await kafka.waitForZeroLag('kitchen', PATIENT);
    await consumer.disconnect();
    await kafka.waitForGroup('kitchen', { members: 0, ...PATIENT });
    await kafka.produce('payments', 'unread');
    await expectFalse(kafka.waitForZeroLag('kitchen', NOW), '1 in payments-0');
    expect(await kafka.explain('kitchen')).toContain('Empty → PreparingRebalance');
  });

  test('waits for the end of a transaction, and not for one from before clear', async () => {
    const transaction = await (await clients.producer({ transactionalId: 'till' })).transaction();
    await send(transaction, 'payments', '3');
    await expectFalse(kafka.waitForTransaction('till', NOW), 'Ongoing');
    expect(await values('payments')).toEqual([]);
    await transaction.commit();
    expect(await kafka.waitForTransaction('till', PATIENT)).toBe('committed');
    await kafka.clear();
    await expectFalse(kafka.waitForTransaction('till', NOW), 'none has begun since clear()');
  });

  test('clear keeps a consumer and a producer working, and removes faults and requests', async () => {
    const [{ received }, producer] = [await clients.consumer(['orders']), await clients.producer({ idempotent: true })];
    await send(producer, 'orders', 'cake');
    await kafka.waitForZeroLag('kitchen', PATIENT);
    await kafka.addFault({ api: 'Produce', error: 'INVALID_RECORD' });
    await kafka.clear();
    expect(await kafka.requests()).not.toContainEqual(expect.objectContaining({ api: 'Produce' }));
    await send(producer, 'orders', 'pie');
    await kafka.waitForZeroLag('kitchen', PATIENT);
    expect(received).toEqual(['tea', 'cake', 'pie']);
    expect(await kafka.records('orders')).toMatchObject([{ offset: 2, value: 'pie' }]);
  });

  test('a producer after a reset gets another id than one from before', async () => {
    const before = await clients.producer({ idempotent: true });
    await kafka.reset();
    await send(await clients.producer({ idempotent: true }), 'orders', 'new');
    await send(before, 'orders', 'old');
    expect(await values()).toEqual(['tea', 'new', 'old']);
  });

  test('a fault changes the requests of clients, which are recorded', async () => {
    const wait = await kafka.addFault({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
    await expectFalse(wait(1, NOW), 'has changed 0 requests');
    await send(await clients.producer(), 'orders', 'cake');
    await wait(1, NOW);
    expect(await values()).toEqual(['tea', 'cake']);
    expect((await kafka.requests()).slice(-20)).toContainEqual(expect.objectContaining({ api: 'Produce' }));
  });

  test('an advance compacts and deletes, and a snapshot brings the records back', async () => {
    await kafka.produce('prices', { key: 'tea', value: '2' }, { key: 'tea', value: '3' });
    const snapshot = await kafka.snapshot();
    await kafka.advance('30 days');
    expect([await values('prices'), await values()]).toEqual([['3'], []]);
    await kafka.restore(snapshot);
    expect([await values('prices'), await values()]).toEqual([['2', '3'], ['tea']]);
  });

  test('a wait on a failed disk ends without a verdict, and clear repairs the disk', async () => {
    await kafka.addFault({ disk: 'read', topic: 'orders' });
    await expect(kafka.waitForRecords('orders', 'tea', NOW)).rejects.toMatchObject({
      name: 'Error',
      message: expect.stringContaining('after 0 ms: the condition cannot be checked'),
    });
    await kafka.clear();
    await kafka.produce('orders', 'cake');
    expect(await values()).toEqual(['cake']);
  });
});
