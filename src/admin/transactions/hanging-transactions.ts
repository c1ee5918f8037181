/** A transaction hangs if it is open in a partition, and its coordinator does not know that (KIP-664). */
import { ErrorCode } from '../../wire/index.ts';
import { WriteTxnMarkers } from '../../wire/messages/index.ts';
import {
  allSucceeded,
  describeProducers,
  describeTransactions,
  isKafkaError,
  listTransactions,
  missingCoordinators,
  partitionName,
  partOrError,
  type Client,
  type PartitionProducers,
  type TopicPartition,
} from '../../client/index.ts';

type OpenTransaction = TopicPartition & PartitionProducers['producers'][number];

/**
 * Rejects if a coordinator is missing, because all of its transactions would seem to hang.
 * @param idleMs leaves out the transactions with a newer record
 * @param nodeId asks the replicas on this broker instead of the leaders
 */
export async function hangingTransactions(
  client: Client,
  partitions: readonly TopicPartition[],
  idleMs: number,
  nodeId?: number,
): Promise<OpenTransaction[]> {
  const all = await openTransactions(client, partitions, nodeId);
  const open = all.filter((each) => client.clock.now() - each.lastTimestamp > idleMs);
  if (open.length === 0) return [];
  const producerIdFilters = [...new Set(open.map(({ producerId }) => producerId))];
  const ids = (await listTransactions(client, { producerIdFilters })).map(({ transactionalId }) => transactionalId);
  const gap = await missingCoordinators(client, 'transaction');
  if (gap !== undefined) throw gap;
  const known = new Set<string>();
  for (const each of await describeTransactions(client, ids))
    if (!isKafkaError(each)) for (const partition of each.partitions) known.add(keyOf(each, partition));
    else if (each.code !== ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) throw each;
  const unknown = open.filter((each) => !known.has(keyOf(each, each)));
  if (unknown.length === 0) return [];
  // A transaction that has ended in the meantime is unknown to its coordinator too.
  const stillOpen = new Set((await openTransactions(client, partitions, nodeId)).map(startOf));
  return unknown.filter((each) => stillOpen.has(startOf(each)));
}

async function openTransactions(
  client: Client,
  partitions: readonly TopicPartition[],
  nodeId: number | undefined,
): Promise<OpenTransaction[]> {
  return allSucceeded(await describeProducers(client, partitions, nodeId))
    .flatMap(({ topic, partition, producers }) => producers.map((each) => ({ topic, partition, ...each })))
    .filter((each) => each.currentTxnStartOffset >= 0);
}

const startOf = (open: OpenTransaction): string => `${open.currentTxnStartOffset} ${partitionName(open)}`;

const keyOf = ({ producerId }: { readonly producerId: number }, partition: TopicPartition): string =>
  `${producerId} ${partitionName(partition)}`;

export type ProducerInPartition = TopicPartition &
  Pick<OpenTransaction, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'>;

/** Writes an abort marker without the coordinator. The coordinator epoch -1 means that the partition has no marker yet. */
export async function abortInPartition(client: Client, transaction: ProducerInPartition): Promise<void> {
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction;
  const marker = {
    producerId,
    producerEpoch,
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
  };
  const [result] = await client.toLeaders([transaction], async (send) => {
    const { markers } = await send(WriteTxnMarkers, { markers: [marker] });
    return [partOrError(markers[0]?.topics[0]?.partitions[0], partitionName(transaction))];
  });
  if (isKafkaError(result)) throw result;
}
