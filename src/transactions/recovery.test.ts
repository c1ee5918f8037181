import { expect, test } from '@jest/globals';
import { silentLogger } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { OpenTransactions, type PartitionProducer, type TransactionResult } from './open-transactions.ts';
import { endOpenTransactions } from './recovery.ts';
import type { Position, Transaction, TransactionStatus } from './transaction.ts';
import { transactionRecordSerializer } from './transaction-record-serializer.ts';

const ONGOING: Transaction = {
  producerId: 7,
  previousProducerId: 7,
  nextProducerId: -1,
  producerEpoch: 5,
  timeoutMs: 60_000,
  status: 'Ongoing',
  partitions: new Map([['orders', new Set([0, 1])]]),
  startMs: 0,
  lastUpdateMs: 0,
  clientTransactionVersion: 2,
};

const OPEN: PartitionProducer = {
  topic: 'orders',
  partition: 0,
  producerId: 7,
  producerEpoch: 5,
  coordinatorEpoch: 0,
  firstOffset: 0,
  topicId: 'a'.repeat(21) + 'A',
  leaderEpoch: 3,
};

/** What the recovery does if the partitions have open transactions with these epochs. */
async function actions(
  transaction: Transaction,
  epochs: number[],
  { isOffline = false, errorCode = ErrorCode.NONE }: { isOffline?: boolean; errorCode?: number } = {},
): Promise<string[]> {
  const done: string[] = [];
  const producers = new Map([[7, epochs.map((producerEpoch, partition) => ({ ...OPEN, partition, producerEpoch }))]]);
  const open = new OpenTransactions(producers);
  open.replay({ transactionalId: 'billing', transaction });
  await endOpenTransactions({
    open,
    found: [{ transactionalId: 'billing', transaction }],
    isOffline: () => isOffline,
    mayHaveLost: () => false,
    channel: {
      write({ isCommit, producerEpoch }) {
        done.push(`${isCommit ? 'commit' : 'abort'} ${producerEpoch}`);
        return Promise.resolve([{ topic: 'orders', partition: 0, errorCode }]);
      },
    },
    remove: () => Promise.resolve(done.push('remove')),
    logger: silentLogger,
  });
  return done;
}

test.each<[TransactionStatus, number, number[], string[]]>([
  ['Ongoing', 2, [4, 5], ['abort 5']],
  ['Ongoing', 2, [5, 6], ['abort 6', 'abort 7', 'remove']],
  ['PrepareCommit', 2, [4, 5], ['commit 5', 'abort 6', 'remove']],
  ['PrepareCommit', 0, [4, 5], ['abort 5']],
  ['PrepareCommit', 0, [5, 6], ['commit 5', 'abort 7', 'remove']],
  ['PrepareAbort', 0, [4, 5], []],
  ['CompleteCommit', 2, [3, 4], ['abort 4', 'commit 5']],
  ['CompleteCommit', 0, [4, 5], ['abort 5', 'abort 6', 'remove']],
])('%s at epoch 5 (version %i) with open epochs %j: %j', async (status, clientTransactionVersion, epochs, expected) => {
  expect(await actions({ ...ONGOING, status, clientTransactionVersion }, epochs)).toEqual(expected);
});

test.each([{ isOffline: true }, { errorCode: ErrorCode.KAFKA_STORAGE_ERROR }])(
  'a transactional id stays while a partition lacks its marker (%j)',
  async (fault) => {
    expect(await actions(ONGOING, [6], fault)).toEqual(['abort 7']);
  },
);

/** The record as a coordinator loads it. */
function stored(changes: Partial<Transaction>, position?: Partial<Position>, transactionVersion = 2) {
  const serializer = transactionRecordSerializer(
    () => transactionVersion,
    () => position && { topicId: OPEN.topicId, leaderEpoch: 3, offset: 10, ...position },
  );
  const transaction = { ...ONGOING, clientTransactionVersion: 0, ...changes };
  const { key, value } = serializer.toRecord({ transactionalId: 'billing', transaction });
  return serializer.fromRecord(key, value, { producerId: -1, producerEpoch: -1, isControl: false })!;
}

const at = (status: TransactionStatus, offset: number) => stored({ status }, { offset });
const COMMIT = at('PrepareCommit', 10);
const TIMEOUT = stored({ status: 'PrepareAbort', producerEpoch: 6, clientTransactionVersion: 2 });

test.each<[string, (typeof COMMIT)[], TransactionResult | undefined, boolean]>([
  ['its commit', [COMMIT], 'committed', true],
  ['its commit by a later leader', [stored({ status: 'PrepareCommit' }, { leaderEpoch: 4 })], 'committed', true],
  ['its commit and a timeout', [COMMIT, at('Ongoing', 12), TIMEOUT], 'committed', false],
  ['an earlier commit', [at('PrepareCommit', 8)], undefined, false],
  ['a later commit', [at('PrepareCommit', 12)], undefined, false],
  [
    'a commit in a deleted topic',
    [stored({ status: 'PrepareCommit' }, { topicId: 'b'.repeat(21) + 'A' })],
    undefined,
    false,
  ],
  ['the commit of a lost record', [stored({ status: 'PrepareCommit' }, { leaderEpoch: 2 })], undefined, false],
  ['a start in a log that was longer', [stored({}, { leaderEpoch: 2, offset: 12 })], undefined, true],
  ['an earlier abort', [at('PrepareAbort', 8)], undefined, false],
  ['a start before batches of other producers', [at('Ongoing', 8)], undefined, true],
  ['a transaction that has continued it', [COMMIT, at('Ongoing', 10)], undefined, true],
  ['a transaction that may have continued it', [COMMIT, stored({})], undefined, true],
  ['a commit without positions', [stored({ status: 'PrepareCommit' })], undefined, true],
  ['an earlier commit and a timeout', [at('PrepareCommit', 8), TIMEOUT], undefined, true],
])('with v1, an open transaction at offset 10 after %s', (_, records, result, isCurrent) => {
  const producer = { ...OPEN, firstOffset: 10 };
  const open = new OpenTransactions(new Map([[7, [producer]]]));
  for (const record of records) open.replay(record);
  const found = open.get(producer)!;
  expect([found.result, found.isCurrent]).toEqual([result, isCurrent]);
});

test('only flexible records of v1 have positions, and at most 10,000', () => {
  expect(stored({}, {}, 0).positionIn?.('orders', 0)).toBeUndefined();
  expect(stored({ clientTransactionVersion: 2 }, {}).positionIn?.('orders', 0)).toBeUndefined();
  const wide = stored({ partitions: new Map([['orders', new Set(Array(10_001).keys())]]) }, {});
  expect([9_999, 10_000].map((partition) => wide.positionIn?.('orders', partition)?.offset)).toEqual([10, undefined]);
});
