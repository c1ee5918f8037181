/** Decides when a run is over. The same rule holds in the search and in its replays. */
import { haveSameItems } from '../history/columns.ts';
import { differences, isRight } from './comparing.ts';
import { JOINS, RESULTS, type Application, type History } from '../history/history.ts';
import type { HuntFlags } from './options.ts';
import { QUIET } from '../service/pauses.ts';
import type { Baseline, Ending, Plan } from './run.ts';
import { amountsIn, hasGoneOn, progressMsOf, standstillIn } from './standstill.ts';
import { showsLastInput } from './totals.ts';

/** How much later than in the calm runs a timer of the application may fire. */
const TIMER_MARGIN_MS = 2_000;

/** What the application has done with the topics that it reads. */
export interface AppState extends Pick<Application, 'reads' | 'writes' | 'hasFetched' | 'hasCommitted'> {
  /** Undefined while it runs. */
  readonly exitCode: number | undefined;
  readonly isDeploying: boolean;
  readonly isJoining: boolean;
  /** When the running instance was last a member of its group. Infinity if it has not been one. */
  readonly memberMs: number;
  /** Whether it is in a group, and reads `--input`, so that its first commit sets the pace of that input. */
  readonly canCommit: boolean;
  readonly hasOpenTransaction: boolean;
}

/** A run at one moment. */
export interface RunState {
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
  readonly app: AppState | undefined;
}

const resumedMs = ({ launchedMs, outageEndMs }: RunState): number => Math.max(launchedMs, outageEndMs);

export const hasBadInput = ({ faults }: Pick<Plan, 'faults'>): boolean => faults.some(({ isBadInput }) => isBadInput);

/** The time since the last progress, start or outage. */
const idleMsOf = (state: RunState): number => state.nowMs - Math.max(resumedMs(state), progressMsOf(state.history));

/** Whether a run takes much longer than a calm one. */
export const isOverdue = (state: RunState): boolean =>
  state.baseline !== undefined &&
  state.app?.isDeploying !== true &&
  state.nowMs - resumedMs(state) > 2 * state.baseline.second.durationMs + QUIET.committed;

/** Whether a calm run would have all its results by now. */
export function areResultsDue(state: RunState): boolean {
  const { baseline, hasSent, app } = state;
  if (baseline === undefined || app === undefined || app.isDeploying || state.hasUnreadResults) return false;
  const startMs = app.hasFetched ? 0 : (baseline.second.application.readyMs ?? 0);
  return (hasSent || isOverdue(state)) && idleMsOf(state) > startMs + baseline.pauseMs + TIMER_MARGIN_MS;
}

/** Undefined while the run goes on. */
export function endingOf(state: RunState): Ending | undefined {
  const { nowMs, untilMs, flags, plan, baseline, hasSent, app } = state;
  if (hasSent && (app === undefined || hasFinished(state, app))) return 'ended';
  if (nowMs >= untilMs) return 'out of time';
  const idleMs = idleMsOf(state);
  if (hasSent && idleMs > stopMs(state)) return 'stuck';
  if (baseline === undefined) return hasSent && idleMs > 2 * Math.max(QUIET.stuck, flags.wait) ? 'ended' : undefined;
  if (!isOverdue(state)) return undefined;
  if (idleMs > (plan.tampered === undefined ? stuckMs(state, baseline) : settledMs(baseline))) return 'stuck';
  if (hasLeftGroup(state, baseline)) return 'stuck';
  return waitsForLostResults(state) ? 'waiting' : undefined;
}

/** A standstill must outlast the timeouts of sessions, transactions and requests, unless the events show that none of them is running. */
function stuckMs(state: RunState, baseline: Baseline): number {
  const { history, hasSent, app } = state;
  const waitMs = lateMs(state, baseline);
  const isIdle = hasSent && app !== undefined && !app.isJoining && !app.hasOpenTransaction;
  const lacksOnlyCommit = isIdle && app.hasFetched && baseline.hasCommitted && !app.hasCommitted;
  if (lacksOnlyCommit && hasGoneOn(history, state.outageEndMs)) return waitMs;
  return Math.max(QUIET.stuck, waitMs + QUIET.unsure);
}

/**
 * Whether a running instance has stayed out of its group for as long as a result may be late. A member with a closed connection is out
 * at once. A silent one with an open connection keeps its session, because a handler that blocks looks the same.
 */
function hasLeftGroup(state: RunState, baseline: Baseline): boolean {
  const { nowMs, plan, hasSent, app } = state;
  const { hasFetched, callers } = baseline.second.application;
  // Some applications close their consumer between two batches. In others, only the test has a group.
  if (!hasSent || app === undefined || !hasFetched || !callers.some(({ api }) => JOINS.has(api))) return false;
  // The pauses of a client between its attempts to connect can grow as long as an outage.
  const outagesMs = plan.faults.map(({ durationMs = 0 }) => durationMs);
  const waitMs = Math.max(lateMs(state, baseline), QUIET.unsure, ...outagesMs);
  return Math.min(nowMs - app.memberMs, idleMsOf(state)) > waitMs;
}

/** Stopping at a bad record is not a failure, so such a run gets only a short wait. Infinity for other runs. */
function stopMs({ flags, plan, baseline, app }: RunState): number {
  if (baseline === undefined || app === undefined || flags.failOnStop) return Infinity;
  if (!hasBadInput(plan)) return Infinity;
  // Error handlers repeat a record for some seconds before they skip it.
  const retriesMs = Math.max(settledMs(baseline), QUIET.partial);
  if (!app.hasFetched || app.exitCode !== undefined) return retriesMs;
  return baseline.hasCommitted && !app.hasCommitted ? retriesMs + (baseline.commitMs ?? 0) : Infinity;
}

/** Whether the application has nothing left to do. */
function hasFinished(state: RunState, app: AppState): boolean {
  const { nowMs, plan, baseline, history } = state;
  // The consumer of a control may ask for the withheld record again and again.
  const busyMs = plan.tampered === undefined ? history.busyMs : -Infinity;
  const quietMs = nowMs - Math.max(history.progressMs, busyMs, resumedMs(state));
  if (quietMs < QUIET.complete || app.isDeploying || state.hasUnreadResults) return false;
  if (baseline === undefined) return quietMs > calmQuietMs(state, app);
  if (plan.tampered === undefined) return quietMs > faultQuietMs(state, app, baseline);
  return quietMs > (app.hasFetched ? baseline.pauseMs + TIMER_MARGIN_MS : settledMs(baseline));
}

function waitsForLostResults(state: RunState): boolean {
  const { baseline, app, history } = state;
  if (baseline === undefined || app === undefined || !hasFinished(state, app)) return false;
  const lacking = differences(baseline.expected, history).filter(({ missing }) => missing.length > 0);
  // The lines of `--results` are read only after the command.
  const ofKafka = lacking.filter(({ topic }) => topic.name !== RESULTS);
  return ofKafka.length > 0 && ofKafka.every(({ topic }) => baseline.second.application.writes.has(topic.name));
}

/** After this time, an application that has committed its input writes no further result. */
const settledMs = ({ pauseMs }: Baseline): number => Math.max(QUIET.committed, pauseMs + TIMER_MARGIN_MS);

/** After this time, a missing result counts as lost. */
function lateMs({ flags, plan }: RunState, baseline: Baseline): number {
  const { history, startMs } = baseline.second;
  // A restart also restarts the timers of the application. None is longer than the time until the last result of a calm run.
  const timerMs = baseline.pauseMs > TIMER_MARGIN_MS ? history.workMs - startMs + TIMER_MARGIN_MS : 0;
  const backoffsMs = plan.faults.map(({ backoffMs = 0 }) => backoffMs);
  return Math.max(settledMs(baseline), timerMs, flags.wait, ...backoffsMs);
}

/** Whether some input may still lack its result. */
function mayLackResults(history: History, app: AppState): boolean {
  const { inputs, results } = amountsIn(history, app);
  return results < inputs && !showsLastInput(history, app);
}

/** How long the first calm run waits for a commit, whose time the faults need. Undefined if it waits for none. */
export function commitWaitMs({ flags, plan, baseline, history, app }: RunState): number | undefined {
  if (baseline !== undefined || plan.first !== undefined || !app?.canCommit || app.hasCommitted) return undefined;
  if (history.commits.length > 0) return standstillIn(history, app) && QUIET.commit;
  // Some applications never commit. Others write their last results only with a commit.
  return Math.max(flags.wait, plan.commitsSeldom || mayLackResults(history, app) ? QUIET.commit : QUIET.partial);
}

function calmQuietMs(state: RunState, app: AppState): number {
  const { flags, history, needsResults } = state;
  const { first } = state.plan;
  const { hasCommitted, exitCode } = app;
  if (app.isJoining || app.hasOpenTransaction || !app.hasFetched) return QUIET.unsure;
  const { stored, lines } = history;
  const { inputs, results } = amountsIn(history, app);
  if (first !== undefined) {
    const contents = [history, first.history].map((each) =>
      [...each.stored, ...each.lines].map(({ content }) => content),
    );
    if (results > 0 && haveSameItems(contents)) return QUIET.complete;
    const pauseMs = first.history.workMs - first.commandEndMs + TIMER_MARGIN_MS;
    const hasAsMany = first.history.stored.length === stored.length && first.history.lines.length === lines.length;
    if (results > 0 && hasAsMany) return Math.max(pauseMs, QUIET.calm);
  }
  const forCommitMs = commitWaitMs(state);
  if (forCommitMs !== undefined) return forCommitMs;
  if (results === 0 && needsResults && stored.length > 0) return Math.max(flags.wait, QUIET.empty);
  if (results > 0 && mayLackResults(history, app))
    return hasCommitted || !first?.application.hasCommitted ? QUIET.partial : QUIET.commit;
  const isDone = inputs > 0 ? hasCommitted : stored.length === 0 || exitCode === 0;
  return isDone ? QUIET.calm : QUIET.timers;
}

/** Infinity while the application still has work. */
function faultQuietMs(state: RunState, app: AppState, baseline: Baseline): number {
  const { plan, history } = state;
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
    return state.awaitsCommit && lacksCommit
      ? Math.max(QUIET.timers, (baseline.commitMs ?? 0) + TIMER_MARGIN_MS)
      : QUIET.complete;
  }
  // Input that is fetched but not committed may wait behind a blocked call, and a restart would read it again.
  if (!isIdle || app.hasOpenTransaction || (lacksCommit && !hasSkipped)) return Infinity;
  const hasOutage = plan.faults.some(({ kind }) => kind === 'outage');
  const isSure = (hasCommitted || hasSkipped) && !hasOutage && history.aborted.length === 0;
  return Math.max(lateMs(state, baseline), isSure ? 0 : QUIET.unsure);
}
