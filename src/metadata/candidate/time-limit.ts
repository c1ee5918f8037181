import type { Clock } from '../../base/index.ts';

/** etcd loses the calls that are on their way when it elects a leader, so the first limit is short. */
const MIN_MS = 1_000;
const MAX_MS = 5_000;
const GROWTH = 1.5;
/** A call may take this many times as long as the last successful one. */
const MARGIN = 3;

/** The time limit of calls to the store. It grows while they fail or are slow, so that a slow store is not taken for an absent one. */
export class TimeLimit {
  readonly #clock: Clock;
  #ms = MIN_MS;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param extraMs for a call with much data */
  async run<T extends { readonly kind: string }>(call: (timeoutMs: number) => Promise<T>, extraMs = 0): Promise<T> {
    const startMs = this.#clock.elapsed();
    const result = await call(this.#ms + extraMs);
    const tookMs = this.#clock.elapsed() - startMs;
    const hasFailed = result.kind === 'unavailable' || result.kind === 'unknown';
    this.#ms = Math.ceil(Math.min(MAX_MS, Math.max(MIN_MS, tookMs * (hasFailed ? GROWTH : MARGIN))));
    return result;
  }
}
