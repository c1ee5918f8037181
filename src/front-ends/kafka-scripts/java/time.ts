import { isoDurationMs, isoTime, parseTime } from '../../../base/index.ts';
import { fail } from '../failures.ts';

const DATE_TIME = /^(\d{4})-(\d\d?)-(\d\d?)T(\d\d?):(\d\d?):(\d\d?)(?:\.(\d{1,9}))?(?:Z|([+-]\d\d)(?::?(\d\d))?)?$/;

/**
 * Kafka's `Utils.getDateTime`, ms since the epoch. The time is UTC unless an offset follows. As in Java's SimpleDateFormat, the digits
 * after the point are a number of milliseconds up to 999, not a fraction.
 */
export function parseDateTime(text: string): number {
  const [, year, month, day, hour, minute, second, ms = '0', hours = '+00', minutes = '00'] =
    DATE_TIME.exec(text) ?? [];
  const padded = (separator: string, ...fields: (string | undefined)[]): string =>
    fields.map((field = '') => field.padStart(2, '0')).join(separator);
  const time = `${padded('-', year, month, day)}T${padded(':', hour, minute, second)}`;
  const whole = parseTime(`${time}${hours}:${minutes}`);
  // JavaScript reads February 30 and 24:00 as times of later days.
  const exists = whole !== undefined && isoTime(parseTime(`${time}Z`) ?? 0).startsWith(time);
  if (exists && Number(ms) < 1000) return whole + Number(ms);
  fail(`${text} is not a time with milliseconds, such as 2026-01-31T12:00:00.000`, 'java.text.ParseException');
}

/** `Duration.parse`, ms. */
export const parseDuration = (text: string): number =>
  isoDurationMs(text) ?? fail(`${text} is not a duration such as P1DT2H30M`);
