/** Decides when a run is over. */
import { milliseconds } from '../../base/index.ts';
import { haveSameItems } from '../history/columns.ts';
import { differences, isRight } from './comparing.ts';
import { RESULTS, type Application, type Books } from '../history/history.ts';
import type { HuntFlags } from './options.ts';
import { isBadRecord } from '../faults/rules.ts';
import type { Calm, Ending, Plan } from './run.ts';
import { amountsIn, progressMsOf, standstillIn } from './standstill.ts';

/** The time between two looks at a run. */
export const TICK_MS = 100;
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
/** What a timer of the application can be later than in the calm runs. */
const TIMER_MARGIN_MS = 2_000;

/** What the application has done with the topics that it reads. */
export interface Standing extends Pick<Application, 'reads' | 'writes' | 'hasFetched' | 'hasCommitted'> {
  /** Undefined while it runs. */
  readonly exitCode: number | undefined;
  readonly isDeploying: boolean;
  readonly isJoining: boolean;
  /** Whether it is in a group, and reads `--input`, so that its first commit sets the pace of that input. */
  readonly canCommit: boolean;
  readonly hasOpenTransaction: boolean;
}

/** A run at one moment. */
export interface Moment {
  readonly nowMs: number;
  /** The end of the hunt's time. */
  readonly untilMs: number;
  readonly flags: Pick<HuntFlags, 'wait' | 'failOnStop'>;
  readonly plan: Plan;
  /** Undefined for the calm runs themselves. */
  readonly calm: Calm | undefined;
  readonly ledger: Books;
  /** Whether the command and the input have ended. */
  readonly hasSent: boolean;
  /** The last start of a program, or the last step of the input. */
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
  const { nowMs, untilMs, flags, plan, calm, ledger, hasSent, app } = moment;
  if (hasSent && (app === undefined || hasFinished(moment, app))) return 'ended';
  if (nowMs >= untilMs) return 'late';
  const idleMs = nowMs - Math.max(resumedMs(moment), progressMsOf(ledger));
  if (hasSent && idleMs > stopMs(moment)) return 'stuck';
  if (calm === undefined) return hasSent && idleMs > 2 * Math.max(QUIET.stuck, flags.wait) ? 'ended' : undefined;
  if (!isOverdue(moment)) return undefined;
  const stuckMs = Math.max(QUIET.stuck, lateMs(moment, calm) + QUIET.unsure);
  if (idleMs > (plan.withheld === undefined ? stuckMs : settledMs(calm))) return 'stuck';
  return waitsForLostResults(moment) ? 'waiting' : undefined;
}

/** To stop at a bad record is no failure, so it is not worth a long wait. Infinity for other runs. */
function stopMs({ flags, plan, calm, app }: Moment): number {
  if (calm === undefined || app === undefined || flags.failOnStop) return Infinity;
  if (!plan.rules.some(isBadRecord)) return Infinity;
  // Error handlers repeat a record for some seconds before they skip it.
  const retriesMs = Math.max(settledMs(calm), QUIET.partial);
  if (!app.hasFetched || app.exitCode !== undefined) return retriesMs;
  return calm.hasCommitted && !app.hasCommitted ? retriesMs + (calm.commitMs ?? 0) : Infinity;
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
  const lacking = differences(calm.expected, ledger).filter(({ missing }) => missing.length > 0);
  // The lines of `--results` are read only after the command.
  const ofKafka = lacking.filter(({ topic }) => topic.name !== RESULTS);
  return ofKafka.length > 0 && ofKafka.every(({ topic }) => calm.second.application.writes.has(topic.name));
}

/** After this time, an application that has committed its input writes no further result. */
const settledMs = ({ pauseMs }: Calm): number => Math.max(QUIET.committed, pauseMs + TIMER_MARGIN_MS);

/** After this time, a missing result counts as lost. */
function lateMs({ flags, plan }: Moment, calm: Calm): number {
  const { ledger, startMs } = calm.second;
  // A restart also restarts the timers of the application. None is longer than the time until the last result of a calm run.
  const timerMs = calm.pauseMs > TIMER_MARGIN_MS ? ledger.workMs - startMs + TIMER_MARGIN_MS : 0;
  // Pauses that double during an outage of a dependency grow as long as that outage.
  const backoffsMs = plan.rules.flatMap((rule) => (rule.fail === 'refuse' ? milliseconds(rule.for ?? 0) : []));
  return Math.max(settledMs(calm), timerMs, plan.isReplay ? 0 : Math.max(flags.wait, ...backoffsMs));
}

function calmQuietMs({ flags, ledger, plan: { first }, needsResults }: Moment, app: Standing): number {
  const { hasCommitted, exitCode } = app;
  if (app.isJoining || app.hasOpenTransaction || !app.hasFetched) return QUIET.unsure;
  const { stored, lines, commits } = ledger;
  const { inputs, results } = amountsIn(ledger, app);
  if (first !== undefined) {
    const contents = [ledger, first.ledger].map((each) =>
      [...each.stored, ...each.lines].map(({ content }) => content),
    );
    if (results > 0 && haveSameItems(contents)) return QUIET.complete;
    const pauseMs = first.ledger.workMs - first.commandEndMs + TIMER_MARGIN_MS;
    const hasAsMany = first.ledger.stored.length === stored.length && first.ledger.lines.length === lines.length;
    if (results > 0 && hasAsMany) return Math.max(pauseMs, QUIET.calm);
  } else if (app.canCommit && !hasCommitted && (commits.length === 0 || standstillIn(ledger, app) !== undefined))
    return QUIET.commit;
  if (results === 0 && needsResults && stored.length > 0) return Math.max(flags.wait, QUIET.empty);
  if (results > 0 && results < inputs)
    return hasCommitted || !first?.application.hasCommitted ? QUIET.partial : QUIET.commit;
  const isDone = inputs > 0 ? hasCommitted : stored.length === 0 || exitCode === 0;
  return isDone ? QUIET.calm : QUIET.timers;
}

/** Infinity while the application still has work. */
function faultQuietMs(moment: Moment, app: Standing, calm: Calm): number {
  const { plan, ledger, isRulePending } = moment;
  const hasBadRecord = plan.rules.some(isBadRecord);
  const { exitCode, hasCommitted } = app;
  const hasFetched = exitCode === undefined ? app.hasFetched : exitCode === 0 && calm.second.application.hasExited;
  const isIdle = hasFetched && !app.isJoining;
  const awaitsCommit = calm.hasCommitted && !hasCommitted;
  const hasSkipped = ledger.jumps.length > 0;
  if (
    differences(calm.expected, ledger).every((each) => isRight(each) || (hasBadRecord && each.missing.length === 0))
  ) {
    if (!isIdle) return QUIET.unsure;
    // The commit that a rule waits for can come after the last result.
    return isRulePending && awaitsCommit
      ? Math.max(QUIET.timers, (calm.commitMs ?? 0) + TIMER_MARGIN_MS)
      : QUIET.complete;
  }
  // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
  if (!isIdle || app.hasOpenTransaction || (awaitsCommit && !hasSkipped)) return Infinity;
  const hasOutage = plan.rules.some(({ outage }) => outage !== undefined);
  const isSure = (hasCommitted || hasSkipped) && !hasOutage && ledger.aborted.length === 0;
  return Math.max(lateMs(moment, calm), isSure ? 0 : QUIET.unsure);
}
