/**
 * ShareFetch v1-2: acknowledges records, and acquires the next ones for a member of a share group (KIP-932).
 *
 * v2 can limit the number of records exactly (KIP-1206) and renew locks (KIP-1222).
 */
import type { MetadataImage } from '../../metadata/index.ts';
import { errorResponse } from '../../wire/index.ts';
import { ShareFetch } from '../../wire/messages/index.ts';
import { shareContext, shareRoute, type ShareAccess } from '../coordinators/share-access.ts';
import { sharePartitionResponses } from '../fetch/share-responses.ts';
import type { Route } from '../route.ts';

export function shareFetch({
  share,
  image,
}: {
  readonly share: ShareAccess;
  readonly image: () => MetadataImage;
}): Route {
  return shareRoute(ShareFetch, { versions: [1, 2], share }, async (request, context, loaded) => {
    const fetched = await loaded.fetch(request, shareContext(context));
    if (typeof fetched === 'number') return errorResponse(ShareFetch, context.version, request, fetched);
    return sharePartitionResponses(
      fetched,
      image(),
      context,
      ({ partition, errorCode, acknowledged, delivery }, currentLeader) => ({
        partitionIndex: partition,
        errorCode,
        acknowledgeErrorCode: acknowledged.errorCode,
        acknowledgeErrorMessage: acknowledged.errorMessage,
        currentLeader,
        records: delivery.records,
        acquiredRecords: delivery.acquiredRecords,
      }),
    );
  });
}
