/** The search of records: words that must all match, such as `timeout key:42 header:trace=7f $.customer.id=3`. */
import { contentOf, type ShownRecord } from '../../readable-records/index.ts';
import { exactJson, isPlainObject, isSameNumber, numberText, parseExactJson } from '../../serde/index.ts';
import { Refusal } from './refusal.ts';

const MAX_WORDS = 20;
const MAX_LENGTH = 1_000;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d{1,3})?$/;

type Test = (record: ShownRecord) => boolean;

/** Throws a Refusal. */
export function searchFor(query: string): Test {
  if (query.length > MAX_LENGTH) throw new Refusal('invalid', `a search has at most ${MAX_LENGTH} characters`);
  const words = query.match(/(?:"[^"]*"|\S)+/g) ?? [];
  if (words.length > MAX_WORDS) throw new Refusal('invalid', `a search has at most ${MAX_WORDS} words`);
  const tests = words.map(testOf);
  return (record) => tests.every((passes) => passes(record));
}

const unquoted = (text: string): string => /^"([^"]*)"$/.exec(text)?.[1] ?? text;

/** Ignores letter case. The expression is a literal, so its time is bounded. */
function containing(text: string): (bytes: Buffer | string | null) => boolean {
  const literal = new RegExp(unquoted(text).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i');
  return (bytes) => bytes !== null && literal.test(bytes.toString());
}

const keyOf = ({ key, decodedKey }: ShownRecord): Buffer | null => contentOf(key, decodedKey);
const valueOf = ({ value, decodedValue }: ShownRecord): Buffer | null => contentOf(value, decodedValue);

function testOf(word: string): Test {
  const [, path, wanted] = /^\$\.([^=]+)=(.*)$/s.exec(word) ?? [];
  if (path !== undefined && wanted !== undefined) return fieldTest(path.split('.'), unquoted(wanted));
  const [, scope = '', text = word] = /^(key|value|header|is):(.*)$/is.exec(word) ?? [];
  const contains = containing(text);
  switch (scope.toLowerCase()) {
    case 'key':
      return (record) => contains(keyOf(record));
    case 'value':
      return (record) => contains(valueOf(record));
    case 'header': {
      const [name = '', part] = unquoted(text).split(/=(.*)/s);
      const hasPart = part === undefined ? () => true : containing(part);
      return ({ headers }) =>
        headers.some(({ key, value }) => key.toLowerCase() === name.toLowerCase() && hasPart(value));
    }
    case 'is':
      if (text.toLowerCase() === 'tombstone') return ({ value }) => value === null;
      if (text.toLowerCase() === 'aborted') return ({ isAborted }) => isAborted === true;
      throw new Refusal('invalid', `${word} is unknown: use is:tombstone or is:aborted, or put the text in quotes`);
    default:
      return (record) =>
        contains(valueOf(record)) ||
        contains(keyOf(record)) ||
        record.headers.some(({ key, value }) => contains(key) || contains(value));
  }
}

function fieldTest(path: readonly string[], wanted: string): Test {
  const isNumber = NUMBER.test(wanted);
  const isWanted = (value: unknown): boolean => {
    const digits = numberText(value);
    if (digits !== undefined) return isNumber && isSameNumber(digits, wanted);
    return value !== undefined && (typeof value === 'string' ? value : exactJson(value)) === wanted;
  };
  // A list matches if one of its elements does.
  const matches = (value: unknown, at: number): boolean => {
    const name = path[at];
    if (Array.isArray(value)) return value.some((each) => matches(each, at));
    if (name === undefined) return isWanted(value);
    return isPlainObject(value) && Object.hasOwn(value, name) && matches(value[name], at + 1);
  };
  return ({ value, decodedValue }) => {
    try {
      return matches(decodedValue === undefined ? parseExactJson(value?.toString() ?? 'null') : decodedValue.value, 0);
    } catch {
      // The value is not JSON, or is nested too deeply.
      return false;
    }
  };
}
