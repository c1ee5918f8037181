import { isoDurationMs, parseTime } from '../../base/index.ts';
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

/** `Duration.parse`, ms. */
export const parseDuration = (text: string): number =>
  isoDurationMs(text) ?? fail(`${text} is not a duration such as P1DT2H30M`);
