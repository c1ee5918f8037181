/** Reads the properties that records to produce and matches have in common. */
import { types } from 'node:util';
import { isInstant } from '../../base/index.ts';
import * as v from 'valibot';
import { bytesOfBase64, checkedTime, isPlainObject, type SchemaChoice } from '../../schemas/serde/index.ts';
import type { RecordProperties, RecordSchema } from '../../contents-format/index.ts';
import { anyObject, boolean, check, closedObject, number, text, type Properties } from '../../input/index.ts';
import { recordProperties } from './record-schema.ts';

export type Side = 'key' | 'value';

const schemaOfSide = v.union([boolean, text, number, anyObject]);

/** The properties of a received record are included, so that it can be produced again or serve as a match. */
export const RECORD_PROPERTIES: Properties = {
  // JavaScript also has bytes and dates.
  ...Object.fromEntries(Object.keys(recordProperties).map((name) => [name, v.any()])),
  headers: v.union([anyObject, v.array(v.any())]),
  partition: number,
  timestamp: v.union([number, text, anyObject]),
  headerList: v.array(v.any()),
  schema: schemaOfSide,
  keySchema: schemaOfSide,
};

const HEADER = closedObject({}, { key: v.any(), value: v.any(), valueBytes: v.any() });
const SCHEMA = closedObject({}, { subject: text, version: number, id: number, message: text });

/** A matcher of `expect`, which is no data. */
interface AsymmetricMatcher {
  asymmetricMatch(actual: unknown): boolean;
}

export const isAsymmetric = (value: unknown): value is AsymmetricMatcher =>
  typeof (value as Partial<AsymmetricMatcher> | null | undefined)?.asymmetricMatch === 'function';

/** The name of a value's kind, such as `Map`. It also works for values from another realm, as in Jest. */
export function kindOf(value: unknown): string {
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return kind === 'Object' && isOpaque(value as object)
    ? `${(value as object).constructor.name} with private fields`
    : kind;
}

/** The declaration of a private field of instances in the source of a class. */
const PRIVATE_FIELD = /[{};\n]\s*#[\w$]+\s*[;=\n]/;

/** An instance of a class that keeps data in private fields. */
const isOpaque = (value: object): boolean =>
  classesOf(value).some((source) => Object.keys(value).length === 0 || PRIVATE_FIELD.test(source));

/** The sources of a value's class and its base classes. The prototype of a plain object has no prototype. */
function classesOf(value: object): string[] {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return [];
  return [String(prototype.constructor), ...classesOf(prototype)];
}

/** Kinds whose JSON is `{}`, whatever they contain. */
export const isWithoutJson = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (/^((Weak)?(Map|Set)|Promise|ArrayBuffer|DataView|Blob|.* with private fields)$/.test(kindOf(value)) ||
    (types.isNativeError(value) && Object.keys(value).length === 0)) &&
  !('toJSON' in value);

export const bytesOrNull = (bytes: unknown): Buffer | null => (bytes === null ? null : bytesOfBase64(bytes));

/**
 * Chooses between `value` and `valueBytes`. A received record has both, and only the bytes are exact. If they disagree, as in
 * `{ ...received, value: 'changed' }`, the result is `content`.
 */
export function contentOf(content: unknown, givenBytes: unknown): unknown {
  if (givenBytes === undefined) return content;
  const bytes = bytesOrNull(givenBytes);
  return content === undefined || content === (bytes?.toString() ?? null) ? bytes : content;
}

export type HeaderEntry = readonly [name: string, content: unknown];

export function headerEntries(headers: NonNullable<RecordProperties['headers']>): readonly HeaderEntry[] {
  if (isPlainObject(headers)) return Object.entries(headers);
  if (!Array.isArray(headers)) throw new Error(`headers must be an object or a list, not a ${kindOf(headers)}`);
  return headers.map((header: unknown) => {
    const named =
      Array.isArray(header) && header.length === 2
        ? { key: header[0] as unknown, value: header[1] as unknown }
        : header;
    check(HEADER, named, 'a header');
    const { key, value, valueBytes } = named as { key: string; value?: unknown; valueBytes?: unknown };
    check(text, key, 'the key of a header');
    const content = contentOf(value, valueBytes);
    if (content === undefined) throw new Error(`the header ${key} has no value`);
    return [key, content];
  });
}

/** Whether `headers` says nothing beyond `headerList`, as in a received record. */
export function isSummaryOf(headers: RecordProperties['headers'], list: readonly HeaderEntry[]): boolean {
  if (headers === undefined) return true;
  const last = new Map(
    list.map(([name, content]) => [name, Buffer.isBuffer(content) ? content.toString() : (content ?? '')]),
  );
  const entries = headerEntries(headers);
  return entries.length === last.size && entries.every(([name, text]) => last.get(name) === text);
}

export function timestampOf(time: unknown): number {
  const ms =
    typeof time === 'string'
      ? checkedTime(time, { allowsLocal: true })
      : types.isDate(time)
        ? time.getTime()
        : isInstant(time)
          ? time.epochMilliseconds
          : time;
  if (!Number.isSafeInteger(ms))
    throw new Error(`the timestamp ${String(time)} is not a time or a whole number of milliseconds`);
  return ms as number;
}

export function schemaChoice(schema: RecordSchema, topic: string, side: Side): SchemaChoice {
  const usedIn = `${topic}-${side}`;
  if (typeof schema === 'number') return { id: schema, usedIn };
  if (typeof schema === 'string') return { subject: schema, usedIn };
  const given = schema === true ? {} : schema;
  check(SCHEMA, given, 'a schema');
  const { id, subject, version, message } = given;
  if (id === undefined) return { subject: subject ?? usedIn, version, message, usedIn };
  if (subject !== undefined || version !== undefined) throw new Error('a schema has an id, or a subject and version');
  return { id, usedIn, message };
}
