/** ShareAcknowledge v1-2: accepts, releases or rejects acquired records, or closes a share session. v2 renews locks (KIP-1222). */
import type { MetadataImage } from '../../metadata/index.ts';
import { errorResponse } from '../../wire/index.ts';
import { ShareAcknowledge } from '../../wire/messages/index.ts';
import { shareContext, shareRoute, type ShareAccess } from '../coordinators/share-access.ts';
import { sharePartitionResponses } from '../fetch/share-responses.ts';
import type { Route } from '../route.ts';

export function shareAcknowledge({
  share,
  image,
}: {
  readonly share: ShareAccess;
  readonly image: () => MetadataImage;
}): Route {
  return shareRoute(ShareAcknowledge, { versions: [1, 2], share }, async (request, context, loaded) => {
    const acknowledged = await loaded.acknowledge(request, shareContext(context));
    if (typeof acknowledged === 'number')
      return errorResponse(ShareAcknowledge, context.version, request, acknowledged);
    return sharePartitionResponses(
      acknowledged,
      image(),
      context,
      ({ partition, errorCode, errorMessage }, currentLeader) => ({
        partitionIndex: partition,
        errorCode,
        errorMessage,
        currentLeader,
      }),
    );
  });
}
