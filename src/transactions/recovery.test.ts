import { expect, test } from '@jest/globals';
import { inSlices, silentLogger, systemClock } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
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

/** What the recovery does if the partitions have open transactions with these epochs. */
async function actions(
  transaction: Transaction,
  epochs: number[],
  { isOffline = false, errorCode = ErrorCode.NONE }: { isOffline?: boolean; errorCode?: number } = {},
): Promise<string[]> {
  const done: string[] = [];
  const open = { topic: 'orders', producerId: 7, coordinatorEpoch: 0, firstOffset: 0 };
  const recovering = recoveringTransactions({
    producers: new Map([[7, epochs.map((producerEpoch, partition) => ({ ...open, partition, producerEpoch }))]]),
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
