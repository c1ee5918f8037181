import type { Clock } from '../base/index.ts';
import type { Cluster } from '../metadata/index.ts';
import { Peers, type Connect } from '../adapters/network/index.ts';

/** Creates clients of the other brokers. Requests with different client ids have connections of their own. */
export type CreatePeers = (clientId: string) => Peers;

export function peersOf(options: {
  readonly cluster: Cluster;
  /** The name of the listener between brokers. */
  readonly interBrokerListener: string;
  readonly connect: Connect;
  readonly clock: Clock;
}): CreatePeers {
  const { cluster, interBrokerListener, connect, clock } = options;
  return (clientId) =>
    new Peers({
      addressOf: (id) =>
        cluster
          .image()
          .brokers.get(id)
          ?.endpoints.find(({ listener }) => listener === interBrokerListener),
      clientId,
      connect,
      clock,
    });
}
