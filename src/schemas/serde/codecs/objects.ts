import { isPlainObject } from '../exact-json.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** An assignment to `__proto__` would change the prototype. */
export function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}

export function mapValues(object: Fields, convert: (value: unknown, name: string) => unknown): Fields {
  const result = {};
  for (const name of Object.keys(object)) setField(result, name, convert(object[name], name));
  return result;
}

export interface FieldConversion<Option> {
  readonly from: string;
  readonly to: string;
  readonly convert: (value: unknown, option: Option) => unknown;
}

/** Makes a function that converts the fields of an object. */
export function fieldConverter<Option>(
  fields: readonly FieldConversion<Option>[],
): (source: Fields, option: Option) => Fields {
  return (source, option) => {
    const result = {};
    for (const { from, to, convert } of fields) setField(result, to, convert(source[from], option));
    return result;
  };
}

/** Remembers the result for each object. */
export function cached<Key extends object, T>(compute: (key: Key) => T): (key: Key) => T {
  const results = new WeakMap<Key, T>();
  return (key) => results.get(key) ?? ((results.has(key) ? results : results.set(key, compute(key))).get(key) as T);
}

const MAX_EXPANDED_NODES = 1_000;

/**
 * Counts the nodes of a schema, and a shared node for each of its uses. Infinity for a large or a recursive schema.
 * @param childrenOf returns undefined for a node whose cost has no bound
 */
export function expandedSize<Node>(root: Node, childrenOf: (node: Node) => readonly Node[] | undefined): number {
  const nodes = [root];
  for (const node of nodes) {
    const children = childrenOf(node);
    if (children === undefined || nodes.length + children.length > MAX_EXPANDED_NODES) return Infinity;
    nodes.push(...children);
  }
  return nodes.length;
}

/** Whether a value is an object with data, and not a matcher such as `expect.any(String)`. */
export const hasFields = (value: unknown): value is Fields =>
  isPlainObject(value) && typeof value['asymmetricMatch'] !== 'function';

const MAX_MESSAGE_LENGTH = 1_000;

/** Adds the name of a field to the message of an error. A long path loses its middle. */
export function withField(name: string | number, error: unknown): Error {
  const text = `${name}: ${(error as Error).message}`;
  const half = MAX_MESSAGE_LENGTH / 2;
  (error as Error).message =
    text.length > MAX_MESSAGE_LENGTH ? `${text.slice(0, half - 1)}…${text.slice(-half)}` : text;
  return error as Error;
}

export function inField<T>(name: string | number, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw withField(name, error);
  }
}

/** The result of `work`, or undefined if it throws. */
export function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
