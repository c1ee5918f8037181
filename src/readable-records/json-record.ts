/** Reads the records of `produce --json`. `consume --json` writes them: see record-json.ts. */
import { isUtf8 } from 'node:buffer';
import type { ProducerRecord } from '../client/index.ts';
import { bytesOfBase64, checkedTime, exactJson, isPlainObject, parseExactJson, type Encoder } from '../serde/index.ts';
import type { RecordHeader } from '../wire/records/index.ts';
import type { Schemas } from './schemas.ts';

type Fields = Readonly<Record<string, unknown>>;
export type Part = 'key' | 'value';

const fieldsOfPart = (part: Part): string[] => [part, `${part}Base64`, `${part}SchemaId`];
const RECORD_FIELDS = [
  'topic',
  'partition',
  'offset',
  'timestamp',
  'headers',
  ...fieldsOfPart('key'),
  ...fieldsOfPart('value'),
];
const HEADER_FIELDS = ['key', 'value', 'valueBase64'];
const ADVICE = 'expected {"key": …, "value": …, "headers": …}; to send each JSON value as it is, use --json-values';

/** How a key or value is encoded. */
export interface PartSchema {
  /** That of the command line, which replaces the schema that a record names. */
  readonly encode: Encoder | undefined;
  readonly message: string | undefined;
}

export interface JsonRecord extends Omit<ProducerRecord, 'topic'> {
  /** Whether it was read from a topic. */
  readonly isCopy: boolean;
}

/** Rejects with an error that names the field. */
export async function readJsonRecord(
  json: unknown,
  schemas: Schemas,
  parts: Readonly<Record<Part, PartSchema>>,
): Promise<JsonRecord> {
  const fields = fieldsOf(json, RECORD_FIELDS, 'record', ADVICE);
  if (fields['value'] === undefined && fields['valueBase64'] === undefined)
    throw new Error('the record has no "value"; null is a tombstone');
  const { timestamp } = fields;
  return {
    partition: wholeNumberIn(fields, 'partition', 0),
    // Records of the oldest format have the timestamp -1.
    timestampMs: typeof timestamp === 'string' ? checkedTime(timestamp) : wholeNumberIn(fields, 'timestamp', -1),
    key: await bytesOfPart(fields, 'key', schemas, parts.key),
    value: await bytesOfPart(fields, 'value', schemas, parts.value),
    headers: headersOf(fields['headers'] ?? []),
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

function plainBytes(fields: Fields, part: Part): Buffer | null {
  const [content = null, base64 = null] = [fields[part], fields[`${part}Base64`]];
  if (content === null) return base64 === null ? null : bytesOfBase64(base64);
  if (base64 !== null) throw new Error(`"${part}" and "${part}Base64" are both set`);
  return Buffer.from(typeof content === 'string' ? content : exactJson(content));
}

async function bytesOfPart(
  fields: Fields,
  part: Part,
  schemas: Schemas,
  { encode, message }: PartSchema,
): Promise<Buffer | null> {
  const [content, base64] = [fields[part], fields[`${part}Base64`]];
  const id = wholeNumberIn(fields, `${part}SchemaId`, 0);
  if (encode !== undefined && content === undefined && base64 !== undefined)
    throw new Error(`--${part}-schema needs "${part}" instead of "${part}Base64"`);
  if (content === undefined || (content === null && id === undefined)) return plainBytes(fields, part);
  if (encode !== undefined) return encode(content);
  if (id === undefined) return plainBytes(fields, part);
  if (base64 === undefined) return (await schemas.encoder({ id, message }))(content);
  // The bytes make the copy exact, also without a registry. An edit of the decoded form must not get lost.
  const bytes = bytesOfBase64(base64);
  const decoded = await schemas.decode(bytes);
  if (decoded === undefined || exactJson(decoded.value) === exactJson(content)) return bytes;
  throw new Error(
    `"${part}" differs from "${part}Base64" under schema ${id}: remove the one that is outdated, or give --${part}-schema`,
  );
}

function headersOf(headers: unknown): RecordHeader[] {
  if (isPlainObject(headers))
    return Object.entries(headers).map(([key, value]) => ({ key, value: plainBytes({ value }, 'value') }));
  const advice = 'expected {"name": "text"} or [{"key": "name", "value": "text"}]';
  if (!Array.isArray(headers)) throw new Error(`"headers" is neither an object nor a list: ${advice}`);
  return headers.map((header) => {
    const fields = fieldsOf(header, HEADER_FIELDS, 'header', advice);
    if (typeof fields['key'] !== 'string') throw new Error(`a header has no text as its "key": ${advice}`);
    return { key: fields['key'], value: plainBytes(fields, 'value') };
  });
}

export function checkText(bytes: Buffer): void {
  // Zero bytes are valid UTF-8, but here they come from UTF-16 or UTF-32 without a mark.
  if (!isUtf8(bytes) || bytes.includes(0))
    throw new Error(
      'the text is not UTF-8: name its encoding, such as --encoding windows-1252, or keep the bytes with --encoding binary',
    );
}

export function jsonIn(bytes: Buffer): unknown {
  checkText(bytes);
  try {
    return parseExactJson(bytes.toString());
  } catch (cause) {
    throw new Error(`invalid JSON: ${(cause as Error).message}`, { cause });
  }
}
