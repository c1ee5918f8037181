/**
 * CreateTopics v2-7: creates topics, which are ready to use when the response is sent.
 *
 * From v4, -1 stands for the broker's default partition count and replication factor (KIP-464). The response contains
 * the topic's configs from v5 (KIP-525), and its id from v7. From v6, a client above its quota gets an error (KIP-599).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { CreateTopics } from '../../wire/messages/index.ts';
import { withinMutationQuota } from '../forwarding/quota-client.ts';
import { route, type Route } from '../route.ts';

const FIRST_WITH_QUOTA_ERROR = 6;

export function createTopics({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(CreateTopics, { versions: [2, 7] }, (request, context) =>
    cluster.request('createTopics', { ...request, ...withinMutationQuota(context, FIRST_WITH_QUOTA_ERROR) }),
  );
}
