/** DeleteGroups v0-3: removes empty groups with their offsets (KIP-229). v3 adds an error message for each group. */
import { DeleteGroups } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function deleteGroups({ groups }: { readonly groups: GroupCoordinator }): Route {
  return route(DeleteGroups, {}, async ({ groupsNames }, context) => ({
    results: await Promise.all(
      [...new Set(groupsNames)].map(async (groupId) => {
        const answer = await groups.request('deleteGroup', groupId, { groupId }, context);
        return typeof answer === 'number' ? { groupId, errorCode: answer } : answer;
      }),
    ),
  }));
}
