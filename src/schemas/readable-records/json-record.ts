/** Reads the records of `produce --json`. `consume --json` writes them: see record-json.ts. */
import { isText } from '../../base/index.ts';
import type { ProducerRecord } from '../../client/index.ts';
import {
  bytesOfBase64,
  checkedTime,
  exactJson,
  isPlainObject,
  isSameContent,
  membersOf,
  parseExactJson,
  schemaHeaderOf,
  tryExactJson,
  withoutOutdatedIds,
  type Encoder,
  type Part,
  type SchemaChoice,
} from '../serde/index.ts';
import type { RecordHeader } from '../../wire/records/index.ts';
import type { Schemas } from './schemas.ts';

type Fields = Readonly<Record<string, unknown>>;
/** Returns a field of an object as it is written. It is called only for fields that are not text, because it reads the object again. */
type JsonOf = (name: string) => Buffer;

const BASE64 = { key: 'keyBase64', value: 'valueBase64' };
const SCHEMA_ID = { key: 'keySchemaId', value: 'valueSchemaId' };
const MESSAGE = { key: 'keyMessage', value: 'valueMessage' };
const fieldsOfPart = (part: Part): string[] => [part, BASE64[part], SCHEMA_ID[part], MESSAGE[part]];
export const RECORD_FIELDS = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'headers',
  ...fieldsOfPart('key'),
  ...fieldsOfPart('value'),
];
const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const HEADER_FIELDS = ['key', 'value', 'valueBase64'];
const ADVICE = 'expected {"key": …, "value": …, "headers": …}; to send each JSON value as it is, use --json-values';

/** How a key or value is encoded. */
export interface PartSchema {
  /** `TOPIC-key` or `TOPIC-value` of the topic that gets the record. */
  readonly subject: string;
  /** Whether a copy may keep a schema id that means nothing in this registry. */
  readonly keepsUnknownId?: boolean | undefined;
  /** That of the command line, which replaces the schema that a record names. */
  readonly encode: Encoder | undefined;
  /** The registered schema of `encode`. */
  readonly choice?: SchemaChoice | undefined;
  /** Replaces the Protobuf message that a record names. */
  readonly message: string | undefined;
}

export interface JsonRecord extends Omit<ProducerRecord, 'topic'> {
  /** Whether it was read from a topic. */
  readonly isCopy: boolean;
}

/**
 * Throws or rejects with an error that names the field. It returns a promise only if it needs the registry.
 * @param parsed the result of `jsonIn`
 */
export function readJsonRecord(
  json: Buffer,
  schemas: Schemas,
  parts: Readonly<Record<Part, PartSchema>>,
  parsed: unknown = jsonIn(json),
): JsonRecord | Promise<JsonRecord> {
  const fields = fieldsOf(parsed, RECORD_FIELDS, 'record', ADVICE);
  if (fields['value'] === undefined && fields['valueBase64'] === undefined)
    throw new Error('the record has no "value"; null is a tombstone');
  const jsonOf = fieldsIn(() => json);
  const headers = headersOf(fields['headers'] ?? [], () => jsonOf('headers'));
  const given = { fields, jsonOf, headers };
  const key = plainPart(given, 'key', parts.key);
  const value = plainPart(given, 'value', parts.value);
  if (key !== undefined && value !== undefined) return recordOf(given, key, value);
  return (async () =>
    recordOf(
      given,
      key ?? (await encodedPart(given, 'key', schemas, parts.key)),
      value ?? (await encodedPart(given, 'value', schemas, parts.value)),
    ))();
}

function recordOf({ fields, headers }: GivenRecord, key: PartBytes, value: PartBytes): JsonRecord {
  const { timestamp } = fields;
  return {
    partition: wholeNumberIn(fields, 'partition', 0),
    // Records of the oldest format have the timestamp -1.
    timestampMs: typeof timestamp === 'string' ? checkedTime(timestamp) : wholeNumberIn(fields, 'timestamp', -1),
    key: key.bytes,
    value: value.bytes,
    headers: withoutOutdatedIds(headers, { key: key.isEncoded, value: value.isEncoded }),
    isCopy: fields['offset'] !== undefined,
  };
}

/** Accepts the names in any letter case. */
function fieldsOf(json: unknown, names: readonly string[], what: string, advice: string): Fields {
  if (!isPlainObject(json)) throw new Error(`the ${what} is not an object: ${advice}`);
  if (Object.keys(json).every((name) => names.includes(name))) return json;
  const fields: Record<string, unknown> = {};
  for (const [given, value] of Object.entries(json)) {
    const name = names.find((each) => each.toLowerCase() === given.toLowerCase());
    if (name === undefined || name in fields)
      throw new Error(`a ${what} has no field "${given.slice(0, 80)}": ${advice}`);
    fields[name] = value;
  }
  return fields;
}

function wholeNumberIn(fields: Fields, name: string, lowest: number): number | undefined {
  const value = fields[name] ?? undefined;
  if (value === undefined || (typeof value === 'number' && Number.isSafeInteger(value) && value >= lowest))
    return value;
  throw new Error(`"${name}" is ${exactJson(value).slice(0, 80)}: expected a whole number from 0`);
}

function fieldsIn(object: () => Buffer): JsonOf {
  let members: ReturnType<typeof membersOf> | undefined;
  return (name) =>
    (members ??= membersOf(object())).findLast((each) => each.name.toLowerCase() === name)?.json as Buffer;
}

function plainBytes(fields: Fields, part: Part, jsonOf: JsonOf): Buffer | null {
  const content = fields[part] ?? null;
  const base64 = fields[BASE64[part]] ?? null;
  if (content === null) return base64 === null ? null : bytesOfBase64(base64);
  if (base64 !== null)
    throw new Error(
      `"${part}" and "${part}Base64" are both set: remove one, or give --${part}-schema-file to encode "${part}"`,
    );
  return typeof content === 'string' ? Buffer.from(content) : jsonOf(part);
}

interface GivenRecord {
  readonly fields: Fields;
  readonly jsonOf: JsonOf;
  readonly headers: readonly RecordHeader[];
}

interface PartBytes {
  readonly bytes: Buffer | null;
  readonly isEncoded?: true;
}

/** Undefined if the part needs the registry. */
function plainPart({ fields, jsonOf }: GivenRecord, part: Part, { encode, choice }: PartSchema): PartBytes | undefined {
  const content = fields[part];
  const id = wholeNumberIn(fields, SCHEMA_ID[part], 0);
  if (encode !== undefined && content === undefined && fields[BASE64[part]] !== undefined)
    throw new Error(`--${part}-schema needs "${part}" instead of "${part}Base64"`);
  if (content === undefined || (content === null && id === undefined))
    return { bytes: plainBytes(fields, part, jsonOf) };
  if (choice !== undefined && fields[MESSAGE[part]] !== undefined) return undefined;
  if (encode !== undefined) {
    const isStoredText = fields['offset'] !== undefined && (id ?? fields[BASE64[part]]) === undefined;
    const bytes = isStoredText && typeof content === 'string' ? encodedText(content, encode) : undefined;
    return { bytes: bytes ?? encode(content, jsonOf(part)), isEncoded: true };
  }
  return id === undefined ? { bytes: plainBytes(fields, part, jsonOf) } : undefined;
}

/** An export has stored JSON as text. Undefined if the text is no JSON, or is meant for a schema of strings. */
function encodedText(text: string, encode: Encoder): Buffer | undefined {
  const json = tryExactJson(text);
  try {
    return json === undefined ? undefined : encode(json, Buffer.from(text));
  } catch (error) {
    // A JSON Schema that does not state its type takes any string.
    if (typeof json !== 'object' || (encode.type !== 'JSON' && fits(text, encode))) return undefined;
    throw error;
  }
}

function fits(text: string, encode: Encoder): boolean {
  try {
    encode(text);
    return true;
  } catch {
    return false;
  }
}

/** The bytes of a copy do not mean its decoded form in this registry. */
export class OutdatedBytesError extends Error {
  override name = 'OutdatedBytesError';
}

async function encodedPart(
  { fields, jsonOf, headers }: GivenRecord,
  part: Part,
  schemas: Schemas,
  { subject, keepsUnknownId, choice, message: chosen = choice?.message }: PartSchema,
): Promise<PartBytes> {
  const [content, base64, id] = [fields[part], fields[BASE64[part]], fields[SCHEMA_ID[part]] as number];
  const message = chosen ?? fields[MESSAGE[part]] ?? undefined;
  if (message !== undefined && typeof message !== 'string') throw new Error(`"${MESSAGE[part]}" is not text`);
  if (base64 === undefined || choice !== undefined)
    return {
      bytes: (await schemas.encoder({ ...(choice ?? { id, usedIn: subject }), message }))(content, jsonOf(part)),
      isEncoded: true,
    };
  // The bytes make the copy exact, also without a registry. An edit of the decoded form must not get lost.
  const bytes = bytesOfBase64(base64);
  const decoded = await schemas.decode(bytes, schemaHeaderOf(headers, part), subject);
  if (decoded === undefined) {
    if (schemas.isUnavailable || keepsUnknownId === true) return { bytes };
    throw new OutdatedBytesError(
      `this registry has no schema ${id} that fits "${part}Base64", so consumers would misread it: import the schema with its id, or give --${part}-schema`,
    );
  }
  if (isSameContent(decoded.value, content)) return { bytes };
  // Such as a date as its number, or the file of an earlier release.
  if (isSameContent(decoded.value, decoded.normalize(content))) return { bytes };
  throw new OutdatedBytesError(
    `"${part}" differs from "${part}Base64" under schema ${id}, as the consumers of this topic read it. ` +
      `If you have edited one, remove the other. Otherwise register its schema for ${subject}, and give --${part}-schema`,
  );
}

function headersOf(headers: unknown, json: () => Buffer): RecordHeader[] {
  if (isPlainObject(headers))
    return membersOf(json()).map(({ name, json }) => ({
      key: name,
      value:
        json[0] === QUOTE && !json.includes(BACKSLASH)
          ? json.subarray(1, -1)
          : plainBytes({ value: JSON.parse(json.toString()) }, 'value', () => json),
    }));
  const advice = 'expected {"name": "text"} or [{"key": "name", "value": "text"}]';
  if (!Array.isArray(headers)) throw new Error(`"headers" is neither an object nor a list: ${advice}`);
  let elements: ReturnType<typeof membersOf> | undefined;
  return headers.map((header, at) => {
    const fields = fieldsOf(header, HEADER_FIELDS, 'header', advice);
    if (typeof fields['key'] !== 'string') throw new Error(`a header has no text as its "key": ${advice}`);
    const jsonOf = fieldsIn(() => (elements ??= membersOf(json()))[at]?.json as Buffer);
    return { key: fields['key'], value: plainBytes(fields, 'value', jsonOf) };
  });
}

export function checkText(bytes: Buffer): void {
  if (!isText(bytes))
    throw new Error(
      'the text is not UTF-8: name its encoding, such as --encoding windows-1252, or keep the bytes with --encoding binary',
    );
}

export function jsonIn(bytes: Buffer): unknown {
  const text = bytes.toString();
  // Invalid UTF-8 becomes this character, and a zero byte is invalid JSON.
  if (text.includes('\ufffd')) checkText(bytes);
  try {
    return parseExactJson(text);
  } catch (cause) {
    checkText(bytes);
    throw new Error(`invalid JSON: ${(cause as Error).message}`, { cause });
  }
}
