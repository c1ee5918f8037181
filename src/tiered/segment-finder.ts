import { success, type Outcome } from '../object-store/index.ts';
import { partitionPrefix, type RemoteSegment } from '../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../replication/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import type { TieredContext } from './context.ts';
import type { Gap } from './coverage.ts';
import { eventsOfCopy } from './metadata/records.ts';

/** Segments whose events share one batch. */
const BATCH_SEGMENTS = 100;

/**
 * Searches the store for offsets that neither the disk nor the catalog has. Usually an earlier leader has deleted them. If
 * `__remote_log_metadata` has lost events instead, their segments are recorded again.
 */
export class SegmentFinder {
  readonly #context: TieredContext;
  readonly #leads: (log: PartitionLog) => boolean;
  /** The gaps for which the store had nothing. */
  readonly #searched = new WeakMap<PartitionLog, readonly Gap[]>();
  readonly #searches = new WeakMap<PartitionLog, Promise<void>>();
  /** The logs whose last search has failed. */
  readonly #failing = new WeakSet<PartitionLog>();

  constructor(context: TieredContext, leads: (log: PartitionLog) => boolean) {
    this.#context = context;
    this.#leads = leads;
  }

  /** Whether the catalog is known to have all segments that the store has for the gaps of the log from `offset` on. */
  isSettled(log: PartitionLog, offset = 0): boolean {
    const searched = this.#searched.get(log) ?? [];
    return this.#gapsOf(log).every(
      ([from, to]) => to <= offset || searched.some((each) => each[0] <= from && to <= each[1]),
    );
  }

  /** Searches for the gaps of the log, or joins the search in progress. Only a leader records what it finds. */
  settle(log: PartitionLog): Promise<void> {
    const search = this.#searches.get(log) ?? this.#settle(log).finally(() => this.#searches.delete(log));
    this.#searches.set(log, search);
    return search;
  }

  async #settle(log: PartitionLog): Promise<void> {
    if (this.isSettled(log) || !(await this.#context.metadata.catchUpAll()) || this.isSettled(log)) return;
    const gaps = this.#gapsOf(log);
    if ((await this.search(log, gaps, () => this.#leads(log))) === 0) this.#searched.set(log, gaps);
  }

  /** Records the segments with offsets in the gaps that the catalog lacks. Resolves to their number; undefined after a failure. */
  async search(log: PartitionLog, gaps: readonly Gap[], mayRecord: () => boolean): Promise<number | undefined> {
    const { metadata, logger } = this.#context;
    const { topic, partition } = log;
    const found = await this.#unrecorded(log, gaps);
    if (!found.ok) {
      if (!this.#failing.has(log) && mayRecord())
        logger.warn(`remote storage cannot be searched for missing offsets: ${found.message}`, { topic, partition });
      this.#failing.add(log);
      return undefined;
    }
    this.#failing.delete(log);
    const segments = found.value;
    const fields = { topic, partition, segments: segments.length };
    if (segments.length > 0 && mayRecord())
      logger.warn(`recording remote segments again, because ${REMOTE_METADATA_TOPIC} has lost them`, fields);
    for (let at = 0; at < segments.length; at += BATCH_SEGMENTS) {
      const events = segments.slice(at, at + BATCH_SEGMENTS).flatMap(eventsOfCopy);
      if (!mayRecord() || !(await metadata.append(metadata.partitionOf(log), events))) return undefined;
    }
    return segments.length;
  }

  #gapsOf(log: PartitionLog): Gap[] {
    return this.#context.coverages.of(log).gapsBefore(log.localStartOffset);
  }

  async #unrecorded(log: PartitionLog, gaps: readonly Gap[]): Promise<Outcome<RemoteSegment[]>> {
    const { metadata, remote, ownership } = this.#context;
    const foreign = await ownership.foreignSegments();
    if (!foreign.ok) return foreign;
    // A segment whose deletion finishes during the listing leaves the catalog.
    const known = new Set(metadata.catalog.of(log)?.entries.keys());
    const listed = await remote.list(partitionPrefix(log));
    if (!listed.ok) return listed;
    const segments: RemoteSegment[] = [];
    for (const { name, isComplete, sizeInBytes } of listed.value) {
      if (!isComplete || known.has(name.id) || foreign.value.has(name.id)) continue;
      if (metadata.catalog.entryOf(name) !== undefined) continue;
      const described = await remote.describe(name);
      if (!described.ok) {
        if (described.kind === 'absent' || described.kind === 'damaged') continue;
        return described;
      }
      const segment = described.value;
      const fillsGap = gaps.some(([from, to]) => segment.startOffset < to && segment.endOffset >= from);
      if (fillsGap && segment.sizeInBytes === sizeInBytes) segments.push(segment);
    }
    return success(segments);
  }
}
