/**
 * Offsets that open transactions have committed to a group (OffsetMetadataManager). They are hard state, separate from
 * the committed offsets. The replay of the transaction's marker commits or removes them.
 */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { TxnOffsetCommitRequest } from '../../wire/messages/index.ts';
import { commitAtomically } from './atomic-commit.ts';
import { offsetCommitValue } from './committed-offset.ts';
import { checkCommit } from './commit-check.ts';
import type { GroupRequest } from '../group-requests.ts';
import type { CommittedOffset } from '../group-state.ts';
import type { Step } from '../step.ts';

/** By topic and partition. */
export type PendingOffsets = ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>>;

/** Whether an open transaction may change the partition's committed offset. */
export function isUnstable(pending: ReadonlyMap<number, PendingOffsets>, topic: string, partition: number): boolean {
  for (const offsets of pending.values()) if (offsets.get(topic)?.has(partition) === true) return true;
  return false;
}

/** Older versions of TxnOffsetCommit have ILLEGAL_GENERATION instead of these errors (KIP-1319). */
const FIRST_WITH_EXACT_ERRORS = 6;
const EXACT_ERRORS: readonly number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.STALE_MEMBER_EPOCH];

/** TxnOffsetCommit 0-6. The handler has set the topics' names and ids, and checked that the transaction includes the group's partition. */
export function txnOffsetCommit(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'txnOffsetCommit'>,
): void {
  const exact = checkCommit(step, request, undefined);
  const isReplaced = context.version < FIRST_WITH_EXACT_ERRORS && EXACT_ERRORS.includes(exact);
  const refusal = isReplaced ? ErrorCode.ILLEGAL_GENERATION : exact;
  const topics = commitAtomically(step, refusal, (errorCode) =>
    request.topics.map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitions: topic.partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: errorCode === ErrorCode.NONE ? commit(step, request, topic, partition) : errorCode,
      })),
    })),
  );
  step.answer(requestId, 'txnOffsetCommit', { topics });
}

type Topic = TxnOffsetCommitRequest['topics'][number];
type Partition = Topic['partitions'][number];

function commit(
  step: Step,
  request: TxnOffsetCommitRequest,
  { name: topic, topicId }: Topic,
  partition: Partition,
): number {
  const value = offsetCommitValue(step, partition, { topicId });
  if (typeof value === 'number') return value;
  const { producerId, producerEpoch, groupId } = request;
  const { partitionIndex } = partition;
  if (step.find(groupId)?.isEmpty === false)
    step.soft.commits.add(groupId, { topic, partition: partitionIndex, offset: value.offset, atMs: step.elapsed });
  step.records.push({
    type: 'pendingOffset',
    producerId,
    producerEpoch,
    groupId,
    topic,
    partition: partitionIndex,
    value,
  });
  return ErrorCode.NONE;
}

/** Writes the transaction's marker, whose replay commits or removes the pending offsets. */
export function endTransaction(step: Step, requestId: RequestId, { request }: GroupRequest<'endTransaction'>): void {
  step.records.push({ type: 'transactionMarker', ...request });
  step.answer(requestId, 'endTransaction', {});
}
