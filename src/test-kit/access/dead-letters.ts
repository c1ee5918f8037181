import { sleep, systemClock } from '../../base/index.ts';
import type { ClusterAccess } from '../../operations/target/index.ts';

/** The wait ends without an error, because a dead-letter topic can be unusable, and a running application can go on rejecting. */
const DEAD_LETTERS_MS = 5_000;

/** Waits for dead letters, which brokers write after the response to a rejection. */
export async function letDeadLettersEnd(target: ClusterAccess): Promise<void> {
  const end = systemClock.elapsed() + DEAD_LETTERS_MS;
  while (target.brokers().some((broker) => broker.hasDeadLetters()) && systemClock.elapsed() < end)
    await sleep(systemClock, 1);
}
