import assert from 'node:assert/strict';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import { row, type Row } from './row.ts';
import { like, type Stage } from './stage.ts';
import { InitProducerId, OffsetFetch } from '../../src/wire/messages/index.ts';

const READ_COMMITTED = 1;

async function producer(
  stage: Stage,
  protocol: 'v1' | 'v2' = 'v2',
  name = stage.name('txn'),
): Promise<TransactionalClient> {
  const made = new TransactionalClient(await stage.connect(), name, protocol);
  assert.equal(await made.init(), 0);
  return made;
}

/** Waits until the last stable offset reaches `offset`. */
async function isStable(stage: Stage, topic: { name: string; topicId: string }, offset: number): Promise<void> {
  await until(async () => {
    const { lastStableOffset } = await stage.fetch(topic, 0, { isolationLevel: READ_COMMITTED });
    return lastStableOffset === offset;
  }, `${topic.name} is stable up to ${offset}`);
}

export const transactions: readonly Row[] = [
  row('C-35', 'a transaction marker takes exactly one offset', async (stage) => {
    const topic = await stage.topic();
    const writer = await producer(stage);
    assert.equal((await writer.send(topic.name, ['a', 'b'])).baseOffset, 0);
    assert.equal(await writer.end(false), 0);
    await isStable(stage, topic, 3);
    assert.equal((await writer.send(topic.name, ['c'])).baseOffset, 3);
    assert.equal(await writer.end(true), 0);
    await isStable(stage, topic, 5);
    assert.deepEqual((await stage.offset(topic, -1))[0], 5);
  }),
  row('C-36', 'a read_committed fetch ends at the oldest open transaction, and lists aborted ones', async (stage) => {
    const topic = await stage.topic();
    const [first, second] = [await producer(stage), await producer(stage)];
    await first.send(topic.name, ['a']);
    await second.send(topic.name, ['b']);
    assert.equal(await second.end(false), 0);
    const open = await stage.fetch(topic, 0, { isolationLevel: READ_COMMITTED });
    like(open, { lastStableOffset: 0, abortedTransactions: [] });
    assert.equal(open.records?.length, 0);
    assert.equal(await first.end(false), 0);
    await isStable(stage, topic, 4);
    const decided = await stage.fetch(topic, 0, { isolationLevel: READ_COMMITTED });
    const byOffset = [...(decided.abortedTransactions ?? [])].sort((a, b) => a.firstOffset - b.firstOffset);
    assert.deepEqual(byOffset, [
      { producerId: first.producerId, firstOffset: 0 },
      { producerId: second.producerId, firstOffset: 1 },
    ]);
    assert.equal((await stage.fetch(topic, 0, { isolationLevel: 0 })).abortedTransactions, null);
  }),
  row(
    'C-37',
    'OffsetFetch with requireStable returns UNSTABLE_OFFSET_COMMIT while a transaction has pending offsets',
    async (stage) => {
      const topic = await stage.topic();
      const groupId = stage.name('group');
      await stage.coordinated(groupId);
      const writer = await producer(stage);
      assert.equal(await writer.commitOffset(groupId, topic.name, 7), 0);
      const fetchOffsets = async (requireStable: boolean) => {
        const topics = [{ name: topic.name, partitionIndexes: [0] }];
        const { groups } = await stage.request(OffsetFetch, 8, { groups: [{ groupId, topics }], requireStable });
        return groups[0]?.topics[0]?.partitions[0];
      };
      like(await fetchOffsets(true), { errorCode: 88, committedOffset: -1 });
      like(await fetchOffsets(false), { errorCode: 0, committedOffset: -1 });
      assert.equal(await writer.end(true), 0);
      await until(async () => (await fetchOffsets(true))?.errorCode === 0, 'the offset is stable');
      like(await fetchOffsets(true), { errorCode: 0, committedOffset: 7 });
    },
  ),
  row(
    'C-45',
    'transactions v2: a write adds its partition, and each transaction raises the producer epoch',
    async (stage) => {
      const topic = await stage.topic();
      const writer = await producer(stage, 'v2');
      const { producerId, producerEpoch } = writer;
      assert.equal((await writer.send(topic.name, ['a'])).errorCode, 0);
      assert.equal(await writer.end(true), 0);
      assert.deepEqual([writer.producerId, writer.producerEpoch], [producerId, producerEpoch + 1]);
    },
  ),
  row('C-45', 'transactions v1: partitions are added first, and the producer epoch stays', async (stage) => {
    const topic = await stage.topic();
    const writer = await producer(stage, 'v1');
    assert.equal((await writer.send(topic.name, ['a'], { version: 10 })).errorCode, 48);
    assert.equal((await writer.send(topic.name, ['a'], { version: 11 })).errorCode, 120);
    assert.equal(await writer.add(topic.name), 0);
    assert.equal((await writer.send(topic.name, ['a'])).errorCode, 0);
    const { producerEpoch } = writer;
    assert.equal(await writer.end(true), 0);
    assert.equal(await writer.add(topic.name), 0);
    assert.equal(writer.producerEpoch, producerEpoch);
  }),
  row('C-47', 'a timeout longer than transaction.max.timeout.ms is refused', async (stage) => {
    const writer = new TransactionalClient(await stage.connect(), stage.name('txn'));
    assert.equal(await writer.init({ timeoutMs: 900_001 }), 50);
    assert.equal(await writer.init({ timeoutMs: 900_000 }), 0);
  }),
  row(
    'C-47',
    'InitProducerId during an open transaction is CONCURRENT_TRANSACTIONS, and fences the former producer',
    async (stage) => {
      const topic = await stage.topic();
      const former = await producer(stage);
      const { transactionalId, producerId, producerEpoch } = former;
      await former.send(topic.name, ['a']);
      const again = { transactionalId, transactionTimeoutMs: 60_000 };
      assert.equal((await stage.request(InitProducerId, 4, again)).errorCode, 51);
      const next = await producer(stage, 'v2', transactionalId);
      assert.equal(next.producerId, producerId);
      assert.equal((await former.send(topic.name, ['b'])).errorCode, 47);
      assert.equal(await former.end(true), 90);
      assert.equal(await former.end(true, 1), 47);
      assert.equal(await former.end(true, 2), 90);
      const back = { ...again, producerId, producerEpoch };
      assert.equal((await stage.request(InitProducerId, 3, back)).errorCode, 47);
      assert.equal((await stage.request(InitProducerId, 4, back)).errorCode, 90);
    },
  ),
];
