/** ShareGroupDescribe v1: epochs, members and assignments of share groups. */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { entryErrors, ErrorCode } from '../../wire/index.ts';
import { ShareGroupDescribe } from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import { shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

export function shareGroupDescribe({ share, groups, clock }: ShareServices & { readonly clock: Clock }): Route {
  return shareRoute(
    ShareGroupDescribe,
    { versions: [1, 1], share },
    async ({ groupIds, includeAuthorizedOperations }, context) => {
      const described = awaitInSlices(clock, groupIds, async (groupId) => {
        const answer =
          groupId === ''
            ? ErrorCode.INVALID_GROUP_ID
            : await groups.request('describeShareGroup', groupId, { groupId }, context);
        if (typeof answer === 'number')
          return entryErrors(ShareGroupDescribe, context.version, { groupIds: [groupId] }, answer).groups;
        const hasOperations = includeAuthorizedOperations && answer.errorCode === ErrorCode.NONE;
        return { ...answer, authorizedOperations: hasOperations ? ALL_OPERATIONS.group : OPERATIONS_NOT_REQUESTED };
      });
      return { groups: (await described).flat() };
    },
  );
}
