import type { Clock, Logger } from '../../base/index.ts';
import type { StoreFailure } from '../../adapters/object-store/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';

export type StoreWork = 'copy' | 'fetch' | 'delete';

export interface WorkCounts {
  requests: number;
  errors: number;
  bytes: number;
}

export type TopicCounts = Readonly<Record<StoreWork, WorkCounts>>;

type Partition = Pick<RemoteSegment, 'topic' | 'partition'>;

interface Failing {
  readonly failure: StoreFailure;
  readonly atMs: number;
  readonly of: Partition | undefined;
  /** Whether a round has ended since. That one may only have waited for the failed task. */
  hasSeenRound?: boolean;
}

/** A read can succeed from the cache while the store is away, so it ends a failure only after this time without another. */
const QUIET_MS = 10_000;

export const noCounts = (): TopicCounts => ({
  copy: { requests: 0, errors: 0, bytes: 0 },
  fetch: { requests: 0, errors: 0, bytes: 0 },
  delete: { requests: 0, errors: 0, bytes: 0 },
});

/** Counts the work on remote storage, and logs one line when the store starts to fail and one when it works again. */
export class StoreStatus {
  /** By topic, since the start of this broker. */
  readonly counts = new Map<string, TopicCounts>();
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #failing = new Map<StoreWork | 'snapshot', Failing>();
  /** The segments whose damage or absence was logged. */
  readonly #reported = new WeakSet<RemoteSegment>();

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Undefined while the store works. */
  get failure(): StoreFailure | undefined {
    return [...this.#failing.values()][0]?.failure;
  }

  succeeded(work: StoreWork, { topic, partition }: Partition, bytes: number): void {
    this.#count(work, topic).bytes += bytes;
    // A policy, or the rights of a folder, can deny the objects of one partition only.
    const failed = work === 'fetch' ? undefined : this.#failing.get(work)?.of;
    if (failed === undefined || (failed.topic === topic && failed.partition === partition)) this.#works(work);
  }

  /** @param failure undefined if the snapshot for a restore was saved, or is the job of another broker */
  ofSnapshot(failure: StoreFailure | undefined): void {
    if (failure === undefined) this.#works('snapshot');
    else this.#fails('snapshot', failure);
  }

  /**
   * Call this before the tasks of a round, and the returned function after them. That function ends a failure whose work was not
   * repeated, because its topic is deleted or its partition has another leader.
   */
  beginRound(): (isUsable: () => Promise<boolean>) => Promise<void> {
    const before = (['copy', 'delete'] as const).flatMap((work) => {
      const failing = this.#failing.get(work);
      return failing === undefined ? [] : { work, failing, isDue: failing.hasSeenRound === true };
    });
    return async (isUsable) => {
      for (const { work, failing, isDue } of before) {
        failing.hasSeenRound = true;
        const isLast = (): boolean => this.#failing.get(work) === failing;
        if (isDue && isLast() && (await isUsable()) && isLast()) this.#works(work);
      }
    };
  }

  #works(work: StoreWork | 'snapshot'): void {
    if (this.#failing.size === 0) return;
    if (work !== 'fetch') this.#failing.delete(work);
    if (this.#clock.elapsed() - (this.#failing.get('fetch')?.atMs ?? 0) >= QUIET_MS) this.#failing.delete('fetch');
    if (this.#failing.size === 0) this.#logger.info('remote storage works again');
  }

  failed(work: StoreWork, segment: RemoteSegment, failure: StoreFailure): void {
    if (work === 'fetch' && (failure.kind === 'damaged' || failure.kind === 'absent'))
      return this.unusable(work, segment, `remote records cannot be served: ${failure.message}`);
    this.refused(work, segment, failure);
  }

  /** A failure of the store, or of the claim on it. */
  refused(work: StoreWork, { topic, partition }: Partition, failure: StoreFailure): void {
    this.#count(work, topic).errors++;
    this.#fails(work, failure, { topic, partition });
  }

  #fails(work: StoreWork | 'snapshot', failure: StoreFailure, of?: Partition): void {
    const isKnown = [...this.#failing.values()].some((each) => each.failure.kind === failure.kind);
    this.#failing.set(work, { failure, of, atMs: this.#clock.elapsed() });
    if (!isKnown)
      this.#logger.warn(
        `remote storage fails: ${failure.message}; records stay on the local disk until they are copied`,
      );
  }

  /** A failure of one segment, not of the store. */
  unusable(work: StoreWork, segment: RemoteSegment, message: string): void {
    const { topic, partition, startOffset } = segment;
    this.#count(work, topic).errors++;
    if (!this.#reported.has(segment)) this.#logger.error(message, { topic, partition, startOffset });
    this.#reported.add(segment);
  }

  #count(work: StoreWork, topic: string): WorkCounts {
    const counts = this.counts.get(topic) ?? noCounts();
    this.counts.set(topic, counts);
    counts[work].requests++;
    return counts[work];
  }
}
