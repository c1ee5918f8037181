/** JoinGroup 0-9 (GroupMetadataManager.classicGroupJoin). */
import type { Work } from '../../base/index.ts';
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { JoinGroupRequest } from '../../wire/messages/index.ts';
import { joinResponse, joinError, replyToJoin } from '../answers.ts';
import { joinConsumerGroup } from '../consumer/classic-protocol.ts';
import { ClassicGroup, type Member, type Protocol } from './classic-group.ts';
import { deadline } from '../deadlines.ts';
import type { GroupRequest, RequestContext } from '../group-requests.ts';
import { memberFields, updateMember, type JoinContext } from './join-request.ts';
import { newMemberId, UUID_LENGTH } from './member-id.ts';
import { removeMember, removePending, validateMember, restartSession } from './members.ts';
import { rebalance } from './rebalancing.ts';
import { replaceStaticMember } from './static-members.ts';
import type { Step } from '../step.ts';
import { isStorable, MAX_STRING_BYTES } from '../storable.ts';

/** How long a new member's JoinGroup may be pending (GroupCoordinatorConfig: 5 minutes, not configurable). */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;

export function joinGroup(
  step: Step,
  requestId: RequestId,
  { request, context }: GroupRequest<'joinGroup'>,
): Work | void {
  const waiting = { requestId, version: context.version };
  const { groupId, memberId, sessionTimeoutMs } = request;
  const refuse = (errorCode: number, id = memberId): void => replyToJoin(step, waiting, joinError(errorCode, id));

  if (groupId === '') return refuse(ErrorCode.INVALID_GROUP_ID);
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = step.config;
  if (sessionTimeoutMs < minSessionTimeoutMs || sessionTimeoutMs > maxSessionTimeoutMs)
    return refuse(ErrorCode.INVALID_SESSION_TIMEOUT);
  if (!hasStorableStrings(request, context)) return refuse(ErrorCode.UNKNOWN_SERVER_ERROR);

  const consumerGroup = step.consumerGroup(groupId);
  if (consumerGroup !== undefined && consumerGroup.members.size > 0)
    return joinConsumerGroup(step, requestId, { api: 'joinGroup', request, context }, consumerGroup);
  const replaced = step.modernGroup(groupId) && step.find(groupId);
  // A classic group replaces only an empty group that would expire.
  if (replaced !== undefined && !(replaced.isEmpty && replaced.expires))
    return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  const isUnknownMember = memberId === '';
  const known = step.group(groupId);
  // Only a member without an id creates a group. A member id without a group belongs to a group that no longer exists.
  if (known === undefined && !isUnknownMember) return refuse(ErrorCode.UNKNOWN_MEMBER_ID);
  const group = known ?? new ClassicGroup(groupId, step.now);
  if (replaced !== undefined) {
    replaced.remove();
    step.report(group, { kind: 'groupConverted', from: replaced.type, to: 'classic' });
  }
  if (known === undefined) step.writeGroup(group);
  step.keepInMemory(group);

  if (!hasRoom(step, group, memberId)) {
    // Members of the last generation that rejoin after the group is full again are removed.
    const member = group.members.get(memberId);
    if (member !== undefined) removeMember(step, group, member);
    removePending(step, group, memberId);
    return refuse(ErrorCode.GROUP_MAX_SIZE_REACHED, '');
  }
  if (!group.supports(request.protocolType, request.protocols)) return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  const joining: JoinContext = { step, group, request, context, waiting };
  if (isUnknownMember) joinAsNewMember(joining);
  else joinAsKnownMember(joining);
}

/** The group's record contains the member's strings: rejects strings that are too long for a record. */
function hasStorableStrings(request: JoinGroupRequest, context: RequestContext): boolean {
  const { groupId, groupInstanceId, protocolType, protocols } = request;
  const written = [groupId, protocolType, groupInstanceId ?? '', ...protocols.map(({ name }) => name)];
  const memberIdBytes = Buffer.byteLength(groupInstanceId ?? context.clientId) + '-'.length + UUID_LENGTH;
  return written.every(isStorable) && memberIdBytes <= MAX_STRING_BYTES;
}

function hasRoom(step: Step, group: ClassicGroup, memberId: string): boolean {
  const { maxSize } = step.config;
  const member = group.members.get(memberId);
  switch (group.state) {
    case 'Empty':
      return true;
    case 'PreparingRebalance':
      // Members of the last generation count only once they have rejoined.
      return member?.waitingJoin !== undefined || group.waitingJoins < maxSize;
    case 'CompletingRebalance':
    case 'Stable':
      return member !== undefined || group.members.size < maxSize;
  }
}

function joinAsNewMember(joining: JoinContext): void {
  const { step, group, request, context, waiting } = joining;
  const { groupInstanceId } = request;
  const memberId = newMemberId(step.environment.random, groupInstanceId ?? context.clientId);
  if (groupInstanceId !== null) {
    const present = group.members.get(group.staticMembers.get(groupInstanceId) ?? '');
    if (present === undefined) addMember(joining, memberId);
    else replaceStaticMember(joining, present, memberId);
  } else if (context.version < 4) {
    addMember(joining, memberId);
  } else {
    // KIP-394: clients that never receive their member id must not fill the group with members.
    const session = deadline({ kind: 'session', group, memberId } as const);
    group.pendingMembers.set(memberId, session);
    step.soft.deadlines.set(session, step.elapsed + request.sessionTimeoutMs);
    replyToJoin(step, waiting, joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId));
  }
}

function joinAsKnownMember(joining: JoinContext): void {
  const { step, group, request, waiting } = joining;
  const { memberId, groupInstanceId } = request;
  const refuse = (errorCode: number, id = memberId): void => replyToJoin(step, waiting, joinError(errorCode, id));

  if (group.pendingMembers.has(memberId)) {
    // Only dynamic members get a member id before they join.
    if (groupInstanceId !== null) return refuse(ErrorCode.UNKNOWN_SERVER_ERROR, '');
    removePending(step, group, memberId);
    return addMember(joining, memberId);
  }
  const member = validateMember(group, memberId, groupInstanceId);
  if (typeof member === 'number') return refuse(member);
  if (needsRebalance(joining, member)) {
    const kind = hasProtocols(member, request.protocols) ? 'memberRejoined' : 'subscriptionChanged';
    updateMember(joining, member);
    rebalance(step, group, { kind, memberId, clientReason: request.reason });
  } else {
    // The client has missed its last JoinGroup response, or a follower repeats its request: nothing has changed.
    replyToJoin(step, waiting, joinResponse(group, member));
  }
}

function needsRebalance({ group, request }: JoinContext, member: Member): boolean {
  if (group.state === 'PreparingRebalance') return true;
  // A leader rejoins a stable group to trigger a new assignment, for example because partitions were added.
  if (group.state === 'Stable' && group.leaderId === member.memberId) return true;
  return !hasProtocols(member, request.protocols);
}

function hasProtocols({ protocols }: Member, requested: readonly Protocol[]): boolean {
  return (
    protocols.length === requested.length &&
    protocols.every(({ name, metadata }, i) => requested[i]?.name === name && requested[i].metadata.equals(metadata))
  );
}

function addMember(joining: JoinContext, memberId: string): void {
  const { step, group, request, context, waiting } = joining;
  const { groupInstanceId, protocolType } = request;
  const { clientId, clientHost } = context;
  const member = group.member({ memberId, groupInstanceId, clientId, clientHost, ...memberFields(joining) });
  member.isNew = true;
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') group.newMemberAdded = true;
  group.add(member, protocolType);
  group.setWaitingJoin(member, waiting);
  // A new member does not know its id yet, so it can't send heartbeats: this timeout detects a lost client instead.
  restartSession(step, member, NEW_MEMBER_JOIN_TIMEOUT_MS);
  rebalance(step, group, { kind: 'memberJoined', memberId, clientReason: request.reason });
}
