import { CorruptSegmentError, type DamagedLogEnd } from '../segments/corrupt-segment-error.ts';
import { fileIn, fileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import type { Segment } from '../segments/segment.ts';
import { survivingBatches } from '../segments/surviving-batches.ts';

type GuardedLog = Pick<PartitionLogOptions, 'fs' | 'directory' | 'recoveryPoint'>;

/**
 * Keeps a log closed that may be the only copy, if recovery would delete valid batches after damage. Only synced batches are checked,
 * because a crash explains damage in others. Kafka has no such checks. A failed one throws CorruptSegmentError.
 */
export class OnlyCopyGuard {
  readonly #log: GuardedLog;
  readonly #syncedOffset: number;

  constructor(log: GuardedLog) {
    this.#log = log;
    this.#syncedOffset = log.recoveryPoint ?? 0;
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

  #stop({ baseOffset }: Segment, position: number, problem: string): never {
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
