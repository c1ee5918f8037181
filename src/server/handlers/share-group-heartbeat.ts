/**
 * ShareGroupHeartbeat v1: joins or leaves a share group, and receives the assignment (KIP-932).
 *
 * Partitions are assigned by a heartbeat after the one that has begun to initialize their state.
 */
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { ShareGroupHeartbeat } from '../../wire/messages/index.ts';
import { askGroup, shareRoute, type ShareServices } from '../coordinators/share-access.ts';
import type { Route } from '../route.ts';

/** The length of a UUID as text. */
const MAX_MEMBER_ID_LENGTH = 36;
/** The epoch of a member that joins. */
const JOINING = 0;

export function shareGroupHeartbeat({ share, groups }: ShareServices): Route {
  return shareRoute(ShareGroupHeartbeat, { versions: [1, 1], share }, async (request, context, { groupState }) => {
    const { groupId, memberId, memberEpoch } = request;
    if (memberEpoch === JOINING && groupState.isAltering(groupId))
      return errorResponse(ShareGroupHeartbeat, context.version, request, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    const ask = askGroup(groups, context);
    const isValid = memberId !== '' && memberId.length <= MAX_MEMBER_ID_LENGTH;
    const answer = isValid ? await ask('shareGroupHeartbeat', request) : ErrorCode.INVALID_REQUEST;
    if (typeof answer === 'number') return errorResponse(ShareGroupHeartbeat, context.version, request, answer);
    const { initialize, ...response } = answer;
    if (initialize !== undefined) void groupState.initialize(ask, groupId, initialize);
    return response;
  });
}
