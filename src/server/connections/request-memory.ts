import type { Clock } from '../../base/index.ts';

/** While more bytes of requests are unanswered, a producer with an unanswered request starts no other. */
const MAX_ACTIVE_BYTES = 64 * 1024 * 1024;
/** Converts the abandoned bytes above MAX_ACTIVE_BYTES into the delay of a new connection. */
const ABANDONED_BYTES_PER_MS = 32 * 1024;
/** Below the 10 s in which clients expect a connection. The abandoned requests may also wait for a follower that connects. */
const MAX_DELAY_MS = 5_000;
/** The default of a producer's `max.request.size`, and far above the Fetch request of a follower. */
const LARGE_REQUEST_BYTES = 1024 * 1024;

/**
 * Counts the bytes of requests that have not begun over all connections, limited by `queued.max.request.bytes`. As in Apache
 * Kafka (SimpleMemoryPool, not strict), a request is admitted while any memory is left, so one request may exceed the limit and
 * no request is too large for it. Requests that have begun count only against large new ones, because a Produce request may wait
 * for the small Fetch requests of followers.
 */
export class RequestMemory {
  readonly #clock: Clock;
  readonly #maxBytes: number;
  #leftBytes: number;
  #activeBytes = 0;
  /** The part of the active bytes whose connections are closed. */
  #abandonedBytes = 0;
  /** Callbacks of connections that wait for memory, in order of arrival. */
  readonly #waiting = new Set<() => void>();
  #isWaking = false;

  /** @param maxBytes 0 or less: no limit */
  constructor(maxBytes: number, clock: Clock) {
    this.#leftBytes = this.#maxBytes = maxBytes > 0 ? maxBytes : Infinity;
    this.#clock = clock;
  }

  /**
   * Reserves memory for a request; false if there is none.
   * @param isAhead whether its connection has an unanswered request. Such requests may wait long, so they get half of the memory.
   */
  take(sizeInBytes: number, isAhead: boolean): boolean {
    const leftBytes = this.#leftBytes - (sizeInBytes > LARGE_REQUEST_BYTES ? this.#activeBytes : 0);
    if (isAhead ? leftBytes - sizeInBytes < this.#maxBytes / 2 : leftBytes <= 0) return false;
    this.#leftBytes -= sizeInBytes;
    return true;
  }

  /** Whether producers with an unanswered request must wait before they start another. */
  get isCrowded(): boolean {
    return this.#activeBytes >= Math.min(MAX_ACTIVE_BYTES, this.#maxBytes);
  }

  /** Marks an admitted request as active, until `ended`. */
  begun(sizeInBytes: number): void {
    this.#activeBytes += sizeInBytes;
    this.release(sizeInBytes);
  }

  /** Must be called for the active requests of a connection that closes. */
  abandoned(sizeInBytes: number): void {
    this.#abandonedBytes += sizeInBytes;
  }

  ended(sizeInBytes: number, isAbandoned: boolean): void {
    this.#activeBytes -= sizeInBytes;
    if (isAbandoned) this.#abandonedBytes -= sizeInBytes;
    this.#wakeLater();
  }

  /** The wait of a new connection, ms. Producers that connect for each batch and expect no response would otherwise never slow down. */
  get connectionDelayMs(): number {
    const excessBytes = Math.max(0, this.#abandonedBytes - MAX_ACTIVE_BYTES);
    return Math.min(MAX_DELAY_MS, Math.floor(excessBytes / ABANDONED_BYTES_PER_MS));
  }

  release(sizeInBytes: number): void {
    this.#leftBytes += sizeInBytes;
    this.#wakeLater();
  }

  #wakeLater(): void {
    if (this.#waiting.size === 0 || this.#isWaking) return;
    this.#isWaking = true;
    this.#clock.endOfTurn(() => {
      this.#isWaking = false;
      // A copy, because a connection with a large request may begin to wait again.
      for (const wake of [...this.#waiting]) {
        if (this.#leftBytes <= 0) return;
        if (this.#waiting.delete(wake)) wake();
      }
    });
  }

  /** Calls `wake` once when memory may be available. Registering the same function again has no effect. */
  await(wake: () => void): void {
    this.#waiting.add(wake);
  }

  forget(wake: () => void): void {
    this.#waiting.delete(wake);
  }
}
