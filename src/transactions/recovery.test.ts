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

const BEFORE = recordsOf('Abort', 10, 20);
const BOTH = [...BEFORE, ...recordsOf('Commit', 30, 40)];
const AFTER_MARKER = { ...OPEN, lastTimestampMs: 30, lastMarker: { timestampMs: 20, committedEpoch: -1 } };

/** What is known of an open transaction if the coordinator has these records, and then an ongoing transaction. */
function evidence(producer: PartitionProducer, records: readonly Transaction[]) {
  const open = new OpenTransactions(new Map([[7, [producer]]]));
  for (const record of [...records, ...recordsOf('Abort', 50, 60).slice(0, 1)]) open.replay(record);
  const { result, isCurrent, isAmbiguous } = open.get(producer)!;
  return { result, isCurrent, isAmbiguous };
}

test('with v1, an open transaction is the first one after the last marker of its partition', () => {
  expect(evidence(AFTER_MARKER, BOTH)).toEqual({ result: 'committed', isCurrent: false, isAmbiguous: false });
  expect(evidence(AFTER_MARKER, BEFORE)).toEqual({ result: undefined, isCurrent: true, isAmbiguous: false });
});

test.each<[string, Partial<PartitionProducer>, Transaction[]]>([
  ['compaction may have removed its decision', {}, recordsOf('Commit', 30, 40)],
  ['the time of the marker is unknown', { lastMarker: undefined }, BOTH],
  ['its batch is younger than the decision', { lastTimestampMs: 50 }, BOTH],
  [
    'the partition has forgotten its producer',
    { lastMarker: undefined, coordinatorEpoch: -1, lastTimestampMs: 0 },
    BOTH,
  ],
  ['the clock was set back', {}, [...BOTH, ...recordsOf('Commit', 15, 20)]],
  ['another result has the time of the marker', {}, [...recordsOf('Abort', 20, 20), ...recordsOf('Commit', 30, 40)]],
])('with v1, an open transaction gets no earlier result if %s', (_, changes, records) => {
  expect(evidence({ ...AFTER_MARKER, ...changes }, records)).toEqual({
    result: undefined,
    isCurrent: true,
    isAmbiguous: true,
  });
});
