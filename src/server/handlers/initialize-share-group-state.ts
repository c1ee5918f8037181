/** InitializeShareGroupState v0: a group coordinator creates or replaces the state of share partitions. */
import { InitializeShareGroupState } from '../../wire/messages/index.ts';
import type { ShareAccess } from '../coordinators/share-access.ts';
import { route, type Route } from '../route.ts';

export function initializeShareGroupState({ share }: { readonly share: ShareAccess }): Route {
  return route(
    InitializeShareGroupState,
    { versions: [0, 0], preparation: () => share.load() },
    (request, _, { coordinator }) => coordinator.answer('initialize', request),
  );
}
