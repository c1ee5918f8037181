/** The limits of the proxy (docs/reference/limits.md). */
import { CODE, ProxyError } from './errors.ts';

const MIB = 1024 * 1024;

/** Of a body, of one record in a stream, and of the keys and values in an answer. */
export const MAX_BODY_BYTES = 8 * MIB;
/** Of the memory of all requests in progress, until their answers are sent. */
const MAX_BYTES_IN_PROGRESS = 128 * MIB;
/** What a byte of a body takes: it is received, joined with the others, and copied into a record. */
export const BODY_COPIES = 3;
/** The objects for one record or header, and for its result. */
export const RECORD_BYTES = 512;
/** Of one response of a broker, unless its first batch is larger. */
export const FETCH_BYTES = MIB;
export const MAX_INSTANCES = 2_000;
/** Only the instances that were read last keep the records that they have fetched ahead. */
export const MAX_FETCHING_AHEAD = 32;
export const MAX_CALLERS = 2_000;
/** The default of Confluent's `consumer.instance.timeout.ms`. */
export const IDLE_MS = 300_000;
/** Of the wait for records. A rebalance waits for it too. */
export const MAX_WAIT_MS = 60_000;

export const tooLarge = (what: string): ProxyError =>
  new ProxyError(CODE.tooLarge, `${what} has more than ${MAX_BODY_BYTES / MIB} MiB`);

export const busy = (): ProxyError =>
  new ProxyError(CODE.busy, `other requests occupy the proxy's ${MAX_BYTES_IN_PROGRESS / MIB} MiB: try again`);

/** The bytes that one request holds, as a part of those of all requests. */
export class HeldBytes {
  readonly #all: { bytes: number };
  #bytes = 0;

  constructor(all: { bytes: number }) {
    this.#all = all;
  }

  /** Returns false if the requests now hold too much. */
  set(bytes: number): boolean {
    this.#all.bytes += bytes - this.#bytes;
    this.#bytes = bytes;
    return this.#all.bytes <= MAX_BYTES_IN_PROGRESS;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Throws ProxyError if the request alone cannot hold these further bytes. */
  check(bytes: number): void {
    if (this.#bytes + bytes > MAX_BYTES_IN_PROGRESS)
      throw new ProxyError(
        CODE.tooLarge,
        `the request needs more than the proxy's ${MAX_BYTES_IN_PROGRESS / MIB} MiB of memory: send fewer records at once`,
      );
  }

  /** Throws ProxyError instead of holding too much. */
  add(bytes: number): void {
    this.check(bytes);
    if (this.#all.bytes + bytes > MAX_BYTES_IN_PROGRESS) throw busy();
    this.set(this.#bytes + bytes);
  }
}
