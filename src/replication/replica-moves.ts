import { isFileError, type Clock, type Logger } from '../base/index.ts';
import { canMove, type LogDirectories, type LogDirectory, type PartitionLog } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { openFutureLog } from './future-log.ts';
import { ReplicaMove, type MovableReplica } from './replica-move.ts';

/** The log directory that contains a replica. */
export interface Assignment {
  readonly topicId: string;
  readonly partition: number;
  readonly directoryId: string;
}

export interface ReplicaMovesOptions {
  readonly directories: LogDirectories;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Reports assignments to the controller; resolves when it has confirmed them. */
  readonly assign: (assignments: readonly Assignment[]) => Promise<void>;
  /** Whether the replica must not be assigned to another directory yet: see `ReplicaLogs.delaysMove`. */
  readonly delaysMove: (log: PartitionLog) => boolean;
  /** `replica.alter.log.dirs.io.max.bytes.per.second`; undefined for no limit. */
  readonly moveBytesPerSecond: () => number | undefined;
  /** Maximum number of concurrent moves (`num.replica.alter.log.dirs.threads`). */
  readonly maxMoves: number;
}

/** Moves replicas of this broker between its log directories. */
export class ReplicaMoves {
  readonly #options: ReplicaMovesOptions;
  /** In the order of the requests. */
  readonly #moves = new Map<MovableReplica, ReplicaMove>();
  readonly #running = new Set<MovableReplica>();
  /** The copies whose directory was sent to the controller. A change of the replica's role continues them in a new move. */
  readonly #assigned = new WeakSet<PartitionLog>();

  constructor(options: ReplicaMovesOptions) {
    this.#options = options;
  }

  /** The log directory at an absolute path, or the Kafka error code if the partition cannot be moved there. */
  target(topic: string, partition: number, path: string): LogDirectory | number {
    if (!canMove(topic, partition)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
    const wanted = this.#options.directories.describe().find(({ absolutePath }) => absolutePath === path);
    if (wanted === undefined) return ErrorCode.LOG_DIR_NOT_FOUND;
    if (wanted.directory === undefined) return ErrorCode.KAFKA_STORAGE_ERROR;
    return wanted.isCordoned ? ErrorCode.INVALID_REPLICA_ASSIGNMENT : wanted.directory;
  }

  /** Starts, redirects or cancels the move of a replica. Returns a Kafka error code. */
  move(replica: MovableReplica, directory: LogDirectory): number {
    const { directories } = this.#options;
    const current = this.#moves.get(replica);
    if (current !== undefined && current.directory !== directory) this.cancel(replica);
    if (this.#moves.has(replica) || directories.directoryOf(replica.log) === directory) return ErrorCode.NONE;
    // The partition's future replica may be in the offline directory.
    if (directories.hasOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    return this.#begin(replica, directory);
  }

  /** Opens the copies of replicas that have no role at the start. Their recovery would block the event loop later. */
  openInterrupted(): void {
    const { directories, logger } = this.#options;
    for (const log of directories.logs()) {
      const directory = this.#interruptedTarget(log);
      try {
        if (directory !== undefined) openFutureLog(log, directory, logger);
      } catch (error) {
        // The directory is offline now, and has logged the reason.
        if (!isFileError(error)) throw error;
      }
    }
  }

  /** Continues a move that a shutdown interrupted. */
  resume(replica: MovableReplica): void {
    const directory = this.#interruptedTarget(replica.log);
    if (directory !== undefined && !this.#moves.has(replica)) this.#begin(replica, directory);
  }

  /** The directory with a copy of the log that a move can continue. Deletes other copies. */
  #interruptedTarget(log: PartitionLog): LogDirectory | undefined {
    const { directories, logger } = this.#options;
    const { topic, partition, topicId, config } = log;
    let target: LogDirectory | undefined;
    for (const directory of directories.online) {
      if (!directory.hasFuture(topic, partition)) continue;
      const found = directory.unopened.getFuture(topic, partition);
      // A power loss can bring back the copy of a cancelled move beside that of the next one.
      const isNeeded = target === undefined && directories.directoryOf(log) !== directory;
      if (isNeeded && (found === undefined || found.topicId === topicId)) target = directory;
      else {
        logger.warn('cancelling a move whose copy is outdated or lacks the topic id', {
          topic,
          partition,
          to: directory.path,
        });
        directory.unopened.deleteFuture(topic, partition, config.fileDeleteDelayMs);
      }
    }
    return target;
  }

  #begin(replica: MovableReplica, directory: LogDirectory): number {
    const { directories, clock, logger, assign, delaysMove, moveBytesPerSecond } = this.#options;
    const { topic, partition, topicId } = replica.log;
    try {
      const future = openFutureLog(replica.log, directory, logger);
      const move = new ReplicaMove({
        replica,
        directory,
        future,
        clock,
        logger,
        bytesPerSecond: moveBytesPerSecond,
        delaysMove: () => delaysMove(replica.log),
        assign: ({ directoryId }) => {
          this.#assigned.add(future);
          return assign([{ topicId, partition, directoryId }]);
        },
        onReplaced: (former) => {
          this.#moves.delete(replica);
          directories.directoryOf(former)?.deleteReplaced(former, replica.log);
          logger.info('moved a replica to another log directory', { topic, partition, to: directory.path });
        },
      });
      this.#moves.set(replica, move);
      logger.info('moving a replica to another log directory', { topic, partition, to: directory.path });
      this.#runNext();
      return ErrorCode.NONE;
    } catch (error) {
      logger.error('cannot start to move a replica', { topic, partition, to: directory.path, error });
      if (isFileError(error)) return ErrorCode.KAFKA_STORAGE_ERROR;
      throw error;
    }
  }

  #runNext(): void {
    for (const [replica, move] of this.#moves) {
      if (this.#running.size >= this.#options.maxMoves) return;
      if (this.#running.has(replica)) continue;
      this.#running.add(replica);
      void this.#run(replica, move);
    }
  }

  async #run(replica: MovableReplica, move: ReplicaMove): Promise<void> {
    const { logger } = this.#options;
    const { topic, partition } = move.future;
    try {
      await move.run();
    } catch (error) {
      // After a cancellation, errors are ignored: the files may already be deleted.
      if (this.#moves.get(replica) === move) {
        logger.error('cannot move a replica', { topic, partition, to: move.directory.path, error });
        this.cancel(replica);
      }
    } finally {
      this.#running.delete(replica);
      this.#runNext();
    }
  }

  /** Cancels the move and deletes the copied data. */
  cancel(replica: MovableReplica): void {
    const move = this.#moves.get(replica);
    if (move === undefined) return;
    this.#moves.delete(replica);
    move.cancel();
    move.directory.deleteFuture(move.future);
    const source = this.#options.directories.directoryOf(replica.log);
    if (this.#assigned.has(move.future) && source !== undefined) this.#revert(replica, source);
  }

  #revert({ log }: MovableReplica, directory: LogDirectory): void {
    const { assign, logger } = this.#options;
    const { topicId, partition } = log;
    assign([{ topicId, partition, directoryId: directory.directoryId }]).catch((error: unknown) =>
      logger.warn('cannot report the log directory of a replica to the controller', {
        topic: log.topic,
        partition,
        error,
      }),
    );
  }

  /** Applies a changed rate to the moves that pause. */
  configChanged(): void {
    for (const move of this.#moves.values()) move.wake();
  }

  /** Must be called after the replica's log was truncated. */
  truncated(replica: MovableReplica): void {
    this.#moves.get(replica)?.truncated();
  }

  /** Stops the move but keeps the copied data, to continue in the replica's next role. */
  interrupt(replica: MovableReplica): void {
    this.#moves.get(replica)?.cancel();
    this.#moves.delete(replica);
  }

  /** Cancels moves into a failed directory, and reverts the assignments of moves out of it. */
  directoryFailed(directory: LogDirectory): void {
    for (const [replica, move] of [...this.#moves]) {
      const { log } = replica;
      if (move.directory === directory) this.cancel(replica);
      // Otherwise the controller considers the replica online in the target directory, and elects no other leader.
      else if (this.#assigned.has(move.future) && directory.log(log.topic, log.partition) === log)
        this.#revert(replica, directory);
    }
  }
}
