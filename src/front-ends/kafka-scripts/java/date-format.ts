import { localDate } from '../../../base/index.ts';
import { fail } from '../failures.ts';

const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** Returns the text of a field. `count` is the number of its letters in the pattern. */
type Field = (date: Date, count: number) => string;

const padded = (value: number, count: number): string => String(value).padStart(count, '0');
const named = (name = '', count: number): string => (count >= 4 ? name : name.slice(0, 3));

function zone(date: Date, separator: string | undefined): string {
  const minutes = Math.abs(date.getTimezoneOffset());
  const hours = `${date.getTimezoneOffset() > 0 ? '-' : '+'}${padded(Math.floor(minutes / 60), 2)}`;
  return separator === undefined ? hours : `${hours}${separator}${padded(minutes % 60, 2)}`;
}

const FIELDS: Readonly<Record<string, Field>> = {
  y: (date, count) => padded(count === 2 ? date.getFullYear() % 100 : date.getFullYear(), count),
  M: (date, count) => (count >= 3 ? named(MONTHS[date.getMonth()], count) : padded(date.getMonth() + 1, count)),
  d: (date, count) => padded(date.getDate(), count),
  E: (date, count) => named(DAYS[date.getDay()], count),
  a: (date) => (date.getHours() < 12 ? 'AM' : 'PM'),
  H: (date, count) => padded(date.getHours(), count),
  h: (date, count) => padded(date.getHours() % 12 || 12, count),
  m: (date, count) => padded(date.getMinutes(), count),
  s: (date, count) => padded(date.getSeconds(), count),
  S: (date, count) => padded(date.getMilliseconds(), count),
  Z: (date) => zone(date, ''),
  X: (date, count) => (date.getTimezoneOffset() === 0 ? 'Z' : zone(date, [undefined, '', ':'][count - 1])),
};

/** Java's SimpleDateFormat, in English and in the local time zone. Throws ScriptError for a letter that it lacks. */
export function dateFormat(pattern: string): (timeMs: number) => string {
  const parts = [...pattern.matchAll(/''|'((?:[^']|'')*)'|([a-zA-Z])\2*|./gs)].map(([text, quoted, letter]) => {
    if (text === "'") fail('Unterminated quote', 'java.lang.IllegalArgumentException');
    if (letter === undefined) return () => (quoted ?? text).replaceAll("''", "'");
    const field =
      FIELDS[letter] ??
      fail(
        `The pattern character '${letter}' is not one of ${Object.keys(FIELDS).join('')}`,
        'java.lang.IllegalArgumentException',
      );
    return (date: Date) => field(date, text.length);
  });
  return (timeMs) => parts.map((part) => part(localDate(timeMs))).join('');
}
