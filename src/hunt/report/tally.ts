/** Counts the runs of a search, and writes the report of a hunt that has found nothing. */
import { counted, systemClock } from '../../base/index.ts';
import { positionsTried } from '../faults/broken-connection.ts';
import type { Fault } from '../faults/kinds.ts';
import { comparedOf, limitsOf } from '../results/baseline.ts';
import type { HuntOptions, Session } from '../results/options.ts';
import type { Baseline } from '../results/run.ts';
import type { Verdict } from '../results/verdict.ts';
import { coverageOf, idleMs } from './coverage.ts';
import { inconclusive, type Result } from './result.ts';

/** From this size on, a large input can be the reason why no time is left for faults. */
const MANY_RECORDS = 200;

/** The kind of the runs with `--faults`. */
export const GIVEN = 'the given faults';

export class Tally {
  readonly #options: HuntOptions;
  readonly #learningMs: number;
  /** Of `--faults`: those that have not happened in any run. Undefined in a search. */
  readonly #unused: Set<Fault> | undefined;
  readonly #sums = { runs: 0, runsMs: 0, duplicates: 0 };
  readonly #uncompared: string[] = [];
  /** By the kind of fault. */
  readonly #notes = new Map<string, string>();
  readonly #positions = new Map<string, string>();
  readonly #comparedRuns = new Map<string, number>();

  constructor({ options, endMs }: Session, given: readonly Fault[] | undefined) {
    this.#options = options;
    this.#learningMs = systemClock.elapsed() - (endMs - options.time);
    this.#unused = given && new Set(given);
  }

  get compared(): number {
    return [...this.#comparedRuns.values()].reduce((sum, runs) => sum + runs, 0);
  }

  add({ uncompared, note, duplicates, run }: Verdict, kind: string, baseline: Baseline): void {
    for (const fault of run.faults) this.#unused?.delete(fault);
    const isEmpty = run.faults.length === 0;
    const reason = uncompared ?? (isEmpty && !this.#unused ? 'the requests that it aims at did not come' : undefined);
    if (reason !== undefined) this.#uncompared.push(`${run.plan.name}: ${reason}`);
    if (note !== undefined) this.#notes.set(kind, `In the run with ${run.plan.name}, ${note}.`);
    const counts = Number(reason === undefined && !isEmpty);
    const breaks = run.faults.flatMap((fault) => (fault.kind === 'broken connection' && counts ? fault.rule : []));
    if (breaks[0] !== undefined && !this.#unused && !this.#positions.has(kind))
      this.#positions.set(kind, positionsTried(breaks, breaks[0].dependency, baseline.second));
    if (run.ending !== 'out of time') this.#comparedRuns.set(kind, (this.#comparedRuns.get(kind) ?? 0) + counts);
    this.#sums.runs++;
    this.#sums.runsMs += Math.max(run.durationMs - idleMs(run.plan, baseline), baseline.second.durationMs);
    this.#sums.duplicates += duplicates;
  }

  resultOf(baseline: Baseline, controlLines: readonly string[]): Result {
    const options = this.#options;
    const { runs, runsMs, duplicates } = this.#sums;
    const effort = { learningMs: this.#learningMs, runMs: runs === 0 ? baseline.second.durationMs : runsMs / runs };
    const lines = [
      ...this.#notes.values(),
      ...controlLines,
      ...limitsOf(baseline),
      ...(this.#unused === undefined
        ? coverageOf(this.#comparedRuns, baseline, options, effort)
        : [`Tried: only the faults of ${options.faults}. Leave out --faults to search for others.`]),
      ...this.#positions.values(),
      ...this.#uncompared.map((text) => `Not compared: ${text}.`),
      ...[...(this.#unused ?? [])].map(({ rule }) => `This rule has changed no request: ${JSON.stringify(rule)}`),
    ];
    if (duplicates > 0)
      lines.push(`The runs had ${counted(duplicates, 'duplicate')}; --fail-on-duplicates reports the first.`);
    const sent = baseline.second.input.reduce((sum, [, records]) => sum + records.length, 0);
    if (this.compared === 0) {
      const seconds = Math.round(baseline.second.durationMs / 1_000);
      const advice = `A calm run with ${sent} records of input took ${seconds} s. About 20 records are enough for a hunt.`;
      return inconclusive('No run with a fault was compared.', ...(sent > MANY_RECORDS ? [advice] : []), ...lines);
    }
    const subjects = [...comparedOf(baseline), ...(options.words.length > 0 ? ['the exit code of the command'] : [])];
    return {
      outcome: 'clean',
      headline: `Compared${sent > 0 ? `, for ${counted(sent, 'record')} of input` : ''}: ${subjects.join('; ')}.`,
      lines: [`No record was lost in ${counted(this.compared, 'run')} with faults.`, ...lines],
    };
  }
}
