import type { Clock } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import type { QuorumReplica } from './cluster.ts';
import type { MetadataImage } from './image.ts';
import { untilKnown } from './until-known.ts';

/** The state of the active controller at one moment. */
interface Progress {
  readonly isActive: boolean;
  readonly image: MetadataImage;
  readonly committedOffset: number;
  readonly observers: readonly QuorumReplica[];
}

interface Options {
  readonly clock: Clock;
  readonly config: BrokerConfig;
  readonly ownBrokerId?: number | undefined;
}

/**
 * Resolves when all unfenced brokers in other processes have fetched what is committed now, and none of them is in a
 * controlled shutdown. A broker that has died delays this until it is fenced.
 */
export async function untilBrokersKnow(
  progress: () => Progress,
  { clock, config, ownBrokerId }: Options,
): Promise<void> {
  let wanted = progress();
  const isKnown = (): boolean => {
    const now = progress();
    // The others also need the elections for a broker that is fenced meanwhile.
    if (now.image.brokers !== wanted.image.brokers) wanted = now;
    const hasFetched = (id: number): boolean =>
      now.observers.some((observer) => observer.id === id && observer.logEndOffset >= wanted.committedOffset);
    const others = [...now.image.brokers.values()].filter(({ id, fenced }) => id !== ownBrokerId && !fenced);
    return !now.isActive || others.every(({ id, inControlledShutdown }) => !inControlledShutdown && hasFetched(id));
  };
  await untilKnown(clock, isKnown, 2 * config.get('broker.session.timeout.ms'));
}
