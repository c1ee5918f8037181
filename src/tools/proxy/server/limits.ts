/** The limits of the proxy (docs/starting/http-proxy.md). */
import { CODE, ProxyError } from './errors.ts';

const MIB = 1024 * 1024;

/** Of a body, of one record in a stream, and of the keys and values in an answer. */
export const MAX_BODY_BYTES = 8 * MIB;
/** Of the bodies and answers of all requests in progress. */
const MAX_BYTES_IN_PROGRESS = 128 * MIB;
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
}
