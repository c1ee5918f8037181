import { entryErrors, ErrorCode, errorResponse } from '../../wire/index.ts';
import {
  StreamsGroupDescribe,
  StreamsGroupHeartbeat,
  StreamsGroupTopologyDescriptionUpdate,
} from '../../wire/messages/index.ts';
import { topicsOfTopology } from '../coordinators/streams-topics.ts';
import { needsRead, withOperations } from './group-guards.ts';
import { divide, guard, type Guard } from './guard.ts';
import type { Rights } from './rights.ts';

const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;

const HIDDEN_TOPICS = {
  errorCode: TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'The described group uses topics that the client is not authorized to describe.',
};

const mayDescribeAll = (topology: Parameters<typeof topicsOfTopology>[0], rights: Rights): boolean =>
  topicsOfTopology(topology).every((topic) => rights.allows('Describe', 'Topic', topic));

/** The guards of streams groups. The handler checks the right to create internal topics, because its denial is only a status. */
export const streamsGuards: readonly Guard[] = [
  guard(StreamsGroupHeartbeat, (request, rights) => {
    const refused = (errorCode: number) => ({
      reply: errorResponse(StreamsGroupHeartbeat, rights.version, request, errorCode),
    });
    if (!rights.allows('Read', 'Group', request.groupId)) return refused(GROUP_AUTHORIZATION_FAILED);
    return mayDescribeAll(request.topology, rights) ? { request } : refused(TOPIC_AUTHORIZATION_FAILED);
  }),
  guard(StreamsGroupDescribe, (request, rights) => {
    const [groupIds, denied] = divide(request.groupIds, (groupId) => rights.allows('Describe', 'Group', groupId));
    const refused = (ids: string[], error: Parameters<typeof entryErrors>[3]) =>
      entryErrors(StreamsGroupDescribe, rights.version, { groupIds: ids }, error).groups;
    return {
      request: { ...request, groupIds },
      complete: (reply) => ({
        ...reply,
        groups: [
          ...refused(denied, GROUP_AUTHORIZATION_FAILED),
          ...reply.groups.flatMap((group) =>
            mayDescribeAll(group.topology, rights)
              ? withOperations(group, rights)
              : refused([group.groupId], HIDDEN_TOPICS),
          ),
        ],
      }),
    };
  }),
  needsRead(StreamsGroupTopologyDescriptionUpdate),
];
