import { silentLogger, sleep, type Clock } from '../../base/index.ts';
import type { ObjectStore } from '../../adapters/object-store/index.ts';
import {
  CLAIM_KEY,
  HEARTBEAT_KEY,
  jsonBytes,
  readHeartbeat,
  WAITING_KEY,
  type Claim,
  type Heartbeat,
} from './cluster-objects.ts';
import { HeartbeatWatch, silenceMsOf } from './heartbeat-watch.ts';
import { Holds } from './holds.ts';
import { RestoreError, valueOf } from './restore-error.ts';

const POLL_MS = 250;

/** Gives the store to a restored cluster. Throws RestoreError if the old cluster has run since `prepareTakeover`. */
export type Takeover = (claim: Claim) => Promise<void>;

export const failedAfterClaim = (reason: string): RestoreError =>
  new RestoreError(
    `${reason}\nThe restore has already claimed the storage, so the old cluster cannot upload. Repeat the restore, or delete ${CLAIM_KEY} to return to the old cluster`,
  );

/**
 * Throws RestoreError if the cluster of the store still runs. After a recent crash, it waits until the next heartbeat is overdue.
 * @param onWait called with the longest time of that wait, ms
 */
export async function prepareTakeover(
  store: ObjectStore,
  clock: Clock,
  onWait: (limitMs: number) => void,
): Promise<Takeover> {
  const running = (): RestoreError =>
    new RestoreError(
      `a cluster still writes to ${store.name}: stop it first, or make a copy that only reads with --read-only`,
    );
  const versionOfClaim = async (): Promise<string | undefined> => {
    const read = await store.get(CLAIM_KEY);
    return !read.ok && read.kind === 'absent' ? undefined : valueOf(read).version;
  };
  const version = await versionOfClaim();
  const readBoth = async (): Promise<(Heartbeat | undefined)[]> => [
    valueOf(await readHeartbeat(store)),
    valueOf(await readHeartbeat(store, WAITING_KEY)),
  ];
  const first = await readBoth();
  const watches = first.map(() => new HeartbeatWatch(clock));
  const recent = first.flatMap((each, index) => (each && watches[index]?.look(each) === 'unknown' ? each : []));
  if (recent.length > 0) onWait(Math.max(...recent.map(silenceMsOf)));
  let last = first;
  for (let isUnknown = recent.length > 0; isUnknown;) {
    await sleep(clock, POLL_MS);
    last = await readBoth();
    const states = watches.map((watch, index) => watch.look(last[index]));
    const isRenewed = last.some((each, index) => each && each.nextInMs > 0 && each.sentAt !== first[index]?.sentAt);
    if (isRenewed || states.includes('running')) throw running();
    isUnknown = states.includes('unknown');
  }
  const [heartbeat, waiting] = last;
  return async (claim) => {
    // Conditions have no effect on some S3 servers.
    if (valueOf(await readHeartbeat(store))?.sentAt !== heartbeat?.sentAt || (await versionOfClaim()) !== version)
      throw running();
    if (valueOf(await readHeartbeat(store, WAITING_KEY))?.sentAt !== waiting?.sentAt) throw running();
    // The old cluster may only be stopped.
    valueOf(
      await new Holds(store, clock, silentLogger).place(
        'delay',
        'the cluster was restored, and the old one may return',
      ),
    );
    const written = await store.put(CLAIM_KEY, jsonBytes(claim), version === undefined ? 'absent' : { version });
    if (!written.ok && written.kind === 'conflict') throw running();
    valueOf(written);
    // Otherwise the new cluster would wait for this heartbeat again.
    const ended = heartbeat && (await store.put(HEARTBEAT_KEY, jsonBytes({ at: heartbeat.at, nextInMs: 0 })));
    if (ended?.ok === false) throw failedAfterClaim(ended.message);
    // If this fails, a further restore only has to wait.
    if (waiting !== undefined) await store.delete(WAITING_KEY);
  };
}
