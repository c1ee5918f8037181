const UNITS_MS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};
const WORDS: Readonly<Record<string, string>> = {
  millisecond: 'ms',
  second: 's',
  sec: 's',
  minute: 'm',
  min: 'm',
  hour: 'h',
  day: 'd',
  week: 'w',
};

/** Reads `7 days`, `1h 30m` or a number of milliseconds. Throws for other text and for negative times. */
export function milliseconds(duration: string | number): number {
  if (typeof duration === 'number' && Number.isFinite(duration) && duration >= 0) return duration;
  if (typeof duration !== 'string') throw new Error(`${String(duration)} is not a duration`);
  const parts = [...duration.matchAll(/\s*(\d+(?:\.\d+)?)\s*([a-z]+)\s*,?/gy)];
  let sum = 0;
  for (const [, count, unit = ''] of parts) {
    const ms = UNITS_MS[WORDS[unit.replace(/s$/, '')] ?? unit];
    if (ms === undefined)
      throw new Error(`${duration}: ${unit} is no unit of time; use ${Object.keys(UNITS_MS).join(', ')}`);
    sum += Number(count) * ms;
  }
  if (parts.length === 0 || parts.map(([text]) => text).join('') !== duration)
    throw new Error(`${duration} is not a duration such as '7 days', '90 s' or '1h 30m'`);
  return sum;
}

const ISO_DURATION =
  /^([+-]?)P(?!$)(?:([+-]?\d+)D)?(?:T(?!$)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:\.\d{0,9})?)S)?)?$/i;
const ISO_UNITS_MS = [86_400_000, 3_600_000, 60_000, 1_000];

/** Reads a text such as `P1DT2H30M` as Java's `Duration.parse` does. Returns undefined for other text. */
export function isoDurationMs(text: string): number | undefined {
  const match = ISO_DURATION.exec(text.replace(',', '.'));
  if (match === null) return undefined;
  const [, sign, ...parts] = match;
  const ms = Math.round(ISO_UNITS_MS.reduce((sum, unit, at) => sum + unit * Number(parts[at] ?? 0), 0));
  return sign === '-' ? -ms : ms;
}
