/**
 * UpdateFeatures v0-2: raises or lowers finalized feature levels, all of a request or none (KIP-584).
 *
 * v1 has the type of downgrade, and a dry run (KIP-778); in v2 the response no longer lists each feature.
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { UpdateFeatures } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function updateFeatures({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(UpdateFeatures, { versions: [0, 2] }, (request) => cluster.request('updateFeatures', request));
}
