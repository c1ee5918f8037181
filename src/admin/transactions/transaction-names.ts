/** Names the open transactions for which a group waits. Each name can begin a sentence. */
import { partitionFor } from '../../coordinator/index.ts';
import {
  allTransactions,
  asValue,
  COORDINATOR_TOPICS,
  describeProducers,
  describeTopics,
  isKafkaError,
  listTransactions,
  type Client,
  type PartitionOffset,
} from '../../client/index.ts';

const OFFSETS_TOPIC = COORDINATOR_TOPICS.group;
const MAX_NAMED = 5;

/** The transactions that begin at these offsets. */
export async function transactionsAt(
  client: Client,
  firsts: readonly PartitionOffset[],
): Promise<(PartitionOffset & { readonly name: string })[]> {
  if (firsts.length === 0) return [];
  const producerIds = (await describeProducers(client, firsts)).map(
    ({ producers }, at) => producers.find((each) => each.currentTxnStartOffset === firsts[at]?.offset)?.producerId,
  );
  const producerIdFilters = [...new Set(producerIds.flatMap((id) => id ?? []))];
  const listed =
    producerIdFilters.length === 0 ? [] : await listTransactions(client, { producerIdFilters }).catch(asValue);
  return firsts.map((each, at) => {
    const producerId = producerIds[at];
    const id = isKafkaError(listed)
      ? undefined
      : listed.find((known) => known.producerId === producerId)?.transactionalId;
    const unnamed = producerId === undefined ? 'A transaction' : `A transaction of the producer ${producerId}`;
    return { ...each, name: id === undefined ? unnamed : `The transaction ${id}` };
  });
}

/** The transaction that holds an offset of the group. Brokers tell only its partition of the offsets topic, which groups share. */
export async function offsetHolder(client: Client, groupId: string): Promise<string> {
  const found = await Promise.all([allTransactions(client, 'open'), describeTopics(client, [OFFSETS_TOPIC])]).catch(
    asValue,
  );
  const [{ transactions }, [offsets]] = isKafkaError(found) ? [{ transactions: [] }, []] : found;
  const own = offsets?.partitions.length ? partitionFor(groupId, offsets.partitions.length) : -1;
  const ids = transactions
    .filter(({ partitions }) => partitions.some(({ topic, partition }) => topic === OFFSETS_TOPIC && partition === own))
    .map(({ transactionalId }) => transactionalId);
  if (ids.length === 0) return 'An open transaction';
  const names = ids.slice(0, MAX_NAMED).join(', ') + (ids.length > MAX_NAMED ? ' and others' : '');
  return `${ids.length === 1 ? 'The open transaction' : 'One of the open transactions'} ${names}`;
}
