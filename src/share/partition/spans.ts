import { DeliveryState, isFinal, MAX_COUNT, type StateBatch } from '../state/state-batches.ts';

/** Offsets from `firstOffset` to `lastOffset`, both inclusive. */
export interface OffsetRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

/** Consecutive offsets in the same state. */
export interface Span {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  /** The owner of the lock, and its end on the monotonic clock. Valid while the span is acquired. */
  memberId: string;
  lockedUntil: number;
  /** The state that is being written. Until it is stored, nothing else changes the span. */
  nextState: number | undefined;
  /** The offsets that were first acquired together (Kafka's InFlightBatch). Undefined if they were never acquired. */
  batch: OffsetRange | undefined;
}

export const sizeOf = ({ firstOffset, lastOffset }: OffsetRange): number => lastOffset - firstOffset + 1;

export const isAvailable = ({ deliveryState }: Span): boolean => deliveryState === DeliveryState.available;

/** Whether the records are locked, and no acknowledgement of them is being written. */
export const isLocked = ({ deliveryState, nextState }: Span): boolean =>
  deliveryState === DeliveryState.acquired && nextState === undefined;

/** The states of all offsets from the start offset to the end offset of a share partition, in order and without gaps. */
export class Spans {
  #startOffset: number;
  #endOffset: number;
  readonly #spans: Span[] = [];
  /** No offset below this one is available. */
  #availableFrom: number;

  /** @param stored sorted and without overlaps. Offsets between them were never acknowledged or released. */
  constructor(startOffset: number, stored: readonly StateBatch[]) {
    this.#startOffset = this.#endOffset = this.#availableFrom = startOffset;
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stored) {
      this.extendTo(firstOffset - 1);
      this.extendTo(lastOffset);
      const span = this.#spans.at(-1) as Span;
      if (deliveryState !== DeliveryState.acquired) span.deliveryState = deliveryState;
      span.deliveryCount = deliveryCount;
      span.batch = { firstOffset, lastOffset };
    }
    this.advanceStart();
  }

  /** All records below it are done. */
  get startOffset(): number {
    return this.#startOffset;
  }

  /** No record from here on has been acquired. */
  get endOffset(): number {
    return this.#endOffset;
  }

  get all(): readonly Span[] {
    return this.#spans;
  }

  /** The number of offsets from the start offset on that are done, or will be when the current writes succeed. */
  get completeCount(): number {
    let count = 0;
    for (const span of this.#spans) if (isFinal(span.nextState ?? span.deliveryState)) count += sizeOf(span);
    return Math.min(count, MAX_COUNT);
  }

  /** The lowest offset that can be acquired; the end offset if all before it are taken. */
  get firstAvailable(): number {
    let index = this.indexOf(this.#availableFrom);
    while (index < this.#spans.length && !isAvailable(this.#spans[index] as Span)) index++;
    return (this.#availableFrom = this.#spans[index]?.firstOffset ?? this.#endOffset);
  }

  /** The index in `all` of the first span that ends at or after `offset`. */
  indexOf(offset: number): number {
    let [low, high] = [0, this.#spans.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#spans[middle] as Span).lastOffset < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The spans that have offsets in the range. */
  overlapping(firstOffset: number, lastOffset: number): Span[] {
    return this.#spans.slice(this.indexOf(firstOffset), this.indexOf(lastOffset) + 1);
  }

  /** Adds the offsets up to `lastOffset` as available. */
  extendTo(lastOffset: number): void {
    if (lastOffset < this.#endOffset) return;
    this.#spans.push({
      firstOffset: this.#endOffset,
      lastOffset,
      deliveryState: DeliveryState.available,
      deliveryCount: 0,
      memberId: '',
      lockedUntil: 0,
      nextState: undefined,
      batch: undefined,
    });
    this.#endOffset = lastOffset + 1;
  }

  /** Divides a span so that its offsets within the range are a span of their own, and returns that. */
  cut(span: Span, firstOffset: number, lastOffset: number): Span {
    const inner = firstOffset > span.firstOffset ? this.#divide(span, firstOffset) : span;
    if (lastOffset < inner.lastOffset) this.#divide(inner, lastOffset + 1);
    return inner;
  }

  setState(span: Span, deliveryState: number): void {
    span.deliveryState = deliveryState;
    span.nextState = undefined;
    if (isAvailable(span)) this.#availableFrom = Math.min(this.#availableFrom, span.firstOffset);
  }

  /** Moves the start offset past the records that are done. */
  advanceStart(): void {
    const open = this.#spans.find(({ deliveryState }) => !isFinal(deliveryState));
    this.startAt(open?.firstOffset ?? this.#endOffset);
  }

  /** Forgets the offsets below `offset`, whatever their state. */
  startAt(offset: number): void {
    if (offset <= this.#startOffset) return;
    this.#spans.splice(0, this.indexOf(offset));
    const [first] = this.#spans;
    if (first !== undefined) first.firstOffset = offset;
    this.#startOffset = offset;
    this.#endOffset = Math.max(this.#endOffset, offset);
  }

  /** Returns the part from `offset` on. */
  #divide(span: Span, offset: number): Span {
    const rest = { ...span, firstOffset: offset };
    this.#spans.splice(this.indexOf(offset) + 1, 0, rest);
    span.lastOffset = offset - 1;
    return rest;
  }
}
