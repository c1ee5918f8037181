import type { RecordCount } from '../api.ts';

export const NONE = '–';

type Figure = number | null | undefined;

/** Without Intl, whose first use delays the first page. */
export const count = (value: Figure): string =>
  typeof value === 'number' ? String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',') : NONE;
/** For offsets, which people copy. */
export const digits = (value: Figure): string => String(value ?? NONE);

/** Such as `0.5`, `98.3` and `1.25K`. */
export function short(value: Figure): string {
  if (typeof value !== 'number') return NONE;
  const rounded = Number((Math.round(value * 10) / 10).toPrecision(3));
  const power = [1, 1e3, 1e6, 1e9, 1e12].findLastIndex((size, at) => at === 0 || rounded >= size);
  return `${Number((rounded / 1000 ** power).toPrecision(3))}${['', 'K', 'M', 'B', 'T'][power]}`;
}

export const rate = (value: Figure): string => (typeof value === 'number' ? `${short(value)}/s` : NONE);
/** Such as `1,200` or `up to 1,200`. */
export const bounded = ({ records, isExact }: RecordCount): string => `${isExact ? '' : 'up to '}${count(records)}`;

export const counted = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/** Null if one of the values is unknown. */
export const sumOf = (values: readonly (number | null)[]): number | null =>
  values.reduce<number | null>((sum, value) => (sum === null || value === null ? null : sum + value), 0);

/** Reads a list such as `1, 2 3`. The server refuses what is no number. */
export const numbersIn = (text: string): number[] =>
  text
    .split(/[\s,]+/)
    .filter(Boolean)
    .map(Number);

const MAX_RUN = 100_000;

/** Reads a list such as `0-3, 7`, which `numberRuns` writes. Undefined for other text. */
export function runsIn(text: string): number[] | undefined {
  const numbers = new Set<number>();
  for (const run of text
    .replace(/\s*[-–]\s*/g, '-')
    .split(/[\s,;]+/)
    .filter(Boolean)) {
    const [, first, last = first] = /^(\d{1,9})(?:-(\d{1,9}))?$/.exec(run) ?? [];
    const length = Number(last) - Number(first) + 1;
    if (!(length > 0 && length <= MAX_RUN)) return undefined;
    for (let at = 0; at < length; at++) numbers.add(Number(first) + at);
  }
  return [...numbers];
}

export function bytes(value: Figure): string {
  if (typeof value !== 'number') return NONE;
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
  return `${Number((value / 1024 ** power).toFixed(1))} ${units[power]}`;
}

/** @param isExact takes a unit that needs no rounding */
export function duration(ms: number, isExact = false): string {
  const units = [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1_000, 's'],
  ] as const;
  const [size, unit] = units.find(([size]) => ms >= size && !(isExact && ms % size > 0)) ?? [1, 'ms'];
  return `${Number((ms / size).toFixed(ms / size < 10 ? 1 : 0))} ${unit}`;
}

export const ago = (ms: number): string => (Date.now() - ms < 1_000 ? 'now' : `${duration(Date.now() - ms)} ago`);

/** Local time as `2026-03-01 12:00:00.000`. A timestamp outside the calendar stays a number. */
export function time(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return ms < 0 || Number.isNaN(local.getTime()) ? String(ms) : local.toISOString().replace('T', ' ').slice(0, -1);
}

/** The browser's zone at that time, such as `UTC+5:30`. */
export function zone(ms = Date.now()): string {
  const east = -new Date(ms).getTimezoneOffset();
  if (!east) return 'UTC';
  const hours = Math.floor(Math.abs(east) / 60);
  const minutes = Math.round(Math.abs(east) % 60);
  return `UTC${east > 0 ? '+' : '-'}${hours}${minutes === 0 ? '' : `:${String(minutes).padStart(2, '0')}`}`;
}

export const zonedTime = (ms: number): string => `${time(ms)} ${zone(ms)}`;
/** Without milliseconds. */
export const zonedSecond = (ms: number): string => zonedTime(ms).replace(/\.\d+/, '');

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const timeOfDay = (ms: number): string => time(ms).slice(11);

/** For an input of the type `datetime-local`. */
export const timeInput = (ms: number): string => time(ms).slice(0, 19).replace(' ', 'T');

/** Such as `0–3, 7`. */
export function numberRuns(numbers: readonly number[]): string {
  const runs: [number, number][] = [];
  for (const number of numbers.toSorted((one, other) => one - other)) {
    const last = runs.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else runs.push([number, number]);
  }
  return runs.map(([first, last]) => (first === last ? first : `${first}–${last}`)).join(', ');
}

/** Such as `Preparing rebalance` for `PreparingRebalance`. */
export const words = (name: string): string => name.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

const MAX_INDENT = 40;
const NEW_LINES = Array.from({ length: MAX_INDENT + 1 }, (_, depth) => `\n${'  '.repeat(depth)}`);

/** Indents valid JSON. It does not parse the tokens, so numbers keep their digits and repeated names stay. */
export function indented(json: string): string {
  let depth = 0;
  const newLine = (change: number): string => NEW_LINES[Math.min((depth += change), MAX_INDENT)] ?? '\n';
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === ':') return ': ';
    if (token === ',') return `,${newLine(0)}`;
    if (token === '{' || token === '[') return token + newLine(1);
    return token === '}' || token === ']' ? newLine(-1) + token : token.trim();
  });
}
