/** Limits a rate. Work takes tokens, which come back at the rate; after more work than tokens, the caller waits. */
export class TokenBucket {
  readonly #burstMs: number;
  /** Negative above the limit. A new bucket is full. */
  #tokens = Infinity;
  #filledMs = -Infinity;

  /** @param burstMs the bucket holds the tokens of this duration */
  constructor(burstMs: number) {
    this.#burstMs = burstMs;
  }

  /** Counts work. `now` is the time of the monotonic clock. */
  take(amount: number, perSecond: number, now: number): void {
    this.#fill(perSecond, now);
    this.#tokens -= amount;
  }

  /** The time until the work so far is within the limit, ms; 0 if it is now. */
  excessMs(perSecond: number, now: number): number {
    this.#fill(perSecond, now);
    return this.#tokens < 0 ? (-this.#tokens / perSecond) * 1_000 : 0;
  }

  #fill(perSecond: number, now: number): void {
    const tokensOf = (ms: number): number => (ms > 0 && perSecond > 0 ? (perSecond * ms) / 1_000 : 0);
    this.#tokens =
      perSecond === Infinity
        ? Infinity
        : Math.min(tokensOf(this.#burstMs), this.#tokens + tokensOf(now - this.#filledMs));
    this.#filledMs = now;
  }
}
