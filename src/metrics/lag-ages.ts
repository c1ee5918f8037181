import { inSlices, nextTurn, within } from '../base/index.ts';
import { batchesOf } from '../wire/records/index.ts';
import type { GroupFigures, GroupOffset, LagSources } from './group-lags.ts';
import type { RemoteBatches } from './remote-lag.ts';

/** Limits of one scrape, because each look-up reads a batch. */
const MAX_LOOK_UPS = 100;
const MAX_WAIT_MS = 1_000;
/** A read from memory does not end the turn of the event loop. */
const LOOK_UPS_PER_TURN = 10;
/** A read returns the first batch whatever its size; this has room for several transaction markers. */
const READ_BYTES = 1_024;
/** Reads of one look-up that may find only markers. */
const MAX_READS = 3;

/** The timestamp of the first batch with records, or the end of a lag that has only transaction markers. */
type Found = { readonly timestampMs: number } | { readonly markersEnd: number };

/** Finds the age of the first record that a group has not committed, by the timestamp of its batch. */
export class LagAges {
  readonly #sources: LagSources;
  /** The lagging offsets of the last scrape, so that a group that stands still is looked up once. */
  #known = new Map<string, Found | undefined>();

  constructor(sources: LagSources) {
    this.#sources = sources;
  }

  /** Sets `lagMs` where it is known in time: first for offsets that have not moved, then for the largest lags. */
  async addTo(groups: readonly GroupFigures[]): Promise<void> {
    const { clock } = this.#sources;
    const before = this.#known;
    const known = new Map<string, Found | undefined>();
    this.#known = known;
    const chosen: { readonly offset: GroupOffset; readonly rank: number }[] = [];
    function* choose(): Generator<void, void, undefined> {
      for (const { offsets } of groups)
        for (const offset of offsets) {
          if (!offset.lag) continue;
          const key = keyOf(offset);
          known.set(key, before.get(key));
          offset.lagMs = ageMs(before.get(key), offset, clock.now());
          if (offset.lagMs === undefined) chosen.push({ offset, rank: offset.lag + (before.has(key) ? 2 ** 50 : 0) });
          if (chosen.length === 2 * MAX_LOOK_UPS) keepFirst(chosen);
          yield;
        }
    }
    await inSlices(clock, choose());
    keepFirst(chosen);
    const reader = new BatchReader(this.#sources);
    const lookUps = async (): Promise<void> => {
      for (const [index, { offset }] of chosen.entries()) {
        if (index % LOOK_UPS_PER_TURN === 0) await nextTurn(clock);
        if (reader.isClosed) return;
        // A log that fails or is deleted meanwhile leaves the age unknown.
        const found = await lookUp(offset, reader).catch(() => undefined);
        known.set(keyOf(offset), found);
        offset.lagMs = ageMs(found, offset, clock.now());
      }
    };
    if (chosen.length > 0) await within(clock, MAX_WAIT_MS, lookUps(), undefined);
    reader.close();
  }
}

const keyOf = ({ topic, partition, committed }: GroupOffset): string => `${topic} ${partition} ${committed}`;

function keepFirst(items: { readonly rank: number }[]): void {
  items.sort((one, other) => other.rank - one.rank).splice(MAX_LOOK_UPS);
}

function ageMs(found: Found | undefined, { committed, lag = 0 }: GroupOffset, now: number): number | undefined {
  if (found === undefined) return undefined;
  if ('timestampMs' in found) return Math.max(0, now - found.timestampMs);
  return committed + lag <= found.markersEnd ? 0 : undefined;
}

async function lookUp(offset: GroupOffset, reader: BatchReader): Promise<Found | undefined> {
  let from = offset.committed;
  for (let reads = 0; reads < MAX_READS; reads++) {
    const records = await reader.read(offset, from);
    if (records === undefined) return undefined;
    if (records === 'none') return { markersEnd: offset.committed + (offset.lag ?? 0) };
    for (const batch of batchesOf(records)) {
      if (!batch.isControl) return batch.maxTimestamp < 0 ? undefined : { timestampMs: batch.maxTimestamp };
      from = batch.lastOffset + 1;
    }
    if (from >= offset.committed + (offset.lag ?? 0)) return { markersEnd: from };
  }
  return undefined;
}

/** Reads from this broker's logs, and through the client what they do not have. */
class BatchReader {
  isClosed = false;
  readonly #sources: LagSources;
  #remote: RemoteBatches | undefined;

  constructor(sources: LagSources) {
    this.#sources = sources;
  }

  /** Resolves to `none` if retention has deleted all records of the lag. */
  async read(partition: GroupOffset, offset: number): Promise<Buffer | 'none' | undefined> {
    const leader = this.#sources.replicas.leader(partition.topic, partition.partition);
    if (typeof leader !== 'number') {
      const from = Math.max(offset, leader.logStartOffset);
      if (from >= leader.highWatermark) return 'none';
      await leader.log.prepareRead(from, READ_BYTES);
      const plan = leader.log.plan({ from, maxBytes: READ_BYTES, upTo: leader.highWatermark, minOneBatch: true });
      if (plan.kind === 'plan') return leader.log.readLater(plan);
    }
    const { RemoteBatches } = await import('./remote-lag.ts');
    if (this.isClosed) return undefined;
    return (this.#remote ??= new RemoteBatches(this.#sources)).read(partition, offset, READ_BYTES);
  }

  close(): void {
    this.isClosed = true;
    this.#remote?.close();
  }
}
