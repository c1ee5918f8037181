/** AllocateProducerIds v0: a broker gets the next block of producer ids (KIP-730). */
import type { ControllerRequests } from '../../metadata/index.ts';
import { AllocateProducerIds } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function allocateProducerIds({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AllocateProducerIds, { versions: [0, 0] }, (request) => cluster.request('allocateProducerIds', request));
}
