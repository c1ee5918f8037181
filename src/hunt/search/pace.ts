/** Decides when the next step of `--input` is due. */
import type { History } from '../history/history.ts';
import { QUIET } from '../service/pauses.ts';

/** In ms. */
const PAUSE = {
  /** When all faults have begun, the numbers of the requests no longer matter. */
  afterFaults: 20,
  /** After the commit of a step, so that a relay can tell the work of one step from the next. */
  afterCommit: 60,
  /** After its fetch, if the application does not commit each step. */
  afterFetch: 150,
  longest: 750,
  /** After the fetch of all other steps. An application that commits each step and has not done so by then is idle, or blocked. */
  beforeLast: 1_000,
} as const;
/** Longer than the 5 s after which most clients commit, so that work remains after the first commit. */
const SLOW_SPAN_MS = 6_000;
/** If the first commit comes later than this, a fault that aims at it slows the input down. */
export const LATE_COMMIT_MS = 1_500;

/** A timer commits far less often than there are steps. */
export const commitsPromptly = ({ commits }: History, steps: number): boolean => commits.length > steps / 4;

export interface Step {
  /** From 1, because the first step is sent at once. */
  readonly index: number;
  readonly count: number;
  readonly sinceStartMs: number;
  readonly sinceStepMs: number;
  /** Since the application has fetched and committed all records so far. Undefined if it has not. */
  readonly sinceFetchMs: number | undefined;
  readonly sinceCommitMs: number | undefined;
  readonly commitsPromptly: boolean;
  /** What the application has needed from its start to its first fetch in a calm run. */
  readonly readyMs: number;
  /** From the start of the input to the commit that a fault aims at, if that is late. */
  readonly lateCommitMs: number | undefined;
  /** How many of the faults that wait for a request have begun. With turbulence, it is never all. */
  readonly begun: 'none planned' | 'none' | 'some' | 'all';
  readonly isInOutage: boolean;
  /** What must have happened to a step before the next one, if faults count the requests of each record. */
  readonly awaited?: 'commit' | 'fetch' | undefined;
}

function isCatchingUp({ sinceStepMs, sinceFetchMs, sinceCommitMs, readyMs, commitsPromptly }: Step): boolean {
  if (sinceFetchMs === undefined) return sinceStepMs < 2 * readyMs + QUIET.calm;
  return sinceCommitMs === undefined && sinceFetchMs < (commitsPromptly ? PAUSE.beforeLast : PAUSE.afterFetch);
}

/**
 * Each step waits until the application has taken the one before, so that all runs have the same requests. The last one waits for the
 * first fault and for the end of an outage, so that work remains after them. It also waits until the application has caught up, because
 * an application that has dropped records shows that only when it commits a later one.
 */
export function isDue(step: Step): boolean {
  const { index, count, sinceStartMs, sinceStepMs, lateCommitMs, begun } = step;
  if (step.awaited !== undefined)
    return (
      (step.awaited === 'commit' ? step.sinceCommitMs : step.sinceFetchMs) !== undefined ||
      sinceStepMs > QUIET.committed
    );
  const longestMs = Math.min(SLOW_SPAN_MS / count, PAUSE.longest);
  const isLast = index === count - 1;
  const patienceMs = lateCommitMs === undefined ? SLOW_SPAN_MS : lateCommitMs + QUIET.committed;
  if (isLast && (step.isInOutage || (begun === 'none' && sinceStartMs < patienceMs))) return false;
  if (isLast && (begun === 'some' || begun === 'all') && isCatchingUp(step)) return false;
  if (begun === 'all' && !isLast) return sinceStepMs >= PAUSE.afterFaults;
  // The commit then falls into the middle of the steps, while the records of the last ones may still wait in a batch.
  if (lateCommitMs !== undefined && begun !== 'all')
    return sinceStepMs >= longestMs + (index === 1 ? Math.max(lateCommitMs - (count * longestMs * 2) / 3, 0) : 0);
  if (sinceStepMs >= longestMs || (step.sinceCommitMs ?? 0) >= PAUSE.afterCommit) return true;
  return index > 1 && !step.commitsPromptly && (step.sinceFetchMs ?? 0) >= PAUSE.afterFetch;
}
