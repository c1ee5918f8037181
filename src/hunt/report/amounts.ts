/** Finds the input records that can account for a wrong value. */
import { columnsOf } from '../history/columns.ts';
import type { StoredRecord } from '../history/history.ts';
import type { Change } from '../results/changes.ts';
import { amountsOf } from '../results/totals.ts';
import type { Facts } from './causes.ts';
import type { Trace } from './trace.ts';

/** With more sums than this, the amounts can add up to almost any difference. */
const MAX_SUMS = 20_000;

/** A wrong number that is the count or a sum of its input in the calm run. */
export interface Total {
  readonly right: number;
  /** The actual number less the expected one. */
  readonly excess: number;
  /** What each input adds. */
  readonly amounts: ReadonlyMap<StoredRecord, number>;
  readonly isCount: boolean;
}

const rounded = (sum: number): number => Math.round(sum * 1e6) / 1e6;

/** Prefers a count, which shows best whether a record is missing. */
export function totalOf({ numbers }: Change, inputs: readonly StoredRecord[]): Total | undefined {
  const totals = numbers.flatMap(({ right, wrong, start }) => {
    const all = start === 0 && inputs.length > 1 ? amountsOf(right, inputs) : undefined;
    if (all === undefined) return [];
    const amounts = new Map(inputs.map((input, at) => [input, all[at] ?? 0]));
    return { right, excess: rounded(wrong - right), amounts, isCount: all.every((each) => each === 1) };
  });
  return totals.find(({ isCount }) => isCount) ?? totals[0];
}

/** The first of these inputs that give the wrong total if they are left out, or are applied once more or several times more. */
export function accountFor(
  { excess, amounts }: Total,
  traces: readonly Trace[],
  effect: 'left out' | 'once more' | 'several times',
): readonly Trace[] | undefined {
  const steps = traces.map(({ input }) => (amounts.get(input) ?? 0) * (effect === 'left out' ? -1 : 1));
  const canReturn = steps.some((step) => step < 0) && steps.some((step) => step > 0);
  const sums = new Map<number, readonly Trace[]>([[0, []]]);
  for (const [at, trace] of traces.entries())
    // A loop over the map itself also meets the sums that it adds.
    for (const [before, used] of effect === 'several times' ? sums : [...sums]) {
      const sum = rounded(before + (steps[at] ?? 0));
      if (sums.has(sum) || (!canReturn && Math.abs(sum) > Math.abs(excess))) continue;
      sums.set(sum, used.at(-1) === trace ? used : [...used, trace]);
      if (sum === excess) return sums.get(sum);
      if (sums.size > MAX_SUMS) return traces;
    }
  return undefined;
}

/** For a value that is no total. One input gives a multiple if it is applied twice, and one of several can leave an older value. */
export function directionOf(
  { expected, actual, numbers }: Change,
  inputs: readonly StoredRecord[],
): Pick<Facts, 'mayLack' | 'mayRepeat' | 'mayForget'> {
  const factors = numbers.map(({ right, wrong, start }) => (wrong - start) / (right - start));
  if (inputs.length === 1)
    return {
      mayLack: factors.every((each) => each === 0),
      mayRepeat: factors.some((each) => each > 1 && Number.isInteger(each)),
      mayForget: factors.length > 0 && factors.every((each) => each < 1),
    };
  const words = columnsOf(actual).filter((word) => !columnsOf(expected).includes(word));
  const isOlder = inputs.some((input) => words.every((word) => columnsOf(input).includes(word)));
  return { mayLack: isOlder, mayRepeat: isOlder };
}
