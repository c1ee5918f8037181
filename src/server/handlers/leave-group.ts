/** LeaveGroup v0-5: removes members; from v3 on several, static ones by instance id (KIP-345); v5 has a reason (KIP-800). */
import { errorResponse } from '../../wire/index.ts';
import { LeaveGroup } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function leaveGroup({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(LeaveGroup, { versions: [0, 5] }, async (request, context) => {
    const answer = await groups.request('leaveGroup', request.groupId, request, context);
    return typeof answer === 'number' ? errorResponse(LeaveGroup, context.version, request, answer) : answer;
  });
}
