/** JSON whose numbers keep all their digits. */
import {
  compareNumber,
  isInteger,
  isLosslessNumber,
  LosslessNumber,
  parse,
  stringify,
  type NumberStringifier,
} from 'lossless-json';

/** A double keeps 15 digits, and exponents of two digits. Without counts in braces, V8 searches five times as fast. */
const MAY_LOSE_DIGITS = new RegExp(String.raw`\d${String.raw`[\d.]`.repeat(15)}|\d[eE][+-]?\d\d\d`);
/** The conversion of longer integers to bigint and back takes more than linear time. */
const MAX_BIGINT_DIGITS = 1_000;

export const mayLoseDigits = (json: string): boolean => MAY_LOSE_DIGITS.test(json);

function parseNumber(text: string): unknown {
  const number = Number(text);
  if (isInteger(text) && text.length <= MAX_BIGINT_DIGITS) return Number.isSafeInteger(number) ? number : BigInt(text);
  return Number.isFinite(number) && isSameNumber(String(number), text) ? number : new LosslessNumber(text);
}

/** The position after the string that starts at `start`, in valid JSON. */
function afterString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); ; end = text.indexOf('"', end + 1)) {
    let before = end - 1;
    while (text[before] === '\\') before--;
    if ((end - before) % 2 === 1) return end + 1;
  }
}

/**
 * Like `JSON.parse`, but converts the text of the selected numbers. They are quoted for a second parse, because the parser of
 * lossless-json needs 40 bytes for each character of a string, and a reviver is several times as slow.
 */
export function parseJsonWith(text: string, convert: (digits: string) => unknown, selected = /^/): unknown {
  const root = [JSON.parse(text) as unknown];
  const [pieces, tokens] = [[] as string[], /"|-?\d[\d.eE+-]*/g];
  let copied = 0;
  for (let token; (token = tokens.exec(text));)
    if (token[0] === '"') tokens.lastIndex = afterString(text, token.index);
    else if (selected.test(token[0])) {
      pieces.push(`${text.slice(copied, token.index)}"${token[0]}"`);
      copied = tokens.lastIndex;
    }
  if (pieces.length === 0) return root[0];
  const open: (readonly [object, object])[] = [[root, [JSON.parse(pieces.join('') + text.slice(copied))]]];
  for (let next; (next = open.pop());) {
    const [plain, quoted] = next as readonly [Record<string, unknown>, Record<string, unknown>];
    for (const name of Array.isArray(plain) ? plain.keys() : Object.keys(plain)) {
      const [value, written] = [plain[name], quoted[name]];
      if (typeof value === 'number' && typeof written === 'string') plain[name] = convert(written);
      else if (typeof value === 'object' && value !== null) open.push([value, written as object]);
    }
  }
  return root[0];
}

/** Like `JSON.parse`. An integer beyond 2^53 becomes a bigint; another number that a double would round, a LosslessNumber. */
export const parseExactJson = (text: string): unknown =>
  mayLoseDigits(text) ? parseJsonWith(text, parseNumber, MAY_LOSE_DIGITS) : JSON.parse(text);

/** Like `parseExactJson`, but `20.0` and `2e1` do not become integers. */
export const parseJsonWithFractions = (text: string): unknown =>
  parseJsonWith(text, (digits) => {
    const number = parseNumber(digits);
    const isWhole = Number.isSafeInteger(number) && !isNegativeZero(number);
    return isWhole && !isInteger(digits) ? new LosslessNumber(digits) : number;
  });

/** The lookahead excludes a line of CSV with quoted fields. */
const ENDS_OF_JSON = /^\s*(?:\{[^]*\}|\[[^]*\]|"(?![^"\\]*",)[^]*"|-?\d[\d.eE+-]*|true|false|null)\s*$/;

/** Checks only the ends of a text, without parsing it. */
export const mayBeJson = (text: string): boolean =>
  (text.startsWith('{') && text.endsWith('}')) || ENDS_OF_JSON.test(text);

/** Undefined if the text is not JSON. An exception of the parser is slow, so the ends of the text are checked first. */
export function tryExactJson(text: string): unknown {
  try {
    return mayBeJson(text) ? parseExactJson(text) : undefined;
  } catch {
    return undefined;
  }
}

/** Each number becomes its text. Unlike those of `JSON.parse`, errors have a position and quote at most a few characters. */
export const parseJsonWithNumbersAsText = (
  text: string,
  onRepeated?: (name: string, position: number) => void,
): unknown =>
  parse(text, null, {
    parseNumber: String,
    onDuplicateKey({ key, position, newValue }) {
      onRepeated?.(key, position);
      return newValue;
    },
  });

/** The search and `JSON.stringify` together take a third of the time of the library. */
function hasExactNumber(value: unknown): boolean {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'bigint' || typeof value === 'function' || isNegativeZero(value);
  if (Array.isArray(value)) {
    for (const each of value) if (!isSimple(each) && hasExactNumber(each)) return true;
    return false;
  }
  if (value.constructor !== Object && ('isLosslessNumber' in value || 'toJSON' in value)) return true;
  for (const name in value) {
    const each = (value as Record<string, unknown>)[name];
    if (!isSimple(each) && hasExactNumber(each)) return true;
  }
  return false;
}

const isNegativeZero = (value: unknown): boolean => Object.is(value, -0);
const isSimple = (value: unknown): boolean =>
  typeof value === 'string' || (typeof value === 'number' && !isNegativeZero(value));

/** Like `JSON.stringify`, also for the numbers of `parseExactJson`. Throws for a value without JSON, such as a function. */
export function exactJson(value: unknown, indent?: number, numbers?: NumberStringifier[]): string {
  const text = hasExactNumber(value)
    ? stringify(value, undefined, indent, numbers)
    : (JSON.stringify(value, undefined, indent) as string | undefined);
  if (text === undefined) throw new Error(`a value of type ${typeof value} cannot be written as JSON`);
  return text;
}

const SIGNED_ZERO = [{ test: isNegativeZero, stringify: () => '-0.0' }];

/** `exactJson` for the values of schemas, in which -0.0 is another double than 0. */
export const signedJson = (value: unknown): string => exactJson(value, undefined, SIGNED_ZERO);

/** The digits of a finite number of any kind; undefined for other values. */
export function numberText(value: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? String(value) : undefined;
  return typeof value === 'bigint' || isLosslessNumber(value) ? value.toString() : undefined;
}

/** The sign of the difference of two results of `numberText`. */
export const compareNumbers: (one: string, other: string) => number = compareNumber;

/** `1e3` is the same as `1000.0`. */
export const isSameNumber = (one: string, other: string): boolean => compareNumber(one, other) === 0;

/** Whether a value consists of its properties, unlike a list, a date, bytes or a number. Instances of classes count. */
export const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  (value.constructor === Object ||
    (Object.prototype.toString.call(value) === '[object Object]' && !isLosslessNumber(value)));
