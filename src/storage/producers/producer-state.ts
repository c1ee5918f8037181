import type { Work } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import type { AppendOptions, MarkerToCheck, VerificationGuard, UnverifiedBatch } from '../segments/log-types.ts';
import { ACCEPTED, checkBatch, checkMarker, type ProducerVerdict } from './producer-checks.ts';
import { hasOpenTransaction, REMEMBERED_BATCHES, type ProducerEntry } from './producer-entry.ts';
import { sequenceDistance } from './sequences.ts';
import { markerOf } from './transaction-marker.ts';

/** Longer than any verification. */
const GUARD_LIFETIME_MS = 300_000;

/** Short-lived idempotent producers can leave 100,000s of entries in one partition (KIP-936). */
const PRODUCERS_PER_STEP = 1000;

export interface CompletedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the marker. */
  readonly lastOffset: number;
  /** The last stable offset after the marker: no transaction below it is open. */
  readonly lastStableOffset: number;
  readonly isAborted: boolean;
}

/**
 * The producer state of one partition (Kafka's ProducerStateManager): sequence numbers and epochs of idempotent producers, and
 * open transactions. `check` returns the result that an append would have, without changing state. Only `update` changes state,
 * for appends and for recovery.
 */
export class ProducerStates {
  readonly #entries = new Map<number, ProducerEntry>();
  /** First offsets of open transactions by producer id. In insertion order, so the lowest comes first. */
  readonly #open = new Map<number, number>();
  /** Guards of transactions that are being verified with their coordinator, by producer id. */
  readonly #guards = new Map<number, VerificationGuard>();
  /** Completed transactions whose end is above the high watermark: they limit the last stable offset like open ones. */
  #unreplicated: CompletedTransaction[] = [];
  /** Exclusive: all batches below this offset are included. */
  endOffset: number;

  constructor(endOffset: number, entries: Iterable<ProducerEntry> = []) {
    this.endOffset = endOffset;
    const open: ProducerEntry[] = [];
    for (const entry of entries) {
      this.#entries.set(entry.producerId, entry);
      if (entry.currentTransactionFirstOffset >= 0) open.push(entry);
    }
    open.sort((a, b) => a.currentTransactionFirstOffset - b.currentTransactionFirstOffset);
    for (const entry of open) this.#open.set(entry.producerId, entry.currentTransactionFirstOffset);
  }

  get size(): number {
    return this.#entries.size;
  }

  entries(): Iterable<ProducerEntry> {
    return this.#entries.values();
  }

  entry(producerId: number): ProducerEntry | undefined {
    return this.#entries.get(producerId);
  }

  /** The result that appending the batch would have. Its offsets need not be assigned yet. */
  check(batch: RecordBatch, options: Omit<AppendOptions, 'leaderEpoch'>): ProducerVerdict {
    const { producerId } = batch;
    if (producerId < 0 || options.origin === 'replication') return ACCEPTED;
    return checkBatch(batch, options, this.#entries.get(producerId), this.#guards.get(producerId));
  }

  /** Returns NONE, or the error that a batch or marker written by a coordinator for this producer would cause. */
  checkProducer(producerId: number, producerEpoch: number, marker?: MarkerToCheck): number {
    const entry = this.#entries.get(producerId);
    const verdict = entry && marker && checkMarker(entry, producerEpoch, marker);
    if (verdict?.kind === 'refused') return verdict.errorCode;
    return producerEpoch < (entry?.producerEpoch ?? -1) ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.NONE;
  }

  /**
   * Returns the guard for appending the batch once the transaction coordinator has confirmed the partition (KIP-890). Undefined
   * if no confirmation is needed, because the transaction is already open here, or because the producer epoch is outdated.
   */
  startVerification(batch: UnverifiedBatch): VerificationGuard | undefined {
    const { producerId, producerEpoch, baseSequence, raisesEpochs } = batch;
    const entry = this.#entries.get(producerId);
    if (entry !== undefined && producerEpoch < entry.producerEpoch) return undefined;
    if (hasOpenTransaction(entry, producerEpoch)) return undefined;
    let guard = this.#guards.get(producerId);
    if (guard === undefined) {
      guard = { producerId, producerEpoch, lowestSequence: baseSequence, raisesEpochs, expiresAtMs: undefined };
      this.#guards.set(producerId, guard);
    } else if (producerEpoch > guard.producerEpoch) {
      guard.producerEpoch = producerEpoch;
      guard.lowestSequence = baseSequence;
    } else if (producerEpoch === guard.producerEpoch && baseSequence < guard.lowestSequence) {
      guard.lowestSequence = baseSequence;
    }
    guard.expiresAtMs = undefined;
    return guard;
  }

  /** Whether a batch that would open a transaction may be waiting for its confirmation. */
  isVerifying(producerId: number): boolean {
    return this.#guards.has(producerId);
  }

  /** Updates the state with an appended batch. Returns the transaction that it completes, if any. */
  update(batch: RecordBatch): CompletedTransaction | undefined {
    const lastOffset = batch.lastOffset;
    this.endOffset = lastOffset + 1;
    const producerId = batch.producerId;
    if (producerId < 0) return undefined;
    const entry = this.#entryFor(producerId);
    if (batch.isTransactional && !this.#isVerifyingNext(batch)) this.#guards.delete(producerId);
    const epochBefore = entry.producerEpoch;
    if (batch.producerEpoch !== epochBefore) {
      entry.producerEpoch = batch.producerEpoch;
      entry.batches.length = 0;
    }
    if (batch.isControl) return this.#endTransaction(batch, entry, epochBefore);
    entry.lastTimestampMs = batch.maxTimestamp;
    const previous = entry.batches.at(-1);
    if (previous === undefined) entry.epochStartOffset = batch.baseOffset;
    // A leader accepts a gap after the producer has expired there, and compaction leaves gaps too.
    if (previous === undefined || sequenceDistance(previous.lastSequence, batch.baseSequence) !== 1)
      entry.consecutiveSequences = 0;
    entry.consecutiveSequences += batch.lastOffsetDelta + 1;
    if (entry.batches.length === REMEMBERED_BATCHES) entry.batches.shift();
    entry.batches.push({
      lastSequence: batch.lastSequence,
      lastOffset,
      offsetDelta: batch.lastOffsetDelta,
      timestampMs: batch.maxTimestamp,
    });
    if (batch.isTransactional && entry.currentTransactionFirstOffset < 0) {
      entry.currentTransactionFirstOffset = batch.baseOffset;
      this.#open.set(producerId, batch.baseOffset);
    }
    return undefined;
  }

  /**
   * Whether the batch is the marker of a transaction before the one being verified: with transactions v2, a marker already has
   * the epoch of the next transaction (UnifiedLog.updateProducers). A repeated marker can have a lower one.
   */
  #isVerifyingNext({ isControl, producerId, producerEpoch }: RecordBatch): boolean {
    const guard = this.#guards.get(producerId);
    return isControl && guard?.raisesEpochs === true && guard.producerEpoch >= producerEpoch;
  }

  #entryFor(producerId: number): ProducerEntry {
    let entry = this.#entries.get(producerId);
    if (entry === undefined) {
      entry = {
        producerId,
        producerEpoch: -1,
        coordinatorEpoch: -1,
        committedEpoch: undefined,
        lastTimestampMs: -1,
        currentTransactionFirstOffset: -1,
        batches: [],
        epochStartOffset: 0,
        consecutiveSequences: 0,
      };
      this.#entries.set(producerId, entry);
    }
    return entry;
  }

  #endTransaction(batch: RecordBatch, entry: ProducerEntry, epochBefore: number): CompletedTransaction | undefined {
    const marker = markerOf(batch);
    if (marker === undefined) return undefined;
    const firstOffset = entry.currentTransactionFirstOffset;
    entry.currentTransactionFirstOffset = -1;
    this.#open.delete(entry.producerId);
    entry.coordinatorEpoch = marker.coordinatorEpoch;
    entry.lastTimestampMs = marker.timestampMs;
    const commitsEpoch = !marker.isAbort && firstOffset >= 0 && batch.producerEpoch === epochBefore + 1;
    entry.committedEpoch = commitsEpoch ? epochBefore : undefined;
    if (firstOffset < 0) return undefined;
    const completed = {
      producerId: entry.producerId,
      firstOffset,
      lastOffset: batch.lastOffset,
      lastStableOffset: this.firstOpenOffset() ?? batch.lastOffset + 1,
      isAborted: marker.isAbort,
    };
    this.#unreplicated.push(completed);
    return completed;
  }

  /** The first offset of all open transactions, or undefined. */
  firstOpenOffset(): number | undefined {
    for (const offset of this.#open.values()) return offset;
    return undefined;
  }

  /** Removes the completed transactions whose marker is below the high watermark or the log start offset. */
  forgetCompletedBefore(offset: number): void {
    // They are in the order of their markers.
    if ((this.#unreplicated[0]?.lastOffset ?? offset) >= offset) return;
    this.#unreplicated = this.#unreplicated.filter(({ lastOffset }) => lastOffset >= offset);
  }

  /** The lowest first offset of transactions that are open or end at or above the high watermark; undefined if there are none. */
  firstUnstableOffset(highWatermark: number): number | undefined {
    this.forgetCompletedBefore(highWatermark);
    let first = this.firstOpenOffset();
    for (const { firstOffset } of this.#unreplicated) {
      if (first === undefined || firstOffset < first) first = firstOffset;
    }
    return first;
  }

  /** Removes producers that have been inactive for `expirationMs` and have no open transaction. */
  *expiring(now: number, expirationMs: number): Work {
    let checked = 0;
    for (const [producerId, entry] of this.#entries) {
      const inactiveMs = now - entry.lastTimestampMs;
      if (entry.currentTransactionFirstOffset < 0 && inactiveMs >= expirationMs) this.#entries.delete(producerId);
      if (++checked % PRODUCERS_PER_STEP === 0) yield;
    }
    for (const [producerId, guard] of this.#guards) {
      guard.expiresAtMs ??= now + GUARD_LIFETIME_MS;
      if (now >= guard.expiresAtMs) this.#guards.delete(producerId);
    }
    yield;
  }

  /** Removes state that refers to deleted records, after the log start offset has moved. */
  startAt(logStartOffset: number): void {
    this.forgetCompletedBefore(logStartOffset);
    this.endOffset = Math.max(this.endOffset, logStartOffset);
  }
}
