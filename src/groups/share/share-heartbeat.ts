/** ShareGroupHeartbeat (GroupMetadataManager.shareGroupHeartbeat). Members need not give up partitions before others get them. */
import { mapping, type Work } from '../../base/index.ts';
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ShareGroupHeartbeatRequest } from '../../wire/messages/index.ts';
import type { GroupChangeReason } from '../group-events.ts';
import type { GroupApis, GroupRequest, RequestContext } from '../group-requests.ts';
import { metadataHash } from '../modern/metadata-hash.ts';
import { mayAssign } from '../modern/modern-group.ts';
import { idsOfTopics, subscriptionResolver } from '../modern/subscribed-ids.ts';
import { cancelMemberTimers, mayHaveOtherTopics, softStateOf, startTimer } from '../modern/timers.ts';
import { isSamePartitions, listPartitions } from '../partitions.ts';
import { Refusal } from '../refusal.ts';
import type { Step } from '../step.ts';
import { isStorable } from '../storable.ts';
import {
  findShareGroup,
  newMember,
  newShareGroup,
  NOTHING,
  resubscribe,
  type Assignment,
  type Group,
  type ShareGroupRecord,
  type ShareMember,
} from './share-group.ts';
import { assignShared } from './simple-assignor.ts';
import { initializeSubscribed } from './state-partitions.ts';

type Response = GroupApis['shareGroupHeartbeat']['response'];

const JOINING = 0;
const LEAVING = -1;
/** Kafka's MemberState.STABLE, the only state of these members. */
const STABLE = 0;
/** Upper bounds for the headers and fixed fields of a member's record, and for the length of a string. */
const RECORD_OVERHEAD_BYTES = 512;
const LENGTH_BYTES = 3;

const write = (step: Step, record: ShareGroupRecord): void => void step.records.push(record);

export function* shareGroupHeartbeat(
  step: Step,
  requestId: RequestId,
  { api, request, context }: GroupRequest<'shareGroupHeartbeat'>,
): Work {
  const result = requestRefusal(step, request, context) ?? (yield* heartbeat(step, request, context));
  step.answer(
    requestId,
    api,
    result instanceof Refusal ? { ...result, memberEpoch: 0, heartbeatIntervalMs: 0 } : result,
  );
}

function requestRefusal(step: Step, request: ShareGroupHeartbeatRequest, context: RequestContext): Refusal | undefined {
  const { groupId, memberId, rackId, memberEpoch, subscribedTopicNames: names } = request;
  const invalid = (message: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, message);
  if (memberId.trim() === '') return invalid("MemberId can't be empty.");
  if (groupId.trim() === '') return invalid("GroupId can't be empty.");
  if (rackId?.trim() === '') return invalid("RackId can't be empty.");
  if (memberEpoch === JOINING && (names === null || names.length === 0))
    return invalid('SubscribedTopicNames must be set in first request.');
  if (memberEpoch < LEAVING) return invalid('MemberEpoch is invalid.');
  const texts = [groupId, rackId ?? '', context.clientId, ...(names ?? [])];
  const bytes = texts.reduce((sum, text) => sum + LENGTH_BYTES + Buffer.byteLength(text), RECORD_OVERHEAD_BYTES);
  return texts.every(isStorable) && bytes <= step.config.maxRecordBytes
    ? undefined
    : invalid('The ids or the subscription are too large to be stored.');
}

function* heartbeat(
  step: Step,
  request: ShareGroupHeartbeatRequest,
  context: RequestContext,
): Work<Response | Refusal> {
  const { groupId, memberId, memberEpoch } = request;
  const missing = `${memberEpoch === LEAVING ? 'Group' : 'Share group'} ${groupId} not found.`;
  const group = findShareGroup(step, groupId, memberEpoch === JOINING ? newShareGroup() : missing);
  if (group instanceof Refusal) return group;
  const { maxSize } = step.config.share;
  const known = group.members.get(memberId);
  if (known === undefined && memberEpoch !== LEAVING && group.members.size >= maxSize) {
    const message = `The share group has reached its maximum capacity of ${maxSize} members.`;
    return new Refusal(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
  }
  if (known === undefined && memberEpoch !== JOINING)
    return new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${groupId}.`);
  const before = known ?? newMember(memberId);
  if (memberEpoch !== LEAVING)
    return epochRefusal(before, memberEpoch) ?? (yield* update(step, group, before, request, context));
  removeMember(step, groupId, group, before, { kind: 'membersLeft', members: [{ memberId, clientReason: null }] });
  return { errorCode: ErrorCode.NONE, memberId, memberEpoch, heartbeatIntervalMs: 0 };
}

/** The previous epoch is valid, because the response with the current one may have been lost. */
function epochRefusal({ memberEpoch, previousMemberEpoch }: ShareMember, given: number): Refusal | undefined {
  if (given === JOINING || given === memberEpoch || (given < memberEpoch && given === previousMemberEpoch))
    return undefined;
  const [relation, previous] =
    given > memberEpoch
      ? ['greater', '']
      : ['smaller', `, and it does not match the previous member epoch (${previousMemberEpoch})`];
  return new Refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The share group member has a ${relation} member epoch (${given}) than the one known by the group coordinator ` +
      `(${memberEpoch})${previous}. The member must abandon all its partitions and rejoin.`,
  );
}

function* update(
  step: Step,
  group: Group,
  before: ShareMember,
  request: ShareGroupHeartbeatRequest,
  { clientId, clientHost }: RequestContext,
): Work<Response> {
  const { groupId, memberId } = request;
  const given = request.subscribedTopicNames;
  const subscribedTopicNames = given === null ? before.subscribedTopicNames : [...new Set(given)].sort();
  const value = { rackId: request.rackId ?? before.rackId, clientId, clientHost, subscribedTopicNames };
  const member = { ...before, ...value };
  const hasResubscribed = given !== null && !isSameNames(before.subscribedTopicNames, subscribedTopicNames);
  if (hasResubscribed || (['rackId', 'clientId', 'clientHost'] as const).some((name) => before[name] !== value[name]))
    write(step, { type: 'shareGroupMember', groupId, memberId, value });

  const subscriptions = hasResubscribed ? subscriptionsWith(group, before, subscribedTopicNames) : group.subscriptions;
  const image = step.environment.image();
  const mayDiffer = hasResubscribed || mayHaveOtherTopics(step, groupId);
  const hash = mayDiffer ? metadataHash(subscriptions.keys(), image) : group.metadataHash;
  softStateOf(step, groupId).topics = image.topics;
  let { groupEpoch } = group;
  if (hasResubscribed || hash !== group.metadataHash || (yield* hasUnassignedPartitions(step, group))) {
    write(step, { type: 'shareGroup', groupId, value: { epoch: ++groupEpoch, metadataHash: hash } });
    const kind = group.members.has(memberId) ? 'subscriptionChanged' : 'memberJoined';
    step.reasons.set(groupId, hasResubscribed ? { kind, memberId, clientReason: null } : { kind: 'topicsChanged' });
  }

  const target = yield* updateTargets(step, groupId, group, member, groupEpoch);
  const after =
    target.epoch === member.memberEpoch && groupEpoch === group.groupEpoch
      ? member
      : reconcile(step, groupId, member, target);
  restartSession(step, groupId, memberId);
  const isAssignmentSent = given !== null || !isSamePartitions(before.assignment, after.assignment);
  return {
    errorCode: ErrorCode.NONE,
    memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: step.config.share.heartbeatIntervalMs(groupId),
    assignment: isAssignmentSent ? { topicPartitions: listPartitions(after.assignment) } : null,
    initialize: initializeSubscribed(step, groupId, group, { topicNames: subscriptions.keys(), groupEpoch }),
  };
}

function isSameNames(one: readonly string[], other: readonly string[]): boolean {
  const names = new Set(one);
  return names.size === other.length && other.every((name) => names.has(name));
}

function subscriptionsWith(group: Group, member: ShareMember, names: readonly string[]): Map<string, number> {
  const counts = new Map(group.subscriptions);
  resubscribe(counts, member.subscribedTopicNames, names);
  return counts;
}

/** The assignment epoch at which all of these initialized partitions were found assigned, so that not every heartbeat searches. */
const assignedAtEpoch = new WeakMap<Assignment, number>();

/** Whether partitions were initialized after the last assignment, which is up to date otherwise. */
function* hasUnassignedPartitions(step: Step, group: Group): Work<boolean> {
  const { initialized } = group.statePartitions;
  if (group.assignmentEpoch < group.groupEpoch || assignedAtEpoch.get(initialized) === group.assignmentEpoch)
    return false;
  const { topics } = step.environment.image();
  const assigned = new Map<string, Set<number>>();
  for (const target of group.targets.values()) {
    for (const [topicId, partitions] of target) {
      const all = assigned.get(topicId) ?? new Set<number>();
      for (const partition of partitions) all.add(partition);
      assigned.set(topicId, all);
    }
    yield;
  }
  for (const [topicId, { size }] of initialized)
    if (group.subscriptions.has(topics.byId(topicId)?.name ?? '') && assigned.get(topicId)?.size !== size) return true;
  assignedAtEpoch.set(initialized, group.assignmentEpoch);
  return false;
}

interface Target {
  readonly epoch: number;
  readonly partitions: Assignment;
}

/** Assigns the initialized partitions if the group epoch is ahead and the assignment interval has passed. */
function* updateTargets(
  step: Step,
  groupId: string,
  group: Group,
  member: ShareMember,
  groupEpoch: number,
): Work<Target> {
  const intervalMs = step.config.share.assignmentIntervalMs(groupId);
  if (group.assignmentEpoch >= groupEpoch || !mayAssign(group, intervalMs, step.now))
    return { epoch: group.assignmentEpoch, partitions: group.targets.get(member.memberId) ?? NOTHING };
  const resolve = subscriptionResolver(step.environment.image().topics);
  const subscribers = yield* mapping(new Map(group.members).set(member.memberId, member).values(), (each) => ({
    memberId: each.memberId,
    topicIds: resolve(each.subscribedTopicNames),
    previous: group.targets.get(each.memberId) ?? NOTHING,
  }));
  const targets = yield* assignShared(subscribers, group.statePartitions.initialized);
  for (const [memberId, target] of targets) {
    const previous = group.targets.get(memberId);
    if (previous === undefined || !isSamePartitions(previous, target))
      write(step, {
        type: 'shareGroupMemberTarget',
        groupId,
        memberId,
        value: { topicPartitions: listPartitions(target) },
      });
    yield;
  }
  const value = { assignmentEpoch: groupEpoch, assignmentTimestamp: step.now };
  write(step, { type: 'shareGroupTarget', groupId, value });
  return { epoch: groupEpoch, partitions: targets.get(member.memberId) ?? NOTHING };
}

/** Gives the member its target, without the topics to which it no longer subscribes. */
function reconcile(step: Step, groupId: string, member: ShareMember, target: Target): ShareMember {
  const { memberId } = member;
  const subscribed = idsOfTopics(member.subscribedTopicNames, step.environment.image().topics);
  const assignment = new Map([...target.partitions].filter(([topicId]) => subscribed.has(topicId)));
  const isSameEpoch = target.epoch === member.memberEpoch;
  if (isSameEpoch && isSamePartitions(assignment, member.assignment)) return member;
  const epochs = {
    memberEpoch: target.epoch,
    previousMemberEpoch: isSameEpoch ? member.previousMemberEpoch : member.memberEpoch,
  };
  const value = { ...epochs, state: STABLE, assignedPartitions: listPartitions(assignment) };
  write(step, { type: 'shareGroupMemberAssignment', groupId, memberId, value });
  return { ...member, ...epochs, assignment };
}

export function restartSession(step: Step, groupId: string, memberId: string): void {
  const timeoutMs = step.config.share.sessionTimeoutMs(groupId);
  startTimer(step, { type: 'share', groupId, memberId, timer: 'session' }, timeoutMs);
}

export function removeMember(
  step: Step,
  groupId: string,
  group: Group,
  member: ShareMember,
  reason: GroupChangeReason,
): void {
  const { memberId } = member;
  for (const type of ['shareGroupMemberAssignment', 'shareGroupMemberTarget', 'shareGroupMember'] as const)
    write(step, { type, groupId, memberId, value: null });
  const hash = metadataHash(subscriptionsWith(group, member, []).keys(), step.environment.image());
  const epoch = group.groupEpoch + 1;
  write(step, { type: 'shareGroup', groupId, value: { epoch, metadataHash: hash } });
  // An empty group has nothing to assign, and its next member must not wait for the assignment interval.
  if (group.members.size === 1)
    write(step, { type: 'shareGroupTarget', groupId, value: { assignmentEpoch: epoch, assignmentTimestamp: 0 } });
  cancelMemberTimers(step, groupId, memberId);
  step.reasons.set(groupId, reason);
}
