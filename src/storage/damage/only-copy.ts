import { readFileIfThere } from '../../base/index.ts';
import type { ListedSegments } from '../recovery/checkpoint-file.ts';
import type { ProducerStates } from '../producers/producer-state.ts';
import { segmentWithLostAborts } from './segment-list.ts';
import { CorruptSegmentError, type DamagedLogEnd } from '../segments/corrupt-segment-error.ts';
import { fileIn, fileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import { missingOffsets } from '../segments/lost-end.ts';
import type { Segment } from '../segments/segment.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';
import { TransactionIndex } from '../segments/transaction-index.ts';

type GuardedLog = Pick<
  PartitionLogOptions,
  'fs' | 'logger' | 'directory' | 'recoveryPoint' | 'highWatermark' | 'onlyCopy'
>;

/**
 * Keeps a log closed that may be the only copy if a repair would keep more records, or replace a lost marker. Without its marker, a
 * transaction gets the result of its producer's next one. Only synced batches are checked, because a crash explains damage in others.
 * Kafka has no such checks. A failed one throws CorruptSegmentError.
 */
export class OnlyCopyGuard {
  readonly #log: GuardedLog;
  readonly #syncedOffset: number;

  constructor(log: GuardedLog, listed: ListedSegments | undefined) {
    this.#log = log;
    this.#syncedOffset = Math.max(log.recoveryPoint ?? 0, listed?.syncedOffset ?? 0);
  }

  /** Checks that no segment with abort markers is missing. From `gaplessOffset` on that is safe, because reads stop at a gap. */
  beforeOpening(gaplessOffset = Infinity): void {
    const baseOffset = segmentWithLostAborts(this.#log.fs, this.#log.directory);
    if (baseOffset !== undefined && baseOffset < gaplessOffset)
      this.#stop({ baseOffset }, 0, 'the segment is missing, and had abort markers');
  }

  /** Checks that no valid batches follow the damage. */
  beforeTruncation(segment: Segment, next: Segment | undefined): void {
    if (this.#syncedOffset <= segment.baseOffset) return;
    let damage: { readonly position: number; readonly problem: string } | undefined;
    for (const section of survivingBatches(segment.file(), segment.baseOffset, next?.baseOffset)) {
      if (section.kind === 'damage') damage ??= section;
      if (section.kind !== 'batch') continue;
      if (damage !== undefined) this.#stop(segment, damage.position, damage.problem);
      if (section.batch.nextOffset >= this.#syncedOffset) return;
    }
    if (damage !== undefined && this.#hasBytesAfter(segment)) this.#stop(segment, damage.position, damage.problem);
  }

  /** The same for a segment that ends at `endOffset`, before the next one begins. */
  atGap(segment: Segment, endOffset: number, next: Segment): void {
    if (endOffset < this.#syncedOffset && this.#hasBytesAfter(segment))
      this.#stop(segment, segment.size, `the next segment begins at ${next.baseOffset}`);
  }

  /** Checks that no transaction is open at a gap before `segment` that recovery would keep. */
  atKeptGap(segment: Segment, from: number, to: number, producers: ProducerStates): void {
    if (producers.firstOpenOffset() !== undefined)
      this.#stop(segment, 0, `${missingOffsets(from, to)} within a transaction`);
  }

  /** Checks that the log has not lost its end within a transaction. */
  atEnd(segment: Segment, endOffset: number, producers: ProducerStates): void {
    const { fs, logger, directory, onlyCopy, highWatermark = 0 } = this.#log;
    // A follower may have truncated its uncommitted records since the checkpoint.
    const lostUpTo = Math.min(this.#syncedOffset, onlyCopy === 'certain' ? Infinity : highWatermark);
    const firstOffset = producers.firstOpenOffset();
    if (endOffset >= lostUpTo || firstOffset === undefined) return;
    const bytes = readFileIfThere(fs, segment.path(SUFFIX.transactionIndex));
    const aborted = (bytes && TransactionIndex.fromTorn(bytes, segment.baseOffset)) ?? new TransactionIndex();
    for (let i = 0; i < aborted.count; i++) {
      const entry = aborted.at(i);
      if (entry.firstOffset < endOffset && entry.lastOffset >= endOffset)
        this.#stop(segment, segment.size, `the abort marker at offset ${entry.lastOffset} is lost`);
    }
    const problem = `${missingOffsets(endOffset, lostUpTo)} within a transaction`;
    // A later producer snapshot tells a repair which transactions have ended.
    if (this.#offsetsOf(SUFFIX.snapshot).some((offset) => offset > endOffset))
      this.#stop(segment, segment.size, problem);
    logger.warn(`${problem}: if its marker is lost, it stays open, or gets the result of the next one`, {
      directory,
      firstOffset,
    });
  }

  /** Adds the end of the log to an error from outside of this class. */
  withLogEnd(error: CorruptSegmentError): CorruptSegmentError {
    const { path, position, problem, logEnd } = error;
    return logEnd === undefined ? new CorruptSegmentError(path, position, problem, this.#logEnd()) : error;
  }

  #offsetsOf(suffix: string): number[] {
    return offsetsAmong(this.#log.fs.list(this.#log.directory), suffix);
  }

  #pathOf(baseOffset: number): string {
    return fileIn(this.#log.directory, fileName(baseOffset, SUFFIX.log));
  }

  #hasBytesAfter({ baseOffset }: Segment): boolean {
    return this.#offsetsOf(SUFFIX.log).some(
      (later) => later > baseOffset && this.#log.fs.info(this.#pathOf(later))?.size !== 0,
    );
  }

  #stop({ baseOffset }: Pick<Segment, 'baseOffset'>, position: number, problem: string): never {
    throw new CorruptSegmentError(this.#pathOf(baseOffset), position, problem, this.#logEnd());
  }

  #logEnd(): DamagedLogEnd {
    let [offset, epoch] = [this.#syncedOffset, -1];
    for (const baseOffset of this.#offsetsOf(SUFFIX.log).reverse()) {
      const file = this.#log.fs.open(this.#pathOf(baseOffset));
      try {
        for (const section of survivingBatches(file, baseOffset)) {
          if (section.kind !== 'batch') continue;
          offset = Math.max(offset, section.batch.nextOffset);
          // The crc does not cover the epoch.
          epoch = Math.max(epoch, section.batch.partitionLeaderEpoch);
        }
      } finally {
        file.close();
      }
      if (epoch >= 0) break;
    }
    return { offset, epoch };
  }
}
