/**
 * DescribeGroups v0-6: state and members of groups. v3 has authorized operations on request (KIP-430); v4 instance ids; v6
 * returns GROUP_ID_NOT_FOUND with a message where older versions return a Dead group (KIP-1043).
 */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { DescribeGroups } from '../../wire/messages/index.ts';
import { entryErrors, ErrorCode } from '../../wire/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type RequestContext, type Route } from '../route.ts';

export function describeGroups({ groups, clock }: { readonly groups: GroupCoordinator; readonly clock: Clock }): Route {
  const describe = async (groupId: string, context: RequestContext, includeOperations: boolean) => {
    const answer = await groups.request('describeGroup', groupId, { groupId }, context);
    if (typeof answer === 'number')
      return entryErrors(DescribeGroups, context.version, { groups: [groupId] }, answer).groups;
    const known = answer.errorCode === ErrorCode.NONE;
    return {
      ...answer,
      authorizedOperations: includeOperations && known ? ALL_OPERATIONS.group : OPERATIONS_NOT_REQUESTED,
    };
  };
  return route(
    DescribeGroups,
    { versions: [0, 6] },
    async ({ groups: groupIds, includeAuthorizedOperations }, context) => ({
      groups: (
        await awaitInSlices(clock, groupIds, (groupId) => describe(groupId, context, includeAuthorizedOperations))
      ).flat(),
    }),
  );
}
