/**
 * JoinGroup v0-9: a member joins a group, or rejoins it for a new generation. The response follows when all members have joined.
 *
 * v4 returns the member id first, with MEMBER_ID_REQUIRED (KIP-394); v5 has static members (KIP-345); v7 the protocol type; v8
 * a reason (KIP-800); v9 lets a leader skip the assignment (KIP-814).
 */
import { errorResponse } from '../../wire/index.ts';
import { JoinGroup } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function joinGroup({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(JoinGroup, { versions: [0, 9] }, async (request, context) => {
    const answer = await groups.request('joinGroup', request.groupId, request, context);
    if (typeof answer !== 'number') return answer;
    return { ...errorResponse(JoinGroup, context.version, request, answer), memberId: request.memberId };
  });
}
