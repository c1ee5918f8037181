export const NONE = '–';

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

type Figure = number | null | undefined;

export const count = (value: Figure): string => (typeof value === 'number' ? WHOLE.format(value) : NONE);
/** For offsets, which people copy. */
export const digits = (value: Figure): string => String(value ?? NONE);
export const short = (value: Figure): string =>
  typeof value === 'number' ? SHORT.format(Math.round(value * 10) / 10) : NONE;
export const rate = (value: Figure): string => (typeof value === 'number' ? `${short(value)}/s` : NONE);
export const counted = (value: number, noun: string): string => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

export function bytes(value: Figure): string {
  if (typeof value !== 'number') return NONE;
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), units.length - 1);
  return `${Number((value / 1024 ** power).toFixed(1))} ${units[power]}`;
}

export function duration(ms: number): string {
  const units = [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1_000, 's'],
  ] as const;
  const [size, unit] = units.find(([size]) => ms >= size) ?? [1, 'ms'];
  return `${Number((ms / size).toFixed(ms / size < 10 ? 1 : 0))} ${unit}`;
}

export const ago = (ms: number): string => (Date.now() - ms < 1_000 ? 'now' : `${duration(Date.now() - ms)} ago`);

/** Local time as `2026-03-01 12:00:00.000`. A timestamp outside the calendar stays a number. */
export function time(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return ms < 0 || Number.isNaN(local.getTime()) ? String(ms) : local.toISOString().replace('T', ' ').slice(0, -1);
}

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

/** Indents valid JSON. It does not parse the tokens, so numbers keep their digits and repeated names stay. */
export function indented(json: string): string {
  const parts: string[] = [];
  let depth = 0;
  const newLine = (): string => `\n${'  '.repeat(Math.max(0, Math.min(depth, MAX_INDENT)))}`;
  for (const [token] of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g)) {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token === '{' || token === '[' || token === ',') parts.push(token, newLine());
    else if (token === '}' || token === ']') parts.push(newLine(), token);
    else parts.push(token === ':' ? ': ' : token);
  }
  return parts.join('');
}
