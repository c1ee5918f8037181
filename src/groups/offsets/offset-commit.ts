/** OffsetCommit 2-10 (OffsetMetadataManager.commitOffset). */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { OffsetCommitRequest } from '../../wire/messages/index.ts';
import type { ClassicGroup } from '../classic/classic-group.ts';
import { commitAtomically } from './atomic-commit.ts';
import { offsetCommitValue } from './committed-offset.ts';
import { checkConsumerCommit, firstError, type CommitCheck } from './consumer-offsets.ts';
import type { GroupRequest } from '../group-requests.ts';
import { validateMember, restartSession } from '../classic/members.ts';
import { isStorable } from '../storable.ts';
import type { Step } from '../step.ts';

export function offsetCommit(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'offsetCommit'>,
): void {
  const check = validateCommit(step, request, context.version);
  // An invalid partition rejects the whole request.
  const refusal = typeof check === 'number' ? check : firstError(check, request.topics);
  const topics = commitAtomically(step, refusal, (errorCode) =>
    request.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: errorCode === ErrorCode.NONE ? commit(step, request, { name, topicId, partition }) : errorCode,
      })),
    })),
  );
  step.answer(requestId, 'offsetCommit', { topics });
}

type Topic = OffsetCommitRequest['topics'][number];
interface Offset {
  readonly name: string;
  readonly topicId: string;
  readonly partition: Topic['partitions'][number];
}

function commit(step: Step, { groupId, retentionTimeMs }: OffsetCommitRequest, offset: Offset): number {
  const { name: topic, topicId, partition } = offset;
  const value = offsetCommitValue(step, partition, { topicId, retentionTimeMs });
  if (typeof value === 'number') return value;
  step.records.push({ type: 'offsetCommit', groupId, topic, partition: partition.partitionIndex, value });
  return ErrorCode.NONE;
}

function validateCommit(step: Step, request: OffsetCommitRequest, version: number): CommitCheck | number {
  const consumerGroup = step.consumerGroup(request.groupId);
  if (consumerGroup !== undefined) {
    const { memberId, generationIdOrMemberEpoch: memberEpoch, groupInstanceId } = request;
    return checkConsumerCommit(consumerGroup, { memberId, memberEpoch, version, isStatic: groupInstanceId !== null });
  }
  const group = step.group(request.groupId);
  if (group !== undefined) return validateForGroup(step, group, request);
  if (request.generationIdOrMemberEpoch >= 0)
    return version >= 9 ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
  // A commit without a member creates a simple group. The empty group id is valid.
  return isStorable(request.groupId) ? ErrorCode.NONE : ErrorCode.INVALID_GROUP_ID;
}

function validateForGroup(step: Step, group: ClassicGroup, request: OffsetCommitRequest): number {
  const { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId } = request;
  if (generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  if (generationId < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  const member = validateMember(group, memberId, groupInstanceId);
  if (typeof member === 'number') return member;
  if (generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // The member has joined the generation, but has no assignment yet.
  if (group.state === 'CompletingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS;
  restartSession(step, member);
  return ErrorCode.NONE;
}
