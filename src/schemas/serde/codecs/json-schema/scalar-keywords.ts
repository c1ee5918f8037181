/** The keywords without subschemas that apply to any value, to numbers and to text. */
import { LosslessNumber } from 'lossless-json';
import { isJsonArray, JsonNumber, printJson, type Draft, type Json } from '../../../schema-json/index.ts';
import { compareNumbers, parseExactJson } from '../../exact-json.ts';
import type { Fields } from '../objects.ts';
import { allOf, requiring, type Check } from './check.ts';
import { formatTest } from './formats.ts';
import type { SearchFor } from './searches.ts';

/** The value of a keyword; undefined if the schema lacks it, or its draft does not know it. */
export type Keywords = (name: string) => Json | undefined;

export const isNumber = (value: unknown): boolean =>
  typeof value === 'number' || typeof value === 'bigint' || value instanceof LosslessNumber;

export const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof LosslessNumber);

const TYPES: ReadonlyMap<Json, (value: unknown) => boolean> = new Map<Json, (value: unknown) => boolean>([
  ['null', (value) => value === null],
  ['boolean', (value) => typeof value === 'boolean'],
  ['string', (value) => typeof value === 'string'],
  ['number', isNumber],
  ['integer', (value) => isNumber(value) && !(Math.abs(Number(value) % 1) > 0)],
  ['array', Array.isArray],
  ['object', isObject],
]);

/** The same text for equal values, whatever the order of their properties. */
export function identityOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(identityOf).join()}]`;
  if (!isObject(value)) return typeof value === 'string' ? JSON.stringify(value) : String(value);
  const members = Object.keys(value).map((name) => `${JSON.stringify(name)}:${identityOf(value[name])}`);
  return `{${members.sort().join()}}`;
}

function oneOfValues(message: string, values: readonly Json[]): Check {
  const text = printJson(values);
  // A record is read in both ways too.
  const allowed = [...(JSON.parse(text) as unknown[]), ...(parseExactJson(text) as unknown[])];
  const texts = new Set(allowed.filter((each) => typeof each === 'string'));
  const others = new Set(allowed.filter((each) => typeof each !== 'string').map(identityOf));
  return requiring(message, (value) =>
    typeof value === 'string' ? texts.has(value) : others.size > 0 && others.has(identityOf(value)),
  );
}

function typeCheck(keywords: Keywords): Check | undefined {
  const type = keywords('type');
  if (type === undefined) return undefined;
  // Schemas from OpenAPI 3.0 allow null in this way.
  const names = [...(isJsonArray(type) ? type : [type]), ...(keywords('nullable') === true ? ['null'] : [])];
  const tests = names.map((name) => TYPES.get(name) ?? (() => true));
  const message = `must be ${names.filter((name) => typeof name === 'string').join()}`;
  return requiring(message, tests.length === 1 && tests[0] ? tests[0] : (value) => tests.some((test) => test(value)));
}

export function valueCheck(keywords: Keywords): Check {
  const values = keywords('enum');
  const constant = keywords('const');
  return allOf([
    typeCheck(keywords),
    constant === undefined ? undefined : oneOfValues('must be equal to constant', [constant]),
    isJsonArray(values) ? oneOfValues('must be equal to one of the allowed values', values) : undefined,
  ]);
}

function boundCheck(bound: Json | undefined, sign: 1 | -1, isExclusive: boolean): Check | undefined {
  if (!(bound instanceof JsonNumber)) return undefined;
  const { text, value: limit } = bound;
  return requiring(`must be ${sign > 0 ? '>' : '<'}${isExclusive ? '' : '='} ${limit}`, (value) => {
    const difference = sign * (typeof value === 'number' ? value - limit : compareNumbers(String(value), text));
    return isExclusive ? difference > 0 : difference >= 0;
  });
}

/** The quotient of two doubles is not exact: 19.99 / 0.01 is 1998.9999999999998. Its error grows with its size. */
function isMultiple(value: number, factor: number): boolean {
  const quotient = Math.abs(value / factor);
  return !(Math.abs(Math.round(quotient) - quotient) > Math.max(1e-6, 4 * Number.EPSILON * quotient));
}

/** In draft 4 and OpenAPI 3.0, `exclusiveMinimum` is a boolean that applies to `minimum`. */
export function numberCheck(keywords: Keywords): Check {
  const multipleOf = keywords('multipleOf');
  const factor = multipleOf instanceof JsonNumber ? multipleOf.value : undefined;
  return allOf([
    boundCheck(keywords('minimum'), 1, keywords('exclusiveMinimum') === true),
    boundCheck(keywords('maximum'), -1, keywords('exclusiveMaximum') === true),
    boundCheck(keywords('exclusiveMinimum'), 1, true),
    boundCheck(keywords('exclusiveMaximum'), -1, true),
    factor === undefined
      ? undefined
      : requiring(`must be multiple of ${factor}`, (value) => isMultiple(Number(value), factor)),
  ]);
}

/** For a pair of keywords such as `minItems` and `maxItems`. */
export function sizeCheck<T>(keywords: Keywords, name: string, unit: string, sizeOf: (value: T) => number): Check<T> {
  const [min, max] = [`min${name}`, `max${name}`].map(keywords).map((each) => each instanceof JsonNumber && each.value);
  return allOf<T>([
    typeof min === 'number'
      ? requiring(`must NOT have fewer than ${min} ${unit}`, (it) => sizeOf(it) >= min)
      : undefined,
    typeof max === 'number'
      ? requiring(`must NOT have more than ${max} ${unit}`, (it) => sizeOf(it) <= max)
      : undefined,
  ]);
}

const codePointsIn = (text: string): number => text.replace(/[\ud800-\udbff][\udc00-\udfff]/g, ' ').length;

export function textCheck(keywords: Keywords, searchFor: SearchFor, draft: Draft): Check<string> {
  const [pattern, format] = [keywords('pattern'), keywords('format')];
  const hasFormat = typeof format === 'string' ? formatTest(format, draft) : undefined;
  return allOf([
    sizeCheck(keywords, 'Length', 'characters', codePointsIn),
    typeof pattern === 'string' ? requiring(`must match pattern "${pattern}"`, searchFor(pattern)) : undefined,
    hasFormat && requiring(`must match format "${format as string}"`, hasFormat),
  ]);
}
