/** Compares keys, values and headers with what a test expects. */
import { types } from 'node:util';
import { parseTime, withoutByteOrderMark, isInstant } from '../../base/index.ts';
import {
  exactJson,
  inFormOf,
  isAnnotated,
  isPlainObject,
  isSameNumber,
  numberText,
  parseExactJson,
  plainOf,
  tryExactJson,
  type Decoded,
} from '../../schemas/serde/index.ts';
import type { AsymmetricMatcher } from '../api/index.ts';
import { isOmitted, withDefaults } from './omitted-fields.ts';
import { isAsymmetric, isWithoutJson, kindOf } from '../../operations/target/index.ts';

export interface Difference {
  /** Such as `value.items.0.price`. */
  readonly path: string;
  readonly actual: unknown;
  readonly wanted: unknown;
}

/** Returns no differences if the value is as expected. */
export type Comparison<T = unknown> = (actual: T) => readonly Difference[];

export const SAME: readonly Difference[] = [];

const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d{1,3}0*)?)?(Z|[+-]\d\d:\d\d)$/;
/** Some libraries write the double 0.1 with 17 digits, as 0.10000000000000001. */
const DOUBLE_DIGITS = 17;

export function comparisonBy(path: string, wanted: unknown, isSame: (actual: unknown) => boolean): Comparison {
  return (actual) => (isSame(actual) ? SAME : [{ path, actual, wanted }]);
}

export function allOf<T>(comparisons: readonly Comparison<T>[]): Comparison<T> {
  return (actual) => {
    const found: Difference[] = [];
    for (const compare of comparisons) for (const difference of compare(actual)) found.push(difference);
    return found;
  };
}

export function passes(matcher: AsymmetricMatcher, actual: unknown): boolean {
  const result: unknown = matcher.asymmetricMatch(actual);
  if (types.isPromise(result)) throw new Error('an asymmetric matcher must not be async');
  return Boolean(result);
}

/** Not `test`, which would begin after the previous match of a pattern with the flag g. */
const hasPattern = (actual: unknown, pattern: RegExp): boolean =>
  typeof actual === 'string' && actual.search(pattern) >= 0;

function isNumber(actual: unknown, wanted: unknown): boolean {
  if (typeof actual === 'number' && typeof wanted === 'number') return actual === wanted;
  const digits = numberText(actual);
  if (digits === undefined) return false;
  return (
    isSameNumber(digits, numberText(wanted) ?? '') ||
    (typeof wanted === 'number' && isSameNumber(digits, wanted.toPrecision(DOUBLE_DIGITS)))
  );
}

/**
 * Compares JSON or a decoded value. Objects can have more properties; lists must have the same length. Throws at once for an
 * expectation that cannot be compared.
 * @param absent the value of a property that is not set, beside undefined
 */
export function valueComparison(path: string, wanted: unknown, absent?: null): Comparison {
  const compare = formComparison(path, wanted, absent);
  let comparePlain: Comparison | undefined;
  // Either side can name the branch of a union, or leave it out.
  return (actual) => {
    if (isAnnotated(actual))
      return isAsymmetric(wanted) && passes(wanted, actual) ? SAME : compare(inFormOf(actual, wanted));
    return isAnnotated(wanted)
      ? (comparePlain ??= valueComparison(path, plainOf(wanted), absent))(actual)
      : compare(actual);
  };
}

function formComparison(path: string, wanted: unknown, absent: null | undefined): Comparison {
  const by = (isSame: (actual: unknown) => boolean): Comparison => comparisonBy(path, wanted, isSame);
  if (wanted === undefined) return by((actual) => actual === undefined || actual === absent);
  if (wanted === null || typeof wanted === 'string' || typeof wanted === 'boolean')
    return by((actual) => actual === wanted);
  if (isAsymmetric(wanted)) return by((actual) => passes(wanted, actual));
  if (types.isRegExp(wanted)) return by((actual) => hasPattern(actual, wanted));
  if (numberText(wanted) !== undefined) return by((actual) => isNumber(actual, wanted));
  // NaN and infinities, which JSON would turn into null.
  if (typeof wanted === 'number') return by((actual) => Object.is(actual, wanted));
  if (isInstant(wanted))
    return by((actual) => {
      try {
        return typeof actual === 'string' && wanted.equals(actual);
      } catch {
        return false;
      }
    });
  if (types.isDate(wanted))
    return by(
      (actual) =>
        actual === wanted.toJSON() ||
        (hasPattern(actual, ISO_TIME) && parseTime(actual as string) === wanted.getTime()),
    );
  if (typeof wanted === 'function' || typeof wanted === 'symbol' || isWithoutJson(wanted))
    throw new Error(`${path} of a match cannot be a ${kindOf(wanted)}; a function can be the whole match`);
  if (Array.isArray(wanted) || (isPlainObject(wanted) && typeof wanted['toJSON'] !== 'function'))
    return partsComparison(path, wanted, absent);
  if (isPlainObject(wanted)) return valueComparison(path, parseExactJson(exactJson(wanted)), absent);
  // Bytes and the like, as `produce` writes them.
  const json = exactJson(wanted);
  return by((actual) => actual !== undefined && exactJson(actual) === json);
}

function partsComparison(path: string, wanted: object, absent: null | undefined): Comparison {
  const list = Array.isArray(wanted) ? Array.from(wanted, (each: unknown) => each ?? null) : undefined;
  const parts = allOf(
    Object.entries(list ?? wanted).map(([name, part]): Comparison<Readonly<Record<string, unknown>>> => {
      const compare = valueComparison(`${path}.${name}`, part, absent);
      return (actual) => compare(Object.hasOwn(actual, name) ? actual[name] : undefined);
    }),
  );
  return (actual) => {
    const fits = list === undefined ? isPlainObject(actual) : Array.isArray(actual) && actual.length === list.length;
    return fits ? parts(actual as Readonly<Record<string, unknown>>) : [{ path, actual, wanted }];
  };
}

/** Undefined if the bytes are not JSON. */
function jsonOf(bytes: Buffer | null): unknown {
  return bytes === null ? undefined : tryExactJson(withoutByteOrderMark(bytes).toString());
}

/** Compares bytes that have no schema. */
export function bytesComparison(path: string, wanted: unknown): Comparison<Buffer | null> {
  const by = (isSame: (bytes: Buffer | null) => boolean): Comparison =>
    comparisonBy(path, wanted, (bytes) => isSame(bytes as Buffer | null));
  if (wanted === null) return by((bytes) => bytes === null);
  if (typeof wanted === 'string' || types.isUint8Array(wanted)) {
    const expected = typeof wanted === 'string' ? Buffer.from(wanted) : wanted;
    return by((bytes) => bytes?.equals(expected) === true);
  }
  if (types.isRegExp(wanted)) return by((bytes) => hasPattern(bytes?.toString(), wanted));
  if (isAsymmetric(wanted) && 'takesText' in wanted) return by((bytes) => passes(wanted, bytes?.toString() ?? null));
  if (isAsymmetric(wanted)) {
    // The matcher can be meant for the text or for the JSON. One of `expect.not` must therefore hold for both.
    const quantifier = 'inverse' in wanted && wanted.inverse === true ? 'every' : 'some';
    return by((bytes) =>
      [bytes?.toString() ?? null, jsonOf(bytes)]
        .filter((form) => form !== undefined)
        [quantifier]((form) => passes(wanted, form)),
    );
  }
  const compare = valueComparison(path, wanted);
  return (bytes) => {
    const json = jsonOf(bytes);
    return json === undefined ? [{ path, actual: bytes, wanted }] : compare(json);
  };
}

/** An omitted field can also have the default of its schema, such as the first name of an enum. */
function decodedComparison(path: string, wanted: unknown, { normalize, type }: Decoded): Comparison {
  const absent = type === 'JSON' ? undefined : null;
  const compare = valueComparison(path, normalize(wanted), absent);
  let compareDefaults: Comparison | undefined;
  return (actual) => {
    const differences = compare(actual);
    if (!differences.some((each) => isOmitted(each.wanted))) return differences;
    compareDefaults ??= valueComparison(path, normalize(withDefaults(wanted)), absent);
    const others = compareDefaults(actual);
    // The default of a map is {}, which matches every map.
    const isDefault = (at: Difference): boolean =>
      !isPlainObject(at.actual) && !others.some((other) => `${other.path}.`.startsWith(`${at.path}.`));
    return differences.filter((each) => !isOmitted(each.wanted) || !isDefault(each));
  };
}

/** Compares a key or value, which can have a schema. */
export function contentComparison(
  path: string,
  wanted: unknown,
): (bytes: Buffer | null, decoded: Decoded | undefined) => readonly Difference[] {
  const plain = bytesComparison(path, wanted);
  const bySchema = new Map<Decoded['normalize'], Comparison>();
  const isAboutBytes = types.isUint8Array(wanted) || types.isRegExp(wanted) || typeof wanted === 'string';
  return (bytes, decoded) => {
    if (decoded === undefined || wanted === null) return plain(bytes);
    if (isAboutBytes && plain(bytes).length === 0) return SAME;
    const { normalize, value } = decoded;
    const compare = bySchema.get(normalize) ?? decodedComparison(path, wanted, decoded);
    bySchema.set(normalize, compare);
    return compare(types.isRegExp(wanted) && typeof value !== 'string' ? exactJson(value) : value);
  };
}
