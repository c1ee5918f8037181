/** `ottla hunt`: learns what a command writes, searches for faults under which it loses a record, shrinks them, and explains. */
import { counted, messageOf, printable, systemClock } from '../base/index.ts';
import { readFaults } from '../testing/index.ts';
import {
  ADDRESS_ADVICE,
  limitsOf,
  calmFailureOf,
  calmOf,
  comparedOf,
  comparesResults,
  OWN_BROKERS,
  OWN_BROKERS_ADVICE,
} from './calm.ts';
import { control } from './control.ts';
import { coverageOf, outageMs, SHARE_OF_SEARCH } from './coverage.ts';
import { RESULTS } from './ledger.ts';
import type { HuntOptions } from './options.ts';
import { watchOwnBrokers } from './own-brokers.ts';
import { plansFrom } from './plans.ts';
import { EXIT_CODES, inconclusive, junitOf, textOf, writeFile, type Result } from './result.ts';
import { checkHuntRule, endsApplication, type HuntRule } from './rules.ts';
import { shrink } from './shrinking.ts';
import { outputOf, tell } from './story.ts';
import type { Calm, Plan, Run } from './run.ts';
import { FIRST_START_MS, runTrial, Trial } from './trial.ts';
import { findingIn, judge, type Problem, type Verdict } from './verdict.ts';

export type { HuntFlags } from './options.ts';

const RUNS_OF_FILE = 5;
const GIVEN = 'the given faults';
/** When the hunt says that no client has come. */
const HINT_MS = 10_000;
/** What an application without a fetch gets for its start, besides twice the time until its last output. */
const START_MARGIN_MS = 3_000;
const CALM: Plan = { name: 'calm', rules: [] };

const now = (): number => systemClock.elapsed();

/** Resolves to the exit code. */
export async function hunt(options: HuntOptions): Promise<number> {
  const startMs = now();
  const save = (result: Result): void => {
    if (options.junit !== undefined) writeFile(options.junit, junitOf(result, (now() - startMs) / 1_000));
  };
  let result: Result;
  try {
    // The report of an earlier hunt must not stand for one that is killed.
    save(inconclusive('The hunt has not ended.'));
  } catch (error) {
    process.stderr.write(`ottla: cannot write ${options.junit}: ${messageOf(error)}\n`);
    return EXIT_CODES.inconclusive;
  }
  try {
    result = await new Hunt(options).run();
  } catch (error) {
    result = inconclusive(`The hunt failed: ${messageOf(error)}`);
  }
  await new Promise((written) => process.stdout.write(`\n${textOf(result)}\n`, written));
  save(result);
  return EXIT_CODES[result.outcome];
}

class Hunt {
  readonly #options: HuntOptions;
  readonly #startMs = now();
  readonly #endMs: number;
  /** Of the runs of the search. */
  readonly #tally = { runs: 0, runsMs: 0, compared: 0, duplicates: 0, uncompared: [] as string[] };
  /** The number of compared runs of each kind. */
  readonly #tried = new Map<string, number>();
  #learningMs = 0;
  readonly #usedRules = new Set<HuntRule>();

  constructor(options: HuntOptions) {
    this.#options = options;
    this.#endMs = this.#startMs + options.time;
  }

  async run(): Promise<Result> {
    const { faults, app, results, reset } = this.#options;
    const given: readonly HuntRule[] | undefined = faults === undefined ? undefined : readFaults(faults, checkHuntRule);
    if (app === undefined && given?.some(endsApplication))
      return inconclusive(`${faults} has a rule with kill or deploy, which needs --app.`);
    const calm = await this.#learn();
    if ('outcome' in calm) return calm;
    // The control only matters for a pass, so it comes last, unless it is likely to fail.
    const mayBeCountOrStale = results !== undefined && (reset === undefined || calm.second.ledger.lines.length === 1);
    const isDoubtful = app !== undefined && (!comparesResults(calm) || mayBeCountOrStale);
    let checked = isDoubtful ? await this.#control(calm) : undefined;
    if (checked !== undefined && 'outcome' in checked) return checked;
    this.#learningMs = now() - this.#startMs;
    const found = await this.#search(calm, given);
    if (found?.problem === undefined) {
      checked ??= this.#tally.compared === 0 ? [] : await this.#control(calm);
      return 'outcome' in checked ? checked : this.#summary(calm, given, checked);
    }
    if (given === undefined) return this.#explain(found, calm);
    return resultOf(found.problem, [...tell(found.problem, found.run, calm), '', `The faults are those of ${faults}.`]);
  }

  #say(text: string): void {
    process.stderr.write(
      `ottla: ${String(Math.round((now() - this.#startMs) / 1_000)).padStart(3)} s  ${printable(text)}\n`,
    );
  }

  async #learn(): Promise<Calm | Result> {
    const first = await this.#calmRun('calm run 1 of 2', CALM);
    if ('outcome' in first) return first;
    const { readyMs, printedMs } = first.application;
    // Nothing shows when a service without a consumer is ready, so the second run tries a short wait.
    const shortMs = Math.min(2 * printedMs + START_MARGIN_MS, FIRST_START_MS);
    let startWaitMs = this.#options.app !== undefined && readyMs === undefined ? shortMs : FIRST_START_MS;
    let second = await this.#calmRun('calm run 2 of 2', { ...CALM, first, startWaitMs });
    if (
      startWaitMs < FIRST_START_MS &&
      ('outcome' in second || second.ledger.stored.length < first.ledger.stored.length)
    ) {
      startWaitMs = FIRST_START_MS;
      second = await this.#calmRun('calm run 2 again, with more time for the start', { ...CALM, first });
    }
    if ('outcome' in second) return second;
    const calm = calmOf(first, second, startWaitMs);
    if (calm.expected.varying.includes(RESULTS))
      return inconclusive(
        `Nothing was compared, because --results printed ${counted(first.ledger.lines.length, 'line')} after one calm run, and ${second.ledger.lines.length} after the other.`,
        '--reset must empty the results before each run, and the same input must give the same number of lines.',
      );
    if (calm.expected.topics.length === 0) return inconclusive('Nothing can be compared.', ...limitsOf(calm));
    const { reads, callers } = second.application;
    if (this.#options.app !== undefined && reads.size + callers.length === 0)
      return inconclusive(
        'The application was not tested. It had no connection that reads or writes when a calm run ended.',
        ADDRESS_ADVICE,
      );
    for (const text of comparedOf(calm)) this.#say(`comparing ${text}`);
    for (const line of limitsOf(calm)) this.#say(line);
    return calm;
  }

  async #calmRun(label: string, plan: Plan): Promise<Run | Result> {
    this.#say(label);
    const trial = new Trial(this.#options, plan, undefined, this.#endMs);
    const hint = systemClock.after(HINT_MS, () => {
      const { awaited } = trial;
      if (plan.first !== undefined || awaited === undefined) return;
      const hasCommand = awaited === 'record';
      this.#say(`no client has ${hasCommand ? 'written a record' : 'asked for records'} yet. ${ADDRESS_ADVICE}`);
      if (hasCommand) this.#say(OWN_BROKERS_ADVICE);
    });
    let hasOwnBrokers = false;
    const onOwnBrokers = (): void => {
      hasOwnBrokers = true;
      hint.cancel();
      if (plan.first === undefined) this.#say(`${OWN_BROKERS}. ${OWN_BROKERS_ADVICE}`);
    };
    const run = await watchOwnBrokers((variables) => trial.run(variables), onOwnBrokers).finally(() => hint.cancel());
    const [failure, ...advice] = calmFailureOf(run, this.#options, hasOwnBrokers) ?? [];
    const output = [...outputOf('The command', run.commandLines), ...outputOf('The application', run.appLines)];
    if (failure !== undefined) return inconclusive(`Nothing was compared, because ${failure}.`, ...advice, ...output);
    const problem = findingIn(run, undefined);
    if (problem === undefined) return run;
    return resultOf(problem, [...tell(problem, run, calmOf(run, run, 0)), '', 'This needs no fault.']);
  }

  #control(calm: Calm): ReturnType<typeof control> {
    return control(this.#options, calm, this.#endMs, (text) => this.#say(text));
  }

  async #try(plan: Plan, calm: Calm, label: string): Promise<Verdict> {
    const verdict = judge(await runTrial(this.#options, plan, calm, this.#endMs), calm, this.#options);
    const { problem, uncompared, duplicates, run } = verdict;
    const clean = `nothing lost${duplicates > 0 ? `, ${counted(duplicates, 'duplicate')}` : ''}`;
    const outcome = problem?.headline ?? (uncompared === undefined ? clean : `not compared, because ${uncompared}`);
    this.#say(`${label}${plan === CALM ? '' : ` (${counted(run.rules.length, 'fault')})`}: ${outcome}`);
    return verdict;
  }

  /** A command that merely fails is reported only if no run shows what happens to a record. */
  async #search(calm: Calm, given: readonly HuntRule[] | undefined): Promise<Verdict | undefined> {
    const { seed, time, runs = given === undefined ? Infinity : RUNS_OF_FILE } = this.#options;
    const untilMs = given === undefined ? this.#startMs + time * SHARE_OF_SEARCH : this.#endMs;
    const plans = plansFrom(seed, calm);
    const tally = this.#tally;
    let failure: Verdict | undefined;
    for (let number = 1; number <= runs && now() < untilMs;) {
      const plan = given === undefined ? plans.next().value : { name: GIVEN, kind: GIVEN, rules: given };
      if (given === undefined && outageMs(plan) > 0 && now() + outageMs(plan) > untilMs) continue;
      const startMs = now();
      const verdict = await this.#try(plan, calm, `run ${number++}, ${plan.name}`);
      tally.runs++;
      tally.runsMs += Math.max(now() - startMs - outageMs(plan), calm.second.durationMs);
      const { problem, uncompared, duplicates, run } = verdict;
      if (problem !== undefined && (problem.kind !== 'failure' || given !== undefined)) return verdict;
      if (problem !== undefined) failure ??= verdict;
      for (const rule of run.rules) if (given !== undefined) this.#usedRules.add(rule);
      const isEmpty = run.rules.length === 0;
      const reason =
        uncompared ?? (isEmpty && given === undefined ? 'the requests that it aims at did not come' : undefined);
      if (reason !== undefined) tally.uncompared.push(`${plan.name}: ${reason}`);
      const counts = Number(reason === undefined && !isEmpty);
      tally.compared += counts;
      if (run.ending !== 'late') this.#tried.set(plan.kind, (this.#tried.get(plan.kind) ?? 0) + counts);
      tally.duplicates += duplicates;
    }
    return failure;
  }

  async #explain(found: Verdict, calm: Calm): Promise<Result> {
    const { save, replay } = this.#options;
    const hasTimeFor = (runs: number, { run }: Verdict): boolean => now() + runs * run.durationMs < this.#endMs;
    const again = await this.#try(CALM, calm, 'calm run for comparison');
    if (again.problem?.kind === found.problem?.kind || found.run.rules.length === 0)
      return inconclusive(
        `The results vary without any fault: ${(again.problem ?? found.problem)?.headline}.`,
        'A hunt needs the same number of results in each calm run, and a command that passes each time.',
        ...outputOf('The command', again.run.commandLines),
      );
    const run = async (rules: readonly HuntRule[]): Promise<Verdict | undefined> => {
      const verdict = await this.#try({ name: 'replay', rules }, calm, `replay of ${counted(rules.length, 'rule')}`);
      return verdict.run.ending === 'late' ? undefined : verdict;
    };
    const { verdict, rules, isSmallest, runs, failures } = await shrink(found, { run, hasTimeFor });
    const problem = verdict.problem as Problem;
    const json = `[\n${rules.map((rule) => `  ${JSON.stringify(rule)}`).join(',\n')}\n]\n`;
    const replays =
      runs === 0
        ? 'No time was left to replay them.'
        : `They reproduce it in ${failures} of ${counted(runs, 'replay')}.`;
    const all = found.run.rules.length;
    const needed = rules.length === all ? `${all}` : `${rules.length} of the ${all}`;
    const lines = [
      ...tell(problem, verdict.run, calm),
      '',
      `Faults: ${needed} in the run with ${found.run.plan.name}. ${replays}`,
      ...(isSmallest ? [] : ['Fewer may be enough; a longer --time would tell.']),
    ];
    try {
      writeFile(save, json);
      return resultOf(problem, [...lines, `They are saved in ${save}. As a regression test:`, `  ${replay}`]);
    } catch (error) {
      return resultOf(problem, [...lines, `${save} cannot be written: ${messageOf(error)}`, ...json.split('\n')]);
    }
  }

  #summary(calm: Calm, given: readonly HuntRule[] | undefined, controlLines: readonly string[]): Result {
    const { runs, runsMs, compared, duplicates, uncompared } = this.#tally;
    const unused = (given ?? []).filter((rule) => !this.#usedRules.has(rule));
    const effort = { learningMs: this.#learningMs, runMs: runs === 0 ? calm.second.durationMs : runsMs / runs };
    const lines = [
      ...controlLines,
      ...limitsOf(calm),
      ...(given === undefined
        ? coverageOf(this.#tried, calm, this.#options, effort)
        : [`Tried: only the faults of ${this.#options.faults}. Leave out --faults to search for others.`]),
      ...uncompared.map((text) => `Not compared: ${text}.`),
      ...unused.map((rule) => `This rule has changed no request: ${JSON.stringify(rule)}`),
    ];
    if (duplicates > 0)
      lines.push(`The runs had ${counted(duplicates, 'duplicate')}; --fail-on-duplicates explains one.`);
    if (compared === 0) return inconclusive('No run with a fault was compared.', ...lines);
    const sent = calm.second.input.reduce((sum, [, records]) => sum + records.length, 0);
    const subjects = [...comparedOf(calm), ...(this.#options.words.length > 0 ? ['the exit code of the command'] : [])];
    return {
      outcome: 'clean',
      headline: `Compared${sent > 0 ? `, for ${counted(sent, 'record')} of input` : ''}: ${subjects.join('; ')}.`,
      lines: [`No record was lost in ${counted(compared, 'run')} with faults.`, ...lines],
    };
  }
}

function resultOf({ headline }: Problem, lines: readonly string[]): Result {
  return { outcome: 'found', headline: `FOUND: ${headline}.`, lines };
}
