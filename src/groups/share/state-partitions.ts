/**
 * Tracks which partitions of a share group have a state at the share coordinator. The group coordinator writes what it is about to
 * do, the sender of the request calls the share coordinator, and a second request writes the result.
 */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { DeletedTopics, GroupRequest } from '../group-requests.ts';
import { softStateOf } from '../modern/timers.ts';
import { listPartitions, partitionsOf, type TopicPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { isStorable } from '../storable.ts';
import {
  findShareGroup,
  newShareGroup,
  NOTHING,
  shareGroupOf,
  type Assignment,
  type Group,
  type ShareGroupRecord,
  type StatePartitions,
} from './share-group.ts';
import type { StateWork, SubscribedWork } from './share-requests.ts';

/** By topic id: until when a request to the share coordinator may be in progress, on the monotonic clock. */
function busyUntil(step: Step, groupId: string): Map<string, number> {
  return (softStateOf(step, groupId).own ??= new Map()) as Map<string, number>;
}

export function markBusy(step: Step, groupId: string, topicIds: Iterable<string>): void {
  for (const topicId of topicIds)
    busyUntil(step, groupId).set(topicId, step.elapsed + step.config.share.initializeRetryIntervalMs);
}

function write(step: Step, groupId: string, { initializing, initialized, deleting }: StatePartitions): void {
  const { topics } = step.environment.image();
  const nameOf = (topicId: string): string => topics.byId(topicId)?.name ?? '<UNKNOWN>';
  const named = (partitions: Assignment) =>
    listPartitions(partitions).map((topic) => ({ ...topic, topicName: nameOf(topic.topicId) }));
  const value = {
    initializingTopics: named(initializing),
    initializedTopics: named(initialized),
    deletingTopics: [...deleting].map((topicId) => ({ topicId, topicName: nameOf(topicId) })),
  };
  step.records.push({ type: 'shareGroupStatePartitions', groupId, value } satisfies ShareGroupRecord);
}

function union(one: Assignment, other: Assignment): Assignment {
  const result = new Map(one);
  for (const [topicId, partitions] of other) result.set(topicId, new Set([...(one.get(topicId) ?? []), ...partitions]));
  return result;
}

function filtered(topics: Assignment, isKept: (topicId: string, partition: number) => boolean): Assignment {
  return partitionsOf(
    [...topics].map(([topicId, all]) => ({ topicId, partitions: [...all].filter((id) => isKept(topicId, id)) })),
  );
}

function withoutTopics(state: StatePartitions, topicIds: ReadonlySet<string>): StatePartitions {
  const isKept = (topicId: string): boolean => !topicIds.has(topicId);
  return {
    initializing: filtered(state.initializing, isKept),
    initialized: filtered(state.initialized, isKept),
    deleting: new Set([...state.deleting].filter(isKept)),
  };
}

const topicIdsOf = ({ initializing, initialized, deleting }: StatePartitions): Set<string> =>
  new Set([...initializing.keys(), ...initialized.keys(), ...deleting]);

export const hasState = (group: Group): boolean => topicIdsOf(group.statePartitions).size > 0;

function beginInitialization(step: Step, groupId: string, group: Group, added: Assignment, epoch: number): StateWork {
  const { initializing, initialized, deleting } = group.statePartitions;
  if (added.size > 0) {
    const stillDeleting = new Set([...deleting].filter((topicId) => !added.has(topicId)));
    write(step, groupId, { initializing: union(initializing, added), initialized, deleting: stillDeleting });
    markBusy(step, groupId, added.keys());
  }
  return { stateEpoch: epoch, topics: listPartitions(added) };
}

/** Begins to initialize the partitions of subscribed topics that have no state. Undefined if there are none. */
export function initializeSubscribed(
  step: Step,
  groupId: string,
  group: Group,
  { topicNames, groupEpoch }: { readonly topicNames: Iterable<string>; readonly groupEpoch: number },
): SubscribedWork | undefined {
  const { topics } = step.environment.image();
  const { initializing, initialized, deleting } = group.statePartitions;
  const missing: TopicPartitions = new Map();
  const grownTopicIds = new Set<string>();
  for (const name of topicNames) {
    const topic = topics.byName(name);
    const ready = initialized.get(topic?.id ?? '');
    if (topic === undefined || (ready?.size ?? 0) >= topic.partitions.length) continue;
    const isBusy = step.elapsed < (busyUntil(step, groupId).get(topic.id) ?? -Infinity);
    // The deletion could arrive after the initialization.
    if (isBusy && deleting.has(topic.id)) continue;
    const begun = isBusy ? initializing.get(topic.id) : undefined;
    const partitions = [...topic.partitions.keys()].filter((id) => ready?.has(id) !== true && begun?.has(id) !== true);
    if (partitions.length > 0) missing.set(topic.id, new Set(partitions));
    // Apache Kafka also counts a topic whose first initialization is repeated, and then delivers all its old records.
    if (ready !== undefined || begun !== undefined) grownTopicIds.add(topic.id);
  }
  if (missing.size === 0) return undefined;
  return { ...beginInitialization(step, groupId, group, missing, groupEpoch), grownTopicIds };
}

function emptyGroup(step: Step, groupId: string, whenMissing: Group | string): Group | Refusal {
  const group = findShareGroup(step, groupId, whenMissing);
  if (group instanceof Refusal || group.members.size === 0) return group;
  return new Refusal(ErrorCode.NON_EMPTY_GROUP, 'The group is not empty.');
}

export function beginShareInitialization(
  step: Step,
  requestId: RequestId,
  { api, request: { groupId, topics } }: GroupRequest<'beginShareInitialization'>,
): void {
  const group = isStorable(groupId)
    ? emptyGroup(step, groupId, newShareGroup())
    : new Refusal(ErrorCode.INVALID_GROUP_ID, 'The group id is invalid.');
  if (group instanceof Refusal) return step.answer(requestId, api, group);
  const added = partitionsOf(topics);
  // As in Apache Kafka, a request with an existing topic creates the group even if none of its partitions exists.
  const isNew = topics.length > 0 && shareGroupOf(step, groupId) === undefined;
  if (isNew && added.size === 0) write(step, groupId, group.statePartitions);
  step.answer(requestId, api, beginInitialization(step, groupId, group, added, group.groupEpoch));
}

export function endShareInitialization(
  step: Step,
  requestId: RequestId,
  { api, request: { groupId, topics, hasSucceeded } }: GroupRequest<'endShareInitialization'>,
): void {
  const state = shareGroupOf(step, groupId)?.statePartitions;
  const ended = partitionsOf(topics);
  const isEnded = (topicId: string, partition: number): boolean => ended.get(topicId)?.has(partition) === true;
  // The partitions of a topic that was deleted meanwhile are no longer listed.
  const listed = filtered(state?.initializing ?? NOTHING, isEnded);
  if (state !== undefined && listed.size > 0)
    write(step, groupId, {
      initializing: filtered(state.initializing, (topicId, partition) => !isEnded(topicId, partition)),
      initialized: hasSucceeded ? union(state.initialized, listed) : state.initialized,
      deleting: state.deleting,
    });
  step.answer(requestId, api, {});
}

export function beginShareDeletion(
  step: Step,
  requestId: RequestId,
  { api, request: { groupId, topicIds } }: GroupRequest<'beginShareDeletion'>,
): void {
  const group = emptyGroup(step, groupId, `Group ${groupId} not found.`);
  if (group instanceof Refusal) return step.answer(requestId, api, group);
  const state = group.statePartitions;
  const known = topicIdsOf(state);
  const chosen = new Set(topicIds?.filter((topicId) => known.has(topicId)) ?? known);
  if (chosen.size > 0)
    write(step, groupId, { ...withoutTopics(state, chosen), deleting: new Set([...state.deleting, ...chosen]) });
  markBusy(step, groupId, chosen);
  const image = step.environment.image();
  const topics = [...chosen].map((topicId) => ({
    topicId,
    partitions: [...(image.topics.byId(topicId)?.partitions.keys() ?? [])],
  }));
  step.answer(requestId, api, { stateEpoch: group.groupEpoch, topics });
}

export function endShareDeletion(
  step: Step,
  requestId: RequestId,
  { api, request: { groupId, topicIds } }: GroupRequest<'endShareDeletion'>,
): void {
  const state = shareGroupOf(step, groupId)?.statePartitions;
  const deleted = new Set(topicIds.filter((topicId) => state?.deleting.has(topicId)));
  if (state !== undefined && deleted.size > 0) forget(step, groupId, state, deleted);
  step.answer(requestId, api, {});
}

export function listSharePartitions(
  step: Step,
  requestId: RequestId,
  { api, request }: GroupRequest<'listSharePartitions'>,
): void {
  const initialized = shareGroupOf(step, request.groupId)?.statePartitions.initialized ?? NOTHING;
  step.answer(requestId, api, { topics: listPartitions(initialized) });
}

/** The share coordinator deletes the state of deleted topics by itself. */
export function forgetDeletedTopics(step: Step, { topics }: DeletedTopics): void {
  const deleted = new Set(topics.map(({ id }) => id));
  for (const groupId of step.hard.groups.keys()) {
    const state = shareGroupOf(step, groupId)?.statePartitions;
    if (state !== undefined && [...topicIdsOf(state)].some((topicId) => deleted.has(topicId)))
      forget(step, groupId, state, deleted);
  }
}

function forget(step: Step, groupId: string, state: StatePartitions, topicIds: ReadonlySet<string>): void {
  write(step, groupId, withoutTopics(state, topicIds));
  for (const topicId of topicIds) busyUntil(step, groupId).delete(topicId);
}
