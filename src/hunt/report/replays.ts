/** The end of the report of a problem: its faults, what their replays have shown, and the command that repeats them. */
import { counted } from '../../base/index.ts';
import type { Fault } from '../faults/kinds.ts';

export interface Shrunk {
  readonly faults: readonly Fault[];
  /** False if the time was over before each fault was left out once. */
  readonly isSmallest: boolean;
  /** The replays of exactly these faults, those among them that have failed, and those that could not be compared. */
  readonly runs: number;
  readonly failures: number;
  readonly uncompared: number;
}

export const rulesOf = (faults: readonly Fault[]): string[] => faults.map(({ rule }) => `  ${JSON.stringify(rule)}`);

/** @param before the number of faults in the run that found the problem */
export function describeReplays({ faults, isSmallest, runs, failures, uncompared }: Shrunk, before: number): string[] {
  const others = uncompared > 0 ? `, and ${uncompared} could not be compared` : '';
  return [
    `Smallest set of faults${isSmallest ? '' : ' so far'} (${faults.length} of ${before}):`,
    ...rulesOf(faults),
    ...(isSmallest ? [] : ['Fewer may be enough; a longer --time would tell.']),
    runs === 0
      ? 'No time was left to replay them.'
      : `With them, ${failures} of ${counted(runs, 'replay')} failed${others}.`,
    ...(runs > 0 && failures < runs ? ['So a pass with these faults does not show that the problem is fixed.'] : []),
  ];
}
