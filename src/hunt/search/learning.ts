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
import type { HuntOptions, Session } from '../results/options.ts';
import { PARTITIONS } from '../service/input-order.ts';
import { watchOwnBrokers } from '../service/own-brokers.ts';
import { QUIET } from '../service/pauses.ts';
import { found, inconclusive, type Result } from '../report/result.ts';
import type { Baseline, Plan, Run } from '../results/run.ts';
import { describeProblem } from '../report/finding.ts';
import { amountsIn } from '../results/standstill.ts';
import { hasSeveralPartitions, mayVary } from '../results/totals.ts';
import { FIRST_START_MS, runTrial, Trial } from './trial.ts';
import { findingIn, judge } from '../results/verdict.ts';
import { evidenceOf } from '../results/wording.ts';

/** When the hunt says that no client has come. */
const HINT_MS = 10_000;
/** What an application without a fetch gets for its start, besides twice the time until its last output. */
const START_MARGIN_MS = 3_000;
const CALM: Plan = { name: 'calm', faults: [] };

const isSpread = ({ input, history, application }: Run, { config }: HuntOptions): boolean =>
  input.length > 0 && config?.get(PARTITIONS) !== '1' && hasSeveralPartitions(history, application);

const skipsInput = (run: Run, { config }: HuntOptions): boolean =>
  run.skipsPartition && config?.get(PARTITIONS) !== '1';

/** Most clients commit when they close. Then the timer of their commits is probably longer than the run has waited. */
function commitsOnlyAtStop({ input, history, startMs, durationMs }: Run): boolean {
  const endMs = startMs + durationMs;
  const firstCommitMs = history.commits[0]?.request.arrivedMs ?? -Infinity;
  return input.length > 0 && firstCommitMs > endMs && endMs - history.workMs < QUIET.commit;
}

/**
 * Resolves to the result of the hunt if the calm runs leave nothing to search for. A second calm run shows which values vary. If no value
 * looks variable, that run is postponed until a run with faults differs from the first. A service that is written for one partition would
 * raise false alarms on several, because each fault changes the order in which it reads them.
 */
export async function learn(session: Session): Promise<Baseline | Result | { needsOnePartition: string }> {
  const { options, endMs, say } = session;
  const { words, results, reset } = options;
  let first = await calmRun(session, 'calm run', CALM);
  if (!('outcome' in first) && commitsOnlyAtStop(first))
    first = await calmRun(session, 'calm run again, because the application committed only when it was stopped', {
      ...CALM,
      commitsSeldom: true,
    });
  if ('outcome' in first) return first;
  const { history, application } = first;
  if (skipsInput(first, options)) return { needsOnePartition: 'the application does not read all partitions' };
  const amounts = amountsIn(history, application);
  const hasOwnWords = mayVary(history, application);
  let reordered: Run | undefined;
  // If each record has a result that consists only of that record's words, the order cannot matter.
  if (isSpread(first, options) && (hasOwnWords || amounts.results < amounts.inputs)) {
    say('calm run with the partitions in another order');
    reordered = await runTrial(options, { ...CALM, first, inputOrder: 'by partition' }, undefined, () => endMs);
  }
  const differs = (baseline: Baseline): boolean =>
    reordered !== undefined && judge(reordered, baseline, options).problem !== undefined;
  const ofFirst = baselineOf(first, first, FIRST_START_MS);
  const isRepeatable = words.length === 0 && (results === undefined || reset !== undefined);
  if (isRepeatable && !(reordered ? differs(ofFirst) : hasOwnWords)) return announced(session, ofFirst);
  const baseline = await learnAgain(session, first);
  if ('outcome' in baseline || !differs(baseline)) return baseline;
  return { needsOnePartition: 'the results depend on the order of records in different partitions' };
}

/** @param known an earlier baseline, whose lines are not printed again */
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
  if (plan.first === undefined && skipsInput(run, options)) return run;
  const [failure, ...advice] = calmFailureOf(run, options, hasOwnBrokers) ?? [];
  if (failure !== undefined && isSpread(run, options))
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
