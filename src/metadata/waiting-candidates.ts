import { ZERO_UUID, type Clock } from '../base/index.ts';
import type { QuorumReplica } from './cluster.ts';

/** A candidate reports about twice a second. After this time without a report, the move counts as given up, ms. */
const EXPIRY_MS = 60_000;
/** Far more than the voters of any cluster. */
const MAX_CANDIDATES = 64;

/** The voters that wait for the only controller to move into their store. They cannot take over, because they have no metadata. */
export class WaitingCandidates {
  readonly #clock: Clock;
  /** The time of the last report on the monotonic clock, by node id. */
  readonly #reportedAt = new Map<number, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(nodeId: number): void {
    if (this.#reportedAt.has(nodeId) || this.replicas.length < MAX_CANDIDATES)
      this.#reportedAt.set(nodeId, this.#clock.elapsed());
  }

  get replicas(): QuorumReplica[] {
    const oldest = this.#clock.elapsed() - EXPIRY_MS;
    for (const [id, at] of this.#reportedAt) if (at < oldest) this.#reportedAt.delete(id);
    const withoutLog = { directoryId: ZERO_UUID, logEndOffset: -1, lastFetchMs: -1, lastCaughtUpMs: -1 };
    return [...this.#reportedAt.keys()].map((id) => ({ id, ...withoutLog }));
  }
}
