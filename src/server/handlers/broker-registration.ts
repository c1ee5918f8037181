/**
 * BrokerRegistration v0-4: a starting broker registers with the controller (KIP-631). v2 has its log directories (KIP-858), v3
 * the epoch of its last clean shutdown (KIP-966).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { BrokerRegistration } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function brokerRegistration({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(BrokerRegistration, { versions: [0, 4] }, (request) => cluster.request('registerBroker', request));
}
