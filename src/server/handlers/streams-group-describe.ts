/**
 * StreamsGroupDescribe v0-1: topology, epochs, members and tasks of streams groups (KIP-1071). v1 has the assignor, and
 * can ask for the topology description, which only a Java plug-in stores.
 */
import { awaitInSlices, type Clock } from '../../base/index.ts';
import { entryErrors, ErrorCode, errorResponse } from '../../wire/index.ts';
import { StreamsGroupDescribe } from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { streamsDisabled, type StreamsProtocol } from '../coordinators/streams-protocol.ts';
import { route, type Route } from '../route.ts';

const DESCRIPTION_STATUS = { notRequested: 0, notStored: 1 } as const;

interface Services extends StreamsProtocol {
  readonly groups: GroupCoordinator;
  readonly clock: Clock;
}

export function streamsGroupDescribe(services: Services): Route {
  return route(StreamsGroupDescribe, { versions: [0, 1] }, async (request, context) => {
    const { groupIds, includeAuthorizedOperations, includeTopologyDescription } = request;
    const disabled = streamsDisabled(services);
    if (disabled !== undefined) return errorResponse(StreamsGroupDescribe, context.version, { groupIds }, disabled);
    const described = awaitInSlices(services.clock, groupIds, async (groupId) => {
      const answer =
        groupId === ''
          ? ErrorCode.INVALID_GROUP_ID
          : await services.groups.request('describeStreamsGroup', groupId, { groupId }, context);
      if (typeof answer === 'number')
        return entryErrors(StreamsGroupDescribe, context.version, { groupIds: [groupId] }, answer).groups;
      if (answer.errorCode !== ErrorCode.NONE) return answer;
      return {
        ...answer,
        authorizedOperations: includeAuthorizedOperations ? ALL_OPERATIONS.group : OPERATIONS_NOT_REQUESTED,
        topologyDescriptionStatus: DESCRIPTION_STATUS[includeTopologyDescription ? 'notStored' : 'notRequested'],
      };
    });
    return { groups: (await described).flat() };
  });
}
