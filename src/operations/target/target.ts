import { systemClock, type Clock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import { Client, type Producer, type Transport } from '../../client/index.ts';
import type { MetadataImage, Topic } from '../../metadata/index.ts';

/** Longer than a failover, shorter than the timeouts of clients. */
const TIMEOUT_MS = 20_000;

/** The broker or cluster that gets contents. */
export interface ClusterAccess {
  /** Has all rights. */
  readonly client: Client;
  readonly clock: Pick<Clock, 'now'>;
  /** Undefined if there is none. Throws if it has no running broker. */
  readonly schemaRegistry: Broker['schemaRegistry'];
  /** The producers that have ended their calls. The key is replaced when its topic changes, and at a restore, which undoes sequence numbers. */
  readonly idleProducers?: WeakMap<Topic, Producer[]>;
  /** The brokers of this process that run and reach the controller. */
  brokers(): readonly Broker[];
  /** The latest metadata. Throws if the target is stopped. */
  image(): MetadataImage;
  /** Resolves after a reset in progress. Rejects if the target is stopped. */
  ready(): Promise<void>;
}

export const helperClient = (transport: Transport, timeoutMs = TIMEOUT_MS): Client =>
  new Client({ transport, clock: systemClock, timeoutMs });
