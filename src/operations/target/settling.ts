import { sleep, systemClock, within } from '../../base/index.ts';
import type { ClusterAccess } from './target.ts';

/** Far above the milliseconds that nodes in one process need, ms. */
const TIMEOUT_MS = 30_000;

/**
 * Waits for something that the nodes do by themselves.
 * @param pending describes what has not happened yet
 */
export async function settle(pending: () => string | undefined): Promise<void> {
  const end = systemClock.elapsed() + TIMEOUT_MS;
  for (let problem = pending(); problem !== undefined; problem = pending()) {
    if (systemClock.elapsed() > end) throw new Error(`after ${TIMEOUT_MS} ms: ${problem}`);
    await sleep(systemClock, 1);
  }
}

/** Awaits `work` with the time limit of `settle`. */
export async function inTime(work: Promise<void>, problem: string): Promise<void> {
  if ((await within(systemClock, TIMEOUT_MS, work, 'late')) === 'late')
    throw new Error(`after ${TIMEOUT_MS} ms: ${problem}`);
}

/** Resolves when the available brokers know what the controller knows now. */
export function spreadMetadata(target: ClusterAccess): Promise<void> {
  const { offset } = target.image().position;
  return settle(() => brokerBehind(target, offset));
}

/** Names an available broker whose metadata end before this offset. */
export function brokerBehind(target: ClusterAccess, offset: number): string | undefined {
  const late = target.brokers().find((broker) => broker.image().position.offset < offset);
  return late && `broker ${late.nodeId} has old metadata`;
}
