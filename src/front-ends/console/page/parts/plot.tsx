import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type uPlot from 'uplot';
import type { History } from '../../api.ts';
import { count, short, timeOfDay, zone } from '../format.ts';
import { systemIsDark } from '../theme.ts';

const HEIGHT_PX = 170;
const MIN_SPAN_S = 60;
const FONT = '11px Inter, system-ui, sans-serif';

export interface Series {
  readonly label: string;
  /** A class of the style sheet. */
  readonly color: 'teal' | 'violet' | 'amber';
  readonly history: History;
}

/** The series have the same times. The legend has the latest values, or those under the pointer. */
export function Plot({
  series,
  format,
}: {
  readonly series: readonly Series[];
  readonly format: (value: number | null | undefined) => string;
}): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  // The library runs only when a page needs it, because its start takes a noticeable time.
  const [library, setLibrary] = useState<{ readonly default: typeof uPlot }>();
  useEffect(() => void import('uplot').then(setLibrary), []);
  useEffect(() => {
    if (library === undefined) return undefined;
    const figure = frame.current as HTMLElement;
    const part = (selector: string): HTMLElement => figure.querySelector(selector) as HTMLElement;
    // A canvas does not know the variables of the style sheet. They are read at each drawing, for a change of the theme.
    const colorOf = (selector: string) => (): string => getComputedStyle(part(selector)).color;
    const area = part('.area');
    const grid = { stroke: () => getComputedStyle(area).borderColor, width: 1 };
    const axis = { stroke: colorOf('.legend'), font: FONT, ticks: { show: false } };
    const showValues = ({ cursor, data }: uPlot): void => {
      const at = cursor.idx ?? data[0].length - 1;
      for (const [index, { color }] of series.entries())
        part(`.${color} + b`).textContent = format(data[index + 1]?.[at]);
    };
    const made = new library.default(
      {
        width: area.clientWidth,
        height: HEIGHT_PX,
        padding: [8, 24, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false }, points: { show: false } },
        scales: {
          x: {
            range({ data }, min, max) {
              // For a single sample, uPlot proposes a span of 1,000 days.
              const last = data[0].length === 1 ? min : max;
              return [Math.min(min, last - MIN_SPAN_S), last];
            },
          },
          y: { range: (_, _min, max) => [0, Math.max(max * 1.15, 4)] },
        },
        axes: [
          {
            ...axis,
            grid: { show: false },
            size: 28,
            space: 110,
            values: (_, times) =>
              times.map((s, at) => timeOfDay(s * 1000).slice(0, 8) + (at === 0 ? ` ${zone(s * 1000)}` : '')),
          },
          { ...axis, grid, size: 48, space: 34, values: (_, values) => values.map(short) },
        ],
        series: [
          {},
          ...series.map(({ color }) => ({
            stroke: colorOf(`.${color}`),
            fill: () => colorOf(`.${color}`)().replace(')', ', 0.1)'),
            width: 2,
            points: { show: false },
          })),
        ],
        hooks: { setCursor: [showValues], setData: [showValues] },
      },
      [[]],
      area,
    );
    plot.current = made;
    const observer = new ResizeObserver(() => made.setSize({ width: area.clientWidth, height: HEIGHT_PX }));
    observer.observe(area);
    const redraw = (): void => made.redraw();
    systemIsDark.addEventListener('change', redraw);
    return () => {
      systemIsDark.removeEventListener('change', redraw);
      observer.disconnect();
      made.destroy();
    };
  }, [library]);
  useEffect(() => {
    const times = series[0]?.history.times.map((ms) => ms / 1000) ?? [];
    plot.current?.setData([times, ...series.map(({ history }) => [...history.values])]);
  });
  return (
    <div class="plot" ref={frame}>
      <div class="legend">
        {series.map(({ label, color }) => (
          <span key={label}>
            {label} <i class={color} />
            <b />
          </span>
        ))}
      </div>
      <div class="area" role="img" aria-label={`${series.map(({ label }) => label).join(' and ')} over time`} />
    </div>
  );
}

/** A lag, and its upper limit if partitions without a committed offset have left it unknown. */
export function LagPlot({
  label,
  lag,
  atMost,
}: {
  readonly label: string;
  readonly lag: History;
  readonly atMost: History;
}): JSX.Element {
  const series: Series[] = [{ label, color: 'amber', history: lag }];
  if (atMost.values.some((value) => value !== null))
    series.push({ label: 'At most', color: 'violet', history: atMost });
  return <Plot key={series.length} format={count} series={series} />;
}

export function Sparkline({ values }: { readonly values: History['values'] }): JSX.Element {
  const top = Math.max(1, ...values.map((value) => value ?? 0));
  // An unknown value is a gap in the line.
  const steps = values.map((value, at) =>
    value === null
      ? ''
      : `${typeof values[at - 1] === 'number' ? 'L' : 'M'}${(at / Math.max(1, values.length - 1)) * 80} ${19 - (value / top) * 17}`,
  );
  return (
    <svg class="sparkline amber" viewBox="0 0 80 20" aria-hidden="true">
      <path d={steps.join('')} />
    </svg>
  );
}

/** A bar for a share from 0 to 1. */
export const Bar = ({ share }: { readonly share: number }): JSX.Element => (
  <span class="bar" aria-hidden="true">
    <i style={{ width: `${Math.round(Math.min(1, share || 0) * 100)}%` }} />
  </span>
);
