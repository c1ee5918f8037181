/** DeleteGroups v0-3: removes empty groups with their offsets (KIP-229). v3 adds an error message for each group. */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import type { GroupApis } from '../../groups/index.ts';
import { DeleteGroups } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type RequestContext, type Route } from '../route.ts';

type Result = GroupApis['deleteGroup']['response'];

interface Services {
  readonly groups: GroupCoordinator;
  readonly clock: Clock;
  /** Deletes what another coordinator stores for an empty group. Resolves to the error, or to undefined. */
  readonly deleteExternalState?: (
    groupId: string,
    context: RequestContext,
  ) => Promise<Omit<Result, 'groupId'> | undefined>;
}

export function deleteGroups({ groups, clock, deleteExternalState }: Services): Route {
  const request = async (groupId: string, context: RequestContext): Promise<Result> => {
    const answer = await groups.request('deleteGroup', groupId, { groupId }, context);
    return typeof answer === 'number' ? { groupId, errorCode: answer } : answer;
  };
  const remove = async (groupId: string, context: RequestContext): Promise<Result> => {
    const result = await request(groupId, context);
    if (result.hasExternalState === undefined) return result;
    const error = await deleteExternalState?.(groupId, context);
    return error === undefined ? request(groupId, context) : { groupId, ...error };
  };
  return route(DeleteGroups, { versions: [0, 3] }, async ({ groupsNames }, context) => ({
    results: await awaitInSlices(clock, [...new Set(groupsNames)], (groupId) => remove(groupId, context)),
  }));
}
