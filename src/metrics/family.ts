import type { Histogram } from '../base/index.ts';

export type Labels = Readonly<Record<string, string>>;

/** One line of the page. */
export interface Sample {
  readonly labels: Labels;
  readonly value: number;
  /** Set if it differs from the family's name: `_bucket`, `_sum` and `_count` of a histogram. */
  readonly metricName?: string;
}

/** All series of a metric, generated while the page is rendered. */
export interface Family {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  /** Maximum number of series; `leftOut` is called with the number of omitted ones. */
  readonly limit?: { readonly lines: number; readonly leftOut: (count: number) => void };
  samples(): Iterable<Sample>;
}

/** The labels and values of a metric. A series without a value is left out. */
export type Series = Iterable<readonly [labels: Labels, value: number | undefined]>;

type Values = number | undefined | Series;

function* samplesOf(values: Values): Generator<Sample, void, undefined> {
  if (typeof values === 'number') yield { labels: {}, value: values };
  else for (const [labels, value] of values ?? []) if (value !== undefined) yield { labels, value };
}

/** A monotonic counter; `name` ends in `_total`. */
export function counter(name: string, help: string, values: () => Values): Family {
  return { name, help, type: 'counter', samples: () => samplesOf(values()) };
}

export function gauge(name: string, help: string, values: () => Values): Family {
  return { name, help, type: 'gauge', samples: () => samplesOf(values()) };
}

/** @param unit divisor of the histogram's values: 1,000 to convert ms to seconds */
export function histogram(
  name: string,
  help: string,
  unit: number,
  values: () => Iterable<readonly [labels: Labels, histogram: Histogram]>,
): Family {
  return { name, help, type: 'histogram', samples: () => histogramSamples(name, unit, values()) };
}

function* histogramSamples(
  name: string,
  unit: number,
  values: Iterable<readonly [labels: Labels, histogram: Histogram]>,
): Generator<Sample, void, undefined> {
  for (const [labels, { bounds, counts: current, sum }] of values) {
    // Copied, because the lines may be rendered in several turns and must be consistent.
    const counts = current.slice();
    let below = 0;
    for (const [i, count] of counts.entries()) {
      below += count;
      const bound = bounds[i];
      const le = bound === undefined ? '+Inf' : String(bound / unit);
      yield { labels: { ...labels, le }, value: below, metricName: `${name}_bucket` };
    }
    yield { labels, value: sum / unit, metricName: `${name}_sum` };
    yield { labels, value: below, metricName: `${name}_count` };
  }
}
