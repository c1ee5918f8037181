/** The findings about lost and doubled records, each with a twin that must have none. */
import { describe, expect, test } from '@jest/globals';
import type { TestBroker } from '../../../src/test-kit/index.ts';
import { LeaveGroup, OffsetCommit } from '../../../src/wire/messages/index.ts';
import { batchOf, client, produceTo } from '../../support/broker.ts';
import { Clients, send } from '../../support/kafkajs-clients.ts';
import { eventually } from '../../support/until.ts';
import { broker, kindsOf } from './stage.ts';

const topics = ['orders', 'bills'];

describe('a refused record', () => {
  /** The second send fails. */
  async function after(error: string, sends: readonly (readonly [topic: string, value: string])[]) {
    const started = await broker({ topics });
    started.addFault({ api: 'Produce', call: 2, error });
    const producer = await new Clients(started, { retry: { retries: 0 } }).producer();
    for (const [topic, value] of sends) await send(producer, topic, value).catch(() => {});
    expect(await kindsOf(started)).not.toContain('warning lost-write');
    await producer.disconnect();
    return started;
  }
  const orders = (...values: string[]) => values.map((value) => ['orders', value] as const);

  test('is a lost-write when its producer has gone on and ended', async () => {
    const started = await after('NOT_LEADER_OR_FOLLOWER', orders('coffee', 'tea', 'cake'));
    await eventually(async () =>
      expect(await started.findings()).toMatchObject([
        { kind: 'lost-write', severity: 'warning', message: expect.stringContaining('1 record for orders-0') },
      ]),
    );
  });

  test.each([
    ['is sent again', 'NOT_LEADER_OR_FOLLOWER', orders('coffee', 'tea', 'cake', 'tea')],
    ['goes to another topic', 'NOT_LEADER_OR_FOLLOWER', [...orders('coffee', 'tea'), ['bills', 'tea'] as const]],
    ['is in the topic already', 'NOT_LEADER_OR_FOLLOWER', orders('tea', 'tea', 'cake')],
    ['is the last one', 'NOT_LEADER_OR_FOLLOWER', orders('coffee', 'tea')],
    ['is refused for good', 'MESSAGE_TOO_LARGE', orders('coffee', 'tea', 'cake')],
  ])('is no lost-write if it %s', async (_, error, sends) => {
    expect(await kindsOf(await after(error, sends))).not.toContain('warning lost-write');
  });
});

describe('an idempotent producer', () => {
  const write = async (started: TestBroker, value: string, producerEpoch = 0): Promise<unknown> =>
    produceTo(await client(started), 'orders', batchOf([value], { producerId: 7, producerEpoch, baseSequence: 0 }), {
      acks: -1,
    }).catch(() => {});

  test.each([
    ['tea', ['error lost-write']],
    ['coffee', []],
  ])('that sends %s with the sequence number of coffee has the findings %j', async (value, kinds) => {
    const started = await broker({ topics });
    await write(started, 'coffee');
    await write(started, value);
    expect(await kindsOf(started)).toEqual(kinds);
  });

  test.each([
    [1, [expect.stringContaining('duplicate-write')]],
    [0, []],
  ])('that repeats an unanswered batch with the epoch %d has the findings %j', async (epoch, kinds) => {
    const started = await broker({ topics });
    started.addFault({ api: 'Produce', call: 1, close: 'after' });
    await write(started, 'coffee');
    await write(started, 'coffee', epoch);
    expect(await kindsOf(started)).toEqual(kinds);
  });
});

test.each([
  ['goes on', ['error skipped-records']],
  ['repeats it from memory', []],
  ['writes its result with the next one', []],
  ['fetches its input again', []],
])(
  'a processor that aborts a transaction and %s has the findings %j',
  async (reaction, kinds) => {
    const started = await broker({ topics, records: { orders: ['coffee', 'tea', 'cake'] } });
    const clients = new Clients(started);
    const { consumer, received } = await clients.consumer(['orders'], { autoCommit: false });
    await eventually(() => expect(received).toHaveLength(3));
    const producer = await clients.producer({ transactionalId: 'billing', idempotent: true, maxInFlightRequests: 1 });
    const bill = async (values: string[], offset: number, end: 'commit' | 'abort' = 'commit'): Promise<void> => {
      const transaction = await producer.transaction();
      for (const value of values) await send(transaction, 'bills', value);
      const partitions = [{ partition: 0, offset: String(offset) }];
      await transaction.sendOffsets({ consumerGroupId: 'kitchen', topics: [{ topic: 'orders', partitions }] });
      await transaction[end]();
    };
    await bill(['coffee'], 1);
    await bill(['tea'], 2, 'abort');
    if (reaction === 'repeats it from memory') await bill(['tea, second attempt'], 2);
    if (reaction === 'fetches its input again') {
      consumer.seek({ topic: 'orders', partition: 0, offset: '1' });
      await eventually(() => expect(received).toHaveLength(5));
    }
    await bill(reaction === 'writes its result with the next one' ? ['tea', 'cake'] : ['cake'], 3);
    expect(await kindsOf(started)).toEqual(kinds);
  },
  60_000,
);

test('equal findings of clients that differ only in their number are printed once', async () => {
  const started = await broker({ topics });
  for (const clientId of ['shop-1', 'shop-2', 'kiosk']) {
    const producer = await new Clients(started, { clientId }).producer();
    await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'tea' }] });
  }
  const text = await started.assertNoFindings().then(() => '', String);
  expect([text.match(/Fix:/g)?.length, text]).toEqual([2, expect.stringContaining('2 clients: shop-1, shop-2')]);
});

test('the commit of a member whose request to leave was refused makes no finding incomplete', async () => {
  const started = await broker({ topics });
  const { consumer } = await new Clients(started).consumer(['orders']);
  const members = (await consumer.describeGroup()).members.map(({ memberId }) => ({ memberId }));
  started.addFault({ api: 'LeaveGroup', error: 'NOT_COORDINATOR', times: 1 });
  await (await client(started)).request(LeaveGroup, 3, { groupId: 'kitchen', members });
  await started.produce('orders', 'tea');
  await started.waitForZeroLag('kitchen');
  expect(await kindsOf(started)).toEqual([]);
});

test("a commit with a member id but no epoch, as Java's consumer sends after its removal, makes no finding incomplete", async () => {
  const started = await broker({ topics });
  const { consumer } = await new Clients(started).consumer(['orders']);
  const [member] = (await consumer.describeGroup()).members;
  await consumer.disconnect();
  await started.produce('orders', 'tea');
  const commit = await (
    await client(started)
  ).request(OffsetCommit, 9, {
    groupId: 'kitchen',
    memberId: member!.memberId,
    generationIdOrMemberEpoch: -1,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }],
  });
  expect(commit).toMatchObject({ topics: [{ partitions: [{ errorCode: 0 }] }] });
  expect(await kindsOf(started)).toEqual([]);
});
