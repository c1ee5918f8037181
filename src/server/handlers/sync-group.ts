/**
 * SyncGroup v0-5: the leader sends the assignment, every member receives its part. The response follows when the leader has sent it.
 *
 * v3 has static members (KIP-345); v5 checks the protocol type and name (KIP-559).
 */
import { errorResponse } from '../../wire/index.ts';
import { SyncGroup } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function syncGroup({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(SyncGroup, { versions: [0, 5] }, async (request, context) => {
    const answer = await groups.request('syncGroup', request.groupId, request, context);
    return typeof answer === 'number' ? errorResponse(SyncGroup, context.version, request, answer) : answer;
  });
}
