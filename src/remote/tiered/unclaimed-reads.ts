import type { Clock, Timer } from '../../base/index.ts';
import type { RemoteRecords } from '../../replication/index.ts';

const MAX_BYTES = 32 * 2 ** 20;
const MAX_AGE_MS = 5000;

export const copyOf = (read: RemoteRecords): RemoteRecords => ({ ...read, records: Buffer.from(read.records) });

/** The results of remote reads that arrived between two requests. A new read would wait for a slot while its blocks are evicted. */
export class UnclaimedReads {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #reads = new Map<string, { readonly read: RemoteRecords; readonly expiry: Timer }>();
  #bytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  keep(key: string, read: RemoteRecords): void {
    if (read.records.length > MAX_BYTES) return;
    const expiry = this.#clock.after(MAX_AGE_MS, () => this.claim(key));
    // The original can be a small part of a large buffer.
    this.#reads.set(key, { read: copyOf(read), expiry });
    this.#bytes += read.records.length;
    for (const oldest of this.#reads.keys()) {
      if (this.#bytes <= MAX_BYTES) break;
      this.claim(oldest);
    }
  }

  /** Removes and returns the result with this key. */
  claim(key: string): RemoteRecords | undefined {
    const kept = this.#reads.get(key);
    if (kept === undefined) return undefined;
    this.#reads.delete(key);
    this.#bytes -= kept.read.records.length;
    kept.expiry.cancel();
    return kept.read;
  }
}
