/** OffsetCommit 2-10 (OffsetMetadataManager.commitOffset). */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { OffsetCommitRequest } from '../../wire/messages/index.ts';
import { commitAtomically } from './atomic-commit.ts';
import { offsetCommitValue } from './committed-offset.ts';
import { checkCommit } from './commit-check.ts';
import type { GroupRequest } from '../group-requests.ts';
import type { Step } from '../step.ts';

export function offsetCommit(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'offsetCommit'>,
): void {
  const exact = checkCommit(step, request, context.version);
  const isReplaced =
    exact === ErrorCode.GROUP_ID_NOT_FOUND && context.version < 9 && !step.hard.groups.has(request.groupId);
  const refusal = isReplaced ? ErrorCode.ILLEGAL_GENERATION : exact;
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

function commit(step: Step, request: OffsetCommitRequest, offset: Offset): number {
  const { groupId, retentionTimeMs, generationIdOrMemberEpoch } = request;
  const { name: topic, topicId, partition } = offset;
  const value = offsetCommitValue(step, partition, { topicId, retentionTimeMs });
  if (typeof value === 'number') return value;
  if (generationIdOrMemberEpoch >= 0)
    step.soft.commits.add(groupId, {
      topic,
      partition: partition.partitionIndex,
      offset: value.offset,
      atMs: step.elapsed,
    });
  step.records.push({ type: 'offsetCommit', groupId, topic, partition: partition.partitionIndex, value });
  return ErrorCode.NONE;
}
