/** The kinds of fault that a search has tried, and what it would take to try the others. */
import { groupBy, milliseconds } from '../../base/index.ts';
import type { HuntFlags } from '../results/options.ts';
import { KINDS, plansFrom, RUNS_OF_ALL_KINDS, type SeededPlan } from './plans.ts';
import { aimsAtCommit } from '../faults/rules.ts';
import type { Calm, Plan } from '../results/run.ts';

/** Of `--time`. The rest is for the replays or the control. */
export const SHARE_OF_SEARCH = 2 / 3;
/** Runs with turbulence take longer than the others. */
const MARGIN = 1.5;

export const outageMs = ({ rules }: Plan): number =>
  rules.reduce((sum, rule) => sum + milliseconds(rule.outage ?? rule.for ?? 0), 0);

/** The time that a run spends in its outage, and waiting for a commit. */
export const idleMs = (plan: Plan, { commitMs = 0 }: Calm): number =>
  outageMs(plan) + (plan.rules.some(aimsAtCommit) ? commitMs : 0);

/**
 * Whether a run of the search may begin when this much of `--time` is left. The outage of a dependency is a likely fault, so it may
 * take the time of the replays, as long as a loss can still be waited for and checked.
 */
export function fitsInto(leftMs: number, plan: Plan, calm: Calm, { time, wait }: HuntFlags): boolean {
  const ms = outageMs(plan);
  if (ms === 0 || ms <= leftMs - time * (1 - SHARE_OF_SEARCH)) return true;
  const isOfDependency = plan.rules.some(({ dependency }) => dependency !== undefined);
  return isOfDependency && ms + Math.max(ms, wait) + 2 * calm.second.durationMs <= leftMs;
}

export interface Effort {
  /** The time before the search. */
  readonly learningMs: number;
  /** The average time of a run, without its `idleMs`. */
  readonly runMs: number;
}

/** @param tried the number of compared runs of each kind that has had a run */
export function coverageOf(tried: ReadonlyMap<string, number>, calm: Calm, flags: HuntFlags, effort: Effort): string[] {
  const compared = [...tried].filter(([, runs]) => runs > 0);
  const lines = [`Tried: ${compared.map(([kind, runs]) => (runs > 1 ? `${kind} (${runs})` : kind)).join(', ')}.`];
  const minutes = (ms: number): string => `--time ${Math.ceil((effort.learningMs + ms) / SHARE_OF_SEARCH / 60_000)}m`;
  const msOf = (plan: SeededPlan): number => MARGIN * effort.runMs + idleMs(plan, calm);
  const open = new Map([...KINDS].filter(([kind]) => !tried.has(kind)));
  const plans = plansFrom(flags.seed, calm);
  let sumMs = 0;
  let ofSeed: SeededPlan[] = [];
  for (let run = 1; run <= RUNS_OF_ALL_KINDS; run++) {
    const plan = plans.next().value;
    sumMs += msOf(plan);
    ofSeed = [...ofSeed.filter(({ seed }) => seed === plan.seed), plan];
    if (!open.delete(plan.kind)) continue;
    const length = outageMs(plan) > 0 ? ` (${outageMs(plan) / 1_000} s)` : '';
    const runs = run > (flags.runs ?? Infinity) ? ` --runs ${run}` : '';
    const alone = `--seed ${plan.seed} --runs ${ofSeed.length} ${minutes(ofSeed.reduce((sum, each) => sum + msOf(each), 0))}`;
    lines.push(`Not tried: ${plan.kind}${length}. It needs ${minutes(sumMs)}${runs}, or alone ${alone}.`);
  }
  for (const [needs, kinds] of groupBy(open, ([, needs]) => needs))
    lines.push(`Not tried, for lack of ${needs}: ${kinds.map(([kind]) => kind).join(', ')}.`);
  return compared.length === 0 ? lines.slice(1) : lines;
}
