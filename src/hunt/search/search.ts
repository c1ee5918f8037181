/** Runs one plan after the other, or several side by side, until a run shows a problem. */
import { counted, systemClock } from '../../base/index.ts';
import type { Fault } from '../faults/kinds.ts';
import { kindsFor, plansFrom, SEEDS_OF_ALL_KINDS, type Kind } from '../faults/plans.ts';
import { fitsInto, outageMs, SHARE_OF_SEARCH } from '../report/coverage.ts';
import { inconclusive, type Result } from '../report/result.ts';
import { GIVEN, Tally } from '../report/tally.ts';
import { baselineOf, comparedOf, comparesResults } from '../results/baseline.ts';
import type { Session } from '../results/options.ts';
import type { Baseline, Plan, Run } from '../results/run.ts';
import { isOfValues, isOnlyCommandFailure, judge, type Verdict } from '../results/verdict.ts';
import { commandOutputOf } from '../results/wording.ts';
import { QUIET } from '../service/pauses.ts';
import { controlLoss, controlValue, withoutFalseSerials, type Control } from './control.ts';
import { learnAgain } from './learning.ts';
import { LATE_COMMIT_MS } from './pace.ts';
import { runTrial, Trial } from './trial.ts';

const RUNS_OF_FILE = 5;
/** Runs mostly wait. More of them would slow the starts of a JVM on a small machine. */
const RUNS_AT_ONCE = 3;
/** By default, a kind of fault is repeated only in this time from the start. */
const REPEATS_MS = 100_000;

const now = (): number => systemClock.elapsed();

interface Numbered extends Plan {
  readonly kind?: Kind;
  readonly label: string;
}

const isClean = ({ problem, uncompared, note, duplicates }: Verdict): boolean =>
  (problem ?? uncompared ?? note) === undefined && duplicates === 0;

const survivalOf = ({ faultEvents }: Run): Result =>
  inconclusive(
    'The hunt cannot judge, because the service has outlived the end of --app: its connections to the brokers stayed open.',
    ...faultEvents.map(({ text }) => `  ${text}`),
    'That service may still run, so stop it. A launcher such as docker run or a build daemon does not pass SIGKILL on.',
    "Let --app start the process itself, as in --app 'java -jar service.jar'.",
    "Or name a command that kills it: --app 'docker run --rm --name service …' --kill 'docker kill service'",
  );

/** Runs one plan, and prints its result. */
export async function tryPlan(
  session: Session,
  baseline: Baseline,
  plan: Plan,
  label: string,
  untilMs = (): number => session.endMs,
): Promise<Verdict> {
  const trial = new Trial(session.options, plan, baseline, untilMs);
  trial.onLateResult = (text) => session.say(`${label}: ${text}`);
  const run = await trial.run();
  const verdict = judge(run, baseline, session.options);
  const { problem, uncompared, note, duplicates } = verdict;
  const clean = note ?? `nothing lost${duplicates > 0 ? `, ${counted(duplicates, 'duplicate')}` : ''}`;
  const outcome = problem?.headline ?? (uncompared === undefined ? clean : `not compared, because ${uncompared}`);
  const isCancelled = run.ending === 'out of time' && now() < session.endMs;
  if (!isCancelled)
    session.say(`${label}${plan.pacedFor ? '' : ` (${counted(run.faults.length, 'fault')})`}: ${outcome}`);
  return verdict;
}

export class Search {
  /** A further calm run can show that a value varies. */
  baseline: Baseline;
  readonly #session: Session;
  readonly #given: readonly Fault[] | undefined;
  readonly #tally: Tally;
  readonly #plans: Iterator<Numbered, void>;
  /** Plans whose runs were ended for the sake of another. */
  readonly #postponed: Numbered[] = [];
  #runsAtOnce = 1;
  #lossControl: Control | Result | undefined;

  /** @param given the faults of `--faults` */
  constructor(session: Session, baseline: Baseline, given: readonly Fault[] | undefined) {
    this.#session = session;
    this.baseline = baseline;
    this.#given = given;
    this.#tally = new Tally(session, given);
    this.#plans = this.#allPlans();
  }

  /** Resolves to the verdict of a run with a problem, or else to the result of the hunt. */
  async run(): Promise<Verdict | Result> {
    const { app, results, reset } = this.#session.options;
    // A control only matters for a pass, so it comes last, unless it is likely to fail.
    if (app !== undefined && (!comparesResults(this.baseline) || (results !== undefined && reset === undefined)))
      this.#lossControl = await controlLoss(this.#session, this.baseline);
    if (this.#lossControl !== undefined && 'outcome' in this.#lossControl) return this.#lossControl;
    this.baseline = await withoutFalseSerials(this.#session, this.baseline);
    const found = await this.#search();
    if (found !== undefined) return found;
    if (this.#tally.compared === 0) return this.#tally.resultOf(this.baseline, []);
    const earlier = this.baseline.later.length === 0 ? this.#lossControl : undefined;
    const ofLoss = earlier ?? (await controlLoss(this.#session, this.baseline));
    if ('outcome' in ofLoss) return ofLoss;
    const ofValue = await controlValue(this.#session, this.baseline);
    return 'outcome' in ofValue ? ofValue : this.#tally.resultOf(this.baseline, [...ofLoss.lines, ...ofValue.lines]);
  }

  *#allPlans(): Generator<Numbered, void> {
    const { options, endMs } = this.#session;
    const { seed, time, scenarioIds, runs, hasDefaultLength } = options;
    let number = 0;
    if (this.#given !== undefined) {
      while (number < (runs ?? RUNS_OF_FILE) && now() < endMs)
        yield { name: GIVEN, label: `run ${++number}, ${GIVEN}`, faults: this.#given };
      return;
    }
    const kinds = kindsFor(this.baseline, scenarioIds);
    const done = new Set<Kind>();
    const isOnceEach = scenarioIds !== undefined && runs === undefined;
    for (let first = seed, before = -1; number > before; first += SEEDS_OF_ALL_KINDS) {
      before = number;
      for (const plan of plansFrom(first, SEEDS_OF_ALL_KINDS, kinds, this.baseline)) {
        if (number === runs || now() >= endMs - time * (1 - SHARE_OF_SEARCH)) return;
        const mayRepeat = !isOnceEach && (!hasDefaultLength || now() + outageMs(plan) < endMs - time + REPEATS_MS);
        if ((done.has(plan.kind) && !mayRepeat) || !fitsInto(endMs - now(), plan, this.baseline, options)) continue;
        done.add(plan.kind);
        yield { ...plan, label: `run ${++number}, ${plan.name}` };
      }
    }
  }

  /** A command that merely fails is reported only if no run shows what happens to a record. */
  async #search(): Promise<Verdict | Result | undefined> {
    let failure: Verdict | undefined;
    for (let limit = 1; ; limit = Infinity) {
      const suspect = await this.#untilSuspect(limit);
      if (suspect === undefined && limit === Infinity) break;
      if (suspect?.run.ending === 'survived') return survivalOf(suspect.run);
      if (suspect !== undefined && isOnlyCommandFailure(suspect) && this.#runsAtOnce > 1) {
        this.#session.say('that run is repeated alone, and so are all further ones');
        this.#runsAtOnce = 1;
        this.#postponed.unshift(suspect.run.plan as Numbered);
        continue;
      }
      const verdict = suspect && (await this.#confirm(suspect));
      if (verdict !== undefined && ('outcome' in verdict || this.#isFinal(verdict))) return verdict;
      if (verdict?.problem !== undefined) failure ??= verdict;
      if (verdict !== undefined) this.#count(verdict);
      if (limit === 1 && (await this.#canRunSideBySide())) this.#runsAtOnce = RUNS_AT_ONCE;
    }
    return failure && this.#compareWithCalmRun(failure);
  }

  #isFinal(verdict: Verdict): boolean {
    return verdict.problem !== undefined && (!isOnlyCommandFailure(verdict) || this.#given !== undefined);
  }

  #count(verdict: Verdict): void {
    this.#tally.add(verdict, (verdict.run.plan as Numbered).kind?.name ?? GIVEN, this.baseline);
  }

  /** Resolves to the first of at most `limit` runs that needs a closer look. The runs beside it are ended, and are repeated later. */
  async #untilSuspect(limit: number): Promise<Verdict | undefined> {
    let suspect: Verdict | undefined;
    let isEnding = false;
    const untilMs = (): number => (isEnding ? 0 : this.#session.endMs);
    const hasOneCalmRun = this.baseline.first === this.baseline.second;
    const worker = async (): Promise<void> => {
      for (let runs = 0; runs < limit && !isEnding; runs++) {
        const plan = this.#postponed.shift() ?? this.#plans.next().value;
        if (plan === undefined) return;
        const verdict = await tryPlan(this.#session, this.baseline, plan, plan.label, untilMs);
        const { problem, note, run } = verdict;
        const isSuspect = problem !== undefined || run.ending === 'survived' || (hasOneCalmRun && note !== undefined);
        if (isEnding && (isSuspect || run.ending === 'out of time')) this.#postponed.push(plan);
        else if (isSuspect) [suspect, isEnding] = [verdict, true];
        else this.#count(verdict);
      }
    };
    await Promise.all(Array.from({ length: this.#runsAtOnce }, worker));
    return suspect;
  }

  /** Runs may share nothing but the machine. So all results must be in Kafka, and two calm runs at once must give the usual ones. */
  async #canRunSideBySide(): Promise<boolean> {
    const { options, endMs, say } = this.#session;
    const { app, results, reset, kill, port, schemaRegistryPort, dependencies, words, runs = Infinity, only } = options;
    const { second } = this.baseline;
    if ((this.#given ?? only ?? results ?? reset ?? kill ?? port ?? schemaRegistryPort) !== undefined) return false;
    if (dependencies.length > 0 || runs <= 2 * RUNS_AT_ONCE) return false;
    if (app !== undefined && (second.application.readyMs === undefined || !comparesResults(this.baseline)))
      return false;
    if (words.length > 0) {
      const control = (this.#lossControl ??= await controlLoss(this.#session, this.baseline));
      if ('outcome' in control || control.isCommandChecking) return false;
    }
    const untilMs = Math.min(endMs, now() + 2 * second.durationMs + QUIET.committed);
    const pair = await Promise.all(
      [1, 2].map(() => runTrial(options, { name: 'calm', faults: [] }, this.baseline, () => untilMs)),
    );
    const isUndisturbed = (run: Run): boolean => {
      // With a lock, one application begins only when the other has ended.
      const overlaps =
        app === undefined || pair.every(({ startMs, durationMs }) => run.commandStartMs < startMs + durationMs);
      return isClean(judge(run, this.baseline, options)) && run.instances.length <= 1 && overlaps;
    };
    const can = pair.every(isUndisturbed);
    say(
      `two calm runs at once: ${can ? `nothing lost, so ${RUNS_AT_ONCE} runs go side by side` : 'not as usual, so runs take turns'}`,
    );
    return can;
  }

  /** A difference counts only if a run without faults does not have it too. */
  async #confirm(suspect: Verdict): Promise<Verdict | Result> {
    const { first, second, commitMs = 0 } = this.baseline;
    const { problem, run } = suspect;
    if (first !== second) {
      const needsRun = this.#isFinal(suspect) && (this.#given === undefined || problem?.kind === 'changed');
      return needsRun ? this.#compareWithCalmRun(suspect) : suspect;
    }
    // A fault that waits for a late commit slows the input, which a plain calm run would not show.
    const isUnusual =
      run.faults.length === 0 || (commitMs > LATE_COMMIT_MS && run.faults.some(({ aimsAtCommit }) => aimsAtCommit));
    if (isUnusual && run.faults.length > 0 && isClean(await this.#calmRunLike(run))) return suspect;
    const baseline = await learnAgain(this.#session, first, this.baseline);
    if ('outcome' in baseline) return baseline;
    this.baseline = baseline;
    const verdict = judge(run, baseline, this.#session.options);
    return isUnusual ? this.#confirm(verdict) : verdict;
  }

  #calmRunLike({ faults }: Run): Promise<Verdict> {
    return tryPlan(
      this.#session,
      this.baseline,
      { name: 'calm', faults: [], pacedFor: faults },
      'calm run for comparison',
    );
  }

  /** Runs without faults once more. If a value differs there too, as a time of day can, it is no longer compared. */
  async #compareWithCalmRun(verdict: Verdict): Promise<Verdict | Result> {
    const { run, problem } = verdict;
    const again = await this.#calmRunLike(run);
    if (isOfValues(again.problem) && isOfValues(problem)) {
      const { first, second, startWaitMs, later, expected, mayHaveSerials } = this.baseline;
      const baseline = baselineOf(first, second, startWaitMs, { later: [...later, again.run], mayHaveSerials });
      if (baseline.expected.topics.length === expected.topics.length) {
        this.baseline = baseline;
        for (const text of comparedOf(baseline)) this.#session.say(`now comparing ${text}`);
        return judge(run, baseline, this.#session.options);
      }
    } else if (again.problem?.kind !== problem?.kind && run.faults.length > 0) return verdict;
    return inconclusive(
      `The results vary without any fault: ${(again.problem ?? problem)?.headline}.`,
      'A hunt needs the same number of results in each calm run, and a command that passes each time.',
      ...commandOutputOf(again.run),
    );
  }
}
