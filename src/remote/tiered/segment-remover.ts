import type { TieredContext } from './context.ts';
import type { SegmentState, SegmentUpdate } from './metadata/records.ts';
import type { CatalogEntry } from './metadata/segment-catalog.ts';

/** Segments whose events share one batch. */
const BATCH_SEGMENTS = 100;
/** In task intervals. After this time, no upload of a segment whose deletion has started is still on its way. */
const UPLOAD_GRACE_INTERVALS = 20;

/**
 * Deletes remote segments in three steps: the event `delete started`, after which no replica relies on the segment; the deletion
 * of its objects; and the event `delete finished`. Whoever finds a started deletion completes it.
 */
export class SegmentRemover {
  readonly #context: TieredContext;
  /** Unfinished copies whose objects were deleted once. */
  readonly #swept = new WeakSet<CatalogEntry>();

  constructor(context: TieredContext) {
    this.#context = context;
  }

  /** Whether `remove` has something to do for the entry now. */
  isDue(entry: CatalogEntry): boolean {
    return !this.#swept.has(entry) || this.#isSettled(entry);
  }

  /** Stops at the first failure. The entries are of one partition, and no longer readable when the call returns its promise. */
  async remove(entries: readonly CatalogEntry[]): Promise<void> {
    for (const entry of entries) this.#context.metadata.catalog.condemn(entry);
    for (const metadataPartition of new Set(entries.map((each) => each.metadataPartition))) {
      const same = entries.filter((each) => each.metadataPartition === metadataPartition);
      for (let at = 0; at < same.length; at += BATCH_SEGMENTS)
        if (!(await this.#removeBatch(metadataPartition, same.slice(at, at + BATCH_SEGMENTS)))) return;
    }
  }

  async #removeBatch(metadataPartition: number, entries: readonly CatalogEntry[]): Promise<boolean> {
    const { remote, status, ownership, clock } = this.#context;
    const unstarted = entries.filter(({ state }) => state === 'copy started' || state === 'copy finished');
    if (!(await this.#record(metadataPartition, unstarted, 'delete started'))) return false;
    const finished: CatalogEntry[] = [];
    let hasFailed = false;
    const delay = await ownership.deletionDelayMs();
    for (const entry of entries) {
      const { segment } = entry;
      if (
        delay.ok &&
        delay.value > 0 &&
        (entry.state !== 'delete started' || clock.now() - entry.changedMs < delay.value)
      )
        continue;
      const isSettled = this.#isSettled(entry);
      const outcome = delay.ok ? await remote.delete(segment) : delay;
      if (!outcome.ok) {
        status.failed('delete', segment, outcome);
        hasFailed = true;
        break;
      }
      status.succeeded('delete', segment, segment.sizeInBytes);
      if (isSettled) finished.push(entry);
      else this.#swept.add(entry);
    }
    return (await this.#record(metadataPartition, finished, 'delete finished')) && !hasFailed;
  }

  /** The objects of an unfinished copy may appear after their deletion, so they are deleted a second time. */
  #isSettled({ wasCopied, state, changedMs }: CatalogEntry): boolean {
    const { clock, config } = this.#context;
    const graceMs = UPLOAD_GRACE_INTERVALS * config().get('remote.log.manager.task.interval.ms');
    return wasCopied || (state === 'delete started' && clock.now() - changedMs >= graceMs);
  }

  async #record(metadataPartition: number, entries: readonly CatalogEntry[], state: SegmentState): Promise<boolean> {
    const { metadata, nodeId: brokerId, clock } = this.#context;
    const events = entries.map(({ segment, customMetadata }): SegmentUpdate => ({
      kind: 'update',
      segment,
      state,
      brokerId,
      eventTimestampMs: clock.now(),
      customMetadata,
    }));
    return events.length === 0 || (await metadata.append(metadataPartition, events));
  }
}
