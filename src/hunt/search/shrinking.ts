/** Finds few faults that still cause a problem. */
import type { Fault } from '../faults/kinds.ts';
import type { Shrunk } from '../report/replays.ts';
import { isOnlyCommandFailure, type Verdict } from '../results/verdict.ts';

/** Timing varies, so faults count as harmless only after this many runs without the problem. */
const ATTEMPTS = 2;
const FINAL_RUNS = 3;
/** The runs that the shrinking leaves time for, to count how often its result reproduces. */
const RESERVED_RUNS = 2;

export interface Replays {
  /** Undefined if the time was over before the run ended. */
  run(faults: readonly Fault[]): Promise<Verdict | undefined>;
  hasTimeFor(runs: number, like: Verdict): boolean;
}

export async function shrink(found: Verdict, replays: Replays): Promise<Shrunk> {
  let verdict = found;
  let faults: readonly Fault[] = found.run.faults;
  let isSmallest = true;
  /** The replays of exactly `faults`. */
  let verdicts: Verdict[] = [];

  /** A run in which the application has not begun to fetch says nothing about the faults. */
  const replayOf = async (some: readonly Fault[]): Promise<Verdict | undefined> => {
    const replay = await replays.run(some);
    if (replay?.run.ending !== 'never fetched') return replay;
    return replays.hasTimeFor(1, verdict) ? replayOf(some) : undefined;
  };

  const reduceTo = async (fewer: readonly Fault[]): Promise<boolean> => {
    const attempts: Verdict[] = [];
    while (attempts.length < ATTEMPTS && fewer.length > 0 && fewer.length < faults.length) {
      const replay = replays.hasTimeFor(1 + RESERVED_RUNS, verdict) ? await replayOf(fewer) : undefined;
      isSmallest &&= replay !== undefined;
      if (replay === undefined) return false;
      attempts.push(replay);
      if (replay.problem === undefined || (isOnlyCommandFailure(replay) && !isOnlyCommandFailure(found))) continue;
      verdict = replay;
      faults = replay.run.faults;
      verdicts = attempts;
      return true;
    }
    return false;
  };

  await reduceTo(faults.filter(({ isHarmless }) => !isHarmless));
  for (let size = Math.ceil(faults.length / 2); size >= 1 && isSmallest; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let from = 0; from < faults.length && isSmallest;)
      if (!(await reduceTo(faults.toSpliced(from, size)))) from += size;

  while (verdicts.length < FINAL_RUNS && replays.hasTimeFor(1, verdict)) {
    const replay = await replayOf(faults);
    if (replay === undefined) break;
    verdicts.push(replay);
  }
  return {
    faults,
    isSmallest,
    runs: verdicts.length,
    failures: verdicts.filter(({ problem }) => problem !== undefined).length,
    uncompared: verdicts.filter(({ uncompared }) => uncompared !== undefined).length,
  };
}
