import { assert } from '../base/index.ts';
import type { Partition } from '../metadata/index.ts';
import type {
  Appended,
  AppendOptions,
  AppendOrigin,
  AppendRefused,
  PartitionLog,
  ReadPlan,
  ReadRefused,
} from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { FollowerFetch } from './follower-state.ts';
import { InSyncReplicas, type LeaderContext } from './in-sync-replicas.ts';
import type { RemoteTier } from './remote-tier.ts';
import type { PlanRequest, Replica } from './replica.ts';
import { BrokerTraffic, isFailedAppend, TopicTraffic } from './topic-traffic.ts';
import { OffsetWaiters, TurnListeners } from './waiting.ts';

/** The size of a read from remote storage in the search for an old retry. */
const SEARCH_BYTES = 256 * 1024;

type LeaderAppendOptions = Pick<AppendOptions, 'transactionVersion' | 'verification' | 'refusal'>;

/** Counters of appended and fetched data. */
export interface LeaderTraffic {
  readonly topic: TopicTraffic;
  readonly broker: BrokerTraffic;
}

/**
 * A partition led by this broker: appends batches, maintains the high watermark, and notifies waiting requests when it advances.
 *
 * All in-sync replicas have the records below the high watermark. With one replica, the high watermark is the end of the written
 * batches.
 */
export class PartitionLeader implements Replica {
  #log: PartitionLog;
  #leaderEpoch: number;
  /** The log end offset at the start of the leader epoch. */
  #epochStartOffset: number;
  #confirmedEndOffset: number;
  readonly #context: LeaderContext;
  readonly #traffic: LeaderTraffic;
  /** Undefined if this broker has the only replica. */
  #replicas: InSyncReplicas | undefined;
  /** Requests that wait for the high watermark. */
  readonly #committing = new OffsetWaiters();
  readonly #advanced: TurnListeners;
  /** Requests that wait only until this replica has written the records. If it is the only one, they are in `#committing`. */
  #writing: OffsetWaiters | undefined;
  /** The log start offset at the last notification. */
  #notifiedStartOffset: number;
  /** Requests that wait until all live replicas have deleted old records. */
  #deleting: OffsetWaiters | undefined;
  /** Followers that wait for new records. */
  #appended: TurnListeners | undefined;
  #unfollowLog: () => void = () => undefined;
  /** NONE while this broker is the leader; afterwards the error code for all requests. */
  #ended: number = ErrorCode.NONE;

  constructor(
    log: PartitionLog,
    partition: Partition,
    context: LeaderContext,
    traffic: LeaderTraffic = { topic: new TopicTraffic(), broker: new BrokerTraffic() },
  ) {
    this.#log = log;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#epochStartOffset = log.logEndOffset;
    this.#confirmedEndOffset = log.logEndOffset;
    this.#notifiedStartOffset = log.logStartOffset;
    this.#context = context;
    this.#traffic = traffic;
    this.#advanced = new TurnListeners(context.clock);
    this.#follow(log);
    this.#setReplicas(partition);
    this.#advance();
  }

  #follow(log: PartitionLog): void {
    this.#unfollowLog();
    log.assignEpoch(this.#leaderEpoch);
    const unfollowWrites = log.onReadable(() => this.#written());
    const unfollowFailure = log.onFailed(() => this.end(ErrorCode.KAFKA_STORAGE_ERROR));
    this.#unfollowLog = () => {
      unfollowWrites();
      unfollowFailure();
    };
  }

  #setReplicas(partition: Partition): void {
    if (partition.replicas.length < 2) this.#replicas = undefined;
    else if (this.#replicas !== undefined) this.#replicas.update(partition, this.#epochStartOffset);
    else {
      this.#replicas = new InSyncReplicas(this.#context, partition, this.#epochStartOffset, {
        log: () => this.#log,
        onChanged: () => {
          this.#advance();
          this.#appended?.notify();
        },
      });
    }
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
    this.#written();
  }

  /** See `PartitionLog.preparationFor`. A move may replace the log meanwhile. */
  preparationFor(records: Buffer): Promise<unknown> | undefined {
    const log = this.#log;
    return log.preparationFor(records)?.then(() => (log === this.#log ? undefined : this.preparationFor(records)));
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get epochStartOffset(): number {
    return this.#epochStartOffset;
  }

  get highWatermark(): number {
    return this.log.highWatermark;
  }

  get logStartOffset(): number {
    return this.log.logStartOffset;
  }

  /** The followers and the ISR; undefined if this broker has the only replica. */
  get replicas():
    | Pick<
        InSyncReplicas,
        | 'countSend'
        | 'endOffsetOf'
        | 'hasFollower'
        | 'inSyncWith'
        | 'isr'
        | 'lowWatermark'
        | 'removeLagging'
        | 'setCaughtUp'
      >
    | undefined {
    return this.#replicas;
  }

  /** Whether a record with acks=all can be accepted: the ISR has at least `min.insync.replicas` members. */
  get hasEnoughReplicas(): boolean {
    return this.#replicas === undefined || this.#replicas.isr.length >= this.#replicas.minIsrSize;
  }

  /** Whether the high watermark may be lower than that of an earlier leader, up to which consumers may have read. */
  get isHighWatermarkStale(): boolean {
    return this.#replicas !== undefined && this.#epochStartOffset > this.highWatermark;
  }

  /** The end offset for readers at this isolation level (exclusive). */
  endFor(isolation: PlanRequest['isolation']): number {
    if (isolation === 'log end') return this.log.writtenEndOffset;
    return isolation === 'read committed' ? this.log.lastStableOffset : this.log.highWatermark;
  }

  /** Compares a client's leader epoch with the current one (KIP-320); -1 skips the check. */
  checkEpoch(currentLeaderEpoch: number): number {
    if (this.#ended !== ErrorCode.NONE) return this.#ended;
    if (currentLeaderEpoch === -1 || currentLeaderEpoch === this.#leaderEpoch) return ErrorCode.NONE;
    return currentLeaderEpoch < this.#leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  /** Takes over changed metadata: another ISR or assignment, or a higher epoch in which this broker stays leader. */
  update(partition: Partition): void {
    if (partition.leaderEpoch > this.#leaderEpoch) {
      this.#leaderEpoch = partition.leaderEpoch;
      this.#epochStartOffset = this.log.logEndOffset;
      this.log.assignEpoch(partition.leaderEpoch);
    }
    if (this.#replicas === undefined && partition.replicas.length > 1) {
      // Requests that wait for this replica only must not begin to wait for the new ones.
      this.log.writeQueued();
      this.#advance();
    }
    this.#setReplicas(partition);
    this.#advance();
    this.#deleting?.reached(this.lowWatermark, ErrorCode.NONE);
    // Waiting Fetch requests with the earlier leader epoch end with an error. A new member of the ISR can be closer to a consumer.
    this.#advanced.notify();
    this.#appended?.notify();
  }

  /** Records the position of a follower from its Fetch request. Returns a Kafka error code for the response. */
  followerFetched(fetch: FollowerFetch): number {
    if (this.#ended !== ErrorCode.NONE) return this.#ended;
    const isBehind = fetch.offset < (this.#replicas?.endOffsetOf(fetch.brokerId) ?? -1);
    const errorCode = this.#replicas?.fetched(fetch) ?? ErrorCode.UNKNOWN_LEADER_EPOCH;
    if (errorCode !== ErrorCode.NONE) return errorCode;
    // The request may be a late one from a closed connection. An idle session must then report the real position again.
    if (isBehind) this.#appended?.notify();
    this.#advance();
    this.#deleting?.reached(this.lowWatermark, ErrorCode.NONE);
    return errorCode;
  }

  /** Appends batches synchronously, so offsets follow the order of the calls. */
  append(
    records: Buffer,
    origin: AppendOrigin,
    { transactionVersion, verification, refusal }: LeaderAppendOptions = {},
  ): Appended | AppendRefused {
    const { topic, broker } = this.#traffic;
    const leaderEpoch = this.#leaderEpoch;
    const outcome = this.log.append(records, { leaderEpoch, origin, transactionVersion, verification, refusal });
    if (outcome.kind === 'refused') return this.#counted(outcome);
    topic.appends++;
    broker.appends++;
    if (!outcome.isDuplicate) {
      const count = outcome.lastOffset - outcome.baseOffset + 1;
      topic.bytesIn += records.length;
      topic.recordsIn += count;
      broker.bytesIn += records.length;
      broker.recordsIn += count;
      broker.batchBytes.add(records.length);
    }
    return outcome;
  }

  /**
   * Like `append`, for records that all in-sync replicas must have before they are acknowledged (acks=all): refused while there are
   * fewer than `min.insync.replicas`.
   */
  appendForAll(records: Buffer, origin: AppendOrigin, options?: LeaderAppendOptions): Appended | AppendRefused {
    const { needsUncappedMinIsr, minInSyncReplicas } = this.#log.config;
    const isTooSmall = needsUncappedMinIsr === true && (this.#replicas?.isr.length ?? 1) < minInSyncReplicas;
    if (this.hasEnoughReplicas && !isTooSmall) return this.append(records, origin, options);
    return this.#counted({
      kind: 'refused',
      stage: 'log',
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      errorMessage: 'there are fewer in-sync replicas than min.insync.replicas',
      recordErrors: [],
      logStartOffset: this.logStartOffset,
    });
  }

  /** Below this offset, a producer may take records for stored that are not yet committed. */
  get confirmedEndOffset(): number {
    return this.#confirmedEndOffset;
  }

  /** Call it after an append whose producer does not wait for the followers. */
  confirmEarly(): void {
    this.#confirmedEndOffset = this.#log.logEndOffset;
  }

  #counted(refusal: AppendRefused): AppendRefused {
    for (const traffic of [this.#traffic.topic, this.#traffic.broker]) {
      traffic.appends++;
      traffic.refused++;
      if (isFailedAppend(refusal.errorCode)) traffic.failedAppends++;
    }
    return refusal;
  }

  /** The final outcome of a refused append: that of the original batch, if it is an old retry. */
  async recognizeRetry(refusal: AppendRefused, tier?: RemoteTier): Promise<Appended | AppendRefused> {
    const { log } = this;
    const readRemote = async (from: number): Promise<Buffer | undefined> => {
      const read = await tier?.read(log, {
        from,
        maxBytes: SEARCH_BYTES,
        upTo: Infinity,
        minOneBatch: true,
        needsAborted: false,
      });
      return typeof read === 'object' ? read.records : undefined;
    };
    const isTiered = log.config.tiering !== undefined;
    const original =
      refusal.outOfOrder && (await log.findOriginal(refusal.outOfOrder, isTiered ? readRemote : undefined));
    // After OUT_OF_ORDER_SEQUENCE_NUMBER the client writes the batch again, so an interrupted search needs a retriable error.
    if (this.#ended !== ErrorCode.NONE) return { ...refusal, errorCode: this.#ended };
    if (log.isOffline || log !== this.log) return { ...refusal, errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    if (original === undefined) return refusal;
    if (original === 'unknown') return { ...refusal, errorCode: ErrorCode.REQUEST_TIMED_OUT };
    return original;
  }

  /** Counts data read by clients. */
  wasRead(bytes: number, records: number): void {
    const { topic, broker } = this.#traffic;
    topic.bytesOut += bytes;
    topic.recordsOut += records;
    broker.bytesOut += bytes;
    broker.recordsOut += records;
  }

  /** Resolves to NONE when all records before `offset` are committed, or to an error code if that fails. */
  committed(offset: number): Promise<number> {
    return new Promise((resolve) => this.whenCommitted(offset, resolve));
  }

  /** Like `committed`, without a promise: calls `notify` once, possibly before it returns. */
  whenCommitted(offset: number, notify: (errorCode: number) => void): void {
    if (this.#ended !== ErrorCode.NONE) notify(this.#ended);
    else if (offset <= this.highWatermark) notify(this.#commitCode());
    else this.#committing.add(offset, notify);
  }

  /** Like `whenCommitted`, but without waiting for followers (acks=1). */
  whenWritten(offset: number, notify: (errorCode: number) => void): void {
    if (this.#replicas === undefined) return this.whenCommitted(offset, notify);
    if (this.#ended !== ErrorCode.NONE) notify(this.#ended);
    else if (offset <= this.log.writtenEndOffset) notify(ErrorCode.NONE);
    else (this.#writing ??= new OffsetWaiters()).add(offset, notify);
  }

  /** The lowest log start offset of all live replicas. */
  get lowWatermark(): number {
    return this.#replicas?.lowWatermark(this.logStartOffset) ?? this.logStartOffset;
  }

  /** Calls `notify` once, possibly before it returns, when all live replicas have deleted the records before `offset`. */
  whenDeleted(offset: number, notify: (errorCode: number) => void): void {
    if (this.#ended !== ErrorCode.NONE) notify(this.#ended);
    else if (offset <= this.lowWatermark) notify(ErrorCode.NONE);
    else (this.#deleting ??= new OffsetWaiters()).add(offset, notify);
  }

  /** Removes a callback given to `whenCommitted`, `whenWritten` or `whenDeleted`, after the request has timed out. */
  stopWaiting(notify: (errorCode: number) => void): void {
    this.#deleting?.remove(notify);
    this.#committing.remove(notify);
    this.#writing?.remove(notify);
  }

  /** The error code for requests whose records are committed: the ISR may have become too small after the append. */
  #commitCode(): number {
    const replicas = this.#replicas;
    return replicas === undefined || replicas.maximalIsr.length >= replicas.minIsrSize
      ? ErrorCode.NONE
      : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
  }

  plan({ from, maxBytes, isolation, minOneBatch }: PlanRequest): ReadPlan | ReadRefused {
    return this.log.plan({ from, maxBytes, upTo: this.endFor(isolation), minOneBatch });
  }

  /**
   * Calls `listener` when the readable range may have changed, and when leadership changes or ends. Returns a function that
   * removes the listener.
   */
  onAdvance(listener: () => void): () => void {
    return this.#advanced.add(listener);
  }

  /** Like `onAdvance`, for followers: calls `listener` when there are new records, committed or not, or another ISR. */
  onAppended(listener: () => void): () => void {
    return (this.#appended ??= new TurnListeners(this.#context.clock)).add(listener);
  }

  /** Fails all waiting requests with `errorCode`: the partition was deleted, its disk failed, or another broker became leader. */
  end(errorCode: number): void {
    this.#ended = errorCode;
    this.#replicas?.resign();
    this.#unfollowLog();
    // Write queued batches first: waiters may reuse their buffers once notified.
    this.log.writeQueued();
    this.#committing.notifyAll(errorCode);
    this.#writing?.notifyAll(errorCode);
    this.#deleting?.notifyAll(errorCode);
    this.#notifyAll();
  }

  /** Called when batches are written, or the log start offset has changed. */
  #written(): void {
    if (this.#ended !== ErrorCode.NONE) return;
    this.#writing?.reached(this.log.writtenEndOffset, ErrorCode.NONE);
    this.#replicas?.appended();
    const { logStartOffset } = this.log;
    // New records alone do not notify consumers, which cannot read beyond the high watermark.
    if (this.#raiseHighWatermark() || logStartOffset !== this.#notifiedStartOffset) this.#advanced.notify();
    this.#notifiedStartOffset = logStartOffset;
    this.#appended?.notify();
  }

  #advance(): void {
    if (this.#ended === ErrorCode.NONE && this.#raiseHighWatermark()) this.#advanced.notify();
  }

  /** Returns whether the high watermark has changed. It never decreases. */
  #raiseHighWatermark(): boolean {
    const { log } = this;
    const before = log.highWatermark;
    const end = log.writtenEndOffset;
    const committable = this.#replicas === undefined ? end : this.#replicas.committableOffset(end);
    if (committable === undefined || committable <= before) return false;
    log.setHighWatermark(committable);
    this.#committing.reached(log.highWatermark, this.#commitCode());
    return true;
  }

  #notifyAll(): void {
    this.#advanced.notify();
    this.#appended?.notify();
  }
}
