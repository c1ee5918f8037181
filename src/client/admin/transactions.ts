import { ErrorCode } from '../../wire/index.ts';
import {
  DescribeProducers,
  DescribeTransactions,
  InitProducerId,
  ListTransactions,
  type DescribeProducersResponse,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked, isKafkaError, partOrError, type KafkaError, type Outcome } from '../kafka-error.ts';
import { byTopic, compareNames, comparePartitions, partitionsIn, type TopicPartition } from '../partitions.ts';
import { askEachBroker } from './cluster.ts';
import { resultsFor } from './log-offsets.ts';

/** The transactional ids of all brokers, sorted. @param states such as `Ongoing`; by default all */
export async function listTransactions(client: Client, states: readonly string[] = []): Promise<string[]> {
  const answers = await askEachBroker(client, async (nodeId, options) =>
    checked(await client.toBroker(nodeId, ListTransactions, { stateFilters: states, producerIdFilters: [] }, options)),
  );
  const ids = answers.flatMap(({ transactionStates }) =>
    transactionStates.map(({ transactionalId }) => transactionalId),
  );
  return [...new Set(ids)].sort(compareNames);
}

export interface TransactionDescription {
  readonly transactionalId: string;
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Start of the last transaction; -1 before the first. */
  readonly startTimeMs: number;
  readonly partitions: readonly TopicPartition[];
}

export function describeTransactions(
  client: Client,
  ids: readonly string[],
): Promise<(TransactionDescription | KafkaError)[]> {
  return client.toCoordinators('transaction', ids, async (send, share) => {
    const { transactionStates } = await send(DescribeTransactions, { transactionalIds: share });
    const parts = new Map(transactionStates.map((part) => [part.transactionalId, part]));
    return share.map((transactionalId) => {
      const part = partOrError(parts.get(transactionalId), transactionalId);
      if (isKafkaError(part)) return part;
      return {
        transactionalId,
        state: part.transactionState,
        producerId: part.producerId,
        producerEpoch: part.producerEpoch,
        timeoutMs: part.transactionTimeoutMs,
        startTimeMs: part.transactionStartTimeMs,
        partitions: part.topics
          .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
          .sort(comparePartitions),
      };
    });
  });
}

export interface PartitionProducers extends TopicPartition, Outcome {
  readonly producers: DescribeProducersResponse['topics'][number]['partitions'][number]['activeProducers'];
}

/** The idempotent and transactional producers that each partition knows (KIP-664). */
export async function describeProducers(
  client: Client,
  partitions: readonly TopicPartition[],
): Promise<PartitionProducers[]> {
  const results = await client.toLeaders(partitions, async (send, share) => {
    const topics = byTopic(share, ({ partition }) => partition).map(({ name, partitions }) => ({
      name,
      partitionIndexes: partitions,
    }));
    return resultsFor(share, partitionsIn((await send(DescribeProducers, { topics })).topics));
  });
  return results.map((result, index) => ({
    ...(partitions[index] as TopicPartition),
    ...(isKafkaError(result)
      ? { producers: [], error: result }
      : { producers: result.activeProducers, error: undefined }),
  }));
}

/** Aborts the open transaction by raising the producer epoch, as `Admin.fenceProducers` does. */
export async function fenceProducer(
  client: Client,
  { transactionalId, timeoutMs }: TransactionDescription,
): Promise<void> {
  const deadline = client.deadline();
  let response;
  do
    response = await client.toCoordinator('transaction', transactionalId, InitProducerId, {
      transactionalId,
      transactionTimeoutMs: timeoutMs,
    });
  while (response.errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && (await deadline.backOff()));
  checked(response, transactionalId);
}
