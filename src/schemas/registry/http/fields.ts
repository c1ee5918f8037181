/**
 * Reads fields of JSON bodies by the rules of Jackson, which Confluent's registry uses: a number can stand for a string, and a
 * string for a number or boolean. Unknown fields are ignored, unsuitable values are errors. A missing field is undefined.
 */
import { messageOf } from '../../../base/index.ts';
import { MAX_BODY_VALUES, MAX_SCHEMA_SIZE } from '../limits.ts';
import { errors, RegistryError } from '../registry-error.ts';

export type Body = Readonly<Record<string, unknown>>;

const MAX_INT = 2 ** 31 - 1;

export const malformed = (details: string): RegistryError => new RegistryError(400, `Malformed request: ${details}`);

/** Throws RegistryError 400 for invalid JSON, 422 for an empty body, and 413 or 42209 above a limit. */
export function parseBody(bytes: Uint8Array): Body {
  const text = new TextDecoder().decode(bytes);
  let body: unknown;
  try {
    body = text.trim() === '' ? null : JSON.parse(text);
  } catch (error) {
    throw malformed(messageOf(error));
  }
  if (body === null) throw new RegistryError(422, 'request body must not be null');
  if (!isObject(body)) throw malformed('an object is expected');
  checkSize(body);
  return body;
}

function checkSize(body: Body): void {
  const values: unknown[] = [body];
  for (const value of values) {
    if (typeof value === 'string' && value.length > MAX_SCHEMA_SIZE)
      throw errors.schemaTooLarge(`it has more than ${MAX_SCHEMA_SIZE} characters`);
    const inner: unknown[] = typeof value === 'object' && value !== null ? Object.values(value) : [];
    if (values.length + inner.length > MAX_BODY_VALUES)
      throw new RegistryError(413, `a request has at most ${MAX_BODY_VALUES} JSON values`);
    values.push(...inner);
  }
}

export function textAt(body: Body, name: string): string | null | undefined {
  return at(body, name, readText);
}

export function flagAt(body: Body, name: string): boolean | null | undefined {
  return at(body, name, (value, wrong) => {
    if (typeof value === 'boolean') return value;
    if (Number.isInteger(value)) return value !== 0;
    const text = typeof value === 'string' ? value.trim() : undefined;
    if (text === '') return null;
    if (text === 'true' || text === 'True' || text === 'TRUE') return true;
    if (text === 'false' || text === 'False' || text === 'FALSE') return false;
    throw wrong();
  });
}

export function wholeAt(body: Body, name: string): number | null | undefined {
  return at(body, name, (value, wrong) => {
    if (typeof value === 'string' && value.trim() === '') return null;
    const number = typeof value === 'number' ? Math.trunc(value) : Number(typeof value === 'string' ? value : NaN);
    if (!Number.isInteger(number) || Math.abs(number) > MAX_INT) throw wrong();
    return number;
  });
}

/** Reads a field that must have one of these names, like a Java enum. */
export function nameAt<T extends string>(body: Body, name: string, names: readonly T[]): T | null | undefined {
  return at(body, name, (value, wrong) => {
    const found = names.find((each) => each === value);
    if (found === undefined) throw wrong();
    return found;
  });
}

export function listAt<T>(body: Body, name: string, read: (element: unknown) => T): readonly T[] | null | undefined {
  return at(body, name, (value, wrong) => {
    if (!Array.isArray(value)) throw wrong();
    return value.map(read);
  });
}

export function objectAt<T>(body: Body, name: string, read: (object: Body) => T): T | null | undefined {
  return at(body, name, (value, wrong) => {
    if (!isObject(value)) throw wrong();
    return read(value);
  });
}

export const textsAt = (body: Body, name: string): readonly string[] | null | undefined =>
  listAt(body, name, (element) =>
    readText(element, () => malformed(`the field ${name} has an element that is not a string`)),
  );

/** An element of a list that has to be an object. */
export function asObject(element: unknown): Body {
  if (!isObject(element)) throw malformed('an object is expected');
  return element;
}

function readText(value: unknown, wrong: () => RegistryError): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw wrong();
}

function at<T>(
  body: Body,
  name: string,
  read: (value: unknown, wrong: () => RegistryError) => T | null,
): T | null | undefined {
  const value = body[name];
  if (value === undefined || value === null) return value;
  return read(value, () => malformed(`the field ${name} has a wrong value`));
}

const isObject = (value: unknown): value is Body =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
