import {
  isLostWrite,
  runSteps,
  runStepsLater,
  type Clock,
  type DiskSteps,
  type OrderedSteps,
} from '../../base/index.ts';
import type { EpochCheckpoint } from '../recovery/epoch-checkpoint.ts';
import type { LogWriter } from './log-writer.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { Segment } from '../segments/segment.ts';

export interface LogFlusherOptions {
  readonly recoveryPoint: number;
  readonly clock: Clock;
  /** In offset order; the last one is active. */
  readonly segments: readonly Segment[];
  readonly writer: LogWriter;
  readonly steps: OrderedSteps;
  readonly logEndOffset: () => number;
  /** Queues a sync that no client waits for. */
  readonly syncInBackground: (sync: () => Promise<void>) => Promise<void>;
  /** Leader epochs cannot be rebuilt below the recovery point, so they are written before it advances. */
  readonly epochs: EpochCheckpoint;
  readonly snapshots: ProducerSnapshots;
  /** Whether the log is closed or its disk has failed. */
  readonly isUnavailable: () => boolean;
  readonly onFailed: (error: unknown) => void;
}

/**
 * Syncs a log: rolled segments in the background, everything on demand. Maintains the recovery point, below which all data is
 * synced.
 */
export class LogFlusher {
  readonly #options: LogFlusherOptions;
  #recoveryPoint: number;
  /** Rolled segments that are not synced yet; at startup, also those that the previous process may not have synced. */
  #rolled: Segment[];
  #syncing: Promise<void> | undefined;
  #isSyncingInBackground = false;
  /** Number of truncations. The result of a sync that started before the last truncation is ignored. */
  #truncations = 0;
  /** Time on the monotonic clock. */
  #lastFlushMs: number;
  #isFlushingByTime = false;

  constructor(options: LogFlusherOptions) {
    this.#options = options;
    const { segments, recoveryPoint } = options;
    this.#recoveryPoint = recoveryPoint;
    this.#rolled = segments.filter((_, i) => (segments[i + 1]?.baseOffset ?? -1) > recoveryPoint);
    this.#lastFlushMs = options.clock.elapsed();
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  /** Queues a sync of a rolled segment. */
  rolled(segment: Segment): void {
    this.#rolled.push(segment);
    if (!this.#isSyncingInBackground) void this.#syncInBackground();
  }

  deleted(segments: readonly Segment[]): void {
    this.#rolled = this.#rolled.filter((segment) => !segments.includes(segment));
  }

  /** Must be called after the log was truncated to `offset` in its active segment. */
  truncated(offset: number): void {
    this.#truncations++;
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
    this.deleted(this.#options.segments.slice(-1));
  }

  #advance(offset: number): void {
    if (offset > this.#recoveryPoint) this.#recoveryPoint = offset;
  }

  /** Syncs the rolled segments and the leader epochs. Reports failures instead of throwing. */
  async syncBeforeActive(): Promise<void> {
    const { steps, epochs } = this.#options;
    await this.syncRolled();
    await epochs.write();
    while (steps.released !== undefined) await steps.released;
  }

  /** Must be called after `syncBeforeActive` and a sync of the active segment up to `offset`. */
  synced(offset: number): void {
    if (this.#rolled.length === 0) this.#advance(offset);
  }

  /** The rolled segments that are not synced yet. */
  get unsynced(): readonly Segment[] {
    return this.#rolled;
  }

  /**
   * Syncs the segments that are rolled by now, and advances the recovery point. It does not wait for later ones, because a busy log
   * can roll faster than it syncs. Reports failures instead of throwing.
   */
  async syncRolled(): Promise<void> {
    const lastOffset = this.#rolled.at(-1)?.baseOffset ?? -1;
    while (this.#hasRolledUpTo(lastOffset))
      await (this.#syncing ??= this.#syncOldest().finally(() => (this.#syncing = undefined)));
  }

  async #syncInBackground(): Promise<void> {
    this.#isSyncingInBackground = true;
    while (this.#hasRolledUpTo(Infinity)) await this.#options.syncInBackground(() => this.#syncOldest());
    this.#isSyncingInBackground = false;
  }

  #hasRolledUpTo(baseOffset: number): boolean {
    const [oldest] = this.#rolled;
    return oldest !== undefined && oldest.baseOffset <= baseOffset && !this.#options.isUnavailable();
  }

  async #syncOldest(): Promise<void> {
    const { isUnavailable, epochs, onFailed } = this.#options;
    const [segment, truncations] = [this.#rolled[0], this.#truncations];
    const isOldest = (): boolean => this.#rolled[0] === segment && !isUnavailable();
    if (segment === undefined || isUnavailable()) return;
    try {
      await epochs.write();
      if (isOldest()) await segment.syncLater();
      if (isOldest()) await runStepsLater(this.#syncingSnapshotsOf(segment));
    } catch (error) {
      // Otherwise the segment was deleted in the meantime.
      if (this.#rolled[0] === segment || isLostWrite(error)) onFailed(error);
      return;
    }
    // After a truncation, the same segment may have been rolled again with other batches.
    if (!isOldest() || truncations !== this.#truncations) return;
    this.#rolled.shift();
    const next = this.#after(segment);
    if (next !== undefined) this.#advance(next.baseOffset);
  }

  #after(segment: Segment): Segment | undefined {
    return this.#options.segments.find(({ baseOffset }) => baseOffset > segment.baseOffset);
  }

  /** Recovery does not replace a torn snapshot below the recovery point. */
  *#syncingSnapshotsOf(segment: Segment): DiskSteps {
    const { segments, snapshots } = this.#options;
    // The previous segment may be deleted without a sync, and a crash can restore it torn.
    if (segment === segments[0] && segment.baseOffset > this.#recoveryPoint)
      yield* snapshots.syncing(segment.baseOffset);
    const next = this.#after(segment);
    if (next !== undefined) yield* snapshots.syncing(next.baseOffset);
  }

  /** Writes and syncs everything. @throws FileError */
  flush(): void {
    const { clock, segments, writer, steps, logEndOffset, epochs, isUnavailable } = this.#options;
    writer.writeNow();
    if (isUnavailable()) return;
    for (const segment of this.#rolled.splice(0)) {
      segment.sync();
      runSteps(this.#syncingSnapshotsOf(segment));
    }
    if (this.#recoveryPoint < logEndOffset()) segments.at(-1)?.syncLog();
    writer.synced();
    void epochs.write();
    steps.finish();
    if (!isUnavailable()) this.#advance(logEndOffset());
    this.#lastFlushMs = clock.elapsed();
  }

  /** Like `flush`, without blocking the event loop. Batches appended in the meantime may not be included. */
  async flushLater(): Promise<void> {
    const { clock, segments, writer, isUnavailable, onFailed } = this.#options;
    this.#lastFlushMs = clock.elapsed();
    writer.write();
    const inFile = writer.untilInFile();
    if (inFile !== undefined) await inFile;
    const [active, end, truncations] = [segments.at(-1) as Segment, writer.writtenEndOffset, this.#truncations];
    const isStale = (): boolean => isUnavailable() || truncations !== this.#truncations || active !== segments.at(-1);
    await this.syncBeforeActive();
    try {
      if (!isStale()) await active.syncLogLater();
      if (!isStale()) return this.synced(end);
    } catch (error) {
      onFailed(error);
    }
    // The active segment may have been rolled meanwhile.
    await this.syncRolled();
  }

  /** Flushes if `flushMs` have passed since the last flush and there are unsynced batches. Returns whether it does. */
  flushIfDue(flushMs: number): boolean {
    const elapsedMs = this.#options.clock.elapsed() - this.#lastFlushMs;
    if (this.#isFlushingByTime || elapsedMs < flushMs || this.#recoveryPoint >= this.#options.logEndOffset())
      return false;
    this.#isFlushingByTime = true;
    void this.flushLater().finally(() => (this.#isFlushingByTime = false));
    return true;
  }
}
