/** Matchers for a field that a serializer leaves out, such as a zero field with `omitempty` in Go. */
import { isPlainObject } from '../../schemas/serde/index.ts';

const GO_ZERO_TIME = '0001-01-01T00:00:00Z';
const ZEROS: readonly unknown[] = [undefined, null, false, 0, '', GO_ZERO_TIME];

const isUnset = (value: unknown): boolean => value === undefined || value === null;

const isEmpty = (value: unknown): boolean =>
  isUnset(value) || value === '' || ((Array.isArray(value) || isPlainObject(value)) && Object.keys(value).length === 0);

function isZero(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isPlainObject(value) ? Object.values(value).every(isZero) : ZEROS.includes(value);
}

/** By the kind of the predicate in the control API. */
export const OMITTED = {
  zero: { description: 'missing or zero', asymmetricMatch: isZero },
  unset: { description: 'missing or null', asymmetricMatch: isUnset },
  empty: { description: 'missing or empty', asymmetricMatch: isEmpty },
} as const;

export const isOmitted = (wanted: unknown): boolean => Object.values<unknown>(OMITTED).includes(wanted);

/** Replaces these matchers with undefined, which stands for the default of a schema. */
export function withDefaults(wanted: unknown): unknown {
  if (isOmitted(wanted)) return undefined;
  if (Array.isArray(wanted)) return wanted.map(withDefaults);
  if (!isPlainObject(wanted)) return wanted;
  return Object.fromEntries(Object.entries(wanted).map(([name, part]) => [name, withDefaults(part)]));
}
