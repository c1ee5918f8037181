import { success, type Outcome } from '../../adapters/object-store/index.ts';
import { partitionPrefix, type RemoteSegment } from '../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import type { TieredContext } from './context.ts';
import { Coverage, readableSegments, type Gap } from './coverage.ts';
import { hasTransactionIndexes } from './lost-markers.ts';
import { compareSegments } from './metadata/readable-segments.ts';
import { eventsOfCopy } from './metadata/records.ts';
import type { CatalogEntry } from './metadata/segment-catalog.ts';

/** Segments whose events share one batch. */
const BATCH_SEGMENTS = 100;

/** Segments in the gaps of a log that have lost their records, but not their indexes. */
interface Remnants {
  readonly segments: readonly RemoteSegment[];
  cached?: { readonly state: string; readonly coverage: Coverage };
}

/** False for a copy that has only started, because its `copy finished` event may be lost. */
const isDecided = (entry: CatalogEntry | undefined): boolean =>
  entry !== undefined && (entry.state !== 'copy started' || entry.isCondemned);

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
  readonly #remnants = new WeakMap<PartitionLog, Remnants>();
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

  /** The segments whose indexes can be read: those of the catalog, and the remnants that the last search has found. */
  indexedCoverage(log: PartitionLog): Coverage {
    const { coverages, metadata } = this.#context;
    const remnants = this.#remnants.get(log);
    if (remnants === undefined || remnants.segments.length === 0) return coverages.of(log);
    const partition = metadata.catalog.of(log);
    const state = [partition?.readable.version, log.logStartOffset, log.tiers.epochs.at(-1)?.epoch].join();
    if (remnants.cached?.state !== state) {
      const segments = [...readableSegments(partition), ...remnants.segments].sort(compareSegments);
      remnants.cached = { state, coverage: new Coverage(segments, log.tiers.epochs, log.logStartOffset) };
    }
    return remnants.cached.coverage;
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
    const known = new Map(metadata.catalog.of(log)?.entries);
    const listed = await remote.list(partitionPrefix(log));
    if (!listed.ok) return listed;
    const segments: RemoteSegment[] = [];
    const remnants: RemoteSegment[] = [];
    for (const { name, isComplete, sizeInBytes } of listed.value) {
      if (isDecided(known.get(name.id)) || foreign.value.has(name.id)) continue;
      if (isDecided(metadata.catalog.entryOf(name))) continue;
      const described = await remote.describe(name);
      if (!described.ok) {
        if (described.kind === 'absent' || described.kind === 'damaged') continue;
        return described;
      }
      const segment = described.value;
      if (!gaps.some(([from, to]) => segment.startOffset < to && segment.endOffset >= from)) continue;
      if (isComplete && segment.sizeInBytes === sizeInBytes) {
        segments.push(segment);
        continue;
      }
      const hasIndexes = await hasTransactionIndexes(remote, segment);
      if (!hasIndexes.ok) return hasIndexes;
      if (hasIndexes.value) remnants.push(segment);
    }
    this.#remnants.set(log, { segments: remnants });
    return success(segments);
  }
}
