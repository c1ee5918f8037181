/** Heartbeat 0-4, and the expiry of sessions. */
import type { RequestId } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { HeartbeatRequest } from '../../wire/messages/index.ts';
import type { ClassicGroup } from './classic-group.ts';
import { heartbeatInConsumerGroup } from '../consumer/classic-protocol.ts';
import type { GroupRequest } from '../group-requests.ts';
import { removeMember, removePending, validateMember, restartSession } from './members.ts';
import { completeJoinIfAllJoined, rebalance } from './rebalancing.ts';
import type { Step } from '../step.ts';

export function heartbeat(step: Step, requestId: RequestId, { request }: GroupRequest<'heartbeat'>): void {
  step.answer(requestId, 'heartbeat', { errorCode: handleHeartbeat(step, request) });
}

function handleHeartbeat(step: Step, request: HeartbeatRequest): number {
  if (request.groupId === '') return ErrorCode.INVALID_GROUP_ID;
  const consumerGroup = step.consumerGroup(request.groupId);
  if (consumerGroup !== undefined) return heartbeatInConsumerGroup(step, request, consumerGroup);
  const group = step.group(request.groupId);
  if (group === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  const member = validateMember(group, request.memberId, request.groupInstanceId);
  if (typeof member === 'number') return member;
  if (request.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  restartSession(step, member);
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

export function sessionExpired(step: Step, group: ClassicGroup, memberId: string): void {
  if (removePending(step, group, memberId)) {
    completeJoinIfAllJoined(step, group);
    return;
  }
  const member = group.members.get(memberId);
  if (member === undefined) return;
  // A member with a pending request can't send heartbeats; its session restarts with the response.
  if (!member.isNew && (member.waitingJoin !== undefined || member.waitingSync !== undefined)) return;
  removeMember(step, group, member, { hasTimedOut: true });
  rebalance(step, group, { kind: 'membersTimedOut', memberIds: [memberId], timeout: 'session' });
}
