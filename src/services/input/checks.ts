/** Checks the types of values from JavaScript and JSON, which no compiler has checked. */
import * as v from 'valibot';
import { similarNames } from '../../base/index.ts';
import { check, JSON_TYPES, typeOf } from './json-types.ts';

export type JsonType = 'string' | 'number' | 'boolean' | 'array' | 'object';

/** The types that each property may have. */
export type PropertyTypes<Name extends string = string> = Readonly<Record<Name, readonly JsonType[]>>;

export const ANY: readonly JsonType[] = ['string', 'number', 'boolean', 'array', 'object'];

/** NaN and Infinity pass, because the check of a range has a better message for them. */
const SCHEMAS = { ...JSON_TYPES, number: v.union([v.number('number'), v.nan('number')]) };

/** Each property of each produced record is checked, so a schema is built only once. */
const unions = new Map<string, v.GenericSchema>();

/** Throws an error that contains `what` if the value has another type. */
export function checkType(what: string, value: unknown, types: readonly JsonType[]): void {
  const key = types.join();
  let schema = unions.get(key);
  if (schema === undefined) unions.set(key, (schema = v.union(types.map((type) => SCHEMAS[type]))));
  check(what, schema, value);
}

export function checkWholeNumber(what: string, value: unknown): void {
  checkType(what, value, ['number']);
  if (!Number.isSafeInteger(value) || (value as number) < 0)
    throw new Error(`${what} is ${String(value)}: it must be a whole number of at least 0`);
}

/** Checks the type of each property of an object, or of each element of a list. */
export function checkValues(what: string, values: object, types: readonly JsonType[]): void {
  for (const [name, value] of Object.entries(values)) checkType(`${what}.${name}`, value, types);
}

/** Throws an error for an unknown property or one with a wrong type. An undefined property counts as missing. */
export function checkProperties(what: string, value: unknown, types: PropertyTypes): void {
  checkObject(what, value, types, () => true);
}

/**
 * Like `checkProperties`, but rejects unknown properties only if they look like a known one, because the objects can come from
 * other libraries. Returns the names of the other unknown properties.
 * @param exact known properties that no other is taken for
 */
export function checkSpelling(
  what: string,
  value: unknown,
  types: PropertyTypes,
  exact: readonly string[] = [],
): readonly string[] {
  const names = Object.keys(types).filter((name) => !exact.includes(name));
  return checkObject(what, value, types, (unknown) => names.some((name) => isSimilar(unknown, name)));
}

export function isSimilar(unknown: string, name: string): boolean {
  // Other libraries call `partitions` `numPartitions`.
  return (
    (name.length > 5 && unknown.toLowerCase().endsWith(name.toLowerCase())) || similarNames(unknown, [name]).length > 0
  );
}

/** Returns the names of the unknown properties that are not refused. */
function checkObject(
  what: string,
  value: unknown,
  types: PropertyTypes,
  isRefused: (unknown: string) => boolean,
): readonly string[] {
  if (typeOf(value) !== 'object') throw new Error(`${what} must be an object, not ${typeOf(value)}`);
  const ignored: string[] = [];
  for (const [name, given] of Object.entries(value as object)) {
    if (given === undefined) continue;
    const known = Object.hasOwn(types, name) ? types[name] : undefined;
    if (known === undefined) {
      if (isRefused(name)) throw new Error(`${what} has no ${name}, only ${Object.keys(types).join(', ')}`);
      ignored.push(name);
    } else if (known !== ANY) checkType(name, given, known);
  }
  return ignored;
}
