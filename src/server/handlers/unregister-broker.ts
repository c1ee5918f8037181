/** UnregisterBroker v0: removes the registration of a stopped broker. */
import type { ControllerRequests } from '../../metadata/index.ts';
import { UnregisterBroker } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function unregisterBroker({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(UnregisterBroker, { versions: [0, 0] }, (request) => cluster.request('unregisterBroker', request));
}
