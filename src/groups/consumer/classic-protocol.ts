/**
 * Members of a consumer group that use the classic protocol. JoinGroup, SyncGroup, Heartbeat and LeaveGroup are
 * answered from the group's target assignment, so an application can migrate to the consumer protocol one member at a
 * time.
 */
import { randomUuid, type Work } from '../../base/index.ts';
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { HeartbeatRequest, JoinGroupRequest, LeaveGroupRequest } from '../../wire/messages/index.ts';
import { joinError, replyToJoin, replyToSync, type JoinResponse } from '../answers.ts';
import { isOwned, type Group } from './consumer-group.ts';
import { MemberState, subscriptionTo, type ConsumerMember, type Member } from './consumer-member.ts';
import { byTopicId, encodedAssignment, subscriptionIn } from './consumer-protocol.ts';
import { updateRegexes } from './consumer-regexes.ts';
import { refusalIfFenced, refusalIfFull, findMember, staticMember, unknownMember } from './find-member.ts';
import { currentSubscriptions, updateSubscriptions } from './consumer-subscriptions.ts';
import { writeMember } from './consumer-update.ts';
import { cancelSyncTimeout, startJoinTimeout, restartMemberSession, startSyncTimeout } from './consumer-timeouts.ts';
import { downgrade, mayDowngrade } from '../downgrading.ts';
import { fenceMembers } from './removing-members.ts';
import { mayHaveOtherTopics } from '../modern/timers.ts';
import { GroupChange } from '../group-change.ts';
import { memberFields } from '../classic/join-request.ts';
import type { LeavingMember } from '../group-events.ts';
import type { GroupApis, GroupRequest, RequestContext } from '../group-requests.ts';
import { reconcile } from './reconciling.ts';
import { Refusal } from '../refusal.ts';
import { fitIntoRecords, isStorable } from '../storable.ts';
import type { Step } from '../step.ts';
import { CONSUMER_PROTOCOL_TYPE } from './subscription.ts';
import { currentTarget, updateTarget } from './target-assignment.ts';

/** The first JoinGroup version in which a new member must rejoin with the member id it gets (KIP-394). */
const FIRST_WITH_MEMBER_ID_REQUIRED = 4;

export function* joinConsumerGroup(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'joinGroup'>,
  group: Group,
): Work {
  const change = new GroupChange();
  const outcome = yield* join(step, change, { request, context, found: group });
  const waiting = { requestId, version: context.version };
  if (outcome instanceof Refusal) {
    replyToJoin(step, waiting, joinError(outcome.errorCode));
    return;
  }
  change.apply(step);
  replyToJoin(step, waiting, outcome);
}

interface Joining {
  readonly request: JoinGroupRequest;
  readonly context: RequestContext;
  readonly found: Group;
}

function* join(step: Step, change: GroupChange, { request, context, found }: Joining): Work<JoinResponse | Refusal> {
  const { groupId, groupInstanceId: instanceId } = request;
  const { protocols, rebalanceTimeoutMs, sessionTimeoutMs } = memberFields({ request, context });
  const isNewMember = request.memberId === '';
  const memberId = isNewMember ? randomUuid(step.environment.random) : request.memberId;
  const refused = refusalIfFull(step, found, memberId) ?? refusalOfProtocols(found, memberId, request);
  if (refused !== undefined) return refused;
  if (isNewMember && instanceId === null && context.version >= FIRST_WITH_MEMBER_ID_REQUIRED)
    return joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId);
  const [protocol] = protocols;
  const subscription = protocol && subscriptionIn(protocol.metadata);
  if (protocol === undefined || subscription === undefined)
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, 'Malformed embedded consumer protocol.');

  const isJoining = instanceId === null || isNewMember;
  const current = findMember(step, change, found, {
    groupId,
    memberId,
    instanceId,
    isJoining,
    reported: undefined,
    clientReason: request.reason,
  });
  if (current instanceof Refusal) return current;
  const { group, member: before } = current;
  const after: ConsumerMember = {
    ...(before as ConsumerMember),
    instanceId: instanceId ?? before.instanceId,
    rackId: (subscription.rackId ?? '') === '' ? before.rackId : subscription.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    subscribedTopicNames: subscriptionTo(subscription.topics),
    subscribedTopicRegex: '',
    clientId: context.clientId,
    clientHost: context.clientHost,
    classic: { sessionTimeoutMs, supportedProtocols: [...protocols] },
  };
  const update = { before, after, clientReason: request.reason };
  const haveNamesChanged = writeMember(change, groupId, update);
  const regexes = updateRegexes(step, change, { groupId, group, update, context });
  if (regexes instanceof Refusal) return regexes;
  const hasChanged = haveNamesChanged || regexes !== 'unchanged';
  const subscriptions =
    hasChanged || mayHaveOtherTopics(step, groupId)
      ? updateSubscriptions(step, change, { groupId, group, update, hasChanged })
      : currentSubscriptions(group);
  const others = [...group.members.values()].filter(({ memberId: id }) => id !== memberId);
  // A returning static member switches to the classic protocol and was the last member with the consumer protocol.
  const replacesLast =
    instanceId !== null &&
    found.staticMembers.has(instanceId) &&
    before.classic === null &&
    mayDowngrade(step, [...others, after]);
  const isStale = group.assignmentEpoch < subscriptions.groupEpoch;
  const target = replacesLast
    ? currentTarget(group, memberId)
    : yield* updateTarget(step, change, { groupId, group, update, subscriptions });
  const reconciled =
    replacesLast && isStale
      ? after
      : reconcile(step, change, {
          groupId,
          group,
          member: after,
          target,
          hasSubscriptionChanged: hasChanged,
          reported: byTopicId(subscription.ownedPartitions, step.environment.image().topics),
        });
  if (reconciled instanceof Refusal) return reconciled;
  const isKept =
    isStorable(memberId) &&
    fitIntoRecords(change.records, step.config.maxRecordBytes) &&
    (!replacesLast ||
      downgrade(step, change, {
        groupId,
        group,
        members: [...others, reconciled],
        rebalance: isStale ? { kind: 'memberJoined', memberId, clientReason: request.reason } : undefined,
      }));
  if (!isKept) return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, 'The member metadata is too large to be stored.');
  if (!replacesLast)
    change.onApply(() => {
      restartMemberSession(step, groupId, memberId, sessionTimeoutMs);
      startSyncTimeout(step, groupId, memberId, rebalanceTimeoutMs);
    });
  return {
    errorCode: ErrorCode.NONE,
    memberId,
    generationId: reconciled.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: protocol.name,
    leader: '',
    members: [],
  };
}

/** The member must support a protocol that all other members with the classic protocol support. */
function refusalOfProtocols(group: Group, memberId: string, request: JoinGroupRequest): Refusal | undefined {
  const { protocolType, protocols } = request;
  const isSupported =
    protocolType === CONSUMER_PROTOCOL_TYPE &&
    protocols.some(({ name }) => (group.classicProtocols.get(name) ?? 0) === group.classicMembers);
  if (isSupported) return undefined;
  return new Refusal(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, `Member ${memberId}'s protocols are not supported.`);
}

/** Finds the request's member, which must use the classic protocol. */
function classicMember(
  group: Group,
  { groupId, memberId, groupInstanceId }: { groupId: string; memberId: string; groupInstanceId: string | null },
): (Member & { readonly classic: NonNullable<Member['classic']> }) | Refusal {
  const member = groupInstanceId === null ? group.members.get(memberId) : staticMember(group, groupInstanceId);
  if (member === undefined) return unknownMember(`Member ${memberId} is not a member of group ${groupId}.`);
  const fenced = groupInstanceId === null ? undefined : refusalIfFenced(member, memberId, groupInstanceId);
  if (fenced !== undefined) return fenced;
  const { classic } = member;
  if (classic === null) return unknownMember(`Member ${memberId} does not use the classic protocol.`);
  return { ...member, classic };
}

export function syncConsumerGroup(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'syncGroup'>,
  group: Group,
): void {
  const refuse = (errorCode: number): void => replyToSync(step, { requestId, version: context.version }, errorCode);
  const { groupId, memberId, generationId, protocolType, protocolName } = request;
  const member = classicMember(group, request);
  if (member instanceof Refusal) return refuse(member.errorCode);
  if (generationId !== member.memberEpoch) return refuse(ErrorCode.ILLEGAL_GENERATION);
  const [protocol] = member.classic.supportedProtocols;
  const differs =
    (protocolType !== null && protocolType !== CONSUMER_PROTOCOL_TYPE) ||
    (protocolName !== null && protocolName !== protocol?.name);
  if (protocol === undefined || differs) return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (group.assignmentEpoch > member.memberEpoch && member.state !== MemberState.unrevokedPartitions) {
    startJoinTimeout(step, groupId, memberId, member.rebalanceTimeoutMs);
    return refuse(ErrorCode.REBALANCE_IN_PROGRESS);
  }
  cancelSyncTimeout(step, groupId, memberId);
  restartMemberSession(step, groupId, memberId, member.classic.sessionTimeoutMs);
  step.answer(requestId, 'syncGroup', {
    errorCode: ErrorCode.NONE,
    protocolType,
    protocolName,
    assignment: encodedAssignment(member.assigned, step.environment.image().topics, protocol.metadata),
  });
}

export function heartbeatInConsumerGroup(step: Step, request: HeartbeatRequest, group: Group): number {
  const { groupId, memberId, generationId } = request;
  const member = classicMember(group, request);
  if (member instanceof Refusal) return member.errorCode;
  if (generationId !== member.memberEpoch) return ErrorCode.ILLEGAL_GENERATION;
  restartMemberSession(step, groupId, memberId, member.classic.sessionTimeoutMs);
  if (!mustRejoin(group, member)) return ErrorCode.NONE;
  startJoinTimeout(step, groupId, memberId, member.rebalanceTimeoutMs);
  return ErrorCode.REBALANCE_IN_PROGRESS;
}

/** Whether the member has a new assignment, partitions to revoke, or can get partitions that others released. */
function mustRejoin(group: Group, member: Member): boolean {
  if (member.memberEpoch < group.assignmentEpoch || member.state === MemberState.unrevokedPartitions) return true;
  return member.state === MemberState.unreleasedPartitions && !hasUnreleasedPartitions(group, member);
}

function hasUnreleasedPartitions(group: Group, member: Member): boolean {
  for (const [topicId, partitions] of group.targets.get(member.memberId) ?? []) {
    const assigned = member.assigned.get(topicId);
    for (const partition of partitions)
      if (assigned?.has(partition) !== true && isOwned(group, topicId, partition)) return true;
  }
  return false;
}

type Leaving = LeaveGroupRequest['members'][number];

/** Removes members of either protocol: admin clients may remove any member. */
export function leaveConsumerGroup(
  step: Step,
  groupId: string,
  group: Group,
  leaving: readonly Leaving[],
): NonNullable<GroupApis['leaveGroup']['response']['members']> {
  const gone = new Map<string, Member>();
  const members: LeavingMember[] = [];
  const answers = leaving.map((requested) => {
    const { memberId, groupInstanceId, reason } = requested;
    const member = leavingMember(group, requested);
    if (typeof member === 'number') return { memberId, groupInstanceId, errorCode: member };
    gone.set(member.memberId, member);
    members.push({ memberId: member.memberId, clientReason: reason });
    return { memberId, groupInstanceId, errorCode: ErrorCode.NONE };
  });
  const change = new GroupChange();
  fenceMembers(step, change, { groupId, group, leaving: [...gone.values()], reason: { kind: 'membersLeft', members } });
  change.apply(step);
  return answers;
}

function leavingMember(group: Group, { memberId, groupInstanceId }: Leaving): Member | number {
  if (groupInstanceId === null) return group.members.get(memberId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
  const member = staticMember(group, groupInstanceId);
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (memberId !== '' && memberId !== member.memberId) return ErrorCode.FENCED_INSTANCE_ID;
  return member;
}
