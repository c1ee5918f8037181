import type { Clock } from '../../base/index.ts';
import type { FetchResult } from './fetch-request.ts';

const MIN_BYTES = 1024 * 1024;
/** Still arrives within the timeout of a request if the link drops to 150 kB/s. */
const MAX_BYTES = 4 * MIN_BYTES;
/** A response with fewer records may have waited for new ones. */
const BACKLOG_BYTES = MIN_BYTES / 4;
const FAST_MS = 25;
const SLOW_MS = 100;
const TOO_SLOW_MS = 2_000;

/**
 * The limit of a Fetch response, unless the user sets one. A small one saves memory. A large one needs fewer round trips to a distant
 * broker, and lets a broker read several partitions from remote storage at once.
 */
export class ResponseSize {
  readonly #clock: Clock;
  #maxBytes = MIN_BYTES;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get maxBytes(): number {
    return this.#maxBytes;
  }

  /** Adjusts the limit to the duration of a request that has just begun. */
  async measure(fetching: Promise<FetchResult>): Promise<FetchResult> {
    const startMs = this.#clock.elapsed();
    let result: FetchResult | undefined;
    try {
      return (result = await fetching);
    } finally {
      const tookMs = this.#clock.elapsed() - startMs;
      if (result === undefined || result.throttleTimeMs > 0 || tookMs >= TOO_SLOW_MS) this.#maxBytes = MIN_BYTES;
      else if (tookMs < FAST_MS) this.#maxBytes = Math.max(MIN_BYTES, this.#maxBytes / 2);
      else if (tookMs >= SLOW_MS && bytesIn(result) >= BACKLOG_BYTES)
        this.#maxBytes = Math.min(MAX_BYTES, 2 * this.#maxBytes);
    }
  }
}

const bytesIn = ({ parts }: FetchResult): number => parts.reduce((sum, { records }) => sum + (records?.length ?? 0), 0);
