import {
  byPartition,
  describeProducers,
  describeTransactions,
  fenceProducer,
  isKafkaError,
  listOffsets,
  listTransactions,
  partitionName,
  type TransactionDescription,
} from '../../../client/index.ts';
import type { Handlers } from '../call.ts';
import { failureOf, Refusal } from '../refusal.ts';
import { groupsIn } from '../sample.ts';

const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort'];
/** A partition without a leader delays the list by about this time, ms. */
const OFFSETS_MS = 1_000;

export const transactionCalls: Handlers<'transactions' | 'abortTransaction'> = {
  async transactions({ client, sampler }) {
    const described = await describeTransactions(client, await listTransactions(client, OPEN_STATES));
    // Otherwise a coordinator that does not answer would look like one without open transactions.
    for (const each of described) if (isKafkaError(each) && failureOf(each).kind === 'gone') throw each;
    const open = described.filter(
      (each): each is TransactionDescription => !isKafkaError(each) && OPEN_STATES.includes(each.state),
    );
    if (open.length === 0) return [];
    const partitions = [
      ...new Map(open.flatMap((each) => each.partitions).map((each) => [partitionName(each), each])).values(),
    ];
    const ends = await listOffsets(client, partitions, 'latest', { timeoutMs: OFFSETS_MS });
    const available = ends.filter(({ error }) => error === undefined);
    const [endOf, producersOf] = [byPartition(available), byPartition(await describeProducers(client, available))];
    const groups = groupsIn(await sampler.current()).map(({ id, partitions }) => ({
      id,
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

  async abortTransaction({ actionClient: client }, input) {
    for (const transaction of await describeTransactions(client, [input.text('id')])) {
      if (isKafkaError(transaction)) throw transaction;
      if (transaction.state !== 'Ongoing')
        throw new Refusal('invalid', `the transaction is no longer open: its state is ${transaction.state}`);
      await fenceProducer(client, transaction);
    }
    return null;
  },
};
