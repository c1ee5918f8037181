import { isPlainObject } from '../exact-json.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const mapValues = (object: Fields, convert: (value: unknown, name: string) => unknown): Fields =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, convert(value, name)]));

/** Whether a value is an object with data, and not a matcher such as `expect.any(String)`. */
export const hasFields = (value: unknown): value is Fields =>
  isPlainObject(value) && typeof value['asymmetricMatch'] !== 'function';

/** Adds the name of a field to the message of an error. */
export function inField<T>(name: string | number, work: () => T): T {
  try {
    return work();
  } catch (error) {
    (error as Error).message = `${name}: ${(error as Error).message}`.slice(-1_000);
    throw error;
  }
}

/** The result of `work`, or `fallback` if it throws. */
export function attempt(work: () => unknown, fallback?: unknown): unknown {
  try {
    return work();
  } catch {
    return fallback;
  }
}
