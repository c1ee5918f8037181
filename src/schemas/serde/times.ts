import { isoTime, parseTime } from '../../base/index.ts';

const YEAR_FIRST = /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?!\d)/;
const ISO_MONTH = /^(\d{4})-(\d\d)$/;
const MONTH_NAME = /\b(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i;
const ZONE = /(?:\d ?Z|\b(?:GMT|UTC?|[ECMP][SD]T)|(?::\d\d(?:\.\d+)? ?|GMT|UTC)[+-]\d\d:?(?:\d\d)?)(?: \(.*\))?$/i;
const MAX_LENGTH = 100;
const ADVICE = 'write it like 2026-01-31T12:00:00Z';

/** Whether a time is the same on every machine. An ISO date without a time of day is in UTC. */
export const hasTimeZone = (text: string): boolean => /^\d{4}-\d\d(-\d\d)?$/.test(text) || ZONE.test(text);

/**
 * Reads a time, ms since the epoch. Throws where `Date.parse` would guess: for `01/02/2026`, `order 1` or the 30th of February.
 * @param options.allowsLocal whether a time without a zone is in the zone of this machine, instead of an error
 */
export function checkedTime(text: string, { allowsLocal = false } = {}): number {
  const ms = text.length > MAX_LENGTH ? undefined : parseTime(text);
  const [, year, month = '', day = '1'] = YEAR_FIRST.exec(text) ?? ISO_MONTH.exec(text) ?? [];
  if (/^\s*\d\d?[-/. ]+\d\d?[-/. ]+\d\d/.test(text))
    throw new Error(`${text} is ambiguous, because the order of day and month differs between countries; ${ADVICE}`);
  const isDate =
    year === undefined
      ? MONTH_NAME.test(text) && /\b\d{4}\b/.test(text)
      : isDay(`${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`);
  if (ms === undefined || !isDate) throw new Error(`${text.slice(0, MAX_LENGTH)} is not a time; ${ADVICE}`);
  if (!allowsLocal && !hasTimeZone(text))
    throw new Error(`${text} is ambiguous, because it has no time zone; ${ADVICE}`);
  return ms;
}

const PRECISE =
  /^(?:(\d{4}-\d\d-\d\d)[T ])?((?:[01]\d|2[0-3]):\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)\.(\d+))?(Z|[+-]\d\d:?\d\d)?$/;

/** Reads an ISO time of day, with or without a date and a zone. The defaults are 1970-01-01 and UTC. Undefined for other text. */
export function nanosecondsOf(text: string): bigint | undefined {
  const [, date = '1970-01-01', time, fraction = '', zone = 'Z'] = PRECISE.exec(text) ?? [];
  const ms = time === undefined ? undefined : parseTime(`${date}T${time}${zone}`);
  if (ms === undefined || (date.slice(8) > '28' && !isDay(date))) return undefined;
  return BigInt(ms) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0'));
}

export const isDay = (date: string): boolean => isoTime(parseTime(date) ?? 0).startsWith(date);
