/** A sync in progress can lack the last records, and a truncation or a move can interrupt the next one. */
const MAX_SYNCS = 3;

interface SyncedPartition {
  readonly highWatermark: number;
  readonly log: { readonly recoveryPoint: number; flushLater(): Promise<void> };
}

/** The syncs in progress, which thousands of requests can share. */
const syncs = new WeakMap<SyncedPartition, Promise<void>>();

/** Resolves to whether the records below the current high watermark, or an earlier one, are on this broker's disk. */
export async function syncCommitted(leader: SyncedPartition, highWatermark = leader.highWatermark): Promise<boolean> {
  for (let left = MAX_SYNCS; left > 0 && leader.log.recoveryPoint < highWatermark; left--) {
    const sync = syncs.get(leader) ?? leader.log.flushLater().finally(() => syncs.delete(leader));
    syncs.set(leader, sync);
    await sync;
  }
  return leader.log.recoveryPoint >= highWatermark;
}
