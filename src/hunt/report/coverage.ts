/** The kinds of fault that a search has tried, and what it would take to try the others. */
import { kindsFor, plansFrom, SEEDS_OF_ALL_KINDS } from '../faults/plans.ts';
import type { HuntFlags, HuntOptions } from '../results/options.ts';
import type { Baseline, Plan } from '../results/run.ts';

/** A share of `--time`. The rest is for the replays or the control. */
export const SHARE_OF_SEARCH = 2 / 3;
/** Runs with turbulence take longer than the others. */
const MARGIN = 1.5;

export const outageMs = ({ faults }: Plan): number => faults.reduce((sum, { durationMs = 0 }) => sum + durationMs, 0);

/** The time that a run spends in its outage, and waiting for a commit. */
export const idleMs = (plan: Plan, { commitMs = 0 }: Baseline): number =>
  outageMs(plan) + (plan.faults.some(({ aimsAtCommit }) => aimsAtCommit) ? commitMs : 0);

/**
 * Whether a run of the search may begin when this much of `--time` is left. The outage of a dependency is a likely fault, so it may
 * take the time of the replays, as long as a loss can still be waited for and checked.
 */
export function fitsInto(leftMs: number, plan: Plan, baseline: Baseline, { time, wait }: HuntFlags): boolean {
  const ms = outageMs(plan);
  if (ms === 0 || ms <= leftMs - time * (1 - SHARE_OF_SEARCH)) return true;
  const isOfDependency = plan.faults.some(({ server }) => server !== undefined);
  return isOfDependency && ms + Math.max(ms, wait) + 2 * baseline.second.durationMs <= leftMs;
}

export interface Effort {
  /** The time before the search. */
  readonly learningMs: number;
  /** The average time of a run, without its `idleMs`. */
  readonly runMs: number;
}

/** @param tried the number of compared runs of each kind that has had a run, by its name */
export function coverageOf(
  tried: ReadonlyMap<string, number>,
  baseline: Baseline,
  options: HuntOptions,
  effort: Effort,
): string[] {
  const compared = [...tried]
    .filter(([, runs]) => runs > 0)
    .map(([kind, runs]) => (runs > 1 ? `${kind} (${runs})` : kind));
  const lines = compared.length === 0 ? [] : [`Tried: ${compared.join(', ')}.`];
  const minutes = (ms: number): string => `--time ${Math.ceil((effort.learningMs + ms) / SHARE_OF_SEARCH / 60_000)}m`;
  const kinds = kindsFor(baseline, options.scenarioIds);
  const open = new Set(kinds.filter(({ name }) => !tried.get(name)));
  const unfinished: string[] = [];
  let sumMs = 0;
  let runs = 0;
  for (const plan of plansFrom(options.seed, SEEDS_OF_ALL_KINDS, kinds, baseline)) {
    const ms = MARGIN * effort.runMs + idleMs(plan, baseline);
    const { name, scenario } = plan.kind;
    sumMs += ms;
    runs++;
    if (!open.delete(plan.kind)) continue;
    const length = outageMs(plan) > 0 ? ` (${outageMs(plan) / 1_000} s)` : '';
    const all = `${minutes(sumMs)}${runs > (options.runs ?? Infinity) ? ` --runs ${runs}` : ''}`;
    const aloneMs = ms * kinds.filter((each) => each.scenario === scenario).length;
    if (tried.has(name)) unfinished.push(name);
    else
      lines.push(`Not tried: ${name}${length}. It needs ${all}, or alone --only ${scenario.id} ${minutes(aloneMs)}.`);
  }
  if (unfinished.length > 0) lines.push(`Not tried, because no run with it was compared: ${unfinished.join(', ')}.`);
  for (const [needs, lacking] of Map.groupBy(open, ({ scenario }) => scenario.needs))
    lines.push(`Not tried, for lack of ${needs}: ${lacking.map(({ name }) => name).join(', ')}.`);
  if (options.only !== undefined) lines.push('Not tried: the kinds that --only leaves out.');
  return lines;
}
