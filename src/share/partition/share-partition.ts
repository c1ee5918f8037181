import type { Clock, Timer } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { failure, isFailed, SUCCESS, type Failure } from '../failure.ts';
import type { GroupSettings } from '../settings.ts';
import { combineBatches, DeliveryState, type StateBatch } from '../state/state-batches.ts';
import type { StateArguments } from '../state/state-requests.ts';
import {
  acknowledgementRefusal,
  acknowledgementsOf,
  AcknowledgeType,
  type AcknowledgementBatch,
} from './acknowledgements.ts';
import { Acquisition, allowance, lastWantedOffset, type AcquiredRange, type Demand } from './acquiring.ts';
import { isAvailable, isLocked, sizeOf, Spans, type OffsetRange, type Span } from './spans.ts';
import { StateWriter } from './state-writer.ts';

/** Records for the dead-letter topic. */
export interface DeadRange extends AcquiredRange {
  readonly cause: 'rejected' | 'delivery limit';
}

/** What happened to the records of share partitions, in records. */
export type RecordCounts = Record<'acquired' | keyof typeof AcknowledgeType | 'expired', number>;

export interface SharePartitionOptions {
  readonly startOffset: number;
  readonly stateBatches: readonly StateBatch[];
  readonly settings: () => GroupSettings;
  /** Stores changes at the share coordinator. */
  readonly store: (
    state: Pick<StateArguments['write'], 'startOffset' | 'deliveryCompleteCount' | 'stateBatches'>,
  ) => Promise<Failure>;
  /** Resolves to whether the records are dealt with: written to the dead-letter topic, or given up. */
  readonly writeDeadLetters: (ranges: readonly DeadRange[]) => Promise<boolean>;
  /** Called when records may have become available. */
  readonly onAvailable: () => void;
  readonly counts: RecordCounts;
  readonly clock: Clock;
}

/** What a read of the log has found from `from` on. */
export interface ReadBatches {
  readonly from: number;
  /** At least one. */
  readonly batches: readonly OffsetRange[];
  /** The batches of aborted transactions, if the group does not read them. */
  readonly aborted: readonly OffsetRange[];
}

const TYPE_NAMES = Object.keys(AcknowledgeType) as (keyof typeof AcknowledgeType)[];

/**
 * The delivery states of a partition's records for one share group (Kafka's SharePartition). Locks exist only here; every other
 * change is stored at the share coordinator, and an acknowledgement takes effect when it is stored.
 */
export class SharePartition {
  readonly #options: SharePartitionOptions;
  readonly #spans: Spans;
  readonly #writer: StateWriter;
  /** One timer for all locks, set to the earliest end. */
  #expiry: { readonly at: number; readonly timer: Timer } | undefined;
  /** Keeps the dead letters in order. */
  #archiving: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: SharePartitionOptions) {
    const { startOffset, stateBatches, store } = options;
    this.#options = options;
    const spans = (this.#spans = new Spans(startOffset, combineBatches(stateBatches, startOffset)));
    this.#writer = new StateWriter((batches) =>
      store({
        startOffset: spans.startOffset,
        deliveryCompleteCount: spans.completeCount,
        stateBatches: combineBatches(batches, spans.startOffset),
      }),
    );
    this.#archive(spans.all);
  }

  /** The offset from which the next request reads. */
  get nextOffset(): number {
    return this.#spans.firstAvailable;
  }

  /** The number of offsets between the start offset and the last acquired one. */
  get inFlight(): number {
    return this.#spans.endOffset - this.#spans.startOffset;
  }

  /** False while the limit of records in flight is reached and none of them is available. */
  get canAcquire(): boolean {
    return this.nextOffset < this.#spans.endOffset || this.inFlight < this.#options.settings().maxRecordLocks;
  }

  /** Whether records wait for the dead-letter topic. */
  get hasDeadLetters(): boolean {
    return this.#spans.all.some((span) => (span.nextState ?? span.deliveryState) === DeliveryState.archiving);
  }

  /** The last offset that a read for this demand needs. */
  lastWantedOffset({ maxRecords, isRecordLimit }: Demand): number {
    const allowed = allowance(this.#spans, maxRecords, this.#options.settings().maxRecordLocks);
    return lastWantedOffset(this.#spans, allowed, isRecordLimit);
  }

  /** Locks available records of the batches for a member. */
  acquire(demand: Demand, { from, batches, aborted }: ReadBatches): AcquiredRange[] {
    const { clock, counts } = this.#options;
    const settings = this.#options.settings();
    const allowed = allowance(this.#spans, demand.maxRecords, settings.maxRecordLocks);
    if (allowed.records <= 0) return [];
    // Compaction has removed the offsets before the first batch.
    this.#skip([{ firstOffset: from, lastOffset: (batches[0] as OffsetRange).firstOffset - 1 }, ...aborted]);
    const lockedUntil = clock.elapsed() + settings.lockDurationMs;
    const acquired = new Acquisition(this.#spans, demand, settings, lockedUntil).from(batches, allowed);
    if (acquired.length === 0) return acquired;
    for (const range of acquired) counts.acquired += sizeOf(range);
    this.#expireAt(lockedUntil);
    return acquired;
  }

  /** Resolves when the acknowledgements are stored. After a failure, the member still has the records. */
  acknowledge(memberId: string, batches: readonly AcknowledgementBatch[]): Failure | Promise<Failure> {
    const { clock, counts } = this.#options;
    const settings = this.#options.settings();
    const spans = this.#spans;
    const refusal = acknowledgementRefusal(spans, memberId, batches, settings.allowsRenew);
    if (refusal !== undefined) return refusal;
    const changed: Span[] = [];
    const rejected = new Set<Span>();
    for (const { firstOffset, lastOffset, type } of acknowledgementsOf(batches, spans.startOffset)) {
      counts[TYPE_NAMES[type] ?? 'gap'] += lastOffset - firstOffset + 1;
      for (const whole of spans.overlapping(firstOffset, lastOffset)) {
        const span = spans.cut(whole, firstOffset, lastOffset);
        if (type === AcknowledgeType.renew) {
          span.lockedUntil = clock.elapsed() + settings.lockDurationMs;
          this.#expireAt(span.lockedUntil);
          continue;
        }
        span.nextState = stateAfter(type, span, settings);
        changed.push(span);
        if (type === AcknowledgeType.reject) rejected.add(span);
      }
    }
    return changed.length === 0 ? SUCCESS : this.#changeWhenStored(changed, rejected);
  }

  /** Releases the records of a member whose session has ended. */
  release(memberId: string): void {
    const own = this.#spans.all.filter((span) => isLocked(span) && span.memberId === memberId);
    if (own.length > 0) this.#unlock(own);
  }

  /** Gives up the records below the log start offset. */
  skipDeleted(logStartOffset: number): void {
    this.#spans.startAt(logStartOffset);
    this.#changeNow([]);
  }

  /** Ends the locks without storing anything. Resolves when the writes that have begun are over; undefined without any. */
  close(): Promise<void> | undefined {
    this.#isClosed = true;
    this.#expiry?.timer.cancel();
    return this.#writer.writing;
  }

  /** Archives the available offsets in ranges that have no records for the group. */
  #skip(ranges: readonly OffsetRange[]): void {
    const spans = this.#spans;
    const skipped: Span[] = [];
    for (const { firstOffset, lastOffset } of ranges) {
      if (lastOffset < Math.max(firstOffset, spans.startOffset)) continue;
      spans.extendTo(lastOffset);
      for (const whole of spans.overlapping(firstOffset, lastOffset).filter(isAvailable)) {
        const span = spans.cut(whole, firstOffset, lastOffset);
        spans.setState(span, DeliveryState.archived);
        skipped.push(span);
      }
    }
    if (skipped.length > 0) this.#changeNow(skipped);
  }

  #unlock(locked: readonly Span[]): void {
    const settings = this.#options.settings();
    for (const span of locked) this.#spans.setState(span, stateAfter(AcknowledgeType.release, span, settings));
    this.#changeNow(locked);
  }

  /** Stores changes that nobody waits for. If that fails, the next leader delivers the records once more. */
  #changeNow(changed: readonly Span[]): void {
    const dead = changed.filter(({ deliveryState }) => deliveryState === DeliveryState.archiving);
    this.#writer.write(changed.map(stateBatchOf), () => this.#archive(dead));
    this.#spans.advanceStart();
    this.#options.onAvailable();
  }

  #changeWhenStored(changed: readonly Span[], rejected: ReadonlySet<Span>): Promise<Failure> {
    return new Promise((resolve) =>
      this.#writer.write(changed.map(stateBatchOf), (result) => {
        for (const span of changed) {
          if (!isFailed(result)) this.#spans.setState(span, span.nextState ?? span.deliveryState);
          else {
            span.nextState = undefined;
            this.#expireAt(span.lockedUntil);
          }
        }
        this.#archive(changed, rejected);
        this.#spans.advanceStart();
        this.#options.onAvailable();
        resolve(result);
      }),
    );
  }

  /**
   * Writes the spans that are stored as archiving to the dead-letter topic, and then archives them.
   * @param rejected undefined if the cause is not known, and follows from the delivery count
   */
  #archive(spans: readonly Span[], rejected?: ReadonlySet<Span>): void {
    const dead = spans.filter(({ deliveryState }) => deliveryState === DeliveryState.archiving);
    if (dead.length === 0) return;
    const { deliveryLimit } = this.#options.settings();
    const ranges = dead.map((span): DeadRange => {
      const { firstOffset, lastOffset, deliveryCount } = span;
      const isRejected = rejected?.has(span) ?? deliveryCount < deliveryLimit;
      return { firstOffset, lastOffset, deliveryCount, cause: isRejected ? 'rejected' : 'delivery limit' };
    });
    this.#archiving = this.#archiving.then(async () => {
      // The next owner of the partition finds the stored state, and continues.
      if (!(await this.#options.writeDeadLetters(ranges)) || this.#isClosed) return;
      for (const span of dead) this.#spans.setState(span, DeliveryState.archived);
      this.#changeNow(dead);
    });
  }

  #expireAt(at: number): void {
    if (this.#isClosed || (this.#expiry !== undefined && this.#expiry.at <= at)) return;
    const { clock } = this.#options;
    this.#expiry?.timer.cancel();
    this.#expiry = { at, timer: clock.after(at - clock.elapsed(), () => this.#expire()) };
  }

  #expire(): void {
    this.#expiry = undefined;
    const now = this.#options.clock.elapsed();
    const expired: Span[] = [];
    let next = Infinity;
    for (const span of this.#spans.all.filter(isLocked)) {
      if (span.lockedUntil > now) next = Math.min(next, span.lockedUntil);
      else {
        expired.push(span);
        this.#options.counts.expired += sizeOf(span);
      }
    }
    if (next < Infinity) this.#expireAt(next);
    if (expired.length > 0) this.#unlock(expired);
  }
}

function stateAfter(type: number, { deliveryCount }: Span, { deliveryLimit, deadLetters }: GroupSettings): number {
  if (type === AcknowledgeType.accept) return DeliveryState.acknowledged;
  if (type === AcknowledgeType.release && deliveryCount < deliveryLimit) return DeliveryState.available;
  return type === AcknowledgeType.gap || deadLetters === undefined ? DeliveryState.archived : DeliveryState.archiving;
}

const stateBatchOf = ({ firstOffset, lastOffset, deliveryState, nextState, deliveryCount }: Span): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState: nextState ?? deliveryState,
  deliveryCount,
});

/** The error that a client gets for an error of the share coordinator (SharePartition.fetchPersisterError). */
export function clientFailure({ errorCode, errorMessage }: Failure): Failure {
  switch (errorCode) {
    case ErrorCode.NONE:
      return SUCCESS;
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return failure(ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage);
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage);
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return failure(errorCode, errorMessage);
    default:
      return failure(ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage);
  }
}
