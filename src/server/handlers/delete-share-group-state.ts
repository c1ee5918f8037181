/** DeleteShareGroupState v0: a group coordinator deletes the state of share partitions. */
import { DeleteShareGroupState } from '../../wire/messages/index.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

export function deleteShareGroupState({ share }: { readonly share: ShareAccess }): Route {
  return route(
    DeleteShareGroupState,
    { versions: [0, 0], preparation: () => share.load() },
    (request, _, { coordinator }) => coordinator.answer('delete', request),
  );
}
