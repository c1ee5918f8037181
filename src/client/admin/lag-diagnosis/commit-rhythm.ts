/** A commit is overdue after `PAUSE_FACTOR` times the longest of these last pauses. */
const KEPT_PAUSES = 32;
const PAUSE_FACTOR = 3;
/** The default of `max.poll.records`. Spring Kafka and the Java client commit after each poll. */
const POLL_RECORDS = 500;
/** kafkajs commits after all that it has fetched from a partition: 1 MiB, here in records of 100 bytes. */
const KAFKAJS_POLL_RECORDS = 10_000;
const KAFKAJS_ASSIGNOR = 'RoundRobinAssigner';
/** The longest time for a record with which a poll ends within the default of `max.poll.interval.ms`, ms. */
const RECORD_MS = 300_000 / POLL_RECORDS;

/** How long the consumers of a group work between two commits. */
export class CommitRhythm {
  readonly #pauses: { readonly ms: number; readonly records: number }[] = [];

  /**
   * @param ms for how long the partition had lag before the commit
   * @param records how many the commit has passed; undefined if the beginning of the pause was not seen
   */
  add(ms: number, records: number | undefined): void {
    this.#pauses.push({ ms, records: records ?? 0 });
    if (this.#pauses.length > KEPT_PAUSES) this.#pauses.shift();
  }

  /** The time without a commit that is still normal while so many records wait, ms. */
  patienceMs(waiting: number, assignor: string | undefined): number {
    const pollRecords = assignor === KAFKAJS_ASSIGNOR ? KAFKAJS_POLL_RECORDS : POLL_RECORDS;
    const longestMs = Math.max(0, ...this.#pauses.map(({ ms }) => ms));
    const pollMs = this.#pauses.some(({ records }) => records >= pollRecords) ? 0 : RECORD_MS * waiting;
    return Math.min(Math.max(PAUSE_FACTOR * longestMs, pollMs), RECORD_MS * pollRecords);
  }
}
