import { median } from '../slope.ts';
import type { Measured, Worse } from './noise.ts';

/** A Markdown table of medians, each with the range of the rounds, and with its ratio to the median of the first system. */
export function figuresTable(measured: readonly Measured[], systems: readonly string[]): string {
  const rows = measured
    .filter(({ values }) => systems.some((system) => system in values))
    .map(({ workload, metric, values }) => {
      const [reference = [], ...others] = systems.map((system) => values[system] ?? []);
      const ratio = (each: readonly number[]): string =>
        median(reference) > 0 && each.length > 0 ? (median(each) / median(reference)).toFixed(2) : '';
      return [workload, metric, withRange(reference), ...others.flatMap((each) => [withRange(each), ratio(each)])];
    });
  const names = systems.flatMap((system, i) => (i === 0 ? [system] : [system, 'ratio']));
  return table(['workload', 'metric', ...names], rows);
}

export function worseTable(found: readonly Worse[]): string {
  const percent = (part: number): string => `${Math.round(part * 100)} %`;
  return table(
    ['workload', 'metric', 'then', 'now', 'worse by', 'noise'],
    found.map(({ workload, metric, ratioBefore, ratioNow, loss, noise }) => [
      workload,
      metric,
      ratioBefore.toFixed(2),
      ratioNow.toFixed(2),
      percent(loss),
      percent(noise),
    ]),
  );
}

/** The median, and the range if there are several values. */
export function withRange(values: readonly number[]): string {
  if (values.length === 0) return 'no value';
  const text = (value: number): string => String(Number(value.toPrecision(3)));
  const range = values.length > 1 ? ` (${text(Math.min(...values))}–${text(Math.max(...values))})` : '';
  return text(median(values)) + range;
}

const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map((_, i) => (i < 2 ? '---' : '--:')), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
