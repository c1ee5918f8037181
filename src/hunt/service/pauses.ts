/** How long a run waits for its programs. */

/** The time between two looks at a run. */
export const TICK_MS = 50;
/** In ms. */
export const QUIET = {
  /** With all records there, only a duplicate can follow. */
  complete: 700,
  calm: 3_000,
  /** Most clients commit every 5 s, and many services write their results as often. */
  timers: 6_000,
  /** There are fewer results than inputs, so a batch may be waiting. */
  partial: 12_000,
  /** There is no result yet. Kafka Streams empties its caches every 30 s. */
  empty: 35_000,
  /** The application has fetched and committed all its input. */
  committed: 5_000,
  /** A client may be in a backoff, or about to join its group again. */
  unsure: 20_000,
  /** Input is not committed yet. Kafka Connect commits every 60 s. */
  commit: 65_000,
  /** Above the default timeouts of sessions and transactions. */
  stuck: 70_000,
} as const;
