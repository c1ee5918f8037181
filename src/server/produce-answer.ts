import type { MetadataImage } from '../metadata/index.ts';
import type { AppendRefused } from '../storage/index.ts';
import { ErrorCode, errorName, type Input } from '../wire/index.ts';
import type { ProduceResponse } from '../wire/messages/index.ts';
import { CurrentLeaders } from './current-leader.ts';
import type { RequestContext } from './route.ts';

const FIRST_WITH_LEADER = 10;
const FIRST_ADDING = 12;

export interface PartitionAnswer {
  readonly index: number;
  readonly errorCode: number;
  readonly baseOffset: number;
  readonly logAppendTimeMs?: number;
  readonly logStartOffset?: number;
  readonly recordErrors?: readonly { readonly batchIndex: number; readonly batchIndexErrorMessage: string }[];
  readonly errorMessage?: string | null;
}

export const failedPartition = (index: number, errorCode: number): PartitionAnswer => ({
  index,
  errorCode,
  baseOffset: -1,
});

export interface TopicAnswer {
  readonly name: string;
  readonly topicId: string;
  readonly partitionResponses: readonly PartitionAnswer[];
}

/** Adds the current leaders of partitions that this broker does not lead. */
export function withCurrentLeaders(
  responses: TopicAnswer[],
  image: () => MetadataImage,
  { version, connection }: RequestContext,
): Input<typeof ProduceResponse> {
  if (
    version < FIRST_WITH_LEADER ||
    !responses.some(({ partitionResponses }) => partitionResponses.some(isMisdirected))
  )
    return { responses };
  const leaders = new CurrentLeaders(image(), connection.listener);
  return {
    responses: responses.map((topic) => ({
      ...topic,
      partitionResponses: topic.partitionResponses.map((partition) =>
        isMisdirected(partition)
          ? { ...partition, currentLeader: leaders.of(topic.name, topic.topicId, partition.index) }
          : partition,
      ),
    })),
    nodeEndpoints: leaders.nodeEndpoints,
  };
}

const isMisdirected = ({ errorCode }: PartitionAnswer): boolean => errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;

export function refusedPartition(
  index: number,
  { stage, errorCode, errorMessage, recordErrors, logStartOffset }: AppendRefused,
): PartitionAnswer {
  return {
    ...failedPartition(index, errorCode),
    errorMessage: stage === 'records' ? errorMessage : null,
    logStartOffset: stage === 'log' || stage === 'records' ? logStartOffset : -1,
    recordErrors: recordErrors.map(({ batchIndex, message }) => ({ batchIndex, batchIndexErrorMessage: message })),
  };
}

/**
 * Replaces errors of the transaction coordinator that the client does not support by NOT_ENOUGH_REPLICAS, after which it retries.
 */
export function unverifiedPartition(index: number, errorCode: number, version: number): PartitionAnswer {
  if (errorCode === ErrorCode.INVALID_TXN_STATE)
    return { ...failedPartition(index, errorCode), errorMessage: 'Partition was not added to the transaction' };
  const isKnown = errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && version >= FIRST_ADDING;
  if (isKnown || !RETURNED_AS_NOT_ENOUGH_REPLICAS.has(errorCode)) return failedPartition(index, errorCode);
  const errorMessage = `Unable to verify the partition has been added to the transaction. Underlying error: ${errorName(errorCode)}`;
  return { ...failedPartition(index, ErrorCode.NOT_ENOUGH_REPLICAS), errorMessage };
}

const RETURNED_AS_NOT_ENOUGH_REPLICAS: ReadonlySet<number> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_COORDINATOR,
]);
