/** WriteShareGroupState v0-1: a leader stores delivery states. v1 has the number of completed records (KIP-1226). */
import { WriteShareGroupState } from '../../wire/messages/index.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

export function writeShareGroupState({ share }: { readonly share: ShareAccess }): Route {
  return route(
    WriteShareGroupState,
    { versions: [0, 1], preparation: () => share.load() },
    (request, _, { coordinator }) => coordinator.answer('write', request),
  );
}
