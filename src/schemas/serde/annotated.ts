/**
 * Where the plain form of a decoded value does not determine its bytes, the value is an object that says more, such as `{"double": 20}`.
 * Filters and matches still see the plain form.
 */
import { exactJson, isPlainObject } from './exact-json.ts';

const PLAIN = Symbol('plain');

/** The member of a Protobuf message that has the fields which its schema lacks, in Base64. */
export const UNKNOWN_FIELDS = '@unknown';

/** The member that has the bytes of a Protobuf message which has no exact JSON, or of the payload of an Any. */
export const UNDECODED_BYTES = '@base64';

/** The member that names the message of a Protobuf value. */
export const MESSAGE_NAME = '@type';

export const annotated = (fields: object, plain: unknown): object =>
  Object.defineProperty(fields, PLAIN, { value: plain });

export const isAnnotated = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && PLAIN in value;

export const plainOf = (value: unknown): unknown => (isAnnotated(value) ? Reflect.get(value, PLAIN) : value);

/** The plain form of a value, unless the other one is annotated too. */
export function inFormOf(value: unknown, other: unknown): unknown {
  if (!isAnnotated(value) || isAnnotated(other)) return value;
  return isPlainObject(other) && Object.keys(value).some((name) => Object.hasOwn(other, name)) ? value : plainOf(value);
}

/** Whether two values agree in all that both say. The given one may lack annotations and unknown fields. */
export function isSameContent(decoded: unknown, given: unknown): boolean {
  const [one, other] = [inFormOf(decoded, given), inFormOf(given, decoded)];
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((each, at) => isSameContent(each, other[at]));
  if (!isPlainObject(one) || !isPlainObject(other)) return exactJson(one) === exactJson(other);
  return Object.keys({ ...one, ...other }).every((name) =>
    Object.hasOwn(other, name)
      ? Object.hasOwn(one, name) && isSameContent(one[name], other[name])
      : name === UNKNOWN_FIELDS || name === MESSAGE_NAME,
  );
}
