/** Decides when a run is over. */
import { haveSameItems } from '../history/columns.ts';
import { differences, isRight } from './comparing.ts';
import { RESULTS, type Application, type History } from '../history/history.ts';
import type { HuntFlags } from './options.ts';
import { QUIET } from '../service/pauses.ts';
import type { Baseline, Ending, Plan } from './run.ts';
import { amountsIn, hasGoneOn, progressMsOf, standstillIn } from './standstill.ts';
import { showsLastInput } from './totals.ts';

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
  readonly baseline: Baseline | undefined;
  readonly history: History;
  /** Whether the command and the input have ended. */
  readonly hasSent: boolean;
  /** The last start of a program, or the last step of the input. */
  readonly launchedMs: number;
  /** Can be in the future. -Infinity without an outage. */
  readonly outageEndMs: number;
  /** Whether a fault still waits for a commit. */
  readonly awaitsCommit: boolean;
  /** Whether `--results` has not run since the end of the command. */
  readonly hasUnreadResults: boolean;
  /** Whether a calm run is useless without a result of the application. */
  readonly needsResults: boolean;
  /** Undefined without `--app`. */
  readonly app: Standing | undefined;
}

const resumedMs = ({ launchedMs, outageEndMs }: Moment): number => Math.max(launchedMs, outageEndMs);

const hasBadInput = ({ faults }: Plan): boolean => faults.some(({ isBadInput }) => isBadInput);

/** Whether a run takes much longer than a calm one. */
export const isOverdue = (moment: Moment): boolean =>
  moment.baseline !== undefined &&
  moment.app?.isDeploying !== true &&
  moment.nowMs - resumedMs(moment) > 2 * moment.baseline.second.durationMs + QUIET.committed;

/** Undefined while the run goes on. */
export function endingOf(moment: Moment): Ending | undefined {
  const { nowMs, untilMs, flags, plan, baseline, history, hasSent, app } = moment;
  if (hasSent && (app === undefined || hasFinished(moment, app))) return 'ended';
  if (nowMs >= untilMs) return 'late';
  const idleMs = nowMs - Math.max(resumedMs(moment), progressMsOf(history));
  if (hasSent && idleMs > stopMs(moment)) return 'stuck';
  if (baseline === undefined) return hasSent && idleMs > 2 * Math.max(QUIET.stuck, flags.wait) ? 'ended' : undefined;
  if (!isOverdue(moment)) return undefined;
  if (idleMs > (plan.tampered === undefined ? stuckMs(moment, baseline) : settledMs(baseline))) return 'stuck';
  return waitsForLostResults(moment) ? 'waiting' : undefined;
}

/** A standstill must outlast the timeouts of sessions, transactions and requests, unless the events show that none of them is running. */
function stuckMs(moment: Moment, baseline: Baseline): number {
  const { plan, history, hasSent, app } = moment;
  const waitMs = lateMs(moment, baseline);
  const isIdle = hasSent && app !== undefined && !app.isJoining && !app.hasOpenTransaction;
  const lacksOnlyCommit = isIdle && app.hasFetched && baseline.hasCommitted && !app.hasCommitted;
  if (lacksOnlyCommit && hasGoneOn(history, moment.outageEndMs)) return waitMs;
  return isIdle && plan.isReplay ? waitMs + QUIET.partial : Math.max(QUIET.stuck, waitMs + QUIET.unsure);
}

/** To stop at a bad record is no failure, so it is not worth a long wait. Infinity for other runs. */
function stopMs({ flags, plan, baseline, app }: Moment): number {
  if (baseline === undefined || app === undefined || flags.failOnStop) return Infinity;
  if (!hasBadInput(plan)) return Infinity;
  // Error handlers repeat a record for some seconds before they skip it.
  const retriesMs = Math.max(settledMs(baseline), QUIET.partial);
  if (!app.hasFetched || app.exitCode !== undefined) return retriesMs;
  return baseline.hasCommitted && !app.hasCommitted ? retriesMs + (baseline.commitMs ?? 0) : Infinity;
}

/** Whether the application has nothing left to do. */
function hasFinished(moment: Moment, app: Standing): boolean {
  const { nowMs, plan, baseline, history } = moment;
  // The consumer of a control may ask for the withheld record again and again.
  const unrestMs = plan.tampered === undefined ? history.unrestMs : -Infinity;
  const quietMs = nowMs - Math.max(history.progressMs, unrestMs, resumedMs(moment));
  if (quietMs < QUIET.complete || app.isDeploying || moment.hasUnreadResults) return false;
  if (baseline === undefined) return quietMs > calmQuietMs(moment, app);
  if (plan.tampered === undefined) return quietMs > faultQuietMs(moment, app, baseline);
  return quietMs > (app.hasFetched ? baseline.pauseMs + TIMER_MARGIN_MS : settledMs(baseline));
}

function waitsForLostResults(moment: Moment): boolean {
  const { baseline, app, history } = moment;
  if (baseline === undefined || app === undefined || !hasFinished(moment, app)) return false;
  const lacking = differences(baseline.expected, history).filter(({ missing }) => missing.length > 0);
  // The lines of `--results` are read only after the command.
  const ofKafka = lacking.filter(({ topic }) => topic.name !== RESULTS);
  return ofKafka.length > 0 && ofKafka.every(({ topic }) => baseline.second.application.writes.has(topic.name));
}

/** After this time, an application that has committed its input writes no further result. */
const settledMs = ({ pauseMs }: Baseline): number => Math.max(QUIET.committed, pauseMs + TIMER_MARGIN_MS);

/** After this time, a missing result counts as lost. */
function lateMs({ flags, plan }: Moment, baseline: Baseline): number {
  const { history, startMs } = baseline.second;
  // A restart also restarts the timers of the application. None is longer than the time until the last result of a calm run.
  const timerMs = baseline.pauseMs > TIMER_MARGIN_MS ? history.workMs - startMs + TIMER_MARGIN_MS : 0;
  const backoffsMs = plan.faults.map(({ backoffMs = 0 }) => backoffMs);
  return Math.max(settledMs(baseline), timerMs, plan.isReplay ? 0 : Math.max(flags.wait, ...backoffsMs));
}

function calmQuietMs({ flags, history, plan: { first }, needsResults }: Moment, app: Standing): number {
  const { hasCommitted, exitCode } = app;
  if (app.isJoining || app.hasOpenTransaction || !app.hasFetched) return QUIET.unsure;
  const { stored, lines, commits } = history;
  const { inputs, results } = amountsIn(history, app);
  if (first !== undefined) {
    const contents = [history, first.history].map((each) =>
      [...each.stored, ...each.lines].map(({ content }) => content),
    );
    if (results > 0 && haveSameItems(contents)) return QUIET.complete;
    const pauseMs = first.history.workMs - first.commandEndMs + TIMER_MARGIN_MS;
    const hasAsMany = first.history.stored.length === stored.length && first.history.lines.length === lines.length;
    if (results > 0 && hasAsMany) return Math.max(pauseMs, QUIET.calm);
  } else if (app.canCommit && !hasCommitted && (commits.length === 0 || standstillIn(history, app) !== undefined))
    return QUIET.commit;
  if (results === 0 && needsResults && stored.length > 0) return Math.max(flags.wait, QUIET.empty);
  if (results > 0 && results < inputs && !showsLastInput(history, app))
    return hasCommitted || !first?.application.hasCommitted ? QUIET.partial : QUIET.commit;
  const isDone = inputs > 0 ? hasCommitted : stored.length === 0 || exitCode === 0;
  return isDone ? QUIET.calm : QUIET.timers;
}

/** Infinity while the application still has work. */
function faultQuietMs(moment: Moment, app: Standing, baseline: Baseline): number {
  const { plan, history } = moment;
  const hasBadRecord = hasBadInput(plan);
  const { exitCode, hasCommitted } = app;
  const hasFetched = exitCode === undefined ? app.hasFetched : exitCode === 0 && baseline.second.application.hasExited;
  const isIdle = hasFetched && !app.isJoining;
  const lacksCommit = baseline.hasCommitted && !hasCommitted;
  const hasSkipped = history.jumps.length > 0;
  if (
    differences(baseline.expected, history).every(
      (each) => isRight(each) || (hasBadRecord && each.missing.length === 0),
    )
  ) {
    if (!isIdle) return QUIET.unsure;
    // The commit that a fault waits for can come after the last result.
    return moment.awaitsCommit && lacksCommit
      ? Math.max(QUIET.timers, (baseline.commitMs ?? 0) + TIMER_MARGIN_MS)
      : QUIET.complete;
  }
  // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
  if (!isIdle || app.hasOpenTransaction || (lacksCommit && !hasSkipped)) return Infinity;
  const hasOutage = plan.faults.some(({ kind }) => kind === 'outage');
  const isSure = (hasCommitted || hasSkipped) && !hasOutage && history.aborted.length === 0;
  return Math.max(lateMs(moment, baseline), isSure ? 0 : QUIET.unsure);
}
