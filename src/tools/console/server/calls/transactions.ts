import {
  abortTransaction,
  allTransactions,
  byPartition,
  describeProducers,
  listOffsets,
  partitionName,
} from '../../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { failureOf } from '../refusal.ts';
import { groupsIn } from '../sample.ts';

/** A partition without a leader delays the list by about this time, ms. */
const OFFSETS_MS = 1_000;

export const transactionCalls: Handlers<'transactions' | 'transactionsGap' | 'abortTransaction'> = {
  async transactions({ client, sampler }) {
    const { transactions: open, errors, gap } = await allTransactions(client, 'open');
    // Otherwise a coordinator that does not answer would look like one without open transactions. `transactionsGap` reports the gap.
    for (const error of errors) if (error !== gap && failureOf(error).kind === 'gone') throw error;
    if (open.length === 0) return [];
    const partitions = [
      ...new Map(open.flatMap((each) => each.partitions).map((each) => [partitionName(each), each])).values(),
    ];
    const ends = await listOffsets(client, partitions, 'latest', { timeoutMs: OFFSETS_MS });
    const available = ends.filter(({ error }) => error === undefined);
    const [endOf, producersOf] = [byPartition(available), byPartition(await describeProducers(client, available))];
    const groups = groupsIn(await sampler.current()).map(({ groupId, partitions }) => ({
      id: groupId,
      has: byPartition(partitions),
    }));
    return open.map(({ transactionalId: id, state, producerId, producerEpoch: epoch, timeoutMs, ...transaction }) => ({
      ...{ id, state, producerId, epoch, timeoutMs },
      startMs: transaction.startTimeMs < 0 ? null : transaction.startTimeMs,
      blocks: transaction.partitions.map((each) => {
        const producer = producersOf(each)?.producers.find((known) => known.producerId === producerId);
        const [offset, end] = [producer?.currentTxnStartOffset ?? -1, endOf(each)?.offset];
        return {
          ...each,
          offset,
          records: offset < 0 || end === undefined ? null : Math.max(0, end - offset),
          groups: groups.filter(({ has }) => has(each) !== undefined).map((group) => group.id),
        };
      }),
    }));
  },

  transactionsGap: ({ sight }) => sight.transactionsGap(),

  async abortTransaction({ actionClient: client }, input) {
    await abortTransaction(client, input.id, { startTimeMs: input.startMs });
    return null;
  },
};
