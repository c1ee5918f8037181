import { holdProcess, type Clock } from '../base/index.ts';
import type { ObjectStore } from '../object-store/index.ts';
import { readHeartbeat } from './cluster-objects.ts';
import { RestoreError, valueOf } from './restore-error.ts';

/** A heartbeat may be this much later than announced, ms: the snapshot before it takes time. */
const LATE_MS = 3_000;
/** The clocks of two machines differ by less than this, also with a wrong time zone, ms. */
const MAX_SKEW_MS = 24 * 3600_000;
const POLL_MS = 250;

/**
 * Throws RestoreError if the cluster of the store still runs. After a recent crash, it waits until the next heartbeat is overdue.
 * @param onWait called with the longest time of that wait, ms
 */
export async function refuseRunningCluster(
  store: ObjectStore,
  clock: Clock,
  onWait: (limitMs: number) => void,
): Promise<void> {
  const first = valueOf(await readHeartbeat(store));
  if (first === undefined || first.nextInMs === 0) return;
  if (clock.now() - first.at > MAX_SKEW_MS) return;
  const waitMs = first.nextInMs * 1.5 + LATE_MS;
  onWait(waitMs);
  for (const deadline = clock.elapsed() + waitMs; clock.elapsed() < deadline;) {
    await holdProcess(new Promise<void>((done) => clock.after(POLL_MS, done)));
    const next = valueOf(await readHeartbeat(store));
    if (next?.nextInMs === 0) return;
    if (next?.at !== first.at)
      throw new RestoreError(
        `a cluster still writes to ${store.name}: stop it first, or make a copy that only reads with --read-only`,
      );
  }
}
