import { nextTurn, pauseIfDue, type Clock, type Logger, type Timer } from '../base/index.ts';
import {
  distrustSegments,
  type EpochEnd,
  type LogDirectory,
  type PartitionLog,
  type ReadPlan,
} from '../storage/index.ts';
import { errorName } from '../wire/index.ts';
import { batchAt } from '../wire/records/index.ts';
import { CHUNK_BYTES, discardIfUnusable, futureConfigOf, planChunk } from './future-log.ts';
import { piecesOf } from './record-pieces.ts';
import { WritePause } from './write-pause.ts';

/** A write and a sync that were in progress at the start of a pause can each make a further round necessary. */
const ROUNDS_PER_PAUSE = 3;
/** The time between two attempts to begin the copy, or to replace the log. */
const RETRY_MS = 200;
/** The copy counts as caught up if its missing records are at most this old, because a busy partition always has new ones. */
const MAX_LAG_MS = 100;

/** A replica whose log can be replaced by a copy, whatever its role. */
export interface MovableReplica {
  readonly log: PartitionLog;
  readonly leaderEpoch: number;
  /** Set while a follower waits for a leader from which it can copy lost records. */
  readonly lostFrom?: number | undefined;
  moveTo(log: PartitionLog): void;
}

export interface ReplicaMoveOptions {
  readonly replica: MovableReplica;
  /** The target directory; its future log replaces the partition's log. */
  readonly directory: LogDirectory;
  readonly future: PartitionLog;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Undefined for no limit. */
  readonly bytesPerSecond: () => number | undefined;
  readonly delaysMove: () => boolean;
  /** Reports the replica's new directory to the controller; resolves when the controller has confirmed it. */
  readonly assign: (directory: LogDirectory) => Promise<void>;
  /** Called in the turn in which the replica gets its new log. */
  readonly onReplaced: (former: PartitionLog) => void;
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
 * chunks while the partition is in use. When the copy has caught up, it reports the new directory to the controller, and pauses
 * the partition's writes until the rest is copied and synced. It then replaces the log within one event loop turn.
 */
export class ReplicaMove {
  readonly directory: LogDirectory;
  readonly future: PartitionLog;
  readonly #options: ReplicaMoveOptions;
  readonly #replica: MovableReplica;
  #isAssigned = false;
  #isStopped = false;
  /** Set until the future log has only records that the replica has too. */
  #validEndOffset: number | undefined;
  #writePause: WritePause | undefined;
  #timer: Timer | undefined;
  #wake: (() => void) | undefined;

  constructor(options: ReplicaMoveOptions) {
    this.#options = options;
    this.#replica = options.replica;
    this.directory = options.directory;
    this.future = options.future;
    // The replica may have lost records in a restart.
    this.truncated();
  }

  /** Must be called after the replica's log was truncated. The next chunk waits until the future log is truncated too. */
  truncated(): void {
    this.#validEndOffset = Math.min(this.#validEndOffset ?? Infinity, this.#replica.log.logEndOffset);
  }

  /** Stops copying. */
  cancel(): void {
    this.#isStopped = true;
    this.#writePause?.end();
    this.wake();
  }

  /** Computes the throttle delay again, because the rate may have changed. */
  wake(): void {
    this.#timer?.cancel();
    this.#wake?.();
  }

  /** Resolves when the log is replaced, or the move is cancelled. Rejects with ReplicaMoveError, FileError or CorruptSegmentError. */
  async run(): Promise<void> {
    // The loss is recorded only in the replica's current log directory.
    while (!this.#isStopped && this.#replica.lostFrom !== undefined) await this.#sleep(RETRY_MS);
    // After a crash, only the assigned directory tells which of two folders is valid.
    while (!this.#isStopped && this.#options.delaysMove()) await this.#sleep(RETRY_MS);
    await discardIfUnusable(this.future, this.#replica.log, { ...this.#options, isStopped: () => this.#isStopped });
    // An earlier move may have left its folder, or its recovery point, in the target directory.
    await this.#replica.log.settled;
    await this.directory.checkpointLater();
    while (!this.#isStopped) {
      if (!(await this.#catchUp()) || this.#isStopped) continue;
      if (!this.#isAssigned) await this.#reportDirectory();
      else {
        await this.#tryToReplace();
        if (!this.#isStopped) await this.#sleep(RETRY_MS);
      }
    }
  }

  /** Copies the next chunk within the rate limit. Resolves to whether the copy has caught up. */
  async #catchUp(): Promise<boolean> {
    const { clock } = this.#options;
    const startMs = clock.elapsed();
    const endOffset = this.#replica.log.writtenEndOffset;
    const copied = await this.#copy();
    if (copied === 0 || this.#isStopped) return true;
    await this.#throttle(copied);
    return this.future.logEndOffset >= endOffset && clock.elapsed() - startMs <= MAX_LAG_MS;
  }

  async #reportDirectory(): Promise<void> {
    await this.future.flushLater();
    await this.directory.checkpointLater();
    if (this.#isStopped) return;
    this.#isAssigned = true;
    await this.#options.assign(this.directory);
  }

  /** Copies the next chunk. Resolves to the number of bytes that it has read. */
  async #copy(): Promise<number> {
    const { log } = this.#replica;
    await log.prepareRead(Math.max(this.future.logEndOffset, log.localStartOffset), CHUNK_BYTES);
    await this.future.settled;
    while (!this.#isStopped && this.#validEndOffset !== undefined) await this.#truncateOnce(this.#validEndOffset);
    if (this.#isStopped) return 0;
    const plan = this.#plan();
    if (plan.sizeInBytes === 0) return 0;
    const records = await this.#replica.log.readLater(plan);
    for (const { records: piece, follows } of piecesOf(records, () => this.future.logEndOffset)) {
      if (follows !== undefined) await pauseIfDue(this.#options.clock);
      // The plan may have restarted the copy. A second restart would run those syncs on the event loop.
      await this.future.settled;
      // Otherwise a target that is slower than the source would collect a whole segment in memory.
      await (follows === undefined ? this.future.untilInFile() : this.future.replicaPreparationFor(piece));
      if (this.#isStopped || this.#validEndOffset !== undefined) break;
      if (follows !== undefined && follows !== this.future.logEndOffset) break;
      try {
        this.#append(piece);
      } catch (error) {
        // If a batch is damaged, this read marks the replica's log.
        distrustSegments(plan);
        await this.#replica.log.readLater(plan);
        if (!this.#isStopped) throw error;
      }
    }
    return records.length;
  }

  /** Removes the copied records from `endOffset` on, or else the last leader epoch in which the two logs differ. */
  async #truncateOnce(endOffset: number): Promise<void> {
    const { future } = this;
    const { log } = this.#replica;
    const commonEnd = (): EpochEnd => log.endOffsetForEpoch(Math.min(future.latestEpoch, log.latestEpoch));
    const isByEpoch = future.logEndOffset <= endOffset && commonEnd().leaderEpoch !== -1;
    await future.truncationPreparation(isByEpoch ? commonEnd() : endOffset);
    if (this.#isStopped || endOffset !== this.#validEndOffset) return;
    const formerEndOffset = future.logEndOffset;
    const epochEnd = commonEnd();
    if (formerEndOffset > endOffset) future.truncateTo(endOffset);
    else if (epochEnd.leaderEpoch !== -1) future.truncateTo(future.divergenceFrom(epochEnd));
    if (future.logEndOffset === formerEndOffset) this.#validEndOffset = undefined;
    else await Promise.all([future.settled, this.directory.checkpointRecoveryPointsLater()]);
  }

  #plan(): ReadPlan {
    const { future } = this;
    const { log } = this.#replica;
    future.config = futureConfigOf(log);
    if (log.logStartOffset < log.localStartOffset && future.logEndOffset < log.localStartOffset)
      future.tiers.startAfter(log.tiers.localPrefix());
    else if (future.logEndOffset < log.logStartOffset) future.restartAsCopyOf(log, log.logStartOffset);
    else if (future.logEndOffset > log.logEndOffset) future.truncateTo(log.logEndOffset);
    const plan = planChunk(log, future.logEndOffset);
    if (plan.kind === 'refused')
      throw new ReplicaMoveError(future, `the log cannot be read: ${errorName(plan.errorCode)}`);
    return plan;
  }

  #append(records: Buffer): void {
    const { future } = this;
    const { log } = this.#replica;
    const first = batchAt(records)?.baseOffset;
    if (first === undefined) return;
    // The first retained batch may start below the log start offset.
    if (first < future.logEndOffset && future.logEndOffset <= log.logStartOffset) future.restartAsCopyOf(log, first);
    this.#appendTo(future, records, { mayStop: true });
    this.#copyOffsets();
  }

  #appendTo(log: PartitionLog, records: Buffer, { mayStop }: { readonly mayStop: boolean }): void {
    const outcome = log.append(records, { leaderEpoch: this.#replica.leaderEpoch, origin: 'replication', mayStop });
    if (outcome.kind === 'refused')
      throw new ReplicaMoveError(log, outcome.errorMessage || errorName(outcome.errorCode));
  }

  /** Copies high watermark and log start offset to the future log. */
  #copyOffsets(): void {
    const { future } = this;
    const { log } = this.#replica;
    future.setHighWatermark(log.highWatermark);
    future.deleteRecordsBefore(Math.min(log.logStartOffset, future.highWatermark));
  }

  /** Yields to the event loop, or waits longer if the rate is limited. */
  async #throttle(copiedBytes: number): Promise<void> {
    const { clock, bytesPerSecond } = this.#options;
    if (bytesPerSecond() === undefined) return nextTurn(clock);
    const startMs = clock.elapsed();
    for (let isOver = false; !isOver && !this.#isStopped;) {
      const pauseMs = (copiedBytes / Math.max(bytesPerSecond() ?? Infinity, 1)) * 1000;
      isOver = await this.#sleep(Math.max(0, startMs + pauseMs - clock.elapsed()));
    }
  }

  /** Resolves to false if `wake` ends it early. */
  #sleep(ms: number): Promise<boolean> {
    return new Promise((resolve) => {
      this.#wake = () => resolve(false);
      this.#timer = this.#options.clock.after(ms, () => resolve(true));
    });
  }

  /** Pauses the partition's writes, completes the copy, and replaces the log. Gives up if the log keeps changing. */
  async #tryToReplace(): Promise<void> {
    const { log } = this.#replica;
    while (log.settled !== undefined) await log.settled;
    if (this.#isStopped) return;
    const pause = (this.#writePause = new WritePause(log));
    try {
      for (let round = 0; round < ROUNDS_PER_PAUSE; round++) {
        while (pause.isActive && (await this.#copy()) > 0);
        if (!pause.isActive) return;
        this.#copyOffsets();
        await Promise.all([this.future.flushLater(), this.directory.checkpointLogStartsLater()]);
        // At the start of a turn, no planned read is outstanding.
        await nextTurn(this.#options.clock);
        if (pause.delaysSync) return;
        if (pause.isActive && this.#isCopyDurable) return this.#replace();
      }
    } finally {
      pause.end();
    }
  }

  /** Whether the future log has everything on disk that the replica may have acknowledged. */
  get #isCopyDurable(): boolean {
    const { logStartOffset, logEndOffset, recoveryPoint, settled } = this.future;
    const { log } = this.#replica;
    if (this.#validEndOffset !== undefined) return false;
    const isSynced = settled === undefined && recoveryPoint === logEndOffset;
    return isSynced && logEndOffset === log.writtenEndOffset && logStartOffset >= log.logStartOffset;
  }

  #replace(): void {
    const former = this.#replica.log;
    const unacknowledged = Array.from(former.batches(this.future.logEndOffset), ({ bytes }) => bytes);
    if (former.isOffline) throw new ReplicaMoveError(former, 'its log is offline');
    const log = this.directory.promote(this.future, former.config);
    for (const batch of unacknowledged) this.#appendTo(log, batch, { mayStop: false });
    log.takeProducersOf(former);
    this.#isStopped = true;
    this.#replica.moveTo(log);
    this.#options.onReplaced(former);
  }
}
