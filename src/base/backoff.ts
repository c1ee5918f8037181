/** The pauses between attempts. They double from `firstMs` up to `maxMs`. */
export class Backoff {
  readonly #firstMs: number;
  readonly #maxMs: number;
  #failures = 0;

  constructor(firstMs: number, maxMs: number) {
    this.#firstMs = firstMs;
    this.#maxMs = maxMs;
  }

  /** Counts a failure, and returns the pause before the next attempt. */
  nextMs(): number {
    // The exponent is limited, because 0 times Infinity is NaN.
    return Math.min(this.#firstMs * 2 ** Math.min(this.#failures++, 64), this.#maxMs);
  }

  /** Starts again with the first pause. */
  reset(): void {
    this.#failures = 0;
  }
}
