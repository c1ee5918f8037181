/** `ottla hunt`: learns what a command writes, searches for faults under which it loses a record, shrinks them, and explains. */
import { counted, messageOf, printable, systemClock } from '../base/index.ts';
import { readFaults } from '../testing/index.ts';
import { calmOf, comparedOf, comparesResults, limitsOf } from './results/baseline.ts';
import { control } from './search/control.ts';
import { coverageOf, fitsInto, idleMs, SHARE_OF_SEARCH } from './search/coverage.ts';
import { learn } from './search/learning.ts';
import type { HuntOptions, Session } from './results/options.ts';
import { plansFrom } from './search/plans.ts';
import { EXIT_CODES, found, inconclusive, junitOf, textOf, writeFile, type Result } from './report/result.ts';
import { checkHuntRule, endsApplication, type HuntRule } from './faults/rules.ts';
import type { Calm, Plan, Run } from './results/run.ts';
import { shrink } from './search/shrinking.ts';
import { tell } from './report/timeline.ts';
import { runTrial } from './search/trial.ts';
import { isOfValues, judge, type Problem, type Verdict } from './results/verdict.ts';
import { outputOf } from './results/wording.ts';

export { dependencyOf } from './service/dependencies.ts';
export type { HuntFlags } from './results/options.ts';

const RUNS_OF_FILE = 5;
const GIVEN = 'the given faults';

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
    result = await huntWith(options, startMs);
  } catch (error) {
    result = inconclusive(`The hunt failed: ${messageOf(error)}`);
  }
  await new Promise((written) => process.stdout.write(`\n${textOf(result)}\n`, written));
  save(result);
  return EXIT_CODES[result.outcome];
}

async function huntWith(options: HuntOptions, startMs: number): Promise<Result> {
  const { faults, app, dependencies } = options;
  const given: readonly HuntRule[] | undefined = faults === undefined ? undefined : readFaults(faults, checkHuntRule);
  if (app === undefined && given?.some(endsApplication))
    return inconclusive(`${faults} has a rule that kills, replaces or freezes the service, which needs --app.`);
  const unknown = given?.find((rule) => rule.dependency && !dependencies.some(({ name }) => name === rule.dependency));
  if (unknown !== undefined)
    return inconclusive(`${faults} has a rule for the dependency ${unknown.dependency}, which no --dependency names.`);
  const say = (text: string): void => {
    const seconds = String(Math.round((now() - startMs) / 1_000));
    process.stderr.write(`ottla: ${seconds.padStart(3)} s  ${printable(text)}\n`);
  };
  const session = { options, endMs: startMs + options.time, say };
  const calm = await learn(session);
  return 'outcome' in calm ? calm : new Hunt(session, calm, given).run();
}

const survivalOf = ({ events }: Run): Result =>
  inconclusive(
    'The hunt cannot judge, because the service has outlived the end of --app: its connections to the brokers stayed open.',
    ...events.map(({ text }) => `  ${text}`),
    'That service may still run, so stop it. A launcher such as docker run or a build daemon does not pass SIGKILL on.',
    "Let --app start the process itself, as in --app 'java -jar service.jar'.",
    "Or name a command that kills it: --app 'docker run --rm --name service …' --kill 'docker kill service'",
  );

class Hunt {
  readonly #session: Session;
  readonly #options: HuntOptions;
  readonly #given: readonly HuntRule[] | undefined;
  /** A further calm run can show that a value varies. */
  #calm: Calm;
  /** Of the runs of the search. */
  readonly #tally = { runs: 0, runsMs: 0, compared: 0, duplicates: 0, uncompared: [] as string[] };
  /** By the kind of fault. */
  readonly #notes = new Map<string, string>();
  /** The number of compared runs of each kind. */
  readonly #tried = new Map<string, number>();
  #learningMs = 0;
  readonly #usedRules = new Set<HuntRule>();

  constructor(session: Session, calm: Calm, given: readonly HuntRule[] | undefined) {
    this.#session = session;
    this.#options = session.options;
    this.#calm = calm;
    this.#given = given;
  }

  get #startMs(): number {
    return this.#session.endMs - this.#options.time;
  }

  async run(): Promise<Result> {
    const { faults, app, results, reset } = this.#options;
    // The control only matters for a pass, so it comes last, unless it is likely to fail.
    const isDoubtful =
      app !== undefined && (!comparesResults(this.#calm) || (results !== undefined && reset === undefined));
    let checked = isDoubtful ? await control(this.#session, this.#calm) : undefined;
    if (checked !== undefined && 'outcome' in checked) return checked;
    this.#learningMs = now() - this.#startMs;
    const verdict = await this.#search();
    if (verdict !== undefined && 'outcome' in verdict) return verdict;
    if (verdict?.problem === undefined) {
      if (checked === undefined || this.#calm.later.length > 0)
        checked = this.#tally.compared === 0 ? [] : await control(this.#session, this.#calm);
      return 'outcome' in checked ? checked : this.#summary(checked);
    }
    if (this.#given === undefined) return this.#explain(verdict);
    const { problem, run } = verdict;
    return found(problem.headline, [...tell(problem, run, this.#calm), '', `The faults are those of ${faults}.`]);
  }

  async #try(plan: Plan, label: string): Promise<Verdict> {
    const run = await runTrial(this.#options, plan, this.#calm, this.#session.endMs);
    const verdict = judge(run, this.#calm, this.#options);
    const { problem, uncompared, note, duplicates } = verdict;
    const clean = note ?? `nothing lost${duplicates > 0 ? `, ${counted(duplicates, 'duplicate')}` : ''}`;
    const outcome = problem?.headline ?? (uncompared === undefined ? clean : `not compared, because ${uncompared}`);
    this.#session.say(`${label}${plan.pacedFor ? '' : ` (${counted(run.rules.length, 'fault')})`}: ${outcome}`);
    return verdict;
  }

  /** A command that merely fails is reported only if no run shows what happens to a record. */
  async #search(): Promise<Verdict | Result | undefined> {
    const given = this.#given;
    const { seed, time, runs = given === undefined ? Infinity : RUNS_OF_FILE } = this.#options;
    const untilMs = given === undefined ? this.#startMs + time * SHARE_OF_SEARCH : this.#session.endMs;
    const plans = plansFrom(seed, this.#calm);
    let failure: Verdict | undefined;
    for (let number = 1; number <= runs && now() < untilMs;) {
      const plan = given === undefined ? plans.next().value : { name: GIVEN, kind: GIVEN, rules: given };
      if (given === undefined && !fitsInto(this.#session.endMs - now(), plan, this.#calm, this.#options)) continue;
      const startMs = now();
      const first = await this.#try(plan, `run ${number++}, ${plan.name}`);
      if (first.run.ending === 'survived') return survivalOf(first.run);
      this.#tally.runs++;
      this.#tally.runsMs += Math.max(now() - startMs - idleMs(plan, this.#calm), this.#calm.second.durationMs);
      const kind = first.problem?.kind;
      const needsCheck = given === undefined ? kind !== undefined && kind !== 'failure' : kind === 'changed';
      const verdict = needsCheck ? await this.#check(first) : first;
      if ('outcome' in verdict || (verdict.problem && (verdict.problem.kind !== 'failure' || given))) return verdict;
      if (verdict.problem !== undefined) failure ??= verdict;
      this.#count(verdict, plan.kind);
    }
    return failure && this.#check(failure);
  }

  #count({ uncompared, note, duplicates, run }: Verdict, kind: string): void {
    const tally = this.#tally;
    for (const rule of run.rules) if (this.#given !== undefined) this.#usedRules.add(rule);
    const isEmpty = run.rules.length === 0;
    const reason = uncompared ?? (isEmpty && !this.#given ? 'the requests that it aims at did not come' : undefined);
    if (reason !== undefined) tally.uncompared.push(`${run.plan.name}: ${reason}`);
    if (note !== undefined) this.#notes.set(kind, `In the run with ${run.plan.name}, ${note}.`);
    const counts = Number(reason === undefined && !isEmpty);
    tally.compared += counts;
    if (run.ending !== 'late') this.#tried.set(kind, (this.#tried.get(kind) ?? 0) + counts);
    tally.duplicates += duplicates;
  }

  /** Runs without faults once more. If a value differs there too, as a time of day can, it is no longer compared. */
  async #check(verdict: Verdict): Promise<Verdict | Result> {
    const { run, problem } = verdict;
    const plan = { name: 'calm', rules: [], pacedFor: run.rules };
    const again = await this.#try(plan, 'calm run for comparison');
    if (isOfValues(again.problem) && isOfValues(problem)) {
      const { first, second, startWaitMs, later, expected } = this.#calm;
      const calm = calmOf(first, second, startWaitMs, [...later, again.run]);
      if (calm.expected.topics.length === expected.topics.length) {
        this.#calm = calm;
        for (const text of comparedOf(calm)) this.#session.say(`now comparing ${text}`);
        return judge(run, calm, this.#options);
      }
    } else if (again.problem?.kind !== problem?.kind && run.rules.length > 0) return verdict;
    return inconclusive(
      `The results vary without any fault: ${(again.problem ?? problem)?.headline}.`,
      'A hunt needs the same number of results in each calm run, and a command that passes each time.',
      ...outputOf('The command', again.run.commandLines),
    );
  }

  async #explain(first: Verdict): Promise<Result> {
    const { save, replay, wait } = this.#options;
    const hasTimeFor = (runs: number, { run }: Verdict): boolean => {
      const waitedMs = run.plan.isReplay || run.ending !== 'ended' ? 0 : Math.min(wait, run.durationMs / 2);
      return now() + runs * (run.durationMs - waitedMs) < this.#session.endMs;
    };
    const run = async (rules: readonly HuntRule[]): Promise<Verdict | undefined> => {
      const verdict = await this.#try(
        { name: 'replay', rules, isReplay: true },
        `replay of ${counted(rules.length, 'rule')}`,
      );
      return verdict.run.ending === 'late' ? undefined : verdict;
    };
    const { verdict, rules, isSmallest, runs, failures } = await shrink(first, { run, hasTimeFor });
    const problem = verdict.problem as Problem;
    const json = `[\n${rules.map((rule) => `  ${JSON.stringify(rule)}`).join(',\n')}\n]\n`;
    const replays =
      runs === 0
        ? 'No time was left to replay them.'
        : `They reproduce it in ${failures} of ${counted(runs, 'replay')}.`;
    const all = first.run.rules.length;
    const needed = rules.length === all ? `${all}` : `${rules.length} of the ${all}`;
    const lines = [
      ...tell(problem, verdict.run, this.#calm),
      '',
      `Faults: ${needed} in the run with ${first.run.plan.name}. ${replays}`,
      ...(isSmallest ? [] : ['Fewer may be enough; a longer --time would tell.']),
    ];
    try {
      writeFile(save, json);
      const offer =
        failures > 0
          ? [`They are saved in ${save}. As a regression test:`, `  ${replay}`]
          : [`They are saved in ${save}. No replay has shown the problem again, so they are no regression test.`];
      return found(problem.headline, [...lines, ...offer]);
    } catch (error) {
      return found(problem.headline, [...lines, `${save} cannot be written: ${messageOf(error)}`, ...json.split('\n')]);
    }
  }

  #summary(controlLines: readonly string[]): Result {
    const calm = this.#calm;
    const given = this.#given;
    const { runs, runsMs, compared, duplicates, uncompared } = this.#tally;
    const unused = (given ?? []).filter((rule) => !this.#usedRules.has(rule));
    const effort = { learningMs: this.#learningMs, runMs: runs === 0 ? calm.second.durationMs : runsMs / runs };
    const lines = [
      ...this.#notes.values(),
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
