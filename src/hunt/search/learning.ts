/** The calm runs at the start of a hunt. */
import { counted, systemClock } from '../../base/index.ts';
import {
  ADDRESS_ADVICE,
  calmFailureOf,
  baselineOf,
  comparedOf,
  limitsOf,
  OWN_BROKERS,
  OWN_BROKERS_ADVICE,
} from '../results/baseline.ts';
import { RESULTS } from '../history/history.ts';
import type { Session } from '../results/options.ts';
import { PARTITIONS } from '../service/input-order.ts';
import { watchOwnBrokers } from '../service/own-brokers.ts';
import { QUIET } from '../service/pauses.ts';
import { found, inconclusive, type Result } from '../report/result.ts';
import type { Baseline, Plan, Run } from '../results/run.ts';
import { describeProblem } from '../report/finding.ts';
import { hasSeveralPartitions, mayVary } from '../results/totals.ts';
import { FIRST_START_MS, Trial } from './trial.ts';
import { findingIn } from '../results/verdict.ts';
import { evidenceOf } from '../results/wording.ts';

/** When the hunt says that no client has come. */
const HINT_MS = 10_000;
/** What an application without a fetch gets for its start, besides twice the time until its last output. */
const START_MARGIN_MS = 3_000;
const CALM: Plan = { name: 'calm', faults: [] };

/** Most clients commit when they close. Then the timer of their commits is probably longer than the run has waited. */
function commitsOnlyAtStop({ input, history, startMs, durationMs }: Run): boolean {
  const endMs = startMs + durationMs;
  const firstCommitMs = history.commits[0]?.request.arrivedMs ?? -Infinity;
  return input.length > 0 && firstCommitMs > endMs && endMs - history.workMs < QUIET.commit;
}

/**
 * Resolves to the result of the hunt if the calm runs leave nothing to search for. A second run shows which values vary. If none
 * looks as if it could, that run waits until a run with faults differs from the first.
 */
export async function learn(session: Session): Promise<Baseline | Result> {
  const { words, results, reset } = session.options;
  let first = await calmRun(session, 'calm run', CALM);
  if (!('outcome' in first) && commitsOnlyAtStop(first))
    first = await calmRun(session, 'calm run again, because the application committed only when it was stopped', {
      ...CALM,
      commitsSeldom: true,
    });
  if ('outcome' in first) return first;
  const isRepeatable = words.length === 0 && (results === undefined || reset !== undefined);
  if (!isRepeatable || mayVary(first.history, first.application)) return learnAgain(session, first);
  return announced(session, baselineOf(first, first, FIRST_START_MS));
}

/** @param known an earlier baseline, whose lines are not said again */
export async function learnAgain(session: Session, first: Run, known?: Baseline): Promise<Baseline | Result> {
  const { options } = session;
  const { readyMs, printedMs } = first.application;
  // Nothing shows when a service without a consumer is ready, so the second run tries a short wait.
  const shortMs = Math.min(2 * printedMs + START_MARGIN_MS, FIRST_START_MS);
  let startWaitMs = options.app !== undefined && readyMs === undefined ? shortMs : FIRST_START_MS;
  let second = await calmRun(session, 'second calm run', { ...CALM, first, startWaitMs });
  if (
    startWaitMs < FIRST_START_MS &&
    ('outcome' in second || second.history.stored.length < first.history.stored.length)
  ) {
    startWaitMs = FIRST_START_MS;
    second = await calmRun(session, 'second calm run again, with more time for the start', { ...CALM, first });
  }
  if ('outcome' in second) return second;
  return announced(session, baselineOf(first, second, startWaitMs, known), known);
}

function announced({ options, say }: Session, baseline: Baseline, known?: Baseline): Baseline | Result {
  const { first, second } = baseline;
  if (baseline.expected.varying.includes(RESULTS))
    return inconclusive(
      `Nothing was compared, because --results printed ${counted(first.history.lines.length, 'line')} after one calm run, and ${second.history.lines.length} after the other.`,
      '--reset must empty the results before each run, and the same input must give the same number of lines.',
    );
  if (baseline.expected.topics.length === 0) return inconclusive('Nothing can be compared.', ...limitsOf(baseline));
  const { reads, callers } = second.application;
  if (options.app !== undefined && reads.size + callers.length === 0)
    return inconclusive(
      'The application was not tested. It had no connection that reads or writes when a calm run ended.',
      ADDRESS_ADVICE,
    );
  const linesOf = (each: Baseline): string[] => [
    ...comparedOf(each).map((text) => `comparing ${text}`),
    ...limitsOf(each),
  ];
  const said = known === undefined ? [] : linesOf(known);
  for (const line of linesOf(baseline)) if (!said.includes(line)) say(line);
  return baseline;
}

async function calmRun({ options, endMs, say }: Session, label: string, plan: Plan): Promise<Run | Result> {
  say(label);
  const trial = new Trial(options, plan, undefined, () => endMs);
  trial.onCommitWait = (limitMs) =>
    say(`the application has not committed all its input. The hunt waits up to ${limitMs / 1_000} s for a commit`);
  const hint = systemClock.after(HINT_MS, () => {
    const { awaited } = trial;
    if (plan.first !== undefined || awaited === undefined) return;
    const hasCommand = awaited === 'record';
    say(`no client has ${hasCommand ? 'written a record' : 'asked for records'} yet. ${ADDRESS_ADVICE}`);
    if (hasCommand) say(OWN_BROKERS_ADVICE);
  });
  let hasOwnBrokers = false;
  const onOwnBrokers = (): void => {
    hasOwnBrokers = true;
    hint.cancel();
    if (plan.first === undefined) say(`${OWN_BROKERS}. ${OWN_BROKERS_ADVICE}`);
  };
  const run = await watchOwnBrokers((variables) => trial.run(variables), onOwnBrokers).finally(() => hint.cancel());
  const [failure, ...advice] = calmFailureOf(run, options, hasOwnBrokers) ?? [];
  if (failure !== undefined && run.input.length > 0 && hasSeveralPartitions(run.history, run.application))
    advice.push(`The input is in several partitions. If the application needs one, add --config ${PARTITIONS}=1.`);
  if (failure !== undefined)
    return inconclusive(`Nothing was compared, because ${failure}.`, ...advice, ...evidenceOf(run));
  const problem = findingIn(run, undefined);
  if (problem === undefined) return run;
  return found(problem.headline, [
    ...describeProblem(problem, run, baselineOf(run, run, 0)),
    '',
    'This needs no fault. To repeat it:',
    `  ${options.commandLine()}`,
  ]);
}
