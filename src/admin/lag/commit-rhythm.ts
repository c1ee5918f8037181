/** A commit is overdue after `PAUSE_FACTOR` times the longest of these last pauses. */
const KEPT_PAUSES = 32;
const PAUSE_FACTOR = 3;
/** Fewer pauses are not enough to estimate a commit interval. */
const MIN_PAUSES = 2;
/** Kafka's default of `max.poll.interval.ms`. */
export const MAX_POLL_INTERVAL_MS = 300_000;

export interface Pause {
  /** For how long the partition had lag before the commit. */
  readonly ms: number;
  /** How many records the commit has passed; undefined if the beginning of the pause was not seen. */
  readonly records: number | undefined;
  /** How many still waited after it. */
  readonly left: number;
}

/** The pauses between the commits of a group that were seen. */
export class CommitRhythm {
  readonly #pauses: Pause[] = [];

  add(pause: Pause): void {
    if (this.#pauses.push(pause) > KEPT_PAUSES) this.#pauses.shift();
  }

  get longestMs(): number {
    return Math.max(0, ...this.#pauses.map(({ ms }) => ms));
  }

  /** The time without a commit after which the group is far past its usual commit interval, ms. */
  patienceMs(waiting: number): number {
    const seen = this.#pauses.flatMap(({ records, ...pause }) => (records === undefined ? [] : { ...pause, records }));
    if (seen.length < MIN_PAUSES) return MAX_POLL_INTERVAL_MS;
    // A group that has never committed in the middle of a backlog may commit only after all of it.
    const commitsMidway = seen.some(({ records, left }) => left >= PAUSE_FACTOR * records);
    const forBacklogMs = commitsMidway ? 0 : waiting * Math.max(...seen.map(({ ms, records }) => ms / records));
    return Math.min(PAUSE_FACTOR * Math.max(this.longestMs, forBacklogMs), MAX_POLL_INTERVAL_MS);
  }
}
