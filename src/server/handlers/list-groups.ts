/** ListGroups v0-5: all groups of this coordinator; v4 filters by state (KIP-518), v5 by type (KIP-848). */
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { ListGroups } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function listGroups({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(ListGroups, { versions: [0, 5] }, async (request, context) => {
    const listed = [];
    let errorCode: number = ErrorCode.NONE;
    for (const answer of await groups.requestFromAll('listGroups', request, context)) {
      // Ottla's own clients use the groups of the other shards.
      if (answer === ErrorCode.COORDINATOR_NOT_AVAILABLE) errorCode = answer;
      else if (typeof answer === 'number') return errorResponse(ListGroups, context.version, request, answer);
      else listed.push(...answer.groups);
    }
    return { errorCode, groups: listed };
  });
}
