/** ConsumerGroupDescribe v0-1: epochs, members and assignments of consumer groups (KIP-848); v1 has each member's protocol. */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { entryErrors, ErrorCode, errorResponse } from '../../wire/index.ts';
import { ConsumerGroupDescribe } from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type RequestContext, type Route } from '../route.ts';

interface Services {
  readonly groups: GroupCoordinator;
  /** Whether the consumer protocol is enabled (`group.coordinator.rebalance.protocols`, `group.version`). */
  readonly isEnabled: () => boolean;
  readonly clock: Clock;
}

export function consumerGroupDescribe({ groups, isEnabled, clock }: Services): Route {
  const describe = async (groupId: string, context: RequestContext, includeOperations: boolean) => {
    const answer =
      groupId === ''
        ? ErrorCode.INVALID_GROUP_ID
        : await groups.request('describeConsumerGroup', groupId, { groupId }, context);
    if (typeof answer === 'number')
      return entryErrors(ConsumerGroupDescribe, context.version, { groupIds: [groupId] }, answer).groups;
    const known = answer.errorCode === ErrorCode.NONE;
    return {
      ...answer,
      authorizedOperations: includeOperations && known ? ALL_OPERATIONS.group : OPERATIONS_NOT_REQUESTED,
    };
  };
  return route(
    ConsumerGroupDescribe,
    { versions: [0, 1] },
    async ({ groupIds, includeAuthorizedOperations }, context) =>
      isEnabled()
        ? {
            groups: (
              await awaitInSlices(clock, groupIds, (groupId) => describe(groupId, context, includeAuthorizedOperations))
            ).flat(),
          }
        : errorResponse(ConsumerGroupDescribe, context.version, { groupIds }, ErrorCode.UNSUPPORTED_VERSION),
  );
}
