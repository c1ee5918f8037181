/**
 * DescribeProducers v0: the producer states of partitions, with last sequences and open transactions (KIP-664). Followers answer
 * too. As in Apache Kafka, errors of a topic have a message, and those of a partition have none.
 */
import { mapping, type Clock, type Work } from '../../base/index.ts';
import { topicNameProblem, type MetadataImage } from '../../metadata/index.ts';
import type { Replicas } from '../../replication/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  DescribeProducers,
  DescribeProducersResponse,
  type DescribeProducersRequest,
} from '../../wire/messages/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { route, type Route } from '../route.ts';

type TopicAnswer = NonNullable<Input<typeof DescribeProducersResponse>['topics']>[number];
type PartitionAnswer = NonNullable<TopicAnswer['partitions']>[number];

interface Services {
  readonly replicas: Replicas;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
}

export function describeProducers({ replicas, image, clock }: Services): Route {
  function* answering(request: DescribeProducersRequest): Work<{ topics: TopicAnswer[] }> {
    const topics: TopicAnswer[] = [];
    for (const { name, partitionIndexes } of request.topics) {
      const problem = problemOf(name, image());
      const partitions = yield* mapping(partitionIndexes, (partitionIndex) => ({
        partitionIndex,
        ...(problem === undefined ? describe(replicas, name, partitionIndex) : { ...problem, activeProducers: [] }),
      }));
      topics.push({ name, partitions });
    }
    return { topics };
  }
  return route(DescribeProducers, { versions: [0, 0] }, (request, context) =>
    inRequestSlices(clock, context, answering(request)),
  );
}

function problemOf(name: string, { topics }: MetadataImage): { errorCode: number; errorMessage: string } | undefined {
  if (topics.byName(name) !== undefined) return undefined;
  const errorMessage = topicNameProblem(name);
  return errorMessage === undefined
    ? {
        errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        errorMessage: 'This server does not host this topic-partition.',
      }
    : { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage };
}

function describe(replicas: Replicas, topic: string, partition: number): Omit<PartitionAnswer, 'partitionIndex'> {
  const replica = replicas.replica(topic, partition);
  if (typeof replica === 'number') return { errorCode: replica, activeProducers: [] };
  return {
    errorCode: ErrorCode.NONE,
    activeProducers: replica.log.producers.map((producer) => ({
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      lastSequence: producer.batches.at(-1)?.lastSequence ?? -1,
      lastTimestamp: producer.lastTimestampMs,
      coordinatorEpoch: producer.coordinatorEpoch,
      currentTxnStartOffset: producer.currentTransactionFirstOffset,
    })),
  };
}
