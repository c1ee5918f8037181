import { within, type Clock } from '../base/index.ts';
import type { QuorumStore, StoreFigures } from '../adapters/quorum-store/index.ts';

/** The pause after a response and after a failure. etcd renders all its metrics for each response. */
const PAUSE_MS = { known: 15_000, unknown: 2_000 } as const;
const TIMEOUT_MS = 5_000;
/** The alert `OttlaControllerStoreFilling` begins at half of the quota. */
const WARNING_SHARE = 0.75;

/** Asks the controllers' store for its figures again and again. */
export class StoreWatch {
  /** Undefined while the store does not tell them. */
  figures: StoreFigures | undefined;
  readonly #name: string;
  #isClosed = false;
  #wake = (): void => {};

  constructor(store: QuorumStore, clock: Clock) {
    this.#name = store.name;
    void this.#run(store, clock);
  }

  get warning(): string | undefined {
    const share = this.figures === undefined ? 0 : this.figures.sizeBytes / this.figures.quotaBytes;
    if (share < WARNING_SHARE) return undefined;
    return (
      `${this.#name} uses ${Math.floor(100 * share)} % of its quota, and no controller works when it is full: start etcd with ` +
      '--auto-compaction-retention=5m, and run `etcdctl defrag --cluster` after its first compaction (docs/operating/etcd.md)'
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  async #run(store: QuorumStore, clock: Clock): Promise<void> {
    while (!this.#isClosed && store.figures !== undefined) {
      const closed = new Promise<void>((wake) => (this.#wake = wake));
      this.figures = await store.figures(TIMEOUT_MS);
      await within(clock, this.figures === undefined ? PAUSE_MS.unknown : PAUSE_MS.known, closed, undefined);
    }
  }
}
