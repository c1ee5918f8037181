import { systemClock, type Clock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import { Client, inProcessTransport } from '../../client/index.ts';
import { THIS_BROKER, type MetadataImage } from '../../metadata/index.ts';

/** Longer than a failover, shorter than the timeouts of clients. */
const TIMEOUT_MS = 20_000;

/** The broker or cluster on which the functions for tests operate. */
export interface TestTarget {
  /** Has all rights. Faults and the recorder do not see its requests. */
  readonly client: Client;
  readonly clock: Pick<Clock, 'now'>;
  /** The first of `brokers`. Throws if there is none. */
  readonly current: Broker;
  /** The brokers that run and reach the controller. The first one serves the schema registry. */
  brokers(): readonly Broker[];
  /** The latest metadata. Throws if the target is stopped. */
  image(): MetadataImage;
  /** Resolves after a reset in progress. Rejects if the target is stopped. */
  ready(): Promise<void>;
}

export const helperClient = (brokers: () => readonly Broker[]): Client =>
  new Client({ transport: inProcessTransport(brokers, THIS_BROKER), clock: systemClock, timeoutMs: TIMEOUT_MS });

/** Runs `work` on a broker of the command, which no test controls. */
export async function withTargetOf(broker: Broker, work: (target: TestTarget) => Promise<void>): Promise<void> {
  const brokers = (): readonly Broker[] => [broker];
  const client = helperClient(brokers);
  try {
    await work({
      client,
      clock: systemClock,
      current: broker,
      brokers,
      image: () => broker.image(),
      ready: async () => {},
    });
  } finally {
    client.close();
  }
}
