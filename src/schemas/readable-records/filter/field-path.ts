/** Paths of fields in a value or key, such as `$.items[0].sku` and `$key.id`. */
import { isPlainObject, mayBeJson, plainOf, tryExactJson, UNDECODED_BYTES } from '../../serde/index.ts';
import type { ShownRecord } from '../shown-record.ts';

/** A search, or a list of columns, is malformed. */
export class FilterError extends Error {
  override readonly name = 'FilterError';
}

export interface FieldPath {
  readonly part: 'key' | 'value';
  /** Names, and indexes of lists. A negative index counts from the end. */
  readonly steps: readonly (string | number)[];
}

export const PATH_START = /^\$(key)?(?=[.[])/;
const STEP = /\.((?:[^\s.[\]=<>~!,()"&|]|!(?![=~]))+)|\.?\[(?:(-?\d+)|\*|"([^"]*)"|'([^']*)')\]/y;

/** Reads the path at the start of a text, and returns the rest. Throws FilterError. */
export function readPath(text: string): readonly [FieldPath, rest: string] {
  const start = PATH_START.exec(text);
  if (start === null) throw new FilterError(`${text || 'an empty text'} is no field: write it like $.items[0].sku`);
  const steps: (string | number)[] = [];
  let end = (STEP.lastIndex = start[0].length);
  for (let step; (step = STEP.exec(text)) !== null; end = STEP.lastIndex) {
    const [, name, index, quoted = step[4]] = step;
    const found = index === undefined ? (name ?? quoted) : Number(index);
    if (found !== undefined) steps.push(found);
  }
  if (/^[.[\]]/.test(text.slice(end)))
    throw new FilterError(
      `the field ${text.split(/\s/)[0]} is malformed: write it like $.items[0].sku or $["odd name"]`,
    );
  return [{ part: start[1] === undefined ? 'value' : 'key', steps }, text.slice(end)];
}

/** Several conditions on one record parse it once. */
const last: { bytes: Buffer | null; json: unknown } = { bytes: null, json: undefined };

/** Undefined if the part is not JSON. */
function jsonOf(record: ShownRecord, part: FieldPath['part']): unknown {
  const decoded = part === 'key' ? record.decodedKey : record.decodedValue;
  if (decoded !== undefined) return decoded.value;
  const bytes = record[part];
  if (bytes !== last.bytes) {
    last.bytes = bytes;
    last.json = bytes === null ? undefined : parsed(bytes);
  }
  return last.json;
}

const SPACE = 0x20;
const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;
const BRACKETS = [OPENING_BRACE, 0x5b];

/** Only objects and lists have fields. */
function parsed(bytes: Buffer): unknown {
  return BRACKETS.includes(bytes.find((byte) => byte > SPACE) ?? 0) ? tryExactJson(bytes.toString()) : undefined;
}

/**
 * Empty content and single values of JSON have no fields.
 * @param content with one character for each byte
 */
const mayHaveUnreadFields = (content: string): boolean => !mayBeJson(content) && content.trim() !== '';

/** Whether this part of a record has neither a known schema nor JSON, so that its fields are unknown. */
export function hasUnreadFields(record: ShownRecord, part: FieldPath['part']): boolean {
  const bytes = record[part];
  if (bytes === null || (part === 'key' ? record.decodedKey : record.decodedValue) !== undefined) return false;
  return (
    !(bytes[0] === OPENING_BRACE && bytes.at(-1) === CLOSING_BRACE) && mayHaveUnreadFields(bytes.toString('latin1'))
  );
}

/**
 * The values at a path. A name after a list applies to each of its elements.
 * @param onMissing gets each object that lacks the next name
 */
export function valuesAt(
  record: ShownRecord,
  { part, steps }: FieldPath,
  onMissing?: (holder: Readonly<Record<string, unknown>>) => void,
): unknown[] {
  let values = [jsonOf(record, part)];
  for (const step of steps) {
    const next: unknown[] = [];
    if (typeof step === 'number') {
      for (const value of values) if (Array.isArray(value)) next.push(value.at(step));
    } else {
      for (const value of elementsOf(values)) {
        const holder = isPlainObject(value) && Object.hasOwn(value, step) ? value : plainOf(value);
        if (!isPlainObject(holder)) continue;
        if (Object.hasOwn(holder, step)) next.push(holder[step]);
        else onMissing?.(holder);
      }
    }
    values = next;
  }
  return values.includes(undefined) ? values.filter((value) => value !== undefined) : values;
}

/** A message on a path that lacks the next field because it is only bytes, such as an Any of a type that the schema does not import. */
export function undecodedAt(record: ShownRecord, path: FieldPath): unknown {
  if ((path.part === 'key' ? record.decodedKey : record.decodedValue) === undefined) return undefined;
  let found: unknown;
  valuesAt(record, path, (holder) => {
    if (Object.hasOwn(holder, UNDECODED_BYTES)) found = holder;
  });
  return found;
}

/** Lists in lists count down to this depth. */
const MAX_DEPTH = 32;

/** Replaces lists by their elements. */
export const elementsOf = (values: unknown[]): unknown[] =>
  values.some(Array.isArray) ? values.flat(MAX_DEPTH) : values;

/** A double keeps a number of this length exactly. */
const MAX_PLAIN_DIGITS = 15;

/**
 * Returns a test of JSON, with one character for each byte, that is false only if no value at the path passes. It looks at all members
 * with the last name of the path, which takes a fraction of the time of parsing. Undefined if the path has no plain last name.
 * @param needed text that each passing value has
 */
export function mayPass(
  { steps }: FieldPath,
  passes: (value: unknown) => boolean,
  needed: string,
): ((json: string) => boolean) | undefined {
  const name = steps.at(-1);
  if (typeof name !== 'string' || !/^[\w-]+$/.test(name)) return undefined;
  const member = new RegExp(
    `"${name}"\\s*:\\s*(?:"([^"]*)"|(-?[\\d.]{1,${MAX_PLAIN_DIGITS}})(?![\\d.eE])|(true|false|null))?`,
    'g',
  );
  return (json) => {
    // Escapes can hide a name, or change a value. A record that cannot be read is counted later.
    if (json.includes('\\') || mayHaveUnreadFields(json)) return true;
    if (!json.includes(needed)) return false;
    member.lastIndex = 0;
    for (let found; (found = member.exec(json)) !== null;) {
      const text = found[1];
      const value = text === undefined ? (found[2] === undefined ? found[3] : Number(found[2])) : fromUtf8(text);
      if (value === undefined || passes(value)) return true;
    }
    return false;
  };
}

const fromUtf8 = (bytes: string): string =>
  /[\x80-\xff]/.test(bytes) ? Buffer.from(bytes, 'latin1').toString() : bytes;
