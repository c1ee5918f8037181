/** Decides when a run is over. */
import { differences } from './comparing.ts';
import { RESULTS, type Application, type Books } from './ledger.ts';
import type { Calm, Ending, Plan } from './run.ts';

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

/** What the application has done with the topics that it reads. */
export interface Standing extends Pick<Application, 'reads' | 'writes' | 'hasCommitted'> {
  /** Undefined while it runs. */
  readonly exitCode: number | undefined;
  readonly isDeploying: boolean;
  readonly isJoining: boolean;
  readonly hasFetched: boolean;
  readonly hasOpenTransaction: boolean;
}

/** A run at one moment. */
export interface Moment {
  readonly nowMs: number;
  /** The end of the hunt's time. */
  readonly untilMs: number;
  readonly plan: Plan;
  /** Undefined for the calm runs themselves. */
  readonly calm: Calm | undefined;
  readonly ledger: Books;
  /** Whether the command and the input have ended. */
  readonly hasSent: boolean;
  /** The last start of a program. */
  readonly launchedMs: number;
  /** Can be in the future. -Infinity without an outage. */
  readonly outageEndMs: number;
  /** Whether a rule still waits for its request. */
  readonly isRulePending: boolean;
  /** Whether `--results` has not run since the end of the command. */
  readonly hasUnreadResults: boolean;
  /** Whether a calm run is useless without a result of the application. */
  readonly needsResults: boolean;
  /** Undefined without `--app`. */
  readonly app: Standing | undefined;
}

const resumedMs = ({ launchedMs, outageEndMs }: Moment): number => Math.max(launchedMs, outageEndMs);

/** Whether a run takes much longer than a calm one. */
export const isOverdue = (moment: Moment): boolean =>
  moment.calm !== undefined &&
  moment.app?.isDeploying !== true &&
  moment.nowMs - resumedMs(moment) > 2 * moment.calm.second.durationMs + QUIET.committed;

/** Undefined while the run goes on. */
export function endingOf(moment: Moment): Ending | undefined {
  const { nowMs, untilMs, plan, ledger, hasSent, app } = moment;
  if (hasSent && (app === undefined || hasFinished(moment, app))) return 'ended';
  if (nowMs >= untilMs) return 'late';
  if (!isOverdue(moment)) return undefined;
  const stuckMs = plan.withheld === undefined ? QUIET.stuck : QUIET.committed;
  if (nowMs - Math.max(resumedMs(moment), ledger.progressMs) > stuckMs) return 'stuck';
  return waitsForLostResults(moment) ? 'waiting' : undefined;
}

/** Whether the application has nothing left to do. */
function hasFinished(moment: Moment, app: Standing): boolean {
  const { nowMs, plan, calm, ledger } = moment;
  // The consumer of a control may ask for the withheld record again and again.
  const unrestMs = plan.withheld === undefined ? ledger.unrestMs : -Infinity;
  const quietMs = nowMs - Math.max(ledger.progressMs, unrestMs, resumedMs(moment));
  if (quietMs < QUIET.complete || app.isDeploying || moment.hasUnreadResults) return false;
  if (calm === undefined) return quietMs > calmQuietMs(moment, app);
  return quietMs > (plan.withheld === undefined ? faultQuietMs(moment, app, calm) : settledMs(calm));
}

function waitsForLostResults(moment: Moment): boolean {
  const { calm, app, ledger } = moment;
  if (calm === undefined || app === undefined || !hasFinished(moment, app)) return false;
  const lacking = differences(calm.expected, ledger).filter(({ lost }) => lost > 0);
  // The lines of `--results` are read only after the command.
  const ofKafka = lacking.filter(({ topic }) => topic.name !== RESULTS);
  return ofKafka.length > 0 && ofKafka.every(({ topic }) => calm.second.application.writes.has(topic.name));
}

/** After this time, an application that has committed its input writes no further result. */
const settledMs = ({ pauseMs }: Calm): number => Math.max(QUIET.committed, pauseMs + TIMER_MARGIN_MS);

function calmQuietMs({ ledger: { stored, lines }, plan, needsResults }: Moment, app: Standing): number {
  const { reads, writes, hasCommitted, exitCode } = app;
  if (app.isJoining || app.hasOpenTransaction || !app.hasFetched) return QUIET.unsure;
  const results = lines.length + stored.filter(({ topicName }) => writes.has(topicName)).length;
  const inputs = stored.filter(({ topicName }) => reads.has(topicName)).length;
  const first = plan.first?.ledger;
  if (results > 0 && first?.stored.length === stored.length && first.lines.length === lines.length)
    return QUIET.complete;
  if (results === 0 && needsResults && stored.length > 0) return hasCommitted ? QUIET.partial : QUIET.empty;
  if (results > 0 && results < inputs) return QUIET.partial;
  const isDone = inputs > 0 ? hasCommitted : stored.length === 0 || exitCode === 0;
  return isDone ? QUIET.calm : QUIET.timers;
}

/** Infinity while the application still has work. */
function faultQuietMs({ ledger, isRulePending, outageEndMs }: Moment, app: Standing, calm: Calm): number {
  const { exitCode, hasCommitted } = app;
  const hasFetched = exitCode === undefined ? app.hasFetched : exitCode === 0 && calm.second.application.hasExited;
  const isIdle = hasFetched && !app.isJoining;
  const awaitsCommit = calm.hasCommitted && !hasCommitted;
  const hasSkipped = ledger.jumps.length > 0;
  if (differences(calm.expected, ledger).every(({ lost }) => lost === 0)) {
    if (!isIdle) return QUIET.unsure;
    // The commit that a rule waits for can come after the last result.
    return isRulePending && awaitsCommit ? QUIET.timers : QUIET.complete;
  }
  // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
  if (!isIdle || app.hasOpenTransaction || (awaitsCommit && !hasSkipped)) return Infinity;
  const isSure = (hasCommitted || hasSkipped) && outageEndMs === -Infinity && ledger.aborted.length === 0;
  return Math.max(settledMs(calm), isSure ? 0 : QUIET.unsure);
}
