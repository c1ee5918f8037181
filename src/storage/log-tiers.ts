import { FileError } from '../base/index.ts';
import type { EpochStart } from './leader-epochs.ts';
import type { LogState } from './log-state.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producers/producer-snapshot.ts';
import { ProducerStates } from './producers/producer-state.ts';
import { producerStateAt } from './recovery/replay.ts';
import { retentionTimestamp } from './writing/retention.ts';
import { CorruptSegmentError } from './segments/corrupt-segment-error.ts';
import { SUFFIX } from './segments/file-names.ts';
import type { Segment } from './segments/segment.ts';
import { deleteCopied, deleteLocalBefore, nextLocalStart } from './writing/deleting.ts';
import { startAfter } from './writing/truncating.ts';

/** A segment that no longer grows. */
export interface ClosedSegment {
  readonly baseOffset: number;
  /** The base offset of the next segment. */
  readonly nextOffset: number;
  readonly sizeInBytes: number;
  /** The time that retention compares with: the maximum timestamp, or the file's modification time if there is none. */
  timestampMs(): number;
  /** Reads bytes of the log file. @throws FileError, also if the segment was deleted */
  readLater(target: Buffer, position: number): Promise<number>;
  /** @throws FileError, CorruptSegmentError */
  indexes(): SegmentIndexFiles;
}

/** The indexes of a segment, and the producer state at its end, in the formats of Apache Kafka's files. */
export interface SegmentIndexFiles {
  readonly offsets: Buffer;
  readonly times: Buffer;
  /** Empty if the segment has no abort marker. */
  readonly transactions: Buffer;
  readonly producerSnapshot: Buffer;
}

/** What a log must know about the records before `offset` if it does not store them. */
export interface LogPrefix {
  readonly offset: number;
  readonly logStartOffset: number;
  readonly epochs: readonly EpochStart[];
  /** The producer state at `offset`, in the format of `.snapshot` files. */
  readonly producerSnapshot: Buffer;
}

/** The part of a log's interface for tiered storage (KIP-405). The log itself knows only its local segments. */
export class LogTiers {
  readonly #log: LogState;

  constructor(log: LogState) {
    this.#log = log;
  }

  /** Local retention may delete segments that end at or before this offset. A truncation lowers it. */
  get copiedEndOffset(): number {
    return this.#log.copiedEndOffset;
  }

  set copiedEndOffset(offset: number) {
    this.#log.copiedEndOffset = Math.min(offset, this.#log.logEndOffset);
  }

  /** The leader epochs from the log start offset on, also those of remote records. */
  get epochs(): readonly EpochStart[] {
    return this.#log.epochs.entries;
  }

  /** Whether the log cannot tell which transactions are open at its local start, so that it would not index their abort markers. */
  get lacksProducerState(): boolean {
    const { logStartOffset, segments, snapshots } = this.#log;
    const { baseOffset } = segments.first;
    return logStartOffset < baseOffset && !snapshots.offsets.includes(baseOffset);
  }

  /** The offset after the last closed segment. */
  get closedEndOffset(): number {
    return this.#log.segments.active.baseOffset;
  }

  /** The closed segments that have offsets from `from` on. */
  closedSegments(from: number): ClosedSegment[] {
    const { all } = this.#log.segments;
    return all.flatMap((segment, index) => {
      const nextOffset = all[index + 1]?.baseOffset;
      return nextOffset === undefined || nextOffset <= from ? [] : [this.#closed(segment, nextOffset)];
    });
  }

  /** @param storedEnd resolves to the offset up to which remote storage still has the local records before `end` */
  checkCopiesWith(storedEnd: (end: number) => Promise<number>): void {
    this.#log.storedEnd = storedEnd;
  }

  /** Checks the copies of the segments that are due. Resolves to the limit for `deleteCopied`. */
  async checkCopies(now: number): Promise<number> {
    const { storedEnd } = this.#log;
    if (storedEnd === undefined) return this.copiedEndOffset;
    const end = nextLocalStart(this.#log, now);
    return end > this.#log.segments.first.baseOffset ? storedEnd(end) : end;
  }

  /** Applies the local retention. Resolves to the number of deleted segments. */
  deleteCopied(now: number, upTo: number): Promise<number> {
    return deleteCopied(this.#log, now, upTo);
  }

  /** Deletes the segments before the one with this base offset, which must all be copied. Resolves to their number. */
  deleteLocalBefore(baseOffset: number): Promise<number> {
    return deleteLocalBefore(this.#log, baseOffset);
  }

  /** Resolves when the closed segments and the leader epochs are durable, or the disk has failed. */
  syncClosed(): Promise<void> {
    return this.#log.flusher.syncRolled();
  }

  #closed(segment: Segment, nextOffset: number): ClosedSegment {
    const log = this.#log;
    const sizeInBytes = segment.size;
    const { truncations } = log;
    const checkUnchanged = (): void => {
      if (!log.isUnchangedSince(truncations) || segment.isMarkedDeleted)
        throw new FileError('ENOENT', 'read', segment.path(SUFFIX.log));
    };
    return {
      baseOffset: segment.baseOffset,
      nextOffset,
      sizeInBytes,
      timestampMs: () => retentionTimestamp(segment),
      async readLater(target, position) {
        checkUnchanged();
        const read = await segment.readLater(target, position);
        checkUnchanged();
        return read;
      },
      indexes() {
        checkUnchanged();
        log.checkTransactions(log.segments.all.indexOf(segment));
        // Loading one index may rebuild both.
        segment.indexes.offsets();
        const times = segment.indexes.times().toBytes();
        return {
          offsets: segment.indexes.offsets().toBytes(),
          times,
          transactions: segment.indexes.transactions().toBytes(),
          producerSnapshot: snapshotAt(log, nextOffset),
        };
      },
    };
  }

  /** The prefix for a copy of this log's segments. @throws FileError, CorruptSegmentError */
  localPrefix(): LogPrefix {
    const { segments, logStartOffset, epochs } = this.#log;
    const offset = segments.first.baseOffset;
    return { offset, logStartOffset, epochs: epochs.entries, producerSnapshot: snapshotAt(this.#log, offset) };
  }

  /**
   * Deletes all local records and continues after the prefix (Kafka's TierStateMachine).
   * @throws CorruptSegmentError if the producer snapshot is damaged; the log is then unchanged
   */
  startAfter(prefix: LogPrefix): void {
    const log = this.#log;
    const entries = decodeProducerSnapshot(prefix.producerSnapshot);
    if (typeof entries === 'string')
      throw new CorruptSegmentError(`the producer snapshot of ${log.directory}`, 0, entries);
    const producers = new ProducerStates(prefix.offset, entries);
    if (!log.isUnavailable) log.disk.attempt(() => startAfter(log, prefix, producers));
  }
}

const snapshotAt = ({ segments, snapshots }: LogState, offset: number): Buffer =>
  encodeProducerSnapshot(producerStateAt(segments.all, snapshots, offset).entries());
