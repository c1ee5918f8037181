import type { RequestId } from '../coordinator/index.ts';
import type { Deadline } from './deadlines.ts';
import type { GroupRequest } from './group-requests.ts';
import type { Due, Step } from './step.ts';

/**
 * Postpones the timeouts of these members, and the rebalances that wait for them. For test brokers, where a test can advance the
 * clock so fast that live clients have no time to send heartbeats. A negative time takes that back for the members' own timeouts.
 */
export function postponeTimeouts(
  step: Step,
  requestId: RequestId,
  { request }: GroupRequest<'postponeTimeouts'>,
): void {
  const { memberIds, byMs } = request;
  const { classic, modern, deadlines } = step.soft;
  const postpone = (deadline: Deadline<Due>): void => {
    if (deadline.atMs !== Infinity) deadlines.set(deadline, deadline.atMs + byMs);
  };
  for (const group of classic.values()) {
    const members = [...group.members.values()].filter(({ memberId }) => memberIds.has(memberId));
    for (const { session } of members) postpone(session);
    for (const [memberId, pending] of group.pendingMembers) if (memberIds.has(memberId)) postpone(pending);
    if (byMs < 0) continue;
    if (members.some(({ waitingJoin }) => waitingJoin === undefined)) postpone(group.joinDeadline);
    if (members.some(({ memberId }) => group.pendingSync.has(memberId))) postpone(group.syncDeadline);
  }
  for (const { members } of modern.values()) {
    for (const [memberId, timers] of members)
      if (memberIds.has(memberId)) for (const each of Object.values(timers)) postpone(each);
  }
  step.answer(requestId, 'postponeTimeouts', {});
}
