import { median } from '../slope.ts';

/** One metric of one workload: by system, one value per round. */
export interface Measured {
  readonly workload: string;
  readonly metric: string;
  readonly values: Readonly<Record<string, readonly number[]>>;
}

export interface Table {
  readonly date: string;
  readonly node: string;
  readonly cores: number;
  readonly rounds: number;
  /** Load average before and after. The results are unreliable if it exceeds the number of cores. */
  readonly load: readonly number[];
  readonly results: readonly Measured[];
}

export interface Worse {
  readonly workload: string;
  readonly metric: string;
  /** Ratios of Ottla to the reference. */
  readonly ratioBefore: number;
  readonly ratioNow: number;
  /** Relative deterioration, and the noise, as fractions. */
  readonly loss: number;
  readonly noise: number;
}

/** Runs of the same code differ by at least this fraction. */
const LEAST_NOISE = 0.1;

const isHigherBetter = (metric: string): boolean => metric.endsWith('/s');

/**
 * Returns the metrics that became worse by more than the noise, the worst first. Compares ratios to the reference in the same
 * round, so the two tables may come from different machines. The noise is the spread of the ratios over the rounds of both
 * tables.
 */
export function worse(
  before: readonly Measured[],
  after: readonly Measured[],
  names: { readonly ours: string; readonly reference: string },
): Worse[] {
  const found: Worse[] = [];
  for (const { workload, metric, values } of after) {
    const earlier = before.find((each) => each.workload === workload && each.metric === metric);
    const [ratiosNow, ratiosBefore] = [ratios(values, names), ratios(earlier?.values ?? {}, names)];
    if (ratiosNow.length === 0 || ratiosBefore.length === 0) continue;
    const [ratioNow, ratioBefore] = [median(ratiosNow), median(ratiosBefore)];
    const loss = isHigherBetter(metric) ? ratioBefore / ratioNow - 1 : ratioNow / ratioBefore - 1;
    const noise = Math.max(LEAST_NOISE, spread(ratiosNow), spread(ratiosBefore));
    if (loss > noise) found.push({ workload, metric, ratioBefore, ratioNow, loss, noise });
  }
  return found.sort((one, other) => other.loss - one.loss);
}

function ratios(
  values: Measured['values'],
  { ours, reference }: { readonly ours: string; readonly reference: string },
): number[] {
  const referenceValues = values[reference] ?? [];
  return (values[ours] ?? []).flatMap((value, round) => {
    const ratio = value / (referenceValues[round] ?? NaN);
    return Number.isFinite(ratio) && ratio > 0 ? [ratio] : [];
  });
}

/** Range of the values as a fraction of their median. */
const spread = (values: readonly number[]): number => (Math.max(...values) - Math.min(...values)) / median(values);
