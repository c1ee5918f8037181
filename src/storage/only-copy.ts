import { readFileIfThere, type FileSystem } from '../base/index.ts';
import { CorruptSegmentError, type DamagedLogEnd } from './segments/corrupt-segment-error.ts';
import { SUFFIX } from './segments/file-names.ts';
import type { Segment } from './segments/segment.ts';
import { survivingBatches } from './segments/surviving-batches.ts';
import { TransactionIndex } from './segments/transaction-index.ts';

/**
 * Stops the recovery of a log that may be the only copy if a repair would keep more records. A crash does not explain damage
 * below the recovery point. Kafka truncates without these checks. A failed check throws CorruptSegmentError.
 */
export class OnlyCopyGuard {
  readonly #fs: FileSystem;
  readonly #segments: readonly Segment[];
  readonly #recoveryPoint: number;

  constructor(fs: FileSystem, segments: readonly Segment[], recoveryPoint: number) {
    this.#fs = fs;
    this.#segments = segments;
    this.#recoveryPoint = recoveryPoint;
  }

  /** Checks that no valid batches follow damage below the recovery point. */
  beforeTruncation(segment: Segment, next: Segment | undefined): void {
    if (this.#recoveryPoint <= segment.baseOffset) return;
    let damage: { readonly position: number; readonly problem: string } | undefined;
    for (const section of survivingBatches(segment.file(), segment.baseOffset, next?.baseOffset)) {
      if (section.kind === 'damage') damage ??= section;
      if (section.kind !== 'batch') continue;
      if (damage !== undefined) this.#stop(segment, damage.position, damage.problem);
      if (section.batch.nextOffset >= this.#recoveryPoint) return;
    }
    if (damage !== undefined && (next?.size ?? 0) > 0) this.#stop(segment, damage.position, damage.problem);
  }

  /** The same for a segment that ends at `endOffset`, before the next one begins. */
  atGap(segment: Segment, endOffset: number, next: Segment): void {
    if (endOffset < this.#recoveryPoint && next.size > 0)
      this.#stop(segment, segment.size, `the next segment begins at ${next.baseOffset}`);
  }

  /** Checks that no remaining records have lost a synced abort marker. The next marker of their producer could commit them. */
  atEnd(segment: Segment, endOffset: number): void {
    if (endOffset >= this.#recoveryPoint) return;
    const bytes = readFileIfThere(this.#fs, segment.path(SUFFIX.transactionIndex));
    const aborted = (bytes && TransactionIndex.fromTorn(bytes, segment.baseOffset)) ?? new TransactionIndex();
    for (let i = 0; i < aborted.count; i++) {
      const { firstOffset, lastOffset } = aborted.at(i);
      if (firstOffset < endOffset && lastOffset >= endOffset && lastOffset < this.#recoveryPoint)
        this.#stop(segment, segment.size, `the abort marker at offset ${lastOffset} is lost`);
    }
  }

  #stop(segment: Segment, position: number, problem: string): never {
    throw new CorruptSegmentError(segment.path(SUFFIX.log), position, problem, this.#logEnd());
  }

  #logEnd(): DamagedLogEnd {
    for (const segment of this.#segments.toReversed()) {
      let end: DamagedLogEnd | undefined;
      for (const section of survivingBatches(segment.file(), segment.baseOffset))
        if (section.kind === 'batch') {
          const { nextOffset, partitionLeaderEpoch } = section.batch;
          // The crc does not cover the epoch.
          const epoch = Math.max(partitionLeaderEpoch, end?.epoch ?? -1);
          end = { offset: Math.max(nextOffset, this.#recoveryPoint), epoch };
        }
      if (end !== undefined) return end;
    }
    return { offset: this.#recoveryPoint, epoch: -1 };
  }
}
