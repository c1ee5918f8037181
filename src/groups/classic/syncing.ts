/**
 * SyncGroup 0-5 (GroupMetadataManager.classicGroupSync): the leader sends the assignment, each member gets its part.
 */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { SyncGroupRequest } from '../../wire/messages/index.ts';
import { answerSync, rejectSync, replyToSync } from '../answers.ts';
import type { ClassicGroup } from './classic-group.ts';
import { syncConsumerGroup } from '../consumer/classic-protocol.ts';
import type { GroupRequest } from '../group-requests.ts';
import { removeMember, validateMember, restartSession } from './members.ts';
import { discardAssignments, prepareRebalance, rebalance } from './rebalancing.ts';
import { fitsIntoRecord } from '../storable.ts';
import type { Step } from '../step.ts';

export function syncGroup(step: Step, requestId: RequestId, { request, context }: GroupRequest<'syncGroup'>): void {
  const waiting = { requestId, version: context.version };
  const refuse = (errorCode: number): void => replyToSync(step, waiting, errorCode);
  const { groupId, memberId, generationId, protocolType, protocolName } = request;

  if (context.version >= 5 && (protocolType === null || protocolName === null))
    return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (groupId === '') return refuse(ErrorCode.INVALID_GROUP_ID);
  const consumerGroup = step.consumerGroup(groupId);
  if (consumerGroup !== undefined)
    return syncConsumerGroup(step, requestId, { api: 'syncGroup', request, context }, consumerGroup);
  const group = step.group(groupId);
  if (group === undefined) return refuse(ErrorCode.UNKNOWN_MEMBER_ID);
  const member = validateMember(group, memberId, request.groupInstanceId);
  if (typeof member === 'number') return refuse(member);
  if (generationId !== group.generationId) return refuse(ErrorCode.ILLEGAL_GENERATION);
  if (differs(protocolType, group.protocolType) || differs(protocolName, group.protocolName))
    return refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  if (group.state === 'PreparingRebalance') return refuse(ErrorCode.REBALANCE_IN_PROGRESS);

  // The client has repeated its request after a timeout. (Kafka never answers the earlier request.)
  rejectSync(step, member, ErrorCode.REBALANCE_IN_PROGRESS);
  member.waitingSync = waiting;
  group.pendingSync.delete(memberId);
  if (group.pendingSync.size === 0) step.soft.deadlines.cancel(group.syncDeadline);
  if (group.state === 'Stable') answerSync(step, group, member);
  else if (group.leaderId === memberId) assign(step, group, request);
}

function differs(requested: string | null, actual: string | null): boolean {
  return requested !== null && requested !== actual;
}

/** Writes the generation with the leader's assignment, and answers the pending SyncGroup requests. */
function assign(step: Step, group: ClassicGroup, { assignments }: SyncGroupRequest): void {
  const parts = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
  for (const member of group.members.values()) {
    // Copied: a view would keep the request's buffer in memory as long as the generation lasts.
    member.assignment = Buffer.from(parts.get(member.memberId) ?? Buffer.alloc(0));
  }
  if (!fitsIntoRecord(group, step.config.maxRecordBytes)) {
    discardAssignments(step, group, ErrorCode.UNKNOWN_SERVER_ERROR);
    rebalance(step, group, { kind: 'assignmentTooLarge' });
    return;
  }
  step.writeGroup(group);
  group.transitionTo('Stable', step.now);
  step.report(group, { kind: 'partitionsAssigned' });
  for (const member of group.members.values()) {
    if (answerSync(step, group, member)) restartSession(step, member);
  }
}

/** Removes members that joined but did not send SyncGroup within the rebalance timeout. */
export function syncDeadlineReached(step: Step, group: ClassicGroup): void {
  const missing = [...group.pendingSync];
  if (missing.length === 0) return;
  for (const memberId of missing) {
    const member = group.members.get(memberId);
    if (member !== undefined) removeMember(step, group, member, { hasTimedOut: true });
  }
  prepareRebalance(step, group, { kind: 'membersTimedOut', memberIds: missing, timeout: 'sync' });
}
