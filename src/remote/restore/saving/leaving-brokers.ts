import { sleep, type Clock } from '../../../base/index.ts';
import type { Broker, MetadataImage } from '../../../metadata/index.ts';

const MAX_WAIT_MS = 1_000;
const POLL_MS = 10;

interface LeavingOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
}

const isLeaving = (broker: Broker | undefined): boolean =>
  broker === undefined || broker.fenced || broker.inControlledShutdown;

/** Waits briefly until the metadata show that a broker is fenced or in a controlled shutdown. */
export async function untilLeaving({ clock, image }: LeavingOptions, brokerId: number): Promise<void> {
  const endMs = clock.elapsed() + MAX_WAIT_MS;
  while (!isLeaving(image().brokers.get(brokerId)) && clock.elapsed() < endMs) await sleep(clock, POLL_MS);
}

/** Whether another broker is fenced without a controlled shutdown. It may only be cut off, and still serve clients. */
export const hasAbsentBroker = ({ image, nodeId }: LeavingOptions): boolean =>
  [...image().brokers.values()].some(
    ({ id, fenced, inControlledShutdown }) => id !== nodeId && fenced && !inControlledShutdown,
  );

/** Must follow the controlled shutdown of this broker. Of brokers that stop together, at least one gets true. */
export async function isLastToLeave(options: LeavingOptions): Promise<boolean> {
  const { image, nodeId } = options;
  const isLast = (): boolean => [...image().brokers.values()].every((each) => each.id === nodeId || isLeaving(each));
  // Metadata that show this shutdown also show all earlier ones.
  if (!isLast()) await untilLeaving(options, nodeId);
  return isLast();
}
