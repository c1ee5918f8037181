import { assert, type Clock } from '../../base/index.ts';
import { NO_LEADER, type Partition } from '../../metadata/index.ts';
import {
  CorruptSegmentError,
  type EpochEnd,
  type LogPrefix,
  type PartitionLog,
  type ReadPlan,
  type ReadRefused,
  type Saving,
} from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { batchAt } from '../../wire/records/index.ts';
import type { LeaderTraffic } from '../leader.ts';
import type { PlanRequest, Replica } from '../replica.ts';
import { OffsetWaiters, TurnListeners } from '../waiting.ts';

/** The fetch position of a follower, with the leader epochs from which the leader detects that the two logs diverge. */
export interface FetchPosition {
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  /** The leader epoch at the end of the log; -1 if it is empty. */
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
}

/** The part of a leader's response for one partition: batches from the fetch offset on, and the leader's own offsets. */
export interface FetchedRecords {
  readonly records: Buffer;
  readonly highWatermark: number;
  readonly logStartOffset: number;
}

export interface FollowerOptions {
  readonly log: PartitionLog;
  readonly partition: Partition;
  readonly clock: Pick<Clock, 'endOfTurn'>;
  readonly traffic: LeaderTraffic;
  /** Whether committed records that the leader lacks are saved in a stray folder. */
  readonly keepsCommitted: (topic: string) => boolean;
  /** Called after the log was truncated, possibly during the construction. */
  readonly onTruncated: (follower: PartitionFollower) => void;
  /** Called instead if the truncation has met damage, and may be half done. */
  readonly onDamaged: (log: PartitionLog, error: Error) => void;
}

/**
 * A partition that another broker leads: appends the leader's batches unchanged, and takes over its high watermark and log start
 * offset. Consumers can read up to the high watermark (KIP-392).
 */
export class PartitionFollower implements Replica {
  #log: PartitionLog;
  #leader: number;
  #leaderEpoch: number;
  #completeSinceEpoch: number;
  readonly #traffic: LeaderTraffic;
  readonly #keepsCommitted: FollowerOptions['keepsCommitted'];
  readonly #onTruncated: FollowerOptions['onTruncated'];
  readonly #onDamaged: FollowerOptions['onDamaged'];
  readonly #advanced: TurnListeners;
  readonly #writing = new OffsetWaiters();
  #unfollowLog: () => void = () => undefined;
  /**
   * Number of offsets up to the leader's high watermark that this log lacks; undefined before the first response in this leader
   * epoch.
   */
  #lag: number | undefined;
  #hasEnded = false;
  /** The log end offset before `truncateTo`. */
  #formerEndOffset = 0;
  /** The raises of the log start offset that are not durable yet. */
  #unstoredRaises: readonly { readonly from: number }[] = [];
  /** The first offset of a known loss, until the log is truncated there. */
  lostFrom: number | undefined;
  /** Called when `position` may have changed. */
  onMoved: () => void = () => undefined;

  constructor(options: FollowerOptions) {
    const { log, partition, clock, traffic, keepsCommitted, onTruncated, onDamaged } = options;
    this.#log = log;
    this.#leader = partition.leader;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#completeSinceEpoch = partition.completeSinceEpoch;
    this.#traffic = traffic;
    this.#keepsCommitted = keepsCommitted;
    this.#onTruncated = onTruncated;
    this.#onDamaged = onDamaged;
    this.#advanced = new TurnListeners(clock);
    this.#follow(log);
    this.#truncateWithoutEpochs();
  }

  #follow(log: PartitionLog): void {
    this.#unfollowLog();
    const unfollowWrites = log.onReadable((writtenEndOffset) => {
      this.#writing.reached(writtenEndOffset, ErrorCode.NONE);
      this.onMoved();
      this.#advanced.notify();
    });
    const unfollowFailure = log.onFailed(() => this.#writing.notifyAll(ErrorCode.KAFKA_STORAGE_ERROR));
    this.#unfollowLog = () => {
      unfollowWrites();
      unfollowFailure();
    };
  }

  /**
   * Truncates a log without leader epochs, as of old formats, to its high watermark: the leader could not find where the logs
   * diverge.
   */
  #truncateWithoutEpochs(): void {
    const { log } = this;
    if (log.latestEpoch === -1 && log.logEndOffset > log.highWatermark)
      this.#truncate(() => log.truncateTo(log.highWatermark));
  }

  /** Changes when the replica is moved to another log directory. */
  get log(): PartitionLog {
    return this.#log;
  }

  /** Replaces the log by a copy in another directory, which has the same records. */
  moveTo(log: PartitionLog): void {
    assert(log.logEndOffset === this.#log.logEndOffset, 'a moved log has the same end offset');
    log.setHighWatermark(this.#log.highWatermark);
    this.#log = log;
    this.#follow(log);
    this.#writing.reached(log.writtenEndOffset, ErrorCode.NONE);
    this.onMoved();
  }

  /** The leader's broker id, or NO_LEADER. */
  get leader(): number {
    return this.#leader;
  }

  get isLeaderless(): boolean {
    return this.#leader === NO_LEADER;
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get highWatermark(): number {
    return this.log.highWatermark;
  }

  get logStartOffset(): number {
    return this.log.logStartOffset;
  }

  /** Whether the log has all records that the leader had committed at its last response. */
  get isCaughtUp(): boolean {
    return this.#lag === 0;
  }

  /** Takes over a new leader epoch. Returns false if the epoch is unchanged, so that the fetcher can continue. */
  update(partition: Partition): boolean {
    const { leader, leaderEpoch } = partition;
    if (leaderEpoch <= this.#leaderEpoch) return false;
    this.#leader = leader;
    this.#leaderEpoch = leaderEpoch;
    this.#completeSinceEpoch = partition.completeSinceEpoch;
    this.#lag = undefined;
    this.#truncateWithoutEpochs();
    // Waiting Fetch requests with the earlier leader epoch end with an error.
    this.#advanced.notify();
    return true;
  }

  // Reading

  /** The end offset for readers at this isolation level (exclusive). */
  endFor(isolation: PlanRequest['isolation']): number {
    if (isolation === 'log end') return this.log.writtenEndOffset;
    return isolation === 'read committed' ? this.log.lastStableOffset : this.log.highWatermark;
  }

  /** Compares a client's leader epoch with the current one (KIP-320); -1 skips the check. */
  checkEpoch(currentLeaderEpoch: number): number {
    if (this.#hasEnded) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (currentLeaderEpoch === -1 || currentLeaderEpoch === this.#leaderEpoch) return ErrorCode.NONE;
    return currentLeaderEpoch < this.#leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  plan({ from, maxBytes, isolation, minOneBatch }: PlanRequest): ReadPlan | ReadRefused {
    // A consumer would skip the lost records, or read an aborted transaction whose marker is lost.
    if (this.lostFrom !== undefined) return { kind: 'refused', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    // OFFSET_OUT_OF_RANGE would reset a consumer that still takes this broker for the leader.
    if (from <= this.#formerEndOffset && from > this.log.logEndOffset)
      return { kind: 'refused', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    return this.log.plan({ from, maxBytes, upTo: this.endFor(isolation), minOneBatch });
  }

  /** Calls `listener` when the readable range or the role may have changed. Returns a function that removes the listener. */
  onAdvance(listener: () => void): () => void {
    return this.#advanced.add(listener);
  }

  /** Counts data read by clients. */
  wasRead(bytes: number, records: number): void {
    const { topic, broker } = this.#traffic;
    topic.bytesOut += bytes;
    topic.recordsOut += records;
    broker.bytesOut += bytes;
    broker.recordsOut += records;
  }

  // Following

  get position(): FetchPosition {
    const { logEndOffset, latestEpoch, logStartOffset } = this.log;
    return {
      fetchOffset: logEndOffset,
      currentLeaderEpoch: this.#leaderEpoch,
      lastFetchedEpoch: latestEpoch,
      logStartOffset: Math.min(logStartOffset, this.#unstoredRaises[0]?.from ?? Infinity),
    };
  }

  /** Reports the former log start offset until the new one is `stored`, because the leader confirms DeleteRecords by these reports. */
  async reportStartUntil(from: number, stored: Promise<void>): Promise<void> {
    const raise = { from };
    this.#unstoredRaises = [...this.#unstoredRaises, raise];
    await stored;
    this.#unstoredRaises = this.#unstoredRaises.filter((each) => each !== raise);
    this.onMoved();
  }

  /** Whether a response to a request from `position` is still valid: the log and the leader epoch are the same. */
  isAt({ fetchOffset, currentLeaderEpoch }: FetchPosition): boolean {
    return !this.#hasEnded && fetchOffset === this.log.logEndOffset && currentLeaderEpoch === this.#leaderEpoch;
  }

  /**
   * Appends the leader's batches and takes over its high watermark and log start offset. Returns a Kafka error code, and an
   * explanation for it.
   */
  append({ records, highWatermark, logStartOffset }: FetchedRecords): { errorCode: number; message: string } {
    const { log } = this;
    const restartOffset = this.restartOffsetFor(records);
    if (restartOffset !== undefined) log.truncateFullyAndStartAt(restartOffset);
    const outcome = log.append(records, { leaderEpoch: this.#leaderEpoch, origin: 'replication', mayStop: true });
    if (outcome.kind === 'refused') return { errorCode: outcome.errorCode, message: outcome.errorMessage };
    this.#lag = Math.max(0, highWatermark - log.logEndOffset);
    // Until its followers have fetched, a new leader may have a lower high watermark than its predecessor had.
    const committed = Math.min(highWatermark, log.logEndOffset);
    const hasAdvanced = committed > log.highWatermark;
    if (hasAdvanced) log.setHighWatermark(committed);
    log.deleteRecordsBefore(Math.min(logStartOffset, log.highWatermark));
    if (hasAdvanced) this.#advanced.notify();
    return { errorCode: ErrorCode.NONE, message: '' };
  }

  /**
   * After DeleteRecords, the leader's log start offset may be within a batch. The leader returns the whole batch, so an empty log
   * must start at its base offset. Undefined in all other cases.
   */
  restartOffsetFor(records: Buffer): number | undefined {
    const { logStartOffset, logEndOffset } = this.log;
    const first = logStartOffset === logEndOffset ? batchAt(records) : undefined;
    const isWithin = first !== undefined && first.baseOffset < logEndOffset && first.lastOffset >= logEndOffset;
    return isWithin ? first.baseOffset : undefined;
  }

  /** Resolves when all appended batches are in the file, or the disk has failed; undefined if there is nothing to wait for. */
  written(): Promise<unknown> | undefined {
    const { log } = this;
    if (this.#hasEnded || log.isOffline || log.writtenEndOffset >= log.logEndOffset) return undefined;
    return new Promise((resolve) => this.#writing.add(log.logEndOffset, resolve));
  }

  /** Removes the records that the leader does not have. `end` is the end of a leader epoch in the leader's log. */
  truncateToEpochEnd(end: EpochEnd): void {
    this.truncateTo(this.log.divergenceFrom(end));
  }

  truncateTo(offset: number, saving = this.#savingFrom(offset), onDamaged?: FollowerOptions['onDamaged']): void {
    this.#formerEndOffset = this.log.logEndOffset;
    this.#truncate(() => this.log.truncateTo(offset, saving), onDamaged);
  }

  /**
   * Records that the leader lacks are a loss if they may be committed. The high watermark lags, by seconds after a crash, so that also
   * holds for all records from before the election of an incomplete leader. Apache Kafka deletes them.
   */
  #savingFrom(offset: number): Saving | undefined {
    const { log } = this;
    const mayBeCommitted = offset < log.highWatermark || log.epochOf(log.logEndOffset - 1) < this.#completeSinceEpoch;
    return mayBeCommitted && this.#keepsCommitted(log.topic) ? 'as a loss' : undefined;
  }

  /** Deletes all records and continues at `offset`, the start of the leader's log. */
  restartAt(offset: number, saving?: Saving): void {
    this.#truncate(() => this.log.truncateFullyAndStartAt(offset, saving));
  }

  /** Deletes all records and continues after those that the leader has only in remote storage. */
  startAfter(prefix: LogPrefix): void {
    this.#truncate(() => this.log.tiers.startAfter(prefix));
  }

  #truncate(truncate: () => void, onDamaged = this.#onDamaged): void {
    try {
      truncate();
      this.#onTruncated(this);
    } catch (error) {
      if (!(error instanceof CorruptSegmentError)) throw error;
      return onDamaged(this.log, error);
    }
    this.onMoved();
    this.#advanced.notify();
  }

  /** Must be called when this broker no longer follows: it becomes leader, loses the replica, or stops. */
  end(): void {
    this.#hasEnded = true;
    this.#unfollowLog();
    this.log.writeQueued();
    this.#writing.notifyAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#advanced.notify();
  }
}
