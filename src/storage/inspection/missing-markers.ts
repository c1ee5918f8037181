/**
 * Finds the transactions whose markers were among the lost batches of a log. Without a new marker, such a transaction would stay
 * open, or share the result of its producer's next one. One flipped byte in a marker is enough for that.
 */
import { join } from 'node:path';
import { readFileIfThere, type FileSystem } from '../../base/index.ts';
import { markerBatch, type RecordBatch } from '../../wire/records/index.ts';
import type { ProducerEntry } from '../producers/producer-entry.ts';
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import { fileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { TransactionIndex, type AbortedEntry } from '../segments/transaction-index.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

export interface MissingMarker {
  /** The segment that gets the marker. */
  readonly path: string;
  readonly offset: number;
  readonly bytes: Buffer;
  /** What the marker does, for the user. */
  readonly done: string;
}

/** Offsets without a batch, up to `to` exclusive. */
interface Hole {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  readonly partitionLeaderEpoch: number;
  /** Whether an index would list an abort marker among them. */
  readonly isIndexed: boolean;
}

/** What is known about the losses of a log. */
export interface LogLosses {
  /** No batch before this offset is lost. A follower copies its log again from here, which removes the new markers. */
  readonly offset: number;
  /** The paths of the segments that have lost their last batches. */
  readonly shortened: ReadonlySet<string>;
  /** Whether a checkpoint lies beyond the end of the log. */
  readonly endsEarly: boolean;
  /** The base offsets of the segments that the broker had listed when it stopped. */
  readonly listed: readonly number[];
  /** Up to this offset, compaction has left gaps between segments. */
  readonly compactedOffset: number;
}

export interface MissingMarkers {
  /** In offset order. */
  readonly markers: readonly MissingMarker[];
  /** The producers whose transactions were open at a loss that no producer snapshot follows, as after a crash. */
  readonly uncertain: readonly number[];
}

/** The log must still have its indexes and producer snapshots from before the loss. */
export function missingMarkers(fs: FileSystem, directory: string, losses: LogLosses): MissingMarkers {
  const names = fs.list(directory);
  const offsetsOf = (suffix: string): number[] => offsetsAmong(names, suffix);
  const pathOf = (offset: number, suffix: string): string => join(directory, fileName(offset, suffix));
  const snapshotAt = (offset: number): readonly ProducerEntry[] | undefined => {
    const bytes = readFileIfThere(fs, pathOf(offset, SUFFIX.snapshot));
    const entries = bytes && decodeProducerSnapshot(bytes);
    return typeof entries === 'string' ? undefined : entries;
  };
  const bases = offsetsOf(SUFFIX.log);
  const [startOffset = 0] = bases;
  const snapshots = offsetsOf(SUFFIX.snapshot);
  const existing = new Set(bases);
  const indexed = [SUFFIX.offsetIndex, SUFFIX.timeIndex, SUFFIX.transactionIndex].flatMap(offsetsOf);
  const deleted = [...losses.listed, ...indexed].filter((offset) => !existing.has(offset));
  const search = new MarkerSearch();
  let [from, partitionLeaderEpoch] = [startOffset, -1];
  for (const [index, baseOffset] of bases.entries()) {
    const path = pathOf(baseOffset, SUFFIX.log);
    const { aborted, indexedOffset } = abortedIn(fs, (suffix) => pathOf(baseOffset, suffix), baseOffset);
    search.aborted = aborted;
    const reach = (to: number, isOwn: boolean): void => {
      const passUpTo = (end: number): void => {
        from = Math.max(from, Math.min(losses.offset, end));
        const isIndexed = isOwn && end <= indexedOffset;
        if (from < end) search.passHole({ path, from, to: end, partitionLeaderEpoch, isIndexed });
        from = Math.max(from, end);
      };
      for (let at = snapshots[0]; at !== undefined && at <= to; at = snapshots[0]) {
        snapshots.shift();
        passUpTo(at);
        search.passSnapshot(at, snapshotAt(at));
      }
      passUpTo(to);
    };
    const file = fs.open(path);
    try {
      for (const section of survivingBatches(file, baseOffset, bases[index + 1])) {
        if (section.kind !== 'batch') continue;
        reach(section.batch.baseOffset, true);
        search.passBatch(section.batch);
        ({ nextOffset: from, partitionLeaderEpoch } = section.batch);
      }
    } finally {
      file.close();
    }
    const isShortened = losses.shortened.has(path);
    // Without a later snapshot, only one lost offset is certain.
    const endOffset = bases[index + 1] ?? snapshots.at(-1) ?? from + Number(losses.endsEarly || isShortened);
    // The index may list abort markers beyond the last surviving batch.
    if (index === bases.length - 1) reach(([...aborted.keys()].at(-1) ?? -1) + 1, true);
    const isBeforeDeleted = deleted.some((offset) => offset > baseOffset && offset < endOffset);
    if (!isBeforeDeleted && !isShortened && endOffset <= losses.compactedOffset) from = endOffset;
    reach(endOffset, isShortened && !isBeforeDeleted);
  }
  return { markers: search.markers(), uncertain: [...search.uncertain] };
}

/** The aborted transactions of a segment by the offsets of their markers, and the offset below which its index lists all of them. */
function abortedIn(
  fs: FileSystem,
  path: (suffix: string) => string,
  baseOffset: number,
): { readonly aborted: ReadonlyMap<number, AbortedEntry>; readonly indexedOffset: number } {
  const bytes = readFileIfThere(fs, path(SUFFIX.transactionIndex)) ?? Buffer.alloc(0);
  const index = TransactionIndex.fromTorn(bytes, baseOffset);
  const checksum = readFileIfThere(fs, path(SUFFIX.transactionChecksum));
  // The checksum and the time index are written when the segment is closed.
  const isChanged = index !== undefined && checksum?.equals(index.checksum()) === false;
  if (index === undefined || (isChanged && !index.startsWithChecksum(checksum)))
    return { aborted: new Map(), indexedOffset: -1 };
  const entries = Array.from({ length: index.count }, (_, i) => index.at(i));
  const isClosed = !isChanged && index.sizeInBytes === bytes.length && fs.info(path(SUFFIX.timeIndex)) !== undefined;
  return {
    aborted: new Map(entries.map((each) => [each.lastOffset, each])),
    indexedOffset: isClosed ? Infinity : (entries.at(-1)?.lastOffset ?? -1) + 1,
  };
}

/** An offset at which a producer's transaction was open. */
interface OpenAt {
  readonly offset: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timestampMs: number;
}

/** A transaction whose marker was at one of the offsets from `from` up to `to` exclusive. */
interface Ended {
  readonly firstOffset: number;
  readonly last: OpenAt;
  readonly from: number;
  readonly to: number;
  readonly isAborted: boolean;
}

/** Gets the batches, holes and snapshots of a log in offset order. */
class MarkerSearch {
  /** Of the current segment. */
  aborted: ReadonlyMap<number, AbortedEntry> = new Map();
  readonly uncertain = new Set<number>();
  /** Since the last marker of each producer, by its id. */
  readonly #open = new Map<number, OpenAt[]>();
  readonly #holes: Hole[] = [];
  readonly #ended: Ended[] = [];

  passHole(hole: Hole): void {
    if (this.#open.size === 0) return;
    this.#holes.push(hole);
    for (const producerId of this.#open.keys()) this.uncertain.add(producerId);
    for (const { producerId, firstOffset, lastOffset } of this.aborted.values()) {
      if (lastOffset < hole.from || lastOffset >= hole.to) continue;
      this.#endBefore(producerId, firstOffset);
      this.#endBefore(producerId, lastOffset + 1, true);
      this.uncertain.delete(producerId);
    }
  }

  passBatch(batch: RecordBatch): void {
    const { producerId, producerEpoch, baseOffset: offset, maxTimestamp: timestampMs } = batch;
    if (batch.isControl) {
      this.#endBefore(producerId, this.aborted.get(offset)?.firstOffset ?? -1);
      this.#open.delete(producerId);
      if (this.aborted.has(offset)) this.uncertain.delete(producerId);
    } else if (batch.isTransactional) this.#add({ offset, producerId, producerEpoch, timestampMs });
  }

  passSnapshot(offset: number, entries: readonly ProducerEntry[] | undefined): void {
    if (entries === undefined) return;
    this.uncertain.clear();
    const open = entries.filter((each) => each.currentTransactionFirstOffset >= 0);
    const firstOffsets = new Map(open.map((each) => [each.producerId, each.currentTransactionFirstOffset]));
    for (const producerId of this.#open.keys()) this.#endBefore(producerId, firstOffsets.get(producerId) ?? offset);
    for (const { producerId, producerEpoch, lastTimestampMs: timestampMs, currentTransactionFirstOffset } of open)
      for (const at of [currentTransactionFirstOffset, offset - 1].slice(this.#open.has(producerId) ? 1 : 0))
        this.#add({ offset: at, producerId, producerEpoch, timestampMs });
  }

  #add(at: OpenAt): void {
    const open = this.#open.get(at.producerId);
    if (open === undefined) this.#open.set(at.producerId, [at]);
    else open.push(at);
  }

  /** The producer's batches before `to` had their marker before it too; an abort marker right before it. */
  #endBefore(producerId: number, to: number, isAborted = false): void {
    const open = this.#open.get(producerId) ?? [];
    const ended = open.splice(0, open.findLastIndex(({ offset }) => offset < to) + 1);
    const [first, last] = [ended[0], ended.at(-1)];
    if (first === undefined || last === undefined) return;
    if (open.length === 0) this.#open.delete(producerId);
    this.#ended.push({ firstOffset: first.offset, last, from: isAborted ? to - 1 : last.offset + 1, to, isAborted });
  }

  /** After the known offsets, the range that ends first gets the first free offset, which leaves one for each marker. */
  markers(): MissingMarker[] {
    const taken = new Set<number>();
    const markers: MissingMarker[] = [];
    for (const ended of this.#ended.toSorted((a, b) => Number(b.isAborted) - Number(a.isAborted) || a.to - b.to)) {
      const holes = this.#holes.filter(({ from, to }) => from < ended.to && to > ended.from);
      for (const hole of holes) {
        let offset = Math.max(hole.from, ended.from);
        while (taken.has(offset)) offset++;
        if (offset >= Math.min(hole.to, ended.to)) continue;
        taken.add(offset);
        markers.push(
          markerAt(
            offset,
            hole,
            ended,
            holes.every(({ isIndexed }) => isIndexed),
          ),
        );
        break;
      }
    }
    return markers.sort((a, b) => a.offset - b.offset);
  }
}

function markerAt(
  offset: number,
  { path, partitionLeaderEpoch }: Hole,
  { firstOffset, last, isAborted }: Ended,
  isKnown: boolean,
): MissingMarker {
  const result = isAborted ? 'aborted' : isKnown ? 'committed' : 'aborted, because its result is unknown';
  const header = { ...last, baseOffset: offset, partitionLeaderEpoch, coordinatorEpoch: 0 };
  return {
    path,
    offset,
    bytes: markerBatch(result === 'committed' ? 'COMMIT' : 'ABORT', header),
    done: `replaced the lost marker of producer ${last.producerId}: its transaction from offset ${firstOffset} is ${result}`,
  };
}
