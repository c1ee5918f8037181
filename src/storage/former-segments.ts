import { dirname } from 'node:path';
import { inSlices, isError, type File, type Random, type Work } from '../base/index.ts';
import type { RecordBatch } from '../wire/records/index.ts';
import { batchesBetween, type ReadView } from './read-plan.ts';
import {
  fileIn,
  fileName,
  offsetOfFormerName,
  strayDirectoryName,
  SUFFIX,
  type PartitionName,
} from './segments/file-names.ts';
import type { SegmentContext } from './segments/segment-context.ts';
import { survivingBatchesInSteps } from './segments/surviving-batches.ts';

interface CopiedLog extends PartitionName {
  readonly context: SegmentContext;
  readonly isUnavailable: boolean;
  readonly flusher: { flushLater(): Promise<void> };
  readonly disk: { report(error: unknown): void };
  view(): ReadView;
}

/**
 * The segments that a replica has removed from its log because of a loss. The leader's log may be damaged too, so each file stays
 * until its records are copied again. Batches that the copy lacks are saved in a stray folder. Kafka deletes such segments at once.
 */
export class FormerSegments {
  readonly #log: CopiedLog;
  readonly #random: Random;
  /** File names in the log's folder. */
  readonly #names = new Set<string>();
  #strayFolder: string | undefined;
  #isRunning = false;

  constructor(log: CopiedLog, random: Random) {
    this.#log = log;
    this.#random = random;
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  add(name: string): void {
    this.#names.add(name);
  }

  /**
   * Removes the files whose offsets the log has passed. A disk failure takes the log offline.
   * @param isInSync whether the log has all records that it will get back
   */
  async removeCopied(isInSync: boolean): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      const names = [...this.#names].sort();
      const { writtenEndOffset, truncations } = this.#log.view();
      const isCurrent = (): boolean => !this.#log.isUnavailable && this.#log.view().truncations === truncations;
      const isPassed = (index: number): boolean =>
        (offsetOfFormerName(names[index + 1] ?? '') ?? Infinity) <= writtenEndOffset;
      const due = names.filter((_, index) => isInSync || isPassed(index));
      if (due.length === 0 || !isCurrent()) return;
      await this.#log.flusher.flushLater();
      for (const name of due) if (isCurrent()) await this.#remove(name, writtenEndOffset, isInSync, isCurrent);
    } catch (error) {
      if (!this.#log.isUnavailable) this.#log.disk.report(error);
    } finally {
      this.#isRunning = false;
    }
  }

  async #remove(name: string, endOffset: number, isInSync: boolean, isCurrent: () => boolean): Promise<void> {
    const { fs, clock, directory, entries } = this.#log.context;
    const path = fileIn(directory, name);
    if (fs.info(path) !== undefined) {
      const file = fs.open(path);
      try {
        const missing = new MissingBatches();
        const steps = this.#comparing(file, offsetOfFormerName(name) ?? 0, endOffset, missing);
        await inSlices(clock, { next: () => (isCurrent() ? steps.next() : steps.return()) });
        if (!isCurrent() || (!isInSync && missing.lastOffset >= endOffset)) return;
        if (missing.ranges.length > 0) await this.#save(file, missing);
      } finally {
        file.close();
      }
    }
    if (!isCurrent()) return;
    fs.remove(path);
    entries.changed();
    this.#names.delete(name);
  }

  *#comparing(file: File, baseOffset: number, endOffset: number, missing: MissingBatches): Work {
    const copies = this.#batches(baseOffset, endOffset);
    let copy = copies.next().value;
    // With Infinity, the scan would check trailing zeros in a single step.
    for (const section of survivingBatchesInSteps(file, baseOffset, Number.MAX_SAFE_INTEGER)) {
      yield;
      if (section?.kind !== 'batch') continue;
      const { batch, position } = section;
      for (; copy !== undefined && copy.lastOffset < batch.lastOffset; copy = copies.next().value) yield;
      const isCopied = copy !== undefined && isSameBatch(copy, batch);
      if (!isCopied && batch.lastOffset >= this.#log.view().localStartOffset) missing.add(batch, position);
    }
  }

  /** Ends at damage, so that all later batches count as missing. */
  *#batches(from: number, upTo: number): Generator<RecordBatch, undefined, undefined> {
    try {
      yield* batchesBetween(() => this.#log.view(), from, upTo);
    } catch (error) {
      if (!isError(error, 'CorruptSegmentError')) throw error;
    }
  }

  async #save(source: File, { ranges, firstOffset, lastOffset }: MissingBatches): Promise<void> {
    const { fs, directory, logger } = this.#log.context;
    const name = fileName(firstOffset, SUFFIX.log);
    if (this.#strayFolder === undefined || fs.info(fileIn(this.#strayFolder, name)) !== undefined)
      this.#strayFolder = fileIn(
        dirname(directory),
        strayDirectoryName(this.#log, this.#random.bytes(16).toString('hex')),
      );
    const [folder, path] = [this.#strayFolder, fileIn(this.#strayFolder, name)];
    await fs.makeDirectoryLater(folder);
    const target = await fs.openLater(path, { create: true });
    try {
      let size = 0;
      for (const { from, to } of ranges) {
        const bytes = Buffer.allocUnsafe(to - from);
        await target.writeLater(bytes.subarray(0, await source.readLater(bytes, from)), size);
        size += bytes.length;
      }
      await target.syncLater();
    } finally {
      await target.closeLater();
    }
    for (const each of [folder, dirname(folder)]) await fs.syncDirectoryLater(each);
    logger.warn(
      "saved records of a damaged replica that the leader's log lacks: they are lost there, compacted, or were never committed",
      { path, firstOffset, lastOffset },
    );
  }
}

/** Compaction keeps the last offset and the epoch of a batch. A repair can put a marker at the offset of a lost record. */
const isSameBatch = (one: RecordBatch, other: RecordBatch): boolean =>
  one.lastOffset === other.lastOffset &&
  one.partitionLeaderEpoch === other.partitionLeaderEpoch &&
  one.isControl === other.isControl;

/** Adjacent batches are copied together up to this size. */
const RANGE_BYTES = 1024 * 1024;

class MissingBatches {
  /** Positions in the file. */
  readonly ranges: { readonly from: number; to: number }[] = [];
  firstOffset = -1;
  lastOffset = -1;

  add({ baseOffset, lastOffset, isControl, sizeInBytes }: RecordBatch, position: number): void {
    const last = this.ranges.at(-1);
    // A marker is of no use without records before it.
    if (last === undefined && isControl) return;
    if (last === undefined) this.firstOffset = baseOffset;
    this.lastOffset = lastOffset;
    if (last?.to === position && last.to - last.from < RANGE_BYTES) last.to += sizeInBytes;
    else this.ranges.push({ from: position, to: position + sizeInBytes });
  }
}
