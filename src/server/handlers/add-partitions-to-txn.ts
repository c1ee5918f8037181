/**
 * AddPartitionsToTxn v0-5: adds partitions to a transaction, before the producer writes to them.
 *
 * - Producers send v0-3 with one transaction. A fenced producer gets PRODUCER_FENCED from v2.
 * - Brokers send v4 and v5 with several transactions, to add or only to verify partitions (KIP-890). v5 is for clients
 *   whose epoch increases with each transaction.
 * - If a partition does not exist, none of the transaction's partitions is added.
 */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import type { Partitions } from '../../transactions/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  AddPartitionsToTxn,
  AddPartitionsToTxnResponse,
  type AddPartitionsToTxnRequest,
} from '../../wire/messages/index.ts';
import { fencedErrorFor } from '../coordinators/fenced-error.ts';
import { route, type Route } from '../route.ts';
import { isInternalTopic } from '../internal-topics.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

const FIRST_WITH_PRODUCER_FENCED = 2;
const FIRST_BATCHED = 4;
const FIRST_RAISING_EPOCHS = 5;

type RequestedTransaction = AddPartitionsToTxnRequest['transactions'][number];
type Topics = NonNullable<Input<typeof AddPartitionsToTxnResponse>['resultsByTopicV3AndBelow']>;

interface Services {
  readonly transactions: TransactionCoordinator;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
}

export function addPartitionsToTxn(services: Services): Route {
  return route(AddPartitionsToTxn, { versions: [0, 5] }, async (request, { version }) => {
    if (version >= FIRST_BATCHED) {
      const answered = awaitInSlices(services.clock, request.transactions, async (transaction) => ({
        transactionalId: transaction.transactionalId,
        topicResults: await addOrVerify(services, transaction, version),
      }));
      return { resultsByTransaction: await answered };
    }
    const transaction: RequestedTransaction = {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      verifyOnly: false,
      topics: request.v3AndBelowTopics,
    };
    return { resultsByTopicV3AndBelow: await addOrVerify(services, transaction, version) };
  });
}

async function addOrVerify(
  { transactions, image }: Services,
  requested: RequestedTransaction,
  version: number,
): Promise<Topics> {
  const { transactionalId, producerId, producerEpoch, verifyOnly } = requested;
  const partitions = partitionsOf(requested);
  const { topics } = image();
  const problemOf = (topic: string, partition: number): number => {
    // Producers add `__consumer_offsets` with AddOffsetsToTxn.
    if (version < FIRST_BATCHED && isInternalTopic(topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return topics.partition(topic, partition) === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE;
  };
  if ([...partitions].some(([topic, ids]) => [...ids].some((id) => problemOf(topic, id) !== ErrorCode.NONE)))
    return results(partitions, (topic, id) => problemOf(topic, id) || ErrorCode.OPERATION_NOT_ATTEMPTED);
  const producer = { transactionalId, producerId, producerEpoch, partitions };
  if (verifyOnly) {
    const answer = await transactions.request('verifyPartitions', transactionalId, producer);
    return results(partitions, (topic, id) => {
      if (typeof answer === 'number') return answer;
      return answer.missing.get(topic)?.has(id) === true ? ErrorCode.TRANSACTION_ABORTABLE : answer.errorCode;
    });
  }
  const clientTransactionVersion = version >= FIRST_RAISING_EPOCHS ? 2 : 0;
  const answer = await transactions.request('addPartitions', transactionalId, {
    ...producer,
    clientTransactionVersion,
  });
  const errorCode = typeof answer === 'number' ? answer : answer.errorCode;
  return sameForAll(requested, fencedErrorFor(errorCode, version >= FIRST_WITH_PRODUCER_FENCED));
}

function partitionsOf({ topics }: RequestedTransaction): Partitions {
  const partitions = new Map<string, Set<number>>();
  for (const topic of topics)
    if (topic.partitions.length > 0)
      partitions.set(topic.name, new Set([...(partitions.get(topic.name) ?? []), ...topic.partitions]));
  return partitions;
}

/** The same error code for every partition of the request, including repeated ones. */
const sameForAll = ({ topics }: RequestedTransaction, partitionErrorCode: number): Topics =>
  topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
  }));

function results(partitions: Partitions, errorOf: (topic: string, partition: number) => number): Topics {
  return [...partitions].map(([name, ids]) => ({
    name,
    resultsByPartition: [...ids].map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorOf(name, partitionIndex),
    })),
  }));
}
