/** Decides how long nothing must happen before the application counts as finished. */
import type { Bookkeeper } from './bookkeeper.ts';
import { differences, type Expected } from './comparing.ts';
import type { Application, Ledger } from './ledger.ts';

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
  /** Above the default timeouts of sessions and transactions. */
  stuck: 70_000,
} as const;
/** What a timer of the application can be later than in the calm runs. */
const TIMER_MARGIN_MS = 2_000;

/** How the application behaves in the calm runs. */
export interface Habits {
  readonly expected: Expected;
  readonly trial: { readonly application: Application };
  /** Whether it commits all its input. */
  readonly hasCommitted: boolean;
  /** From the end of the command to the last result. */
  readonly pauseMs: number;
}

/** The state of a run whose command has ended. */
export interface Standing {
  readonly ledger: Ledger;
  readonly bookkeeper: Bookkeeper;
  /** Of the application; undefined while it runs. */
  readonly exitCode: number | undefined;
}

const isJoining = ({ joining }: Ledger): boolean => [...joining].some(({ link }) => !link.context.isClosed);

/** After this time, an application that has committed its input writes no further result. */
export const settledMs = ({ pauseMs }: Habits): number => Math.max(QUIET.committed, pauseMs + TIMER_MARGIN_MS);

/**
 * @param first the first calm run, if this is the second
 * @param needsResults whether the run is useless without a result
 */
export function calmQuietMs(
  { ledger, bookkeeper, exitCode }: Standing,
  { reads, writes, hasCommitted }: Pick<Application, 'reads' | 'writes' | 'hasCommitted'>,
  first: Ledger | undefined,
  needsResults: boolean,
): number {
  const { stored, lines } = ledger;
  if (isJoining(ledger) || bookkeeper.hasOpenTransaction || !bookkeeper.isFetched(reads)) return QUIET.unsure;
  const results = lines.length + stored.filter(({ topicName }) => writes.has(topicName)).length;
  const inputs = stored.filter(({ topicName }) => reads.has(topicName)).length;
  if (results > 0 && first?.stored.length === stored.length && first.lines.length === lines.length)
    return QUIET.complete;
  if (results === 0 && needsResults && stored.length > 0) return hasCommitted ? QUIET.partial : QUIET.empty;
  if (results > 0 && results < inputs) return QUIET.partial;
  const isDone = inputs > 0 ? hasCommitted : stored.length === 0 || exitCode === 0;
  return isDone ? QUIET.calm : QUIET.timers;
}

/** Infinity while the application still has work. */
export function faultQuietMs(
  { ledger, bookkeeper, exitCode }: Standing,
  calm: Habits,
  rules: { readonly isPending: boolean; readonly outageEndMs: number },
): number {
  const { reads, hasExited } = calm.trial.application;
  const isFetched = exitCode === undefined ? bookkeeper.isFetched(reads) : exitCode === 0 && hasExited;
  const isIdle = isFetched && !isJoining(ledger);
  const isCommitted = bookkeeper.isCommitted(reads);
  const awaitsCommit = calm.hasCommitted && !isCommitted;
  const hasSkipped = ledger.jumps.length > 0;
  if (differences(calm.expected, ledger).every(({ lost }) => lost === 0)) {
    if (!isIdle) return QUIET.unsure;
    // The commit that a rule waits for can come after the last result.
    return rules.isPending && awaitsCommit ? QUIET.timers : QUIET.complete;
  }
  // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
  if (!isIdle || bookkeeper.hasOpenTransaction || (awaitsCommit && !hasSkipped)) return Infinity;
  const isSure = (isCommitted || hasSkipped) && rules.outageEndMs === -Infinity && ledger.aborted.length === 0;
  return Math.max(settledMs(calm), isSure ? 0 : QUIET.unsure);
}
