/** Removes groups and offsets on request, and the offsets of deleted topics. */
import { ZERO_UUID, type Work } from '../base/index.ts';
import type { DeepReadonly, RequestId } from '../coordinator/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { OffsetDeleteRequest } from '../wire/messages/index.ts';
import { offsetTombstone } from './group-records.ts';
import type { DeletedTopics, GroupApis, GroupRequest } from './group-requests.ts';
import type { GroupState } from './group-state.ts';
import { loadedKinds } from './kinds.ts';
import type { Step } from './step.ts';

type State = DeepReadonly<GroupState> | undefined;

/**
 * The committed offsets, and the pending offsets of each open transaction. A partition's tombstone removes it from all of them.
 */
const offsetsOf = (state: State) => (state === undefined ? [] : [state.offsets, ...state.pending.values()]);

const topicsWithOffset = (state: State): ReadonlySet<string> =>
  new Set(offsetsOf(state).flatMap((offsets) => [...offsets.keys()]));

const partitionsWithOffset = (state: State, topic: string): ReadonlySet<number> =>
  new Set(offsetsOf(state).flatMap((offsets) => [...(offsets.get(topic)?.keys() ?? [])]));

function removeTopic(step: Step, groupId: string, state: State, topic: string): void {
  for (const partition of partitionsWithOffset(state, topic))
    step.records.push(offsetTombstone(groupId, topic, partition));
}

/** DeleteGroups 0-2, one group at a time. Deletes an empty group and its offsets. */
export function deleteGroup(step: Step, requestId: RequestId, { request }: GroupRequest<'deleteGroup'>): void {
  const { groupId } = request;
  const answer = (errorCode: number): void => step.answer(requestId, 'deleteGroup', { groupId, errorCode });
  const group = step.find(groupId);
  if (group === undefined) return answer(ErrorCode.GROUP_ID_NOT_FOUND);
  if (!group.isEmpty) return answer(ErrorCode.NON_EMPTY_GROUP);
  step.soft.departures.forget(groupId);
  if (group.hasExternalState)
    return step.answer(requestId, 'deleteGroup', {
      groupId,
      errorCode: ErrorCode.NON_EMPTY_GROUP,
      hasExternalState: true,
    });
  const state = step.hard.groups.get(groupId);
  for (const topic of topicsWithOffset(state)) removeTopic(step, groupId, state, topic);
  group.remove();
  answer(ErrorCode.NONE);
}

/** OffsetDelete 0 (KIP-496): deletes offsets of topics that the group does not subscribe to. */
export function offsetDelete(step: Step, requestId: RequestId, { request }: GroupRequest<'offsetDelete'>): void {
  step.answer(requestId, 'offsetDelete', { ...removeOffsets(step, request), throttleTimeMs: 0 });
}

type Removal = Omit<GroupApis['offsetDelete']['response'], 'throttleTimeMs'>;

function removeOffsets(step: Step, { groupId, topics }: OffsetDeleteRequest): Removal {
  const group = step.find(groupId);
  if (group === undefined) return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, topics: [] };
  const refusal = group.checkOffsetDelete();
  if (refusal !== ErrorCode.NONE) return { errorCode: refusal, topics: [] };
  const state = step.hard.groups.get(groupId);
  return {
    errorCode: ErrorCode.NONE,
    topics: topics.map(({ name, partitions }) => {
      const errorCode = group.isSubscribedTo(name) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
      const present = partitionsWithOffset(state, name);
      return {
        name,
        partitions: partitions.map(({ partitionIndex }) => {
          if (errorCode === ErrorCode.NONE && present.has(partitionIndex))
            step.records.push(offsetTombstone(groupId, name, partitionIndex));
          return { partitionIndex, errorCode };
        }),
      };
    }),
  };
}

type Topics = DeletedTopics['topics'];

/** All shards get the same list in the same turn, so they share its index. */
const indexes = new WeakMap<Topics, ReadonlyMap<string, Topics>>();

function byName(topics: Topics): ReadonlyMap<string, Topics> {
  let index = indexes.get(topics);
  if (index === undefined) indexes.set(topics, (index = Map.groupBy(topics, ({ name }) => name)));
  return index;
}

/**
 * Deletes the committed offsets of deleted topics, and tells the kinds. Offsets without a topic id come from earlier releases of Apache Kafka.
 */
export function* topicsDeleted(step: Step, requestId: RequestId, { request }: GroupRequest<'topicsDeleted'>): Work {
  const { topics, isLate } = request;
  for (const [groupId, state] of step.hard.groups) {
    yield;
    // Iterates over the shorter list, because either can have thousands of topics.
    const candidates =
      topics.length <= state.offsets.size
        ? topics
        : [...topicsWithOffset(state)].flatMap((name) => byName(topics).get(name) ?? []);
    for (const { name, id } of candidates) {
      step.soft.commits.forgetTopic(groupId, name);
      const stored = offsetsOf(state).flatMap((offsets) => offsets.get(name) ?? []);
      const isDeleted = (partition: number): boolean =>
        stored.every((partitions) => {
          const topicId = partitions.get(partition)?.topicId ?? id;
          return topicId === id || (topicId === ZERO_UUID && !isLate);
        });
      for (const partition of partitionsWithOffset(state, name)) {
        if (isDeleted(partition)) step.records.push(offsetTombstone(groupId, name, partition));
        yield;
      }
    }
  }
  for (const kind of loadedKinds()) kind.topicsDeleted?.(step, request);
  step.answer(requestId, 'topicsDeleted', {});
}
