/** ReadShareGroupState v0: a leader loads the state of share partitions, and fences earlier leaders. */
import { ReadShareGroupState } from '../../wire/messages/index.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

export function readShareGroupState({ share }: { readonly share: ShareAccess }): Route {
  return route(
    ReadShareGroupState,
    { versions: [0, 0], preparation: () => share.load() },
    (request, _, { coordinator }) => coordinator.answer('read', request),
  );
}
