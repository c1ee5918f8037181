/** Finds few rules that still cause a problem. */
import { isFailure, type HuntRule } from '../faults/rules.ts';
import { isOfValues, type Verdict } from '../results/verdict.ts';

/** Timing varies, so rules count as harmless only after this many runs without the problem. */
const ATTEMPTS = 2;
const FINAL_RUNS = 5;
/** The runs that the shrinking leaves time for, to count how often its result reproduces. */
const RESERVED_RUNS = 2;

export interface Replays {
  /** Undefined if the time was over before the run ended. */
  run(rules: readonly HuntRule[]): Promise<Verdict | undefined>;
  hasTimeFor(runs: number, like: Verdict): boolean;
}

export interface Shrunk {
  /** The last run with the problem. */
  readonly verdict: Verdict;
  readonly rules: readonly HuntRule[];
  /** False if the time was over before each rule was tried. */
  readonly isSmallest: boolean;
  /** The replays of exactly these rules, and those among them with the problem. */
  readonly runs: number;
  readonly failures: number;
}

export async function shrink(found: Verdict, replays: Replays): Promise<Shrunk> {
  let verdict = found;
  let rules: readonly HuntRule[] = found.run.rules;
  let [runs, failures, isSmallest] = [0, 0, true];
  const hasProblem = (each: Verdict): boolean =>
    each.problem?.kind === found.problem?.kind || (isOfValues(each.problem) && isOfValues(found.problem));

  const reduceTo = async (fewer: readonly HuntRule[]): Promise<boolean> => {
    for (let attempt = 1; attempt <= ATTEMPTS && fewer.length > 0 && fewer.length < rules.length; attempt++) {
      const replay = replays.hasTimeFor(1 + RESERVED_RUNS, verdict) ? await replays.run(fewer) : undefined;
      isSmallest &&= replay !== undefined;
      if (replay === undefined) return false;
      if (!hasProblem(replay)) continue;
      [verdict, rules, runs, failures] = [replay, replay.run.rules, attempt, 1];
      return true;
    }
    return false;
  };

  await reduceTo(rules.filter(isFailure));
  for (let size = Math.ceil(rules.length / 2); size >= 1 && isSmallest; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let from = 0; from < rules.length && isSmallest;)
      if (!(await reduceTo(rules.toSpliced(from, size)))) from += size;

  while (runs < FINAL_RUNS && replays.hasTimeFor(1, verdict)) {
    const replay = await replays.run(rules);
    if (replay === undefined) break;
    runs++;
    if (hasProblem(replay)) [verdict, failures] = [replay, failures + 1];
  }
  return { verdict, rules, isSmallest, runs, failures };
}
