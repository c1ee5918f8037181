import { ErrorCode } from '../../wire/index.ts';
import type { Committer } from '../group.ts';
import type { Step } from '../step.ts';
import { isStorable } from '../storable.ts';

interface Commit {
  readonly groupId: string;
  readonly memberId: string;
  readonly generationIdOrMemberEpoch: number;
  readonly groupInstanceId: string | null;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly partitions: readonly { readonly partitionIndex: number }[];
  }[];
}

/** The error code for a whole OffsetCommit or TxnOffsetCommit, or NONE. One invalid partition rejects the request. */
export function checkCommit(step: Step, request: Commit, version: Committer['version']): number {
  const { groupId, memberId, generationIdOrMemberEpoch: memberEpoch, groupInstanceId: instanceId } = request;
  const group = step.find(groupId);
  if (group === undefined) {
    if (memberEpoch >= 0) return ErrorCode.GROUP_ID_NOT_FOUND;
    // A commit without a member creates a simple group. The empty group id is valid.
    return isStorable(groupId) ? ErrorCode.NONE : ErrorCode.INVALID_GROUP_ID;
  }
  const check = group.checkCommit({ memberId, memberEpoch, instanceId, version });
  if (typeof check === 'number') return check;
  for (const topic of request.topics) {
    for (const { partitionIndex } of topic.partitions) {
      const errorCode = check(topic, partitionIndex);
      if (errorCode !== ErrorCode.NONE) return errorCode;
    }
  }
  return ErrorCode.NONE;
}
