import { inspect } from 'node:util';
import { printable, isFileError, isoTime, timeOfDay, type LogFields, type LogLevel } from '../base/index.ts';
import { adviceOn } from './print-error.ts';

/** Formats a log message as a line with a line break. @param now in ms since the epoch */
export type LogLine = (level: LogLevel, message: string, fields: LogFields, now: number) => string;

/** The numbers of the levels in JSON lines, the same as in Bunyan and Pino. */
const LEVEL_NUMBERS: Readonly<Record<LogLevel, number>> = { debug: 20, info: 30, warn: 40, error: 50 };

export const jsonLine: LogLine = (level, message, fields, now) => {
  const line = { level: LEVEL_NUMBERS[level], time: isoTime(now), ...fields, msg: message };
  return `${JSON.stringify(line, (_name, value: unknown) => {
    if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
    return Error.isError(value) ? errorFields(value) : value;
  })}\n`;
};

function errorFields(error: Error): LogFields {
  return {
    type: error.constructor.name,
    message: messageOf(error),
    stack: isDefect(error) ? error.stack : undefined,
    ...Object.fromEntries(Object.entries(error).filter(([name]) => name !== 'cause')),
  };
}

type Colour = 'gray' | 'yellow' | 'red';

/** The prefix of text lines. */
const LABELS: Readonly<Record<LogLevel, readonly [label: string, colour: Colour]>> = {
  debug: ['debug: ', 'gray'],
  info: ['', 'gray'],
  warn: ['warning: ', 'yellow'],
  error: ['error: ', 'red'],
};

/** Text lines with the time of day, the message, and the fields as `name=value`. */
export function textLine(withColours: boolean): LogLine {
  const paint = (colour: Colour, text: string): string => {
    const [on, off] = inspect.colors[colour] ?? [0, 0];
    return withColours && text !== '' ? `\x1b[${on}m${text}\x1b[${off}m` : text;
  };
  return (level, message, fields, now) => {
    const shown = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
    const reasons = shown.flatMap(([, value]) => (Error.isError(value) ? [`: ${explained(value)}`] : []));
    const facts = shown.flatMap(([name, value]) => (Error.isError(value) ? [] : [` ${name}=${plain(value)}`]));
    const stacks = shown.flatMap(([, value]) => (Error.isError(value) && isDefect(value) ? [stackOf(value)] : []));
    const [label, colour] = LABELS[level];
    const time = paint('gray', timeOfDay(now));
    const line = `${time} ${paint(colour, label)}${printable(message + reasons.join(''))}${paint('gray', facts.join(''))}`;
    return `${[line, ...stacks].join('\n')}\n`;
  };
}

function plain(value: unknown): string {
  if (typeof value === 'string' && /^[^\s"=\p{C}]+$/u.test(value)) return value;
  // Clients choose parts of the values, and `inspect` keeps line separators and marks that reverse the text.
  return printable(inspect(value, { breakLength: Infinity, compact: true }));
}

/** All lines are indented, so that a line break in the error's message cannot start a log line. */
const stackOf = ({ stack = '' }: Error): string =>
  stack
    .split('\n')
    .map((line) => `  ${printable(line)}`)
    .join('\n');

function explained(error: Error): string {
  const advice = adviceOn(error);
  return advice === undefined ? messageOf(error) : `${error.message}: ${advice}`;
}

/** The messages of an error and its causes. The message of a FileError already contains its cause. */
function messageOf(error: Error): string {
  const { message, cause } = error;
  const isWhole = isFileError(error) || !Error.isError(cause) || message.includes(cause.message);
  return isWhole ? message : `${message}: ${messageOf(cause)}`;
}

/** Errors of these classes without a system error code are bugs, so the stack trace is logged. */
const DEFECTS: ReadonlySet<string> = new Set([
  'Error',
  'InvariantError',
  'TypeError',
  'RangeError',
  'ReferenceError',
  'AssertionError',
]);

function isDefect(error: Error): boolean {
  if (!DEFECTS.has(error.name) || 'code' in error) return false;
  return !Error.isError(error.cause) || isDefect(error.cause);
}
