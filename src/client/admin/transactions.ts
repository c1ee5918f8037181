import { ErrorCode } from '../../wire/index.ts';
import {
  DescribeProducers,
  DescribeTransactions,
  InitProducerId,
  ListTransactions,
  type DescribeProducersResponse,
  type ListTransactionsRequest,
  type ListTransactionsResponse,
} from '../../wire/messages/index.ts';
import type { AskBroker, Client } from '../client.ts';
import { checked, isKafkaError, KafkaError, partOrError, type Outcome } from '../kafka-error.ts';
import { byTopic, compareNames, comparePartitions, partitionsIn, type TopicPartition } from '../partitions.ts';
import { askEachBroker } from './cluster.ts';
import { missingCoordinators } from './coordinators.ts';
import { resultsFor } from './log-offsets.ts';
import type { ChangeOptions } from './topics.ts';

/** In these states, a transaction blocks read_committed consumers. */
const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort'];

export type ListedTransaction = ListTransactionsResponse['transactionStates'][number] & {
  readonly coordinatorId: number;
};

/** The transactional ids of all brokers, sorted. */
export async function listTransactions(
  client: Client,
  filters: Partial<ListTransactionsRequest> = {},
): Promise<ListedTransaction[]> {
  const body = { stateFilters: [], producerIdFilters: [], ...filters };
  const answers = await askEachBroker(client, async (coordinatorId, options) => {
    const { transactionStates } = checked(await client.toBroker(coordinatorId, ListTransactions, body, options));
    return transactionStates.map((each) => ({ ...each, coordinatorId }));
  });
  const distinct = new Map(answers.flat().map((each) => [each.transactionalId, each]));
  return [...distinct.values()].sort((one, other) => compareNames(one.transactionalId, other.transactionalId));
}

/** Describes the transactions of all brokers, sorted. Each error stands for transactions that the list can lack; `gap` is that of missing coordinators. */
export async function allTransactions(
  client: Client,
  which: 'open' | 'any',
): Promise<{ transactions: TransactionDescription[]; errors: KafkaError[]; gap: KafkaError | undefined }> {
  const [listed, gap] = await Promise.all([
    listTransactions(client, { stateFilters: which === 'open' ? OPEN_STATES : [] }),
    missingCoordinators(client, 'transaction'),
  ]);
  const described = await describeTransactions(
    client,
    listed.map(({ transactionalId }) => transactionalId),
  );
  return {
    transactions: described.flatMap((each) =>
      isKafkaError(each) || (which === 'open' && !OPEN_STATES.includes(each.state)) ? [] : each,
    ),
    gap,
    // An id can expire after the list was made.
    errors: [gap, ...described]
      .filter(isKafkaError)
      .filter(({ code }) => code !== ErrorCode.TRANSACTIONAL_ID_NOT_FOUND),
  };
}

export interface TransactionDescription {
  readonly transactionalId: string;
  readonly coordinatorId: number;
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
  return client.toCoordinators('transaction', ids, async (send, share, { nodeId }) => {
    const { transactionStates } = await send(DescribeTransactions, { transactionalIds: share });
    const parts = new Map(transactionStates.map((part) => [part.transactionalId, part]));
    return share.map((transactionalId) => {
      const part = partOrError(parts.get(transactionalId), transactionalId);
      if (isKafkaError(part)) return part;
      return {
        transactionalId,
        coordinatorId: nodeId,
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

/** Rejects if the transactional id is unknown. */
export async function describeTransaction(client: Client, id: string): Promise<TransactionDescription> {
  const [transaction] = (await describeTransactions(client, [id])) as [TransactionDescription | KafkaError];
  if (isKafkaError(transaction)) throw transaction;
  return transaction;
}

interface AbortOptions extends ChangeOptions {
  /** The start of the transaction that the user has seen. Its producer may have begun another one. */
  readonly startTimeMs?: number | undefined;
}

/** Aborts an open transaction and fences its producer. Returns the transaction as it was. Rejects if none is open, or if it may be committed. */
export async function abortTransaction(
  client: Client,
  id: string,
  { validateOnly = false, startTimeMs }: AbortOptions = {},
): Promise<TransactionDescription> {
  const transaction = await describeTransaction(client, id);
  const { state } = transaction;
  if (state !== 'Ongoing')
    throw new KafkaError(
      ErrorCode.INVALID_TXN_STATE,
      undefined,
      `${id} has no open transaction: its state is ${state}`,
    );
  if (startTimeMs !== undefined && startTimeMs !== transaction.startTimeMs)
    throw new KafkaError(
      ErrorCode.INVALID_TXN_STATE,
      undefined,
      `this transaction has ended, and ${id} has begun another one`,
    );
  if (!validateOnly) await abortOngoing(client, transaction);
  return transaction;
}

/** Fencing succeeds after a commit too. An abort takes two requests, and only the state between them shows it. */
async function abortOngoing(client: Client, transaction: TransactionDescription): Promise<void> {
  const { transactionalId, startTimeMs } = transaction;
  let state = 'Ongoing';
  const notAborted = (): KafkaError => {
    const result = state.endsWith('Commit') ? 'was committed before the abort' : 'has ended, and may be committed';
    return new KafkaError(ErrorCode.INVALID_TXN_STATE, undefined, `the transaction of ${transactionalId} ${result}`);
  };
  await fenceProducer(client, transaction, async () => {
    if (state.endsWith('Abort')) return;
    const now = await describeTransaction(client, transactionalId);
    state = now.startTimeMs === startTimeMs ? now.state : 'Unknown';
    if (state !== 'Ongoing' && !state.endsWith('Abort')) throw notAborted();
  });
  if (state === 'Ongoing') throw notAborted();
}

type ProducersPart = DescribeProducersResponse['topics'][number]['partitions'][number];

export interface PartitionProducers extends TopicPartition, Outcome {
  readonly producers: ProducersPart['activeProducers'];
}

/**
 * The idempotent and transactional producers that each partition knows (KIP-664).
 * @param nodeId asks the replicas on this broker instead of the leaders
 */
export async function describeProducers(
  client: Client,
  partitions: readonly TopicPartition[],
  nodeId?: number,
): Promise<PartitionProducers[]> {
  const ask: AskBroker<TopicPartition, ProducersPart> = async (send, share) => {
    const topics = byTopic(share, ({ partition }) => partition).map(({ name, partitions }) => ({
      name,
      partitionIndexes: partitions,
    }));
    return resultsFor(share, partitionsIn((await send(DescribeProducers, { topics })).topics));
  };
  const results = await (nodeId === undefined
    ? client.toLeaders(partitions, ask)
    : ask((api, body) => client.toBroker(nodeId, api, body), partitions));
  return results.map((result, index) => ({
    ...(partitions[index] as TopicPartition),
    ...(isKafkaError(result)
      ? { producers: [], error: result }
      : { producers: result.activeProducers, error: undefined }),
  }));
}

/**
 * Aborts the open transaction by raising the producer epoch, as `Admin.fenceProducers` does.
 * @param guard runs before each request; CONCURRENT_TRANSACTIONS causes another one
 */
export async function fenceProducer(
  client: Client,
  { transactionalId, timeoutMs }: Pick<TransactionDescription, 'transactionalId' | 'timeoutMs'>,
  guard?: () => Promise<void>,
): Promise<void> {
  const body = { transactionalId, transactionTimeoutMs: timeoutMs };
  checked(await client.toCoordinator('transaction', transactionalId, InitProducerId, body, { guard }), transactionalId);
}
