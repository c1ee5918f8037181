import { sleep, TokenBucket, type Clock } from '../../base/index.ts';
import { CloneError } from './clone-error.ts';
import { RESPONSE_BYTES, type ReadOptions } from './source/read-batches.ts';

export interface TransferOptions {
  /** Infinity for no limit. */
  readonly bytesPerSecond: number;
  readonly signal: AbortSignal;
  readonly onThrottled: ReadOptions['onThrottled'];
  /** Called after each response with the bytes received so far, and the part of the offsets that is done, from 0 to 1. */
  readonly onProgress: (bytes: number, part: number) => void;
}

/** A wait for the rate limit looks for the signal this often. */
const SLICE_MS = 200;
/** Each open log holds its indexes in memory. */
const OPEN_PARTITIONS = 8;
/** Apache Kafka cuts the last batch of a response at the limit, and sends it again. With this many batches, that adds at most 6%. */
const BATCHES_PER_RESPONSE = 16;

/** Counts what is read from the source, and limits its rate. */
export class Transfer {
  bytes = 0;
  offsets = 0;
  readonly #total: number;
  readonly #options: TransferOptions;
  readonly #clock: Clock;
  readonly #bucket = new TokenBucket(0);

  /** @param total the number of offsets to read */
  constructor(total: number, options: TransferOptions, clock: Clock) {
    this.#total = total;
    this.#options = options;
    this.#clock = clock;
  }

  get readOptions(): ReadOptions {
    // Small responses keep a low rate even.
    const most = Math.ceil(Math.min(4 * RESPONSE_BYTES, this.#options.bytesPerSecond / 8));
    const limitsFor: ReadOptions['limitsFor'] = (batchBytes) => {
      const wanted = BATCHES_PER_RESPONSE * batchBytes;
      // A broker sends one whole batch even if that exceeds the limit.
      const maxBytes = wanted > most ? 1 : Math.min(most, Math.max(RESPONSE_BYTES, wanted));
      return { maxBytes, partitionMaxBytes: maxBytes };
    };
    const { onThrottled } = this.#options;
    return { width: OPEN_PARTITIONS, limitsFor, onThrottled, pace: (bytes) => this.#pace(bytes) };
  }

  async #pace(bytes: number): Promise<void> {
    const { bytesPerSecond, signal, onProgress } = this.#options;
    this.bytes += bytes;
    onProgress(this.bytes, Math.min(1, this.offsets / Math.max(1, this.#total)));
    this.#bucket.take(bytes, bytesPerSecond, this.#clock.elapsed());
    for (;;) {
      if (signal.aborted) throw new CloneError('interrupted');
      const waitMs = this.#bucket.excessMs(bytesPerSecond, this.#clock.elapsed());
      if (waitMs === 0) return;
      await sleep(this.#clock, Math.min(Math.ceil(waitMs), SLICE_MS));
    }
  }
}
