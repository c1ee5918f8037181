import { allTransactions, byPartition } from '../../../../client/index.ts';
import { blocksOf } from '../../../../admin/index.ts';
import type { Handlers } from '../call.ts';
import { failureOf } from '../refusal.ts';
import { groupsIn } from '../sample.ts';

export const transactionCalls: Handlers<'transactions' | 'transactionsGap'> = {
  async transactions({ client, sampler }) {
    const { transactions: open, errors, gap } = await allTransactions(client, 'open');
    // Otherwise a coordinator that does not answer would look like one without open transactions. `transactionsGap` reports the gap.
    for (const error of errors) if (error !== gap && failureOf(error).kind === 'gone') throw error;
    if (open.length === 0) return [];
    const blocksIn = await blocksOf(client, open);
    const groups = groupsIn(await sampler.current()).map(({ groupId, partitions }) => ({
      id: groupId,
      has: byPartition(partitions),
    }));
    return open.map((transaction) => {
      const { transactionalId: id, state, producerId, producerEpoch: epoch, timeoutMs, startTimeMs } = transaction;
      return {
        id,
        state,
        producerId,
        epoch,
        timeoutMs,
        startMs: startTimeMs < 0 ? null : startTimeMs,
        blocks: blocksIn(transaction).map(({ sequence: _, ...each }) => ({
          ...each,
          groups: groups.filter(({ has }) => has(each) !== undefined).map((group) => group.id),
        })),
      };
    });
  },

  transactionsGap: ({ visibility }) => visibility.transactionsGap(),
};
