import { expect, test } from '@jest/globals';
import { inSlices, silentLogger, systemClock } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { OpenTransactions, type PartitionProducer } from './open-transactions.ts';
import { recoveringTransactions } from './recovery.ts';
import type { Transaction, TransactionStatus } from './transaction.ts';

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
  lastTimestampMs: 0,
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
  open.replay(transaction);
  const recovering = recoveringTransactions({
    open,
    found: [{ transactionalId: 'billing', transaction }],
    isOffline: () => isOffline,
    channel: {
      write({ isCommit, producerEpoch }) {
        done.push(`${isCommit ? 'commit' : 'abort'} ${producerEpoch}`);
        return Promise.resolve([{ topic: 'orders', partition: 0, errorCode }]);
      },
    },
    remove: () => Promise.resolve(done.push('remove')),
    logger: silentLogger,
  });
  await inSlices(systemClock, recovering);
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

/** The records of a transaction with protocol 1. */
const recordsOf = (result: 'Commit' | 'Abort', startMs: number, endMs: number): Transaction[] => {
  const ongoing = { ...ONGOING, clientTransactionVersion: 0, startMs, lastUpdateMs: startMs };
  return [
    ongoing,
    { ...ongoing, status: `Prepare${result}`, lastUpdateMs: endMs },
    { ...ongoing, status: `Complete${result}`, lastUpdateMs: endMs, partitions: new Map() },
  ];
};

const markerAt = (timestampMs: number) => ({ lastMarker: { timestampMs, committedEpoch: -1 } });
const committing = (startMs: number, endMs: number) => recordsOf('Commit', startMs, endMs).slice(0, 2);
const ABORTED = recordsOf('Abort', 30, 40);
const LAST = committing(50, 60);

/** What is known of an open transaction with a marker at 20 and a batch at 30. */
function evidence(changes: Partial<PartitionProducer>, records: readonly Transaction[]) {
  const producer = { ...OPEN, lastTimestampMs: 30, ...markerAt(20), ...changes };
  const open = new OpenTransactions(new Map([[7, [producer]]]));
  for (const record of records) open.replay(record);
  const { result, isCurrent } = open.get(producer)!;
  return { result, isCurrent };
}

type Case = [string, Partial<PartitionProducer>, Transaction[]];

test.each<Case>([
  ['its partition has missed an abort', {}, [...ABORTED, ...LAST]],
  ['it follows the marker of the last decision', {}, committing(10, 20)],
  ['only times point to a commit', {}, [...recordsOf('Abort', 10, 20), ...recordsOf('Commit', 30, 40)]],
  [
    'its epoch has a commit and a timeout',
    {},
    [...recordsOf('Commit', 30, 40), { ...ONGOING, status: 'CompleteAbort', producerEpoch: 6, lastUpdateMs: 50 }],
  ],
])('with v1, the result of an open transaction is unknown if %s', (_, changes, records) => {
  expect(evidence(changes, records)).toEqual({ result: undefined, isCurrent: false });
});

test.each<Case>([
  ['the partition has forgotten its producer', { lastMarker: undefined, coordinatorEpoch: -1 }, [...ABORTED, ...LAST]],
  ['its batch is as young as the abort', { lastTimestampMs: 40 }, [...ABORTED, ...LAST]],
  ['the abort has the time of the marker', markerAt(40), [...recordsOf('Abort', 40, 40), ...LAST]],
  ['the aborted one began before the marker', markerAt(39), [...ABORTED, ...LAST]],
  ['the abort had other partitions', {}, [...ABORTED.map((each) => ({ ...each, partitions: new Map() })), ...LAST]],
  ['the abort is in progress', {}, ABORTED.slice(0, 2)],
  ['its partition has missed only a commit', {}, [...recordsOf('Commit', 30, 40), ...LAST]],
  ['the clock was set back', {}, [...recordsOf('Commit', 15, 19), ...committing(5, 10)]],
  ['its batch is older than the marker', { lastTimestampMs: 10 }, committing(5, 10)],
  ['the marker is older than the decision', {}, committing(19, 30)],
  ['all has the time of the marker', {}, committing(20, 20)],
  ['the last one is undecided', {}, [...recordsOf('Commit', 1, 2), ...committing(5, 10).slice(0, 1)]],
])('with v1, an open transaction is left to its coordinator if %s', (_, changes, records) => {
  expect(evidence(changes, records).isCurrent).toBe(true);
});

test('with v2, times do not count', () => {
  const decided: Transaction = { ...ONGOING, status: 'PrepareCommit', producerEpoch: 6 };
  expect(evidence({}, [decided])).toEqual({ result: 'committed', isCurrent: true });
});
