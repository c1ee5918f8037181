import type { Clock } from '../../base/index.ts';
import { readCurrentLog, type PartitionLeader, type RemoteRecords, type RemoteTier } from '../../replication/index.ts';
import { hasDeletedSegment, isInPageCache } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { storageErrorCode } from '../expected-errors.ts';
import { failure, isFailed, type Failure } from '../failure.ts';
import type { GroupSettings } from '../settings.ts';
import type { ShareKey } from '../share-key.ts';
import type { Persister } from '../state/persister.ts';
import { UNSET } from '../state/state-requests.ts';
import type { AcquiredRange, Demand } from './acquiring.ts';
import { withoutLostRecords } from './lost-records.ts';
import { abortedBatches, batchesIn, bytesOf, planRead, readPreparation, type ReadRange } from './reading.ts';
import {
  clientFailure,
  SharePartition,
  type DeadRange,
  type RecordCounts,
  type SharePartitionOptions,
} from './share-partition.ts';
import { sizeOf } from './spans.ts';
import { StoredState } from './stored-state.ts';

/** Provides the buffers that hold records until they are sent. */
export interface Buffers {
  take(size: number): Buffer;
  recycle(part: Buffer): void;
}

export interface LedPartitionServices {
  readonly persister: Persister;
  readonly storesState: boolean;
  readonly settingsOf: (groupId: string) => GroupSettings;
  readonly writeDeadLetters: (source: LedPartition, ranges: readonly DeadRange[]) => Promise<boolean>;
  readonly buffers: Buffers;
  readonly remoteTier: () => RemoteTier | undefined;
  readonly counts: RecordCounts;
  readonly clock: Clock;
}

/** Acquired records with their batches. */
export interface Delivery {
  readonly records: Buffer;
  readonly acquiredRecords: readonly AcquiredRange[];
  readonly count: number;
}

export interface SizeLimit extends Pick<ReadRange, 'maxBytes' | 'minOneBatch'> {
  /** Limits a read from disk, whose result stays in memory until a request takes it. */
  readonly maxReadAheadBytes: number;
}

export const NO_DELIVERY: Delivery = { records: Buffer.alloc(0), acquiredRecords: [], count: 0 };

/** The result of a read from disk or remote storage, for the next request. */
interface ReadAhead extends Pick<ReadRange, 'from' | 'isolation'> {
  readonly records: Buffer | number;
  /** Only for remote records. */
  readonly aborted?: RemoteRecords['aborted'];
  /** Whether the log or a segment was replaced or deleted since a local read. The log may then lack its aborted transactions. */
  readonly isOutdated?: () => boolean;
}

/** A share partition on the leader of its partition: loads its state, reads its records, and notifies waiting requests. */
export class LedPartition {
  readonly key: ShareKey;
  readonly leader: PartitionLeader;
  readonly #services: LedPartitionServices;
  readonly #onEnded: (writing: Promise<void> | undefined) => void;
  readonly #unfollow: () => void;
  /** Up to this epoch, no other broker was leader. */
  #leaderEpoch: number;
  #state: SharePartition | undefined;
  #stored: StoredState | undefined;
  #ended: Failure | undefined;
  #isAbandoned = false;
  /** Whether deliveries wait for the check of the stored state, because the group has had no session. */
  #isInDoubt = false;
  /** The write of the start offset that `share.auto.offset.reset` has given. */
  #storingStart: Promise<Failure> | undefined;
  /** In the order of their arrival. */
  readonly #waiters = new Set<() => void>();
  #isWakeScheduled = false;
  #isReading = false;
  #readAhead: ReadAhead | undefined;

  /**
   * @param earlierWrites the writes of an earlier instance, which must be in the state that this one loads
   * @param onEnded gets the writes that are still in progress
   */
  constructor(
    key: ShareKey,
    leader: PartitionLeader,
    services: LedPartitionServices,
    earlierWrites: Promise<void> | undefined,
    onEnded: (writing: Promise<void> | undefined) => void,
  ) {
    this.key = key;
    this.leader = leader;
    this.#services = services;
    this.#onEnded = onEnded;
    this.#leaderEpoch = leader.leaderEpoch;
    this.#unfollow = leader.onAdvance(() => {
      const errorCode = this.#hasMissedEpoch ? ErrorCode.NOT_LEADER_OR_FOLLOWER : leader.checkEpoch(UNSET);
      if (errorCode !== ErrorCode.NONE) return this.end(failure(errorCode));
      this.#leaderEpoch = leader.leaderEpoch;
      this.#wakeLater();
    });
    void this.#load(earlierWrites);
  }

  /** Undefined while it is loading, and after its end. */
  get state(): SharePartition | undefined {
    return this.#state;
  }

  /** Why this instance is no longer used. */
  get ended(): Failure | undefined {
    return this.#ended;
  }

  /** Whether a read from disk or remote storage is in progress. */
  get isReading(): boolean {
    return this.#isReading;
  }

  /** Whether `deliver` may find records. */
  get hasRecords(): boolean {
    const state = this.#state;
    if (state === undefined || this.#isReading || this.#isInDoubt || this.#hasMissedEpoch || !state.canAcquire)
      return false;
    const { nextOffset } = state;
    return nextOffset < this.leader.endFor(this.#settings().isolation) || nextOffset < this.leader.logStartOffset;
  }

  /** The size of the readable batches, up to `maxBytes`. */
  availableBytes(maxBytes: number): number {
    if (this.#state === undefined || !this.hasRecords) return 0;
    const from = Math.max(this.#state.nextOffset, this.leader.logStartOffset);
    const { log } = this.leader;
    const upTo = this.leader.endFor(this.#settings().isolation);
    // Cold records count as enough, so that `deliver` loads them. The request then checks their size again.
    if (!log.isPlannable(from, maxBytes)) return maxBytes;
    const plan = log.plan({ from, maxBytes, upTo, minOneBatch: true });
    return plan.kind === 'plan' && plan.endOffset >= upTo ? plan.sizeInBytes : maxBytes;
  }

  /** Acquires records and returns them, or an error code. Records that must come from disk are read for a later call. */
  deliver(demand: Demand, limit: SizeLimit): Delivery | number {
    const { leader } = this;
    const state = this.#state;
    if (state === undefined || !this.hasRecords) return NO_DELIVERY;
    if (state.nextOffset < leader.logStartOffset) state.skipDeleted(leader.logStartOffset);
    const { isolation } = this.#settings();
    const from = state.nextOffset;
    const range = { ...limit, from, lastWantedOffset: state.lastWantedOffset(demand), isolation };
    const ahead = this.#takeReadAhead(range);
    const remote = ahead?.aborted;
    const records = ahead?.records ?? this.#read(range, limit.maxReadAheadBytes);
    if (typeof records === 'number') return records;
    const batches = batchesIn(records, range);
    const source = remote === undefined ? leader.log : { abortedTransactions: () => [...remote] };
    let aborted: typeof batches = [];
    try {
      if (isolation === 'read committed') aborted = abortedBatches(source, batches);
    } catch (error) {
      this.#services.buffers.recycle(records);
      return storageErrorCode(error);
    }
    const acquiredRecords = batches.length === 0 ? [] : state.acquire(demand, { from, batches, aborted });
    if (acquiredRecords.length === 0) {
      this.#services.buffers.recycle(records);
      return NO_DELIVERY;
    }
    const bytes = bytesOf(records, batches, acquiredRecords);
    const count = acquiredRecords.reduce((sum, each) => sum + sizeOf(each), 0);
    leader.wasRead(bytes.length, count);
    return { records: bytes, acquiredRecords, count };
  }

  /** Calls `waiter` when there may be records, and at the end. Returns a function that removes it. */
  wait(waiter: () => void): () => void {
    this.#waiters.add(waiter);
    return () => this.#waiters.delete(waiter);
  }

  /** Must be called when a session begins to use the partition. Its member may belong to a group that was reset or created again. */
  join(): void {
    this.#isInDoubt ||= this.#isAbandoned;
    this.#isAbandoned = false;
    void this.#checkStored();
  }

  /** Ends the partition when its dead letters are written, unless a session joins before. */
  abandon(): void {
    this.#isAbandoned = true;
    if (this.#state?.hasDeadLetters !== true) this.end(failure(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }

  async #checkStored(): Promise<void> {
    if (this.#services.storesState && this.#ended === undefined) await this.#stored?.check();
    if (!this.#isInDoubt) return;
    this.#isInDoubt = false;
    this.#wakeLater();
  }

  end(reason: Failure): void {
    if (this.#ended !== undefined) return;
    this.#ended = reason;
    this.#unfollow();
    this.#onEnded(this.#state === undefined ? this.#storingStart?.then(() => {}) : this.#state.close());
    this.#state = this.#readAhead = undefined;
    for (const waiter of this.#waiters) waiter();
  }

  /** One change of the metadata can span several epochs. Another leader may have changed the stored state in between. */
  get #hasMissedEpoch(): boolean {
    return this.leader.leaderEpoch > this.#leaderEpoch + 1;
  }

  #settings(): GroupSettings {
    return this.#services.settingsOf(this.key.groupId);
  }

  async #load(earlierWrites: Promise<void> | undefined): Promise<void> {
    const { persister, counts, clock, writeDeadLetters } = this.#services;
    const { leaderEpoch } = this.leader;
    await earlierWrites;
    const read = await persister.request('read', this.key, { leaderEpoch });
    if (this.#ended !== undefined) return;
    const stored = await withoutLostRecords(persister, this.key, { ...read, leaderEpoch }, this.leader);
    if (isFailed(stored)) return this.end(clientFailure(stored));
    const { stateBatches } = stored;
    const target = (this.#stored = new StoredState(persister, this.key, { ...stored, leaderEpoch }, (reason) =>
      this.end(reason),
    ));
    const store: SharePartitionOptions['store'] = (state) =>
      target.write({ ...state, dataEpoch: this.leader.leaderEpoch });
    const { offsetReset } = this.#settings();
    const startOffset = stored.startOffset === UNSET ? await this.#resetOffset(offsetReset) : stored.startOffset;
    if (typeof startOffset !== 'number') return this.end(startOffset);
    if (this.#ended === undefined && stored.startOffset === UNSET && offsetReset !== 'earliest') {
      // After a failover, a restart or the end of all sessions, a second look-up would skip the records in between.
      this.#storingStart = store({ startOffset, deliveryCompleteCount: 0, stateBatches: [] });
      const result = await this.#storingStart;
      if (isFailed(result)) return this.end(result);
    }
    if (this.#ended !== undefined) return;
    this.#state = new SharePartition({
      startOffset,
      stateBatches,
      settings: () => this.#settings(),
      store,
      writeDeadLetters: async (ranges) => {
        const isDone = await writeDeadLetters(this, ranges);
        // An operator can delete a group without members meanwhile.
        if (this.#isAbandoned) void this.#checkStored();
        return isDone;
      },
      onAvailable: () => (this.#isAbandoned ? this.abandon() : this.#wakeLater()),
      counts,
      clock,
    });
    this.#wakeLater();
  }

  async #resetOffset(reset: GroupSettings['offsetReset']): Promise<number | Failure> {
    const { leader } = this;
    if (this.#ended !== undefined) return this.#ended;
    if (reset === 'earliest') return leader.logStartOffset;
    if (reset === 'latest')
      return leader.isHighWatermarkStale ? failure(ErrorCode.OFFSET_NOT_AVAILABLE) : leader.highWatermark;
    const { highWatermark } = leader;
    try {
      const timestampMs = this.#services.clock.now() - reset.beforeNowMs;
      const found = await readCurrentLog(
        leader,
        (log) =>
          this.#services.remoteTier()?.offsetForTimestamp(log, timestampMs) ?? log.offsetForTimestamp(timestampMs),
      );
      if (typeof found === 'number') return failure(found);
      return Math.min(found?.offset ?? highWatermark, highWatermark);
    } catch (error) {
      return failure(storageErrorCode(error));
    }
  }

  /** Removes the stored read, and returns it if it is still valid for this range. */
  #takeReadAhead({ from, isolation }: ReadRange): ReadAhead | undefined {
    const ahead = this.#readAhead;
    this.#readAhead = undefined;
    if (ahead?.from !== from || ahead.isolation !== isolation || ahead.isOutdated?.() === true) return undefined;
    return from >= this.leader.log.localStartOffset || ahead.aborted !== undefined ? ahead : undefined;
  }

  #read(range: ReadRange, maxReadAheadBytes: number): Buffer | number {
    const { log } = this.leader;
    const later = { ...range, maxBytes: Math.min(range.maxBytes, maxReadAheadBytes) };
    if (range.from < log.localStartOffset) return this.#readRemote(later);
    const preparation = readPreparation(log, range);
    if (preparation !== undefined) return this.#readLater(later, preparation);
    const plan = planRead(this.leader, range);
    if (plan.kind === 'refused') return plan.errorCode;
    if (plan.sizeInBytes === 0) return NO_DELIVERY.records;
    if (!isInPageCache(plan)) return this.#readLater(later, undefined);
    try {
      return log.read(plan, this.#services.buffers.take(plan.sizeInBytes));
    } catch (error) {
      return storageErrorCode(error);
    }
  }

  /** Reads without blocking the event loop. Other requests wait, because they would read the same records. */
  #readLater(range: ReadRange, preparation: Promise<unknown> | undefined): Buffer {
    let isOutdated = (): boolean => false;
    const read = async (): Promise<Buffer | number> => {
      await preparation;
      if (this.#ended !== undefined) return this.#ended.errorCode;
      const plan = planRead(this.leader, { ...range, minOneBatch: true });
      if (plan.kind === 'refused')
        return plan.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE ? NO_DELIVERY.records : plan.errorCode;
      const { log } = this.leader;
      isOutdated = () => log !== this.leader.log || hasDeletedSegment(plan);
      const records = await log.readLater(plan, this.#services.buffers.take(plan.sizeInBytes));
      // If the read has found the first batch damaged, a new plan returns the error.
      const again = records.length === 0 && this.#ended === undefined ? planRead(this.leader, range) : plan;
      return again.kind === 'refused' && again.errorCode === ErrorCode.CORRUPT_MESSAGE ? again.errorCode : records;
    };
    this.#isReading = true;
    void read()
      .catch(storageErrorCode)
      .then((records) => {
        this.#isReading = false;
        this.#readAhead = { from: range.from, isolation: range.isolation, records, isOutdated };
        this.#wakeLater();
      });
    return NO_DELIVERY.records;
  }

  #readRemote({ from, maxBytes, isolation }: ReadRange): Buffer {
    const { leader } = this;
    const tier = this.#services.remoteTier();
    if (tier?.acceptsReads !== true) return NO_DELIVERY.records;
    this.#isReading = true;
    const request = { from, maxBytes, upTo: leader.endFor(isolation), minOneBatch: true, needsAborted: true };
    void tier.read(leader.log, request).then((read) => {
      this.#isReading = false;
      this.#readAhead = { from, isolation, ...(typeof read === 'number' ? { records: read, aborted: [] } : read) };
      this.#wakeLater();
    });
    return NO_DELIVERY.records;
  }

  /** Notifies waiting requests only as long as records are left, so that one record does not wake a thousand members. */
  #wakeLater(): void {
    if (this.#isWakeScheduled) return;
    this.#isWakeScheduled = true;
    this.#services.clock.endOfTurn(() => {
      this.#isWakeScheduled = false;
      for (const waiter of this.#waiters) {
        if (!this.hasRecords) break;
        waiter();
      }
    });
  }
}
