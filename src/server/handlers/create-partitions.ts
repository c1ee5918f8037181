/**
 * CreatePartitions v0-3: adds partitions to topics. The response follows when they are ready to use. From v3, a client above its quota
 * gets an error (KIP-599).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { CreatePartitions } from '../../wire/messages/index.ts';
import { withinMutationQuota } from '../forwarding/quota-client.ts';
import { route, type Route } from '../route.ts';

const FIRST_WITH_QUOTA_ERROR = 3;

export function createPartitions({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(CreatePartitions, { versions: [0, 3] }, (request, context) =>
    cluster.request('createPartitions', { ...request, ...withinMutationQuota(context, FIRST_WITH_QUOTA_ERROR) }),
  );
}
