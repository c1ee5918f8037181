/** Which records a ShareFetch request acquires (Kafka's SharePartition.acquire). */
import type { GroupSettings } from '../settings.ts';
import { DeliveryState } from '../state/state-batches.ts';
import { isAvailable, sizeOf, type OffsetRange, type Span, type Spans } from './spans.ts';

/** What a member asks for. */
export interface Demand {
  readonly memberId: string;
  readonly maxRecords: number;
  /** The preferred size of the acquired ranges. */
  readonly batchSize: number;
  /** Whether `maxRecords` is exact (KIP-1206). Otherwise the last batch is acquired whole. */
  readonly isRecordLimit: boolean;
}

export interface AcquiredRange extends OffsetRange {
  readonly deliveryCount: number;
}

/** The number of records that a request may acquire, and the last offset that it may reach. */
export interface Allowance {
  readonly records: number;
  readonly lastOffset: number;
}

/** When the limit of records in flight is reached, only those that were released can be acquired. */
export function allowance(spans: Spans, maxRecords: number, maxRecordLocks: number): Allowance {
  const free = maxRecordLocks - (spans.endOffset - spans.startOffset);
  if (free > 0) return { records: Math.min(maxRecords, free), lastOffset: Infinity };
  return { records: Math.min(maxRecords, spans.endOffset - spans.firstAvailable), lastOffset: spans.endOffset - 1 };
}

/** The last offset that must be read for an acquisition. */
export function lastWantedOffset(spans: Spans, allowed: Allowance, isRecordLimit: boolean): number {
  let left = allowed.records;
  for (let i = spans.indexOf(spans.firstAvailable); i < spans.all.length; i++) {
    const span = spans.all[i] as Span;
    if (!isAvailable(span)) continue;
    if (sizeOf(span) >= left)
      return isRecordLimit || span.batch === undefined ? span.firstOffset + left - 1 : span.batch.lastOffset;
    left -= sizeOf(span);
  }
  return Math.min(spans.endOffset + left - 1, allowed.lastOffset);
}

/** One acquisition from batches that were read from the log. */
export class Acquisition {
  readonly #spans: Spans;
  readonly #demand: Demand;
  readonly #deliveryLimit: number;
  readonly #lockedUntil: number;
  readonly #acquired: AcquiredRange[] = [];
  #left = 0;

  constructor(spans: Spans, demand: Demand, { deliveryLimit }: GroupSettings, lockedUntil: number) {
    this.#spans = spans;
    this.#demand = demand;
    this.#deliveryLimit = deliveryLimit;
    this.#lockedUntil = lockedUntil;
  }

  /** @param batches consecutive batches of the log, at least one */
  from(batches: readonly OffsetRange[], allowed: Allowance): AcquiredRange[] {
    const spans = this.#spans;
    const lastOffset = Math.min((batches.at(-1) as OffsetRange).lastOffset, allowed.lastOffset);
    this.#left = allowed.records;
    let offset = Math.max(spans.firstAvailable, (batches[0] as OffsetRange).firstOffset);
    while (this.#left > 0 && offset <= lastOffset) {
      const span = spans.all[spans.indexOf(offset)];
      if (span !== undefined && !isAvailable(span)) offset = span.lastOffset + 1;
      else if (span?.batch === undefined)
        offset = this.#takeNew(batches, offset, Math.min(span?.lastOffset ?? Infinity, lastOffset)) + 1;
      else {
        const last = Math.min(span.batch.lastOffset, lastOffset);
        this.#takeAgain(span.batch, offset, last);
        offset = last + 1;
      }
    }
    return this.#acquired;
  }

  /** Acquires offsets for the first time. Returns the last one that is in flight now. */
  #takeNew(batches: readonly OffsetRange[], firstOffset: number, limit: number): number {
    const { batchSize, isRecordLimit } = this.#demand;
    const wanted = firstOffset + this.#left - 1;
    const around = batches.find((batch) => batch.firstOffset <= wanted && wanted <= batch.lastOffset);
    const lastOffset = Math.min(around?.lastOffset ?? wanted, limit);
    this.#spans.extendTo(lastOffset);
    let from = firstOffset;
    const takeUpTo = (to: number): void => {
      const spans = this.#spans;
      const span = spans.cut(spans.all[spans.indexOf(from)] as Span, from, to);
      span.batch = { firstOffset: from, lastOffset: to };
      this.#lock(isRecordLimit ? spans.cut(span, from, wanted) : span, false);
      from = to + 1;
    };
    if (!isRecordLimit)
      for (const { firstOffset: next } of batches)
        if (next <= lastOffset && next - from >= Math.max(batchSize, 1)) takeUpTo(next - 1);
    takeUpTo(lastOffset);
    return lastOffset;
  }

  /**
   * Acquires the available offsets of a batch that is in flight. From half the delivery limit on, each delivery has half as many
   * of its records and no others, and the last one has a single record: one bad record does not take its neighbours with it.
   */
  #takeAgain(batch: OffsetRange, firstOffset: number, lastOffset: number): void {
    const limit = this.#deliveryLimit;
    const throttledFrom = Math.max(2, Math.ceil(limit / 2));
    const available = this.#spans.overlapping(firstOffset, lastOffset).filter(isAvailable);
    const isThrottled = available.some(({ deliveryCount }) => deliveryCount >= throttledFrom);
    if (isThrottled && this.#acquired.length > 0) return void (this.#left = 0);
    let most = this.#demand.isRecordLimit ? this.#left : Infinity;
    let taken = 0;
    for (const span of available) {
      const { deliveryCount } = span;
      if (limit > 2 && deliveryCount === limit - 1) most = 1;
      else if (deliveryCount >= throttledFrom)
        most = Math.min(most, Math.max(1, Math.floor(sizeOf(batch) / 2 ** (deliveryCount - throttledFrom + 1))));
      if (taken >= most) break;
      const from = Math.max(span.firstOffset, firstOffset);
      const part = this.#spans.cut(span, from, Math.min(lastOffset, from + (most - taken) - 1));
      this.#lock(part, taken > 0);
      taken += sizeOf(part);
    }
    if (isThrottled) this.#left = 0;
  }

  #lock(span: Span, mayJoin: boolean): void {
    this.#spans.setState(span, DeliveryState.acquired);
    span.memberId = this.#demand.memberId;
    span.lockedUntil = this.#lockedUntil;
    const deliveryCount = ++span.deliveryCount;
    this.#left -= sizeOf(span);
    const before = this.#acquired.at(-1);
    const isJoined = mayJoin && before?.lastOffset === span.firstOffset - 1 && before.deliveryCount === deliveryCount;
    if (isJoined) this.#acquired.pop();
    const { firstOffset } = isJoined ? before : span;
    this.#acquired.push({ firstOffset, lastOffset: span.lastOffset, deliveryCount });
  }
}
