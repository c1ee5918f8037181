/** This module is bundled into a separate file: see scripts/bundles.mjs. */
import type { Clock } from '../base/index.ts';
import { brokerTransport, Client, measureLag, type BrokerAccess, type TopicPartition } from '../client/index.ts';

/** Asks each leader once and briefly, so that a broker that is down does not fail the scrapes of the others. */
export function remoteLag(
  partitions: readonly TopicPartition[],
  { access, clock }: { readonly access: BrokerAccess; readonly clock: Clock },
): ReturnType<typeof measureLag> {
  const client = new Client({ transport: brokerTransport(access), clock, clientId: 'ottla-metrics' });
  return measureLag(client, partitions, { timeoutMs: 0 }).finally(() => client.close());
}
