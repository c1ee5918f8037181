import { dirname } from 'node:path';
import { inSlices, isError, isFileError, type File, type WaitingWork } from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { scanningBatches } from '../reading/batch-scan.ts';
import type { ReadView } from '../reading/read-plan.ts';
import { fileIn, offsetOfFormerName, UNCONFIRMED } from '../segments/file-names.ts';
import { copyLater, freeName } from '../segments/keep-as-former.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import { survivingBatchesInSteps } from '../segments/surviving-batches.ts';
import type { Trial } from '../segments/trials.ts';

/** The thread pool loads this much of a file before its scan. Half of it holds the next batches of the default maximum size. */
const READ_AHEAD_BYTES = 8 * 1024 * 1024;

interface CopiedLog {
  readonly context: SegmentContext;
  readonly config: { readonly cleanupPolicy: { readonly compact: boolean } };
  readonly isUnavailable: boolean;
  readonly flusher: { flushLater(): Promise<void> };
  readonly disk: { report(error: unknown): void };
  view(): ReadView;
}

interface ReplicaState {
  /** Whether the log has all records that it will get back. */
  readonly isInSync: boolean;
  /** No leader after this epoch has lacked acknowledged records. */
  readonly completeSinceEpoch: number;
  /** Returns the folder for the batches that the log lacks. */
  readonly makeFolder: (isLoss: boolean) => string;
}

interface Comparison extends ReplicaState {
  readonly endOffset: number;
  /** False after the log was truncated or closed. */
  readonly isCurrent: () => boolean;
}

/**
 * The segments that a replica has removed from its log because of a loss, its own or its leader's. Each file stays until the log
 * has passed its offsets again. Batches that the log then lacks become `SavedRecords`. Kafka deletes such segments at once.
 */
export class FormerSegments {
  readonly #log: CopiedLog;
  /** File names in the log's folder. */
  readonly #names = new Set<string>();
  #highWatermark = 0;
  #isRunning = false;

  constructor(log: CopiedLog) {
    this.#log = log;
  }

  get isEmpty(): boolean {
    return this.#names.size === 0;
  }

  /** @param highWatermark that of the log before the removal; Infinity if it is unknown */
  add(name: string, highWatermark: number): void {
    if (!name.endsWith(UNCONFIRMED)) this.#highWatermark = Math.max(this.#highWatermark, highWatermark);
    this.#names.add(name);
  }

  /** Removes the files whose offsets the log has passed. A disk failure takes the log offline. */
  async removeCopied(replica: ReplicaState): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      const names = [...this.#names].sort();
      const { writtenEndOffset, truncations } = this.#log.view();
      const isCurrent = (): boolean => !this.#log.isUnavailable && this.#log.view().truncations === truncations;
      const isPassed = (index: number): boolean =>
        (offsetOfFormerName(names[index + 1] ?? '') ?? Infinity) <= writtenEndOffset;
      const due = names.filter((_, index) => replica.isInSync || isPassed(index));
      if (due.length === 0 || !isCurrent()) return;
      await this.#log.flusher.flushLater();
      for (const name of due)
        if (isCurrent()) await this.#remove(name, { ...replica, endOffset: writtenEndOffset, isCurrent });
    } catch (error) {
      if (!this.#log.isUnavailable) this.#log.disk.report(error);
    } finally {
      this.#isRunning = false;
    }
  }

  async #remove(name: string, comparison: Comparison): Promise<void> {
    const { endOffset, isInSync, isCurrent, makeFolder } = comparison;
    const { fs, clock, directory, entries } = this.#log.context;
    const path = fileIn(directory, name);
    if (fs.info(path) !== undefined) {
      const file = fs.open(path);
      try {
        const missing = new MissingBatches();
        const steps = this.#comparing(file, offsetOfFormerName(name) ?? 0, comparison, missing);
        await inSlices(clock, { next: () => (isCurrent() ? steps.next() : steps.return()) });
        if (!isCurrent() || (!isInSync && missing.lastOffset >= endOffset)) return;
        if (missing.ranges.length > 0) await this.#save(path, missing, makeFolder(missing.isLoss));
      } catch (error) {
        // The operator has moved the folder away. The next check saves the batches again.
        if (isFileError(error) && error.code === 'ENOENT' && dirname(error.path) !== directory) return;
        throw error;
      } finally {
        file.close();
      }
    }
    if (!isCurrent()) return;
    fs.remove(path);
    entries.changed();
    this.#names.delete(name);
  }

  *#comparing(file: File, baseOffset: number, comparison: Comparison, missing: MissingBatches): WaitingWork {
    const copies = scanningBatches(() => this.#log.view(), baseOffset, comparison.endOffset);
    let copy = yield* this.#nextOf(copies, comparison);
    const unused = Buffer.allocUnsafeSlow(Math.min(file.size(), READ_AHEAD_BYTES));
    let loadedFrom = 0;
    const load = (): Promise<void> =>
      this.#log.context.pageCache.readWithinLimit(async () => void (await file.readLater(unused, loadedFrom)), false);
    yield load();
    // With Infinity, the scan would check trailing zeros in a single step.
    for (const section of survivingBatchesInSteps(file, baseOffset, Number.MAX_SAFE_INTEGER)) {
      yield;
      if (section?.kind !== 'batch') continue;
      const { batch, position } = section;
      for (; copy !== undefined && copy.lastOffset < batch.lastOffset; copy = yield* this.#nextOf(copies, comparison))
        yield;
      const isCopied = copy !== undefined && isSameBatch(copy, batch);
      if (!isCopied && !this.#isExpired(batch)) missing.add(batch, position, this.#isLoss(batch, comparison));
      if (position - loadedFrom < READ_AHEAD_BYTES / 2) continue;
      loadedFrom = position;
      yield load();
    }
  }

  /** Undefined at damage too, so that all later batches count as missing. */
  *#nextOf(
    copies: Iterator<RecordBatch | Trial, void>,
    { isCurrent }: Comparison,
  ): WaitingWork<RecordBatch | undefined> {
    try {
      for (;;) {
        const step = copies.next().value ?? undefined;
        if (typeof step !== 'function') return step;
        yield this.#log.context.trials.preparation(() => isCurrent() && step());
      }
    } catch (error) {
      if (!isError(error, 'CorruptSegmentError')) throw error;
      return undefined;
    }
  }

  /** Whether neither a failover nor compaction explains a missing batch. A later epoch at its offset shows that the leader never had it. */
  #isLoss({ lastOffset, partitionLeaderEpoch }: RecordBatch, { endOffset, completeSinceEpoch }: Comparison): boolean {
    const { epochs } = this.#log.view();
    const hasDiverged = lastOffset >= endOffset || epochs.epochOf(lastOffset) > partitionLeaderEpoch;
    if (!hasDiverged) return !this.#log.config.cleanupPolicy.compact;
    // An election that loses records follows an epoch without a leader, so the next epoch can only be that of a failover.
    const failover = partitionLeaderEpoch + 1;
    const isUnacknowledged = completeSinceEpoch <= failover || epochs.entries.some(({ epoch }) => epoch === failover);
    return lastOffset < this.#highWatermark || !isUnacknowledged;
  }

  /** Remote storage may have the batches before the local ones, but only those of the leader's history. */
  #isExpired({ lastOffset, partitionLeaderEpoch }: RecordBatch): boolean {
    const { epochs, localStartOffset, logStartOffset } = this.#log.view();
    return lastOffset < (epochs.epochOf(lastOffset) === partitionLeaderEpoch ? localStartOffset : logStartOffset);
  }

  async #save(
    sourcePath: string,
    { ranges, firstOffset, lastOffset, isLoss }: MissingBatches,
    folder: string,
  ): Promise<void> {
    const { fs, logger } = this.#log.context;
    const path = fileIn(folder, freeName(fs, folder, firstOffset));
    await copyLater(fs, sourcePath, ranges, path);
    for (const each of [folder, dirname(folder)]) await fs.syncDirectoryLater(each);
    const message = "saved records that the leader's log lacks";
    const fields = { path, firstOffset, lastOffset };
    if (isLoss)
      logger.error(`${message}: read them with \`ottla log dump --records\`, and remove their folder`, fields);
    else logger.warn(`${message}: they may be compacted, or were not known as committed`, fields);
  }
}

/** Compaction keeps the last offset and the epoch of a batch. A repair can put a marker at the offset of a lost record. */
const isSameBatch = (one: RecordBatch, other: RecordBatch): boolean =>
  one.lastOffset === other.lastOffset &&
  one.partitionLeaderEpoch === other.partitionLeaderEpoch &&
  one.isControl === other.isControl;

class MissingBatches {
  /** Positions in the file. */
  readonly ranges: { readonly from: number; to: number }[] = [];
  firstOffset = -1;
  lastOffset = -1;
  /** False if a failover or compaction can explain all of them. */
  isLoss = false;

  add({ baseOffset, lastOffset, isControl, sizeInBytes }: RecordBatch, position: number, isLoss: boolean): void {
    const last = this.ranges.at(-1);
    // A marker is of no use without records before it.
    if (last === undefined && isControl) return;
    if (last === undefined) this.firstOffset = baseOffset;
    this.lastOffset = lastOffset;
    this.isLoss ||= isLoss && !isControl;
    if (last?.to === position) last.to += sizeInBytes;
    else this.ranges.push({ from: position, to: position + sizeInBytes });
  }
}
