import { DONE, type Outcome } from '../../../adapters/object-store/index.ts';
import { HEARTBEAT_KEY, jsonBytes, type Heartbeat } from '../cluster-objects.ts';
import type { ClaimedStore } from './claimed-store.ts';
import { lastUpload, type ClusterView } from './store-content.ts';

/**
 * A heartbeat would make an older copy of the store look current: see `checkCurrent`. So the store is checked first, and the heartbeat
 * is dated back if the last upload vanishes during the write. A condition on the write would block the event loop for a folder, and
 * some S3 servers ignore it.
 * @param heartbeat called just before the write
 */
export async function writeHeartbeat(
  store: ClaimedStore,
  metadata: ClusterView['metadata'],
  heartbeat: () => Heartbeat,
): Promise<Outcome> {
  const { ownership } = store;
  const last = lastUpload(metadata.catalog);
  const wasStored = last !== undefined && (await store.head(last.key)).ok;
  const checked = await ownership.checkNow();
  if (!checked.ok) return checked;
  const writer = ownership.incarnationId;
  // The heartbeats of a replaced process would look like those of another cluster.
  if (writer === undefined) return DONE;
  const sent = { ...heartbeat(), writer };
  const written = await store.put(HEARTBEAT_KEY, jsonBytes(sent));
  if (!written.ok) {
    // Only a failed read of the claim counts as an outage, after which the broker looks for lost segments.
    await ownership.checkNow();
    return written;
  }
  if (!wasStored) return DONE;
  const found = await store.head(last.key);
  if (found.ok || found.kind !== 'absent') return DONE;
  // Another broker may have deleted the segment.
  await metadata.catchUp(last.segment);
  if (metadata.catalog.entryOf(last.segment)?.state !== 'copy finished') return DONE;
  const dated = await store.put(HEARTBEAT_KEY, jsonBytes({ ...sent, at: 0, sentAt: last.finishedMs - 1 }));
  return dated.ok ? ownership.checkNow() : dated;
}
