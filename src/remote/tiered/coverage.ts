import { countBefore } from '../../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { EpochStart, PartitionLog } from '../../storage/index.ts';
import type { CatalogPartition, SegmentCatalog } from './metadata/segment-catalog.ts';

/** The offsets from the first to before the second. */
export type Gap = readonly [from: number, to: number];

/** Offsets of a log that are read from one remote segment. */
export interface Span {
  readonly segment: RemoteSegment;
  readonly from: number;
  /** Exclusive. */
  readonly to: number;
}

/**
 * The remote segments that hold the records of one log. Segments overlap after a change of the leader, because replicas roll at
 * different offsets. After an unclean election, a segment may hold records that the log does not have: it then counts only up to
 * the first offset where the leader epochs differ.
 */
export class Coverage {
  readonly #segments: readonly RemoteSegment[];
  readonly #epochs: readonly EpochStart[];
  readonly #spans: Span[] = [];
  #logStartOffset: number;
  /** Computed on demand. */
  #withAborts: readonly Span[] | undefined;
  #gaps: readonly Gap[] | undefined;

  /** @param segments in the order of `compareSegments`. `update` must be called after they change */
  constructor(segments: readonly RemoteSegment[], epochs: readonly EpochStart[], logStartOffset: number) {
    this.#segments = segments;
    this.#epochs = [...epochs];
    this.#logStartOffset = logStartOffset;
    this.#computeFrom(0);
  }

  /** In offset order, from the log start offset on, without overlaps. */
  get spans(): readonly Span[] {
    return this.#spans;
  }

  /** Follows added and removed segments, and a higher log start offset. Returns false if the log has changed in another way. */
  update(changed: readonly RemoteSegment[], epochs: readonly EpochStart[], logStartOffset: number): boolean {
    if (logStartOffset < this.#logStartOffset || !areSameFrom(this.#epochs, epochs, logStartOffset)) return false;
    if (changed.length === 0 && logStartOffset === this.#logStartOffset) return true;
    const spans = this.#spans;
    this.#logStartOffset = logStartOffset;
    spans.splice(0, indexAt(spans, logStartOffset));
    if (spans[0] !== undefined && spans[0].from < logStartOffset) spans[0] = { ...spans[0], from: logStartOffset };
    const starts = changed.filter(({ endOffset }) => endOffset >= logStartOffset).map(({ startOffset }) => startOffset);
    this.#computeFrom(Math.min(...starts));
    return true;
  }

  /** Computes the spans of the segments that start at `startOffset` or later. */
  #computeFrom(startOffset: number): void {
    const [segments, spans] = [this.#segments, this.#spans];
    spans.length = countBefore(spans, ({ segment }) => segment.startOffset < startOffset);
    for (let at = countBefore(segments, (each) => each.startOffset < startOffset); at < segments.length; at++) {
      const segment = segments[at] as RemoteSegment;
      const from = Math.max(segment.startOffset, spans.at(-1)?.to ?? this.#logStartOffset);
      const to = commonEnd(segment, this.#epochs, from);
      if (to > from) spans.push({ segment, from, to });
    }
    this.#withAborts = this.#gaps = undefined;
  }

  /** The offsets from the log start offset to before `end` that no span has. */
  gapsBefore(end: number): Gap[] {
    if (this.#gaps === undefined) {
      const gaps: Gap[] = [];
      let next = this.#logStartOffset;
      for (const { from, to } of this.#spans) {
        if (next < from) gaps.push([next, from]);
        next = to;
      }
      this.#gaps = [...gaps, [next, Infinity]];
    }
    return this.#gaps.filter(([from]) => from < end).map(([from, to]) => [from, Math.min(to, end)]);
  }

  /** The span with `offset`, or the next one. */
  at(offset: number): Span | undefined {
    return this.spans[indexAt(this.spans, offset)];
  }

  /** Like `at`, among the spans whose segments have abort markers. */
  withAbortsAt(offset: number): Span | undefined {
    this.#withAborts ??= this.#spans.filter(({ segment }) => !segment.isTransactionIndexEmpty);
    return this.#withAborts[indexAt(this.#withAborts, offset)];
  }

  /** The first offset from `offset` on that no span has. */
  endFrom(offset: number): number {
    let end = offset;
    for (let index = indexAt(this.spans, offset); (this.spans[index]?.from ?? Infinity) <= end; index++)
      end = (this.spans[index] as Span).to;
    return end;
  }

  *segmentsFrom(offset: number): Generator<RemoteSegment, void, undefined> {
    for (let index = indexAt(this.spans, offset); index < this.spans.length; index++)
      yield (this.spans[index] as Span).segment;
  }
}

/** Index of the first span that ends after `offset`. */
const indexAt = (spans: readonly Span[], offset: number): number => countBefore(spans, ({ to }) => to <= offset);

const startedAt = (epochs: readonly EpochStart[], offset: number): number =>
  countBefore(epochs, ({ startOffset }) => startOffset <= offset);

/** The leader epoch of the record at `offset`; undefined if it is before the first epoch. */
export const epochAt = (epochs: readonly EpochStart[], offset: number): number | undefined =>
  epochs[startedAt(epochs, offset) - 1]?.epoch;

function areSameFrom(one: readonly EpochStart[], other: readonly EpochStart[], offset: number): boolean {
  const [later, otherLater] = [one.slice(startedAt(one, offset)), other.slice(startedAt(other, offset))];
  return (
    epochAt(one, offset) === epochAt(other, offset) &&
    later.length === otherLater.length &&
    later.every(
      ({ epoch, startOffset }, i) => epoch === otherLater[i]?.epoch && startOffset === otherLater[i].startOffset,
    )
  );
}

/** The first offset from `from` on that the segment lacks, or has in another epoch than the log. An unknown epoch matches any. */
function commonEnd({ leaderEpochs, endOffset }: RemoteSegment, epochs: readonly EpochStart[], from: number): number {
  const nextChange = (of: readonly EpochStart[], offset: number): number =>
    of[startedAt(of, offset)]?.startOffset ?? Infinity;
  for (
    let offset = from;
    offset <= endOffset;
    offset = Math.min(nextChange(leaderEpochs, offset), nextChange(epochs, offset))
  ) {
    const [remote, local] = [epochAt(leaderEpochs, offset), epochAt(epochs, offset)];
    if (remote !== undefined && local !== undefined && remote !== local) return offset;
  }
  return endOffset + 1;
}

/** The candidates for the last segment of a log, best first. After an unclean election, it is not the one with the highest offsets. */
export function newestSegments(segments: readonly RemoteSegment[]): RemoteSegment[] {
  const lastEpochOf = ({ leaderEpochs }: RemoteSegment): number => leaderEpochs.at(-1)?.epoch ?? -1;
  return segments.toSorted((a, b) => lastEpochOf(b) - lastEpochOf(a) || b.endOffset - a.endOffset);
}

/** Whether the segment has records from `logStartOffset` on in other leader epochs than a log. */
export const divergesFrom = (segment: RemoteSegment, epochs: readonly EpochStart[], logStartOffset: number): boolean =>
  commonEnd(segment, epochs, Math.max(segment.startOffset, logStartOffset)) <= segment.endOffset;

/** Whether the segment ends with records that the log has lost in an unclean election. */
export const hasDiverged = (segment: RemoteSegment, { tiers, logStartOffset, logEndOffset }: PartitionLog): boolean =>
  segment.endOffset >= logEndOffset || divergesFrom(segment, tiers.epochs, logStartOffset);

interface Cached {
  readonly partition: CatalogPartition | undefined;
  readonly coverage: Coverage;
  version: number;
}

/** Keeps the coverage of each log current. */
export class Coverages {
  readonly #catalog: SegmentCatalog;
  readonly #cached = new WeakMap<PartitionLog, Cached>();

  constructor(catalog: SegmentCatalog) {
    this.#catalog = catalog;
  }

  of(log: PartitionLog): Coverage {
    const partition = this.#catalog.of(log);
    const { epochs } = log.tiers;
    const version = partition?.readable.version ?? 0;
    const cached = this.#cached.get(log);
    if (cached !== undefined && cached.partition === partition) {
      const changed = partition === undefined ? [] : partition.readable.changedSince(cached.version);
      cached.version = version;
      if (changed !== undefined && cached.coverage.update(changed, epochs, log.logStartOffset)) return cached.coverage;
    }
    const coverage = new Coverage(readableSegments(partition), epochs, log.logStartOffset);
    this.#cached.set(log, { partition, coverage, version });
    return coverage;
  }

  /** The offset up to which all local records of the log are in remote storage. */
  copiedEndOf(log: PartitionLog): number {
    return Math.min(this.of(log).endFrom(log.localStartOffset), log.logEndOffset);
  }
}

export const readableSegments = (partition: CatalogPartition | undefined): readonly RemoteSegment[] =>
  partition?.readable.sorted ?? [];
