import { nextTurn, type Clock, type Timer } from '../base/index.ts';
import type { LogDirectory, PartitionLog, ReadPlan } from '../storage/index.ts';
import { errorName } from '../wire/index.ts';
import { batchAt } from '../wire/records/index.ts';

/** Bytes copied per event loop turn. */
const CHUNK_BYTES = 1024 * 1024;

/** A replica whose log can be replaced by a copy, whatever its role. */
export interface MovableReplica {
  readonly log: PartitionLog;
  readonly leaderEpoch: number;
  moveTo(log: PartitionLog): void;
}

export interface ReplicaMoveOptions {
  readonly replica: MovableReplica;
  /** The target directory; its future log replaces the partition's log. */
  readonly directory: LogDirectory;
  readonly future: PartitionLog;
  readonly clock: Clock;
  /** Undefined for no limit. */
  readonly bytesPerSecond: () => number | undefined;
  /** Reports the replica's new directory to the controller; resolves when the controller has confirmed it. */
  readonly assign: (directory: LogDirectory) => Promise<void>;
}

/** A replica could not be moved; the message contains the reason. */
export class ReplicaMoveError extends Error {
  override name = 'ReplicaMoveError';

  constructor({ topic, partition }: PartitionLog, why: string) {
    super(`${topic}-${partition} was not moved: ${why}`);
  }
}

/**
 * Moves one replica to another log directory of this broker (Kafka's ReplicaAlterLogDirsThread). It copies the log in limited
 * chunks while the partition is in use. When the copy has caught up, it reports the new directory to the controller and replaces
 * the log within one event loop turn.
 */
export class ReplicaMove {
  readonly directory: LogDirectory;
  readonly future: PartitionLog;
  readonly #options: ReplicaMoveOptions;
  readonly #replica: MovableReplica;
  #isAssigned = false;
  #isStopped = false;
  #timer: Timer | undefined;
  #wake: (() => void) | undefined;

  constructor(options: ReplicaMoveOptions) {
    this.#options = options;
    this.#replica = options.replica;
    this.directory = options.directory;
    this.future = options.future;
    this.truncate();
  }

  /** Deletes copied records that the replica no longer has: after a truncation, or a restart in which it lost them. */
  truncate(): void {
    const { future } = this;
    const { log } = this.#replica;
    let formerEndOffset: number;
    // Each step removes the last leader epoch in which the two logs differ.
    do {
      formerEndOffset = future.logEndOffset;
      const end = log.endOffsetForEpoch(Math.min(future.latestEpoch, log.latestEpoch));
      if (end.leaderEpoch !== -1) future.truncateToEpochEnd(end);
    } while (future.logEndOffset < formerEndOffset);
    if (future.logEndOffset > log.logEndOffset) future.truncateTo(log.logEndOffset);
  }

  /** Whether the target directory was already sent to the controller, although the log was not replaced yet. */
  get isAssigned(): boolean {
    return this.#isAssigned;
  }

  /** Stops copying. */
  cancel(): void {
    this.#isStopped = true;
    this.wake();
  }

  /** Computes the end of the current pause again, because the rate may have changed. */
  wake(): void {
    this.#timer?.cancel();
    this.#wake?.();
  }

  /**
   * Resolves to the former log after its replacement, or to undefined if cancelled.
   * Rejects with ReplicaMoveError, FileError or CorruptSegmentError.
   */
  async run(): Promise<PartitionLog | undefined> {
    while (!this.#isStopped) {
      const copied = await this.#copy();
      if (this.#isStopped) break;
      if (copied > 0) await this.#pause(copied);
      else if (!this.#isAssigned) await this.#reportDirectory();
      else {
        const former = await this.#replaceInNextTurn();
        if (former !== undefined) return former;
      }
    }
    return undefined;
  }

  async #reportDirectory(): Promise<void> {
    this.future.writeQueued();
    await this.future.flushLater();
    if (this.#isStopped) return;
    this.#isAssigned = true;
    await this.#options.assign(this.directory);
  }

  /** Copies the next chunk. Resolves to its size in bytes. */
  async #copy(): Promise<number> {
    const plan = this.#plan();
    if (plan.sizeInBytes === 0) return 0;
    const records = await this.#replica.log.readLater(plan);
    if (!this.#isStopped) this.#append(records);
    return records.length;
  }

  #plan(): ReadPlan {
    const { future } = this;
    const { log } = this.#replica;
    future.config = log.config;
    if (log.logStartOffset < log.localStartOffset && future.logEndOffset < log.localStartOffset)
      future.tiers.startAfter(log.tiers.localPrefix());
    else if (future.logEndOffset < log.logStartOffset) future.truncateFullyAndStartAt(log.logStartOffset);
    else if (future.logEndOffset > log.logEndOffset) future.truncateTo(log.logEndOffset);
    const plan = log.plan({ from: future.logEndOffset, maxBytes: CHUNK_BYTES, upTo: Infinity, minOneBatch: true });
    if (plan.kind === 'refused')
      throw new ReplicaMoveError(future, `the log cannot be read: ${errorName(plan.errorCode)}`);
    return plan;
  }

  #append(records: Buffer): void {
    const { future } = this;
    const { log, leaderEpoch } = this.#replica;
    const first = batchAt(records)?.baseOffset;
    if (first === undefined) return;
    // The first retained batch may start below the log start offset.
    if (first < future.logEndOffset && future.logEndOffset <= log.logStartOffset) future.truncateFullyAndStartAt(first);
    const outcome = future.append(records, { leaderEpoch, origin: 'replication' });
    if (outcome.kind === 'refused')
      throw new ReplicaMoveError(future, outcome.errorMessage || errorName(outcome.errorCode));
    this.#copyOffsets();
  }

  /** Copies high watermark and log start offset to the future log. */
  #copyOffsets(): void {
    const { future } = this;
    const { log } = this.#replica;
    future.setHighWatermark(log.highWatermark);
    future.deleteRecordsBefore(Math.min(log.logStartOffset, future.highWatermark));
  }

  /** Yields to the event loop, or waits longer if the rate is limited. */
  async #pause(copiedBytes: number): Promise<void> {
    const { clock, bytesPerSecond } = this.#options;
    if (bytesPerSecond() === undefined) return nextTurn(clock);
    const startMs = clock.elapsed();
    for (let isOver = false; !isOver && !this.#isStopped;) {
      const pauseMs = (copiedBytes / Math.max(bytesPerSecond() ?? Infinity, 1)) * 1000;
      isOver = await new Promise<boolean>((resolve) => {
        this.#wake = () => resolve(false);
        this.#timer = clock.after(Math.max(0, startMs + pauseMs - clock.elapsed()), () => resolve(true));
      });
    }
  }

  /** Replaces the log at the start of a turn, when no planned read is outstanding. */
  async #replaceInNextTurn(): Promise<PartitionLog | undefined> {
    await nextTurn(this.#options.clock);
    return this.#isStopped ? undefined : this.#replace();
  }

  /** Returns undefined if more is left to copy than fits into one turn. */
  #replace(): PartitionLog | undefined {
    const former = this.#replica.log;
    if (former.writtenEndOffset < former.logEndOffset) former.flush();
    const plan = this.#plan();
    if (plan.sizeInBytes > 0) this.#append(former.read(plan));
    if (this.future.logEndOffset < former.logEndOffset) return undefined;
    this.#copyOffsets();
    this.#replica.moveTo(this.directory.promote(this.future, former.highWatermark));
    this.#isStopped = true;
    return former;
  }
}
