/** UnregisterController v0: removes the registration of a controller that has left the quorum. */
import type { ControllerRequests } from '../../metadata/index.ts';
import { UnregisterController } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function unregisterController({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(UnregisterController, { versions: [0, 0] }, (request) =>
    cluster.request('unregisterController', request),
  );
}
