/** AssignReplicasToDirs v0: a broker reports the log directories of its replicas (KIP-858). */
import type { ControllerRequests } from '../../metadata/index.ts';
import { AssignReplicasToDirs } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function assignReplicasToDirs({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AssignReplicasToDirs, { versions: [0, 0] }, (request) =>
    cluster.request('assignReplicasToDirs', request),
  );
}
