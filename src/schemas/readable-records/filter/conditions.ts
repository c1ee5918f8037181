/** The tests of single words and comparisons. */
import { compileJavaPattern, unlessTimeout } from '../../../adapters/regex/index.ts';
import { compareNumbers, exactJson, isPlainObject, nanosecondsOf, numberText, plainOf } from '../../serde/index.ts';
import { binaryForms, contentOf, type ShownRecord } from '../shown-record.ts';
import { elementsOf, FilterError, mayPass, undecodedAt, valuesAt, type FieldPath } from './field-path.ts';
import type { Probe, RawRecord } from './sieve.ts';

export interface Test {
  (record: ShownRecord): boolean;
  /** Only for a condition that needs certain bytes. */
  readonly probe?: Probe | undefined;
  /** A value of the record that the condition cannot compare, as JSON, if no other value decides. */
  readonly misfit?: (record: ShownRecord) => string | undefined;
}

const probed = (probe: Probe | undefined, test: Test): Test => Object.assign(test, { probe });

export type Operator = '==' | '!=' | '<' | '<=' | '>' | '>=' | '=~' | '!~';

export interface Operand {
  readonly text: string;
  readonly isQuoted: boolean;
}

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d{1,3})?$/;
const DATE = /^\d{4}-\d\d/;
/** A date, with or without a time of day, or only the latter. */
const TIME = /^(\d{4}-\d\d-\d\d(T|$)|\d\d:\d\d(:|$))/;
const DAY_LENGTH = '2026-03-01'.length;
const MAX_SHOWN_LENGTH = 60;
/** Text that `binaryForms` can have. */
const BINARY_FORM = /^[-\da-f ]+$/i;

const keyOf = ({ key, decodedKey }: ShownRecord): Buffer | null => contentOf(key, decodedKey);
const valueOf = ({ value, decodedValue }: ShownRecord): Buffer | null => contentOf(value, decodedValue);

const literalOf = (text: string): RegExp => new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');

/** Looks for the longest ASCII part of the text, because other letters have other bytes in another case. */
function probeFor(text: string, part: keyof RawRecord): Probe {
  const literal = literalOf(text.split(/[^ -~]+/).reduce((one, other) => (other.length > one.length ? other : one)));
  if (!BINARY_FORM.test(text)) return (record) => literal.test(record[part]);
  return (record) => literal.test(record[part]) || record.value.length <= 8 || /[^ -~]/.test(record.key);
}

/** Ignores letter case. The expression is a literal, so its time is bounded. */
function containing(text: string): (bytes: Buffer | string | null) => boolean {
  const literal = literalOf(text);
  // In UTF-8, the bytes of ASCII characters occur in no other character, and Latin-1 is decoded faster.
  const encoding = /^[ -~]*$/.test(text) ? 'latin1' : 'utf8';
  return (bytes) => bytes !== null && literal.test(typeof bytes === 'string' ? bytes : bytes.toString(encoding));
}

/** A part of the key, the value or a header. */
export function textTest(text: string, scope?: 'key' | 'value'): Test {
  const contains = containing(text);
  const probe = probeFor(text, scope ?? 'whole');
  // A short number occurs in most hexadecimal forms, so these need several bytes.
  const fitsBinary = (form: string): boolean => (form.includes(' ') && !text.includes(' ') ? false : contains(form));
  const mayBeBinary = BINARY_FORM.test(text);
  const isIn = (record: ShownRecord, part: 'key' | 'value'): boolean =>
    contains(part === 'key' ? keyOf(record) : valueOf(record)) ||
    (mayBeBinary && binaryForms(record, part).some(fitsBinary));
  if (scope !== undefined) return probed(probe, (record) => isIn(record, scope));
  return probed(
    probe,
    (record) =>
      isIn(record, 'value') ||
      isIn(record, 'key') ||
      record.headers.some(({ key, value }) => contains(key) || contains(value)),
  );
}

export const headersNamed = (name: string): ((record: ShownRecord) => (Buffer | null)[]) => {
  const wanted = name.toLowerCase();
  return ({ headers }) => headers.filter(({ key }) => key.toLowerCase() === wanted).map(({ value }) => value);
};

export function headerTest(name: string, part: string | undefined): Test {
  const valuesOf = headersNamed(name);
  const hasPart = part === undefined ? () => true : containing(part);
  return probed(probeFor(part ?? name, 'whole'), (record) => valuesOf(record).some(hasPart));
}

export function markTest(mark: string): Test {
  if (mark.toLowerCase() === 'tombstone') return ({ value }) => value === null;
  if (mark.toLowerCase() === 'aborted') return ({ isAborted }) => isAborted === true;
  throw new FilterError(`is:${mark} is unknown: use is:tombstone or is:aborted, or put the text in quotes`);
}

export function hasTest(path: FieldPath): Test {
  const test: Test = (record) => valuesAt(record, path).length > 0;
  return Object.assign(test, {
    misfit: (record: ShownRecord) => (test(record) ? undefined : shown(undecodedAt(record, path))),
  });
}

const shown = (value: unknown): string | undefined =>
  value === undefined ? undefined : (textOf([value]) ?? '').slice(1, -1).slice(0, MAX_SHOWN_LENGTH);

/** What a comparison is about: a field, the whole key or value, or the headers with a name. */
export type Subject = FieldPath | 'key' | 'value' | { readonly header: string };

function valuesOf(subject: Subject): (record: ShownRecord) => unknown[] {
  if (typeof subject === 'string')
    return (record) => {
      const decoded = subject === 'key' ? record.decodedKey : record.decodedValue;
      if (typeof decoded?.value === 'string') return [decoded.value];
      const content = contentOf(record[subject], decoded);
      return content === null ? [] : [content.toString(), ...binaryForms(record, subject)];
    };
  if ('steps' in subject) return (record) => valuesAt(record, subject);
  const named = headersNamed(subject.header);
  return (record) => named(record).flatMap((value) => value?.toString() ?? []);
}

/** One element of a list suffices. `!=` and `!~` need the subject, and no element that matches. Throws FilterError. */
export function comparison(subject: Subject, operator: Operator, operand: Operand): Test {
  const read = valuesOf(subject);
  const passes = operator.endsWith('~')
    ? matching(operand.text)
    : operator === '==' || operator === '!='
      ? equalTo(operand.text)
      : ordered(operator, operand);
  const isEquality = operator === '==';
  if (typeof subject === 'string' || 'header' in subject) {
    const test = (values: unknown[]): boolean => values.length > 0 && values.some(passes) !== operator.startsWith('!');
    const isLiteral = isEquality && nanosecondsOf(operand.text) === undefined;
    const probe = isLiteral ? probeFor(operand.text, typeof subject === 'string' ? subject : 'whole') : undefined;
    return probed(probe, (record) => test(read(record)));
  }
  const { part } = subject;
  const isAlike = isEquality || operator === '!=' ? alikeTo(operand) : () => false;
  const needed = isEquality && isSpelledOut(operand.text) ? operand.text : '';
  const isCandidate = operator.startsWith('!')
    ? undefined
    : mayPass(subject, (value) => isAlike(value, false) || passes(value) !== false, needed);
  // The record of the last test, and its value that could not be compared.
  let tested: ShownRecord | undefined;
  let misfit: unknown;
  const test: Test = (record) => {
    tested = record;
    misfit = undefined;
    const isDecoded = (part === 'key' ? record.decodedKey : record.decodedValue) !== undefined;
    if (!isDecoded && isCandidate?.(record[part]?.toString('latin1') ?? '') === false) return false;
    const values = read(record);
    for (const value of elementsOf(values)) {
      const result = isAlike(plainOf(value), isDecoded) || passes(plainOf(value));
      if (result === undefined) misfit = value;
      if (result !== true) continue;
      misfit = undefined;
      return !operator.startsWith('!');
    }
    misfit ??= undecodedAt(record, subject);
    return operator.startsWith('!') && values.length > 0;
  };
  return Object.assign(test, {
    // The quick check before decoding cannot pause between records, which a slow regular expression needs.
    probe:
      isCandidate === undefined || operator === '=~' ? undefined : (record: RawRecord) => isCandidate(record[part]),
    misfit(record: ShownRecord) {
      if (record !== tested) test(record);
      return shown(misfit);
    },
  });
}

/** Whether JSON without escapes has only one way to write this value, unlike a number, a time or an object. */
const isSpelledOut = (text: string): boolean => /^\w[ -~]*$/.test(text) && !NUMBER.test(text) && !TIME.test(text);

/** Undefined if the value is of a kind that cannot be compared with the operand. */
type Passes = (value: unknown) => boolean | undefined;

/** Undefined for a value that is nested too deeply to be written. */
export function textOf(value: unknown): string | undefined {
  try {
    return typeof value === 'string' ? value : exactJson(value);
  } catch {
    return undefined;
  }
}

/** Returns the sign of a value minus the number; undefined if the value is no number. */
function comparingTo(digits: string): (value: unknown) => number | undefined {
  const number = Number(digits);
  return (value) => {
    if (typeof value === 'number' && value !== number) return value - number;
    const own = numberText(value);
    return own === undefined ? undefined : compareNumbers(own, digits);
  };
}

/** Whether one text is a date, and the other a time on that day. */
const isSameDay = (day: string, time: string): boolean =>
  day.length === DAY_LENGTH && time.startsWith(day) && nanosecondsOf(time) !== undefined;

/** Whether the time is the start of the day, in its own zone. */
const isMidnightOf = (day: string, time: string): boolean =>
  isSameDay(day, time) && /^00:00(:00(\.0+)?)?([Z+-]|$)/.test(time.slice(DAY_LENGTH + 1));

/** A field equals the operand in two more ways: a date and a time on that day, and a number and the decimal of a schema, such as "19.90". */
function alikeTo({ text, isQuoted }: Operand): (value: unknown, isDecoded: boolean) => boolean {
  if (DATE.test(text))
    return (value) => typeof value === 'string' && (isSameDay(text, value) || isSameDay(value, text));
  if (isQuoted || !NUMBER.test(text)) return () => false;
  return (value, isDecoded) =>
    isDecoded && typeof value === 'string' && NUMBER.test(value) && compareNumbers(value, text) === 0;
}

/** Returns the sign of a text minus this one. Two times are compared as instants, so `12:00:00` equals `12:00:00.000`. */
function comparingToText(text: string): (value: string) => number {
  const time = nanosecondsOf(text);
  const isDated = DATE.test(text);
  return (value) => {
    const own = time !== undefined && DATE.test(value) === isDated ? nanosecondsOf(value) : undefined;
    if (own !== undefined && time !== undefined) return Number(own - time);
    return value === text ? 0 : value < text ? -1 : 1;
  };
}

function equalTo(wanted: string): Passes {
  const isNumber = NUMBER.test(wanted);
  const isTime = TIME.test(wanted);
  const compare = comparingTo(wanted);
  const compareText = comparingToText(wanted);
  return (value) => {
    if (typeof value === 'string') return isNumber && TIME.test(value) ? undefined : compareText(value) === 0;
    // Such as a google.type.Date.
    if (isTime && isPlainObject(value)) return undefined;
    if (numberText(value) === undefined) return textOf(value) === wanted;
    return isTime ? undefined : isNumber && compare(value) === 0;
  };
}

function ordered(operator: Operator, { text, isQuoted }: Operand): Passes {
  const isNumber = NUMBER.test(text);
  if (!isNumber && !isQuoted && !DATE.test(text) && nanosecondsOf(text) === undefined)
    throw new FilterError(`${operator} needs a number, a date, a time or text in quotes, and ${text} is none of them`);
  const compare = comparingTo(text);
  const compareText = comparingToText(text);
  const isTimeOfDay = !isQuoted && !isNumber && !DATE.test(text);
  const signOf = (value: unknown): number | undefined => {
    if (typeof value !== 'string') return isNumber ? compare(value) : undefined;
    if (isTimeOfDay && (DATE.test(value) || !TIME.test(value))) return undefined;
    if (!isNumber) return isMidnightOf(text, value) || isMidnightOf(value, text) ? 0 : compareText(value);
    // Decimals, infinities and the long numbers of ProtoJSON are text.
    return NUMBER.test(value)
      ? compareNumbers(value, text)
      : /^(NaN|-?Infinity)$/.test(value)
        ? Number(value)
        : undefined;
  };
  return (value) => {
    const sign = value === null ? NaN : signOf(value);
    if (sign === undefined) return undefined;
    return sign === 0 ? operator.endsWith('=') : operator.startsWith('<') ? sign < 0 : sign > 0;
  };
}

function matching(source: string): Passes {
  const pattern = compileJavaPattern(source);
  if (typeof pattern === 'string') throw new FilterError(`the regular expression ${source} is malformed: ${pattern}`);
  return (value) => {
    const found = unlessTimeout(() => pattern.find(textOf(value) ?? ''));
    if (found === undefined) throw new FilterError(`the regular expression ${source} takes too long for a record`);
    return found;
  };
}
