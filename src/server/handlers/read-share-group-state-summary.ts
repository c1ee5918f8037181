/** ReadShareGroupStateSummary v0-1: a group coordinator reads start offsets. v1 has the number of completed records (KIP-1226). */
import { ReadShareGroupStateSummary } from '../../wire/messages/index.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

export function readShareGroupStateSummary({ share }: { readonly share: ShareAccess }): Route {
  return route(
    ReadShareGroupStateSummary,
    { versions: [0, 1], preparation: () => share.load() },
    (request, _, { coordinator }) => coordinator.answer('summary', request),
  );
}
