/** `ottla hunt`: learns what a command writes, searches for faults under which it loses a record, shrinks them, and explains. */
import { counted, messageOf, milliseconds, printable, systemClock } from '../../base/index.ts';
import { readFaults } from '../faults/faults-file.ts';
import { expectedOf, type ExpectedTopic } from './comparing.ts';
import type { HuntOptions } from './options.ts';
import { plansFrom } from './plans.ts';
import { EXIT_CODES, junitOf, textOf, writeFile, type Result } from './result.ts';
import { checkHuntRule, type HuntRule } from './rules.ts';
import { shrink } from './shrinking.ts';
import { outputOf, tell } from './story.ts';
import { Trial, type Calm, type Plan } from './trial.ts';
import { comparesResults, findingIn, judge, type Problem, type Verdict } from './verdict.ts';

export type { HuntFlags } from './options.ts';

const SHARE_OF_SEARCH = 2 / 3;
const RUNS_OF_FILE = 5;
const CALM: Plan = { name: 'calm', rules: [] };

const now = (): number => systemClock.elapsed();
const inconclusive = (headline: string, ...lines: string[]): Result => ({ outcome: 'inconclusive', headline, lines });
const outageMs = ({ rules }: Plan): number => rules.reduce((sum, { outage }) => sum + milliseconds(outage ?? 0), 0);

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
  readonly #tally = { compared: 0, duplicates: 0, skippedOutages: 0, uncompared: [] as string[] };
  readonly #usedRules = new Set<HuntRule>();

  constructor(options: HuntOptions) {
    this.#options = options;
    this.#endMs = this.#startMs + options.time;
  }

  async run(): Promise<Result> {
    const { faults, app } = this.#options;
    const given: readonly HuntRule[] | undefined = faults === undefined ? undefined : readFaults(faults, checkHuntRule);
    if (app === undefined && given?.some(({ kill }) => kill !== undefined))
      return inconclusive(`${faults} has a rule with kill, which needs --app.`);
    const calm = await this.#learn();
    if ('outcome' in calm) return calm;
    const found = await this.#search(calm, given);
    if (found?.problem === undefined) return this.#summary(calm, given);
    if (given === undefined) return this.#explain(found, calm);
    return resultOf(found.problem, [
      ...tell(found.problem, found.trial, calm),
      '',
      `The faults are those of ${faults}.`,
    ]);
  }

  #say(text: string): void {
    process.stderr.write(
      `ottla: ${String(Math.round((now() - this.#startMs) / 1_000)).padStart(3)} s  ${printable(text)}\n`,
    );
  }

  async #learn(): Promise<Calm | Result> {
    const trials: Trial[] = [];
    for (const number of [1, 2]) {
      this.#say(`calm run ${number} of 2`);
      const trial = await new Trial(this.#options, CALM, undefined, this.#endMs).run();
      const output = [...outputOf('The command', trial.commandLines), ...outputOf('The application', trial.appLines)];
      const failure = calmFailureOf(trial);
      if (failure !== undefined) return inconclusive(`Nothing was compared, because ${failure}.`, ...output);
      const problem = findingIn(trial, undefined);
      const alone = { trial, expected: expectedOf(trial.ledger, trial.ledger) };
      if (problem !== undefined) return resultOf(problem, [...tell(problem, trial, alone), '', 'This needs no fault.']);
      trials.push(trial);
    }
    // The first run may have compiled the application, and so says less about its pace.
    const [first, trial] = trials as [Trial, Trial];
    const calm = { trial, expected: expectedOf(trial.ledger, first.ledger) };
    if (calm.expected.topics.length === 0) return inconclusive('Nothing can be compared.', ...this.#limits(calm));
    for (const topic of calm.expected.topics) this.#say(`comparing ${describeTopic(topic)}`);
    for (const line of this.#limits(calm)) this.#say(line);
    return calm;
  }

  /** What the hunt cannot see. */
  #limits(calm: Calm): string[] {
    const lines = calm.expected.varying.map(
      (name) => `${name} is not compared, because the calm runs wrote different numbers of records to it.`,
    );
    if (this.#missesApplication(calm))
      lines.push(
        'The application had no connection that reads or writes when a calm run ended. Use the address in KAFKA_BOOTSTRAP_SERVERS.',
      );
    else if (this.#options.app !== undefined && !comparesResults(calm))
      lines.push(
        'No results of the application are compared. For those outside Kafka, the command must check them and fail.',
      );
    return lines;
  }

  #missesApplication({ trial }: Calm): boolean {
    const { reads, writes, callers } = trial.application;
    return this.#options.app !== undefined && reads.size + writes.size + callers.length === 0;
  }

  async #try(plan: Plan, calm: Calm, label: string): Promise<Verdict> {
    const verdict = judge(await new Trial(this.#options, plan, calm, this.#endMs).run(), calm, this.#options);
    const { problem, uncompared, duplicates, trial } = verdict;
    const clean = `nothing lost${duplicates > 0 ? `, ${counted(duplicates, 'duplicate')}` : ''}`;
    const outcome = problem?.headline ?? (uncompared === undefined ? clean : `not compared, because ${uncompared}`);
    this.#say(`${label} (${counted(trial.rules.length, 'fault')}): ${outcome}`);
    return verdict;
  }

  /** A command that merely fails is reported only if no run shows what happens to a record. */
  async #search(calm: Calm, given: readonly HuntRule[] | undefined): Promise<Verdict | undefined> {
    const { seed, time, runs = given === undefined ? Infinity : RUNS_OF_FILE } = this.#options;
    const untilMs = given === undefined ? this.#startMs + time * SHARE_OF_SEARCH : this.#endMs;
    const plans = plansFrom(seed, calm.trial);
    const tally = this.#tally;
    let failure: Verdict | undefined;
    for (let run = 1; run <= runs && now() < untilMs;) {
      const plan = given === undefined ? plans.next().value : { name: 'the given faults', rules: given };
      if (given === undefined && outageMs(plan) > 0 && now() + outageMs(plan) > untilMs) {
        tally.skippedOutages++;
        continue;
      }
      const verdict = await this.#try(plan, calm, `run ${run++}, ${plan.name}`);
      const { problem, uncompared, duplicates, trial } = verdict;
      if (problem !== undefined && (problem.kind !== 'failure' || given !== undefined)) return verdict;
      if (problem !== undefined) failure ??= verdict;
      for (const rule of trial.rules) if (given !== undefined) this.#usedRules.add(rule);
      if (uncompared !== undefined) tally.uncompared.push(`${plan.name}: ${uncompared}`);
      else if (trial.rules.length > 0) tally.compared++;
      tally.duplicates += duplicates;
    }
    return failure;
  }

  async #explain(found: Verdict, calm: Calm): Promise<Result> {
    const { save, replay } = this.#options;
    const hasTimeFor = (runs: number, { trial }: Verdict): boolean => now() + runs * trial.durationMs < this.#endMs;
    const control = await this.#try(CALM, calm, 'control run');
    if (control.problem?.kind === found.problem?.kind || found.trial.rules.length === 0)
      return inconclusive(
        `The command varies without any fault: ${(control.problem ?? found.problem)?.headline}.`,
        'A hunt needs a command that passes each time, and writes the same number of records.',
        ...outputOf('The command', control.trial.commandLines),
      );
    const run = async (rules: readonly HuntRule[]): Promise<Verdict | undefined> => {
      const verdict = await this.#try({ name: 'replay', rules }, calm, `replay of ${counted(rules.length, 'rule')}`);
      return verdict.trial.ending === 'late' ? undefined : verdict;
    };
    const { verdict, rules, isSmallest, runs, failures } = await shrink(found, { run, hasTimeFor });
    const problem = verdict.problem as Problem;
    const json = `[\n${rules.map((rule) => `  ${JSON.stringify(rule)}`).join(',\n')}\n]\n`;
    const replays =
      runs === 0
        ? 'No time was left to replay them.'
        : `They reproduce it in ${failures} of ${counted(runs, 'replay')}.`;
    const lines = [
      ...tell(problem, verdict.trial, calm),
      '',
      `Faults: ${rules.length} of the ${found.trial.rules.length} in the run with ${found.trial.plan.name}. ${replays}`,
      ...(isSmallest ? [] : ['Fewer may be enough; a longer --time would tell.']),
    ];
    try {
      writeFile(save, json);
      return resultOf(problem, [...lines, `They are saved in ${save}. As a regression test:`, `  ${replay}`]);
    } catch (error) {
      return resultOf(problem, [...lines, `${save} cannot be written: ${messageOf(error)}`, ...json.split('\n')]);
    }
  }

  #summary(calm: Calm, given: readonly HuntRule[] | undefined): Result {
    const { compared, duplicates, skippedOutages, uncompared } = this.#tally;
    const unused = (given ?? []).filter((rule) => !this.#usedRules.has(rule));
    const lines = [
      ...calm.expected.topics.map((topic) => `Compared: ${describeTopic(topic)}.`),
      ...this.#limits(calm),
      ...uncompared.map((text) => `Not compared: ${text}.`),
      ...unused.map((rule) => `This rule has changed no request: ${JSON.stringify(rule)}`),
    ];
    if (duplicates > 0)
      lines.push(`The runs had ${counted(duplicates, 'duplicate')}; --fail-on-duplicates explains one.`);
    if (skippedOutages > 0)
      lines.push(`The time was too short for ${counted(skippedOutages, 'outage')}; raise --time.`);
    if (compared === 0) return inconclusive('No run with a fault was compared.', ...lines);
    if (this.#missesApplication(calm)) return inconclusive('The application was not tested.', ...lines);
    return { outcome: 'clean', headline: `No record was lost in ${counted(compared, 'run')} with faults.`, lines };
  }
}

function resultOf({ headline }: Problem, lines: readonly string[]): Result {
  return { outcome: 'found', headline: `FOUND: ${headline}.`, lines };
}

function calmFailureOf({ ending, exitCode, ledger }: Trial): string | undefined {
  if (ending === 'crashed') return 'the application failed on a calm cluster';
  if (ending === 'late') return 'a calm run did not end within --time. A service that never ends belongs in --app';
  if (ending === 'unreadable') return 'a partition could not be read';
  if (exitCode !== 0) return `the command exited with ${exitCode} on a calm cluster`;
  if (ledger.callers.size === 0)
    return 'no client has read or written a record. Use the address in KAFKA_BOOTSTRAP_SERVERS';
  return ledger.stored.length === 0 ? 'no record was written' : undefined;
}

function describeTopic({ name, sameness, records }: ExpectedTopic): string {
  const how = {
    records: '',
    keys: ', by their numbers for each key, because the values vary',
    number: ', by their number, because the keys vary',
  };
  return `${counted(records.length, 'record')} of ${name}${how[sameness]}`;
}
