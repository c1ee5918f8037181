import type { RemoteSegment } from '../remote-segments/index.ts';
import type { EpochStart, PartitionLog } from '../storage/index.ts';
import { isReadable, type CatalogPartition, type SegmentCatalog } from './metadata/segment-catalog.ts';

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
  /** In offset order, from the log start offset on, without overlaps. */
  readonly spans: readonly Span[];
  readonly #withAborts: readonly Span[];

  constructor(segments: readonly RemoteSegment[], epochs: readonly EpochStart[], logStartOffset: number) {
    const spans: Span[] = [];
    let covered = logStartOffset;
    for (const segment of segments.toSorted((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset)) {
      const from = Math.max(segment.startOffset, covered);
      const to = commonEnd(segment, epochs, from);
      if (to <= from) continue;
      spans.push({ segment, from, to });
      covered = to;
    }
    this.spans = spans;
    this.#withAborts = spans.filter(({ segment }) => !segment.isTransactionIndexEmpty);
  }

  /** The span with `offset`, or the next one. */
  at(offset: number): Span | undefined {
    return this.spans[indexAt(this.spans, offset)];
  }

  /** Like `at`, among the spans whose segments have abort markers. */
  withAbortsAt(offset: number): Span | undefined {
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

/** Binary search: the number of items for which `isBefore` is true. They must precede all others. */
function countBefore<T>(items: readonly T[], isBefore: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Index of the first span that ends after `offset`. */
const indexAt = (spans: readonly Span[], offset: number): number => countBefore(spans, ({ to }) => to <= offset);

const startedAt = (epochs: readonly EpochStart[], offset: number): number =>
  countBefore(epochs, ({ startOffset }) => startOffset <= offset);

/** The leader epoch of the record at `offset`; undefined if it is before the first epoch. */
export const epochAt = (epochs: readonly EpochStart[], offset: number): number | undefined =>
  epochs[startedAt(epochs, offset) - 1]?.epoch;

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

/** Whether the segment ends with records that the log does not have, after an unclean election or the loss of all replicas. */
export const hasDiverged = (segment: RemoteSegment, { tiers, logStartOffset, logEndOffset }: PartitionLog): boolean =>
  segment.endOffset >= logEndOffset ||
  commonEnd(segment, tiers.epochs, Math.max(segment.startOffset, logStartOffset)) <= segment.endOffset;

/** Computes the coverage of a log again only if its segments, its epochs or its start have changed. */
export class Coverages {
  readonly #catalog: SegmentCatalog;
  readonly #cached = new WeakMap<PartitionLog, { readonly basis: readonly unknown[]; readonly coverage: Coverage }>();

  constructor(catalog: SegmentCatalog) {
    this.#catalog = catalog;
  }

  of(log: PartitionLog): Coverage {
    const partition = this.#catalog.of(log);
    const { epochs } = log.tiers;
    const basis = [partition, partition?.version, log.logStartOffset, epochs, epochs.at(-1)];
    const cached = this.#cached.get(log);
    if (cached?.basis.every((each, i) => each === basis[i]) === true) return cached.coverage;
    const coverage = new Coverage(readableSegments(partition), epochs, log.logStartOffset);
    this.#cached.set(log, { basis, coverage });
    return coverage;
  }

  /** The offset up to which all local records of the log are in remote storage. */
  copiedEndOf(log: PartitionLog): number {
    return Math.min(this.of(log).endFrom(log.localStartOffset), log.logEndOffset);
  }
}

export const readableSegments = (partition: CatalogPartition | undefined): RemoteSegment[] =>
  [...(partition?.entries.values() ?? [])].filter(isReadable).map(({ segment }) => segment);
