/**
 * BrokerHeartbeat v0-2: a broker renews its session, reports its metadata offset, and may request to be fenced or to shut down
 * (KIP-631). v1 has offline log directories (KIP-858), v2 cordoned ones (KIP-1066).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { BrokerHeartbeat } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function brokerHeartbeat({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(BrokerHeartbeat, {}, (request) => cluster.request('brokerHeartbeat', request));
}
