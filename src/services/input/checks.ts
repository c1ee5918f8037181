/** Checks the types of values from JavaScript and JSON, which no compiler has checked. */
import { similarNames } from '../../base/index.ts';

export type JsonType = 'string' | 'number' | 'boolean' | 'array' | 'object';

/** The types that each property may have. */
export type PropertyTypes<Name extends string = string> = Readonly<Record<Name, readonly JsonType[]>>;

export const ANY: readonly JsonType[] = ['string', 'number', 'boolean', 'array', 'object'];

export function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** Throws an error that contains `what` if the value has another type. */
export function checkType(what: string, value: unknown, types: readonly JsonType[]): void {
  if (!types.includes(typeOf(value) as JsonType))
    throw new Error(`${what} must be of type ${types.join(' or ')}, not ${typeOf(value)}`);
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

/** Like `checkProperties`, but rejects only unknown properties that look like a known one, for objects from other libraries. */
export function checkSpelling(what: string, value: unknown, types: PropertyTypes): void {
  checkObject(what, value, types, (unknown) => Object.keys(types).some((name) => isSimilar(unknown, name)));
}

export function isSimilar(unknown: string, name: string): boolean {
  // Other libraries call `partitions` `numPartitions`.
  return (
    (name.length > 5 && unknown.toLowerCase().endsWith(name.toLowerCase())) || similarNames(unknown, [name]).length > 0
  );
}

function checkObject(
  what: string,
  value: unknown,
  types: PropertyTypes,
  isRefused: (unknown: string) => boolean,
): void {
  if (typeOf(value) !== 'object') throw new Error(`${what} must be an object, not ${typeOf(value)}`);
  for (const [name, given] of Object.entries(value as object)) {
    if (given === undefined) continue;
    const known = Object.hasOwn(types, name) ? types[name] : undefined;
    if (known === undefined) {
      if (isRefused(name)) throw new Error(`${what} has no ${name}, only ${Object.keys(types).join(', ')}`);
    } else if (known !== ANY) checkType(name, given, known);
  }
}
