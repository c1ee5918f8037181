/** OffsetFetch 1-10, one group at a time (OffsetMetadataManager.fetchOffsets and fetchAllOffsets). */
import { ZERO_UUID } from '../../base/index.ts';
import type { DeepReadonly, RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { OffsetCommitValue } from '../../wire/messages/logs/index.ts';
import type { GroupApis, GroupRequest, OffsetFetchTopic } from '../group-requests.ts';
import type { GroupState } from '../group-state.ts';
import { isUnstable, type PendingOffsets } from './pending-offsets.ts';
import type { Step } from '../step.ts';

type Topic = GroupApis['offsetFetch']['response']['topics'][number];
type Partition = Topic['partitions'][number];

/**
 * With `requireStable` (KIP-447), the error is UNSTABLE_OFFSET_COMMIT if an open transaction may still change the
 * offset. Member id and epoch (KIP-848) are not validated for classic groups.
 */
export function offsetFetch(step: Step, requestId: RequestId, { request }: GroupRequest<'offsetFetch'>): void {
  const { groupId, topics, requireStable } = request;
  const group = step.hard.groups.get(groupId);
  const pending = requireStable && group !== undefined ? group.pending : NONE_PENDING;
  const errorCode = step.find(groupId)?.checkFetch(request.memberId, request.memberEpoch) ?? ErrorCode.NONE;
  if (errorCode !== ErrorCode.NONE) {
    step.answer(requestId, 'offsetFetch', { groupId, topics: [], errorCode });
    return;
  }
  step.answer(requestId, 'offsetFetch', {
    groupId,
    topics:
      topics === null
        ? allTopics(step, group, pending)
        : topics.map((topic) => requestedTopic(step, group, topic, pending)),
    errorCode: ErrorCode.NONE,
    ...(request.withDepartures && { departures: step.soft.departures.of(groupId, step.elapsed) }),
    ...(request.withCommits && step.soft.commits.of(groupId, step.elapsed)),
  });
}

/** Pending offsets of open transactions, by producer id. */
type Pending = ReadonlyMap<number, PendingOffsets>;
const NONE_PENDING: Pending = new Map();

function allTopics(step: Step, group: DeepReadonly<GroupState> | undefined, pending: Pending): Topic[] {
  if (group === undefined) return [];
  return [...group.offsets].flatMap(([name, stored]) => {
    const currentId = currentIdOf(step, name);
    const partitions = [...stored].filter(([, { topicId }]) => !isOfDeletedTopic(topicId, currentId));
    const [first] = partitions;
    if (first === undefined) return [];
    return {
      name,
      topicId: first[1].topicId,
      partitions: partitions.map(([partitionIndex, committed]) =>
        isUnstable(pending, name, partitionIndex)
          ? withoutOffset(partitionIndex, ErrorCode.UNSTABLE_OFFSET_COMMIT)
          : found(partitionIndex, committed),
      ),
    };
  });
}

function requestedTopic(
  step: Step,
  group: DeepReadonly<GroupState> | undefined,
  topic: OffsetFetchTopic,
  pending: Pending,
): Topic {
  const { name, topicId, partitionIndexes } = topic;
  const partitions = group?.offsets.get(name);
  const requestedId = topicId === ZERO_UUID ? currentIdOf(step, name) : topicId;
  return {
    name,
    topicId,
    partitions: partitionIndexes.map((partitionIndex) => {
      if (isUnstable(pending, name, partitionIndex))
        return withoutOffset(partitionIndex, ErrorCode.UNSTABLE_OFFSET_COMMIT);
      const committed = partitions?.get(partitionIndex);
      if (committed === undefined || isOfDeletedTopic(committed.topicId, requestedId))
        return withoutOffset(partitionIndex, ErrorCode.NONE);
      return found(partitionIndex, committed);
    }),
  };
}

/** Offsets outlive their topic if the coordinator fails during the deletion. Consumers would skip the records of a new topic. */
const currentIdOf = ({ environment }: Step, name: string): string | undefined =>
  environment.image().topics.byName(name)?.id;

/** Whether the offset was committed for a deleted topic. `requestedId` is undefined if no topic has that name now. */
function isOfDeletedTopic(committedFor: string, requestedId: string | undefined): boolean {
  return committedFor !== ZERO_UUID && committedFor !== requestedId;
}

function found(partitionIndex: number, committed: DeepReadonly<OffsetCommitValue>): Partition {
  return {
    partitionIndex,
    committedOffset: committed.offset,
    committedLeaderEpoch: committed.leaderEpoch,
    metadata: committed.metadata,
    errorCode: ErrorCode.NONE,
  };
}

function withoutOffset(partitionIndex: number, errorCode: number): Partition {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode };
}
