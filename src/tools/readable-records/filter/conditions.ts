/** The tests of single words and comparisons. */
import { compileJavaPattern, unlessTimeout } from '../../../adapters/regex/index.ts';
import { compareNumbers, exactJson, numberText } from '../../../services/serde/index.ts';
import { contentOf, type ShownRecord } from '../shown-record.ts';
import { elementsOf, FilterError, mayPass, valuesAt, type FieldPath } from './field-path.ts';
import type { Probe, RawRecord } from './sieve.ts';

export interface Test {
  (record: ShownRecord): boolean;
  /** Only for a condition that needs certain bytes. */
  readonly probe?: Probe | undefined;
}

const probed = (probe: Probe | undefined, test: Test): Test => Object.assign(test, { probe });

export type Operator = '==' | '!=' | '<' | '<=' | '>' | '>=' | '=~' | '!~';

export interface Operand {
  readonly text: string;
  readonly isQuoted: boolean;
}

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d{1,3})?$/;
const DATE = /^\d{4}-\d\d/;

const keyOf = ({ key, decodedKey }: ShownRecord): Buffer | null => contentOf(key, decodedKey);
const valueOf = ({ value, decodedValue }: ShownRecord): Buffer | null => contentOf(value, decodedValue);

const literalOf = (text: string): RegExp => new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');

/** Looks for the longest ASCII part of the text, because other letters have other bytes in another case. */
function probeFor(text: string, part: keyof RawRecord): Probe {
  const literal = literalOf(text.split(/[^ -~]+/).reduce((one, other) => (other.length > one.length ? other : one)));
  return (record) => literal.test(record[part]);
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
  if (scope !== undefined)
    return probed(probe, (record) => contains(scope === 'key' ? keyOf(record) : valueOf(record)));
  return probed(
    probe,
    (record) =>
      contains(valueOf(record)) ||
      contains(keyOf(record)) ||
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

export const hasTest =
  (path: FieldPath): Test =>
  (record) =>
    valuesAt(record, path).length > 0;

/** What a comparison is about: a field, the whole key or value, or the headers with a name. */
export type Subject = FieldPath | 'key' | 'value' | { readonly header: string };

function valuesOf(subject: Subject): (record: ShownRecord) => unknown[] {
  if (typeof subject === 'string')
    return (record) => {
      const decoded = subject === 'key' ? record.decodedKey : record.decodedValue;
      if (typeof decoded?.value === 'string') return [decoded.value];
      const content = contentOf(record[subject], decoded);
      return content === null ? [] : [content.toString()];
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
  if (operator.startsWith('!'))
    return (record) => {
      const values = read(record);
      return values.length > 0 && !elementsOf(values).some(passes);
    };
  const test: Test = (record) => elementsOf(read(record)).some(passes);
  if (typeof subject === 'string' || 'header' in subject)
    return probed(
      operator === '==' ? probeFor(operand.text, typeof subject === 'string' ? subject : 'whole') : undefined,
      test,
    );
  const isCandidate = mayPass(subject, passes, operator === '==' && isSpelledOut(operand.text) ? operand.text : '');
  if (isCandidate === undefined) return test;
  const { part } = subject;
  // A sieve cannot pause between records, as a slow regular expression needs.
  return probed(operator === '=~' ? undefined : (record) => isCandidate(record[part]), (record) => {
    const isDecoded = (part === 'key' ? record.decodedKey : record.decodedValue) !== undefined;
    return (isDecoded || isCandidate(record[part]?.toString('latin1') ?? '')) && test(record);
  });
}

/** Whether JSON without escapes has only one way to write this value, unlike a number or an object. */
const isSpelledOut = (text: string): boolean => /^\w[ -~]*$/.test(text) && !NUMBER.test(text);

type Passes = (value: unknown) => boolean;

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

function equalTo(wanted: string): Passes {
  const compare = NUMBER.test(wanted) ? comparingTo(wanted) : () => undefined;
  return (value) => {
    const sign = compare(value);
    return sign === undefined ? textOf(value) === wanted : sign === 0;
  };
}

function ordered(operator: Operator, { text, isQuoted }: Operand): Passes {
  const holds = (sign: number | undefined): boolean =>
    sign !== undefined && (sign === 0 ? operator.endsWith('=') : operator.startsWith('<') ? sign < 0 : sign > 0);
  if (NUMBER.test(text)) {
    const compare = comparingTo(text);
    // Decimals and the long numbers of Protobuf are text.
    return (value) =>
      holds(typeof value === 'string' && NUMBER.test(value) ? compareNumbers(value, text) : compare(value));
  }
  if (!isQuoted && !DATE.test(text))
    throw new FilterError(`${operator} needs a number, a date or text in quotes, and ${text} is none of them`);
  return (value) => typeof value === 'string' && holds(value === text ? 0 : value < text ? -1 : 1);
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
