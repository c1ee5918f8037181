/**
 * AlterPartition v2-3: a leader requests a change of a partition's in-sync replicas (KIP-497). v3 has the epoch of each broker
 * (KIP-903).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { AlterPartition } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function alterPartition({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AlterPartition, { versions: [2, 3] }, (request) => cluster.request('alterPartition', request));
}
