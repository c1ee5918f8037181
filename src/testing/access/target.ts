import type { Clock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';

/** A broker, or a cluster that passes each request to the right broker. */
export type BrokerOrCluster = Pick<Broker, 'image' | 'request'>;

/** The broker or cluster on which the functions for tests operate. */
export interface TestTarget {
  /** Throws if the broker is stopped. */
  readonly current: BrokerOrCluster;
  /** Resolves after a restart in progress. Rejects if the broker is stopped. */
  ready(): Promise<BrokerOrCluster>;
  readonly clock: Pick<Clock, 'now'>;
}
