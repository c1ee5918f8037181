import { parseTime } from '../../base/index.ts';
import { fail } from '../failures.ts';

/**
 * Kafka's `Utils.getDateTime`, ms since the epoch. The time is UTC unless an offset follows. As in Java's SimpleDateFormat, the digits
 * after the point are a number of milliseconds, not a fraction.
 */
export function parseDateTime(text: string): number {
  const [, time, ms = '0', hours = '+00', minutes = '00'] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(?:Z|([+-]\d\d)(?::?(\d\d))?)?$/.exec(text) ?? [];
  const whole = time === undefined ? undefined : parseTime(`${time}${hours}:${minutes}`);
  return (
    (whole ?? fail(`${text} is not a time such as 2026-01-31T12:00:00.000`, 'java.text.ParseException')) + Number(ms)
  );
}

const DURATION =
  /^([+-]?)P(?!$)(?:([+-]?\d+)D)?(?:T(?!$)(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+(?:\.\d*)?)S)?)?$/i;
const UNITS_MS = [86_400_000, 3_600_000, 60_000, 1_000];

/** `Duration.parse`, ms. */
export function parseDuration(text: string): number {
  const [, sign, ...parts] =
    DURATION.exec(text.replace(',', '.')) ?? fail(`${text} is not a duration such as P1DT2H30M`);
  return (
    Math.round(UNITS_MS.reduce((sum, unit, at) => sum + unit * Number(parts[at] ?? 0), 0)) * (sign === '-' ? -1 : 1)
  );
}
