import { ErrorCode } from '../../wire/index.ts';
import type { ShareAcknowledgeRequest } from '../../wire/messages/index.ts';
import {
  acknowledge,
  isValidMemberId,
  type DeliveryServices,
  type PartitionResult,
  type ShareContext,
} from './share-request.ts';
import { FINAL_EPOCH } from './share-sessions.ts';

export interface Acknowledged {
  readonly lockDurationMs: number;
  readonly partitions: readonly PartitionResult[];
}

/** Resolves to an error code if the request fails as a whole. */
export async function shareAcknowledge(
  services: DeliveryServices,
  request: ShareAcknowledgeRequest,
  context: ShareContext,
): Promise<Acknowledged | number> {
  const { groupId, memberId, shareSessionEpoch } = request;
  if (groupId === null || !isValidMemberId(memberId)) return ErrorCode.INVALID_REQUEST;
  const session = services.sessions.next(groupId, memberId, shareSessionEpoch);
  if (typeof session === 'number') return session;
  const partitions = await acknowledge(services, session, request, context);
  if (shareSessionEpoch === FINAL_EPOCH) services.sessions.close(session);
  return { lockDurationMs: services.settingsOf(groupId).lockDurationMs, partitions };
}
