/** A commit is overdue after `PAUSE_FACTOR` times the longest of these last pauses. */
const KEPT_PAUSES = 32;
const PAUSE_FACTOR = 3;
/** The default of `max.poll.records`. Spring Kafka and the Java client commit after each poll. */
const POLL_RECORDS = 500;
/** Until a whole poll was timed, each waiting record may take this long, ms. */
const RECORD_MS = 240;
/** The default of `max.poll.interval.ms`, after which a consumer leaves its group. */
const MAX_PATIENCE_MS = 300_000;

/** How long the consumers of a group work between two commits. */
export class CommitRhythm {
  readonly #pauses: { readonly ms: number; readonly isWholePoll: boolean }[] = [];

  /**
   * @param ms for how long the partition had lag before the commit
   * @param records how many the commit has passed; undefined if the beginning of the pause was not seen
   */
  add(ms: number, records: number | undefined): void {
    this.#pauses.push({ ms, isWholePoll: (records ?? 0) >= POLL_RECORDS });
    if (this.#pauses.length > KEPT_PAUSES) this.#pauses.shift();
  }

  /** The time without a commit that is still normal while so many records wait, ms. */
  patienceMs(waiting: number): number {
    const longestMs = Math.max(0, ...this.#pauses.map(({ ms }) => ms));
    const pollMs = this.#pauses.some(({ isWholePoll }) => isWholePoll)
      ? 0
      : RECORD_MS * Math.min(waiting, POLL_RECORDS);
    return Math.min(Math.max(PAUSE_FACTOR * longestMs, pollMs), MAX_PATIENCE_MS);
  }
}
