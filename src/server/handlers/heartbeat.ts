/**
 * Heartbeat v0-4: renews a member's session; REBALANCE_IN_PROGRESS makes it rejoin. v3 has static members (KIP-345).
 *
 * While the group is loading there is no error, because clients do not expect one. After loading, all sessions restart.
 */
import { Heartbeat } from '../../wire/messages/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function heartbeat({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(Heartbeat, { versions: [0, 4] }, async (request, context) => {
    const answer = await groups.request('heartbeat', request.groupId, request, context);
    if (typeof answer !== 'number') return answer;
    return { errorCode: answer === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : answer };
  });
}
