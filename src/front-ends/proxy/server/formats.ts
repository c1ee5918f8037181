/** The five formats of keys and values in v2. */
import { isUtf8 } from 'node:buffer';
import type { ConsumedRecord } from '../../../client/index.ts';
import { bytesOfBase64, membersOf, schemaHeaderOf, type Part, type SchemaType } from '../../../schemas/serde/index.ts';
import type { RecordHeader } from '../../../wire/records/index.ts';
import { checking, CODE, ProxyError } from './errors.ts';
import type { Schemas } from './schemas.ts';

export const FORMATS = ['binary', 'json', 'avro', 'jsonschema', 'protobuf'] as const;
export type Format = (typeof FORMATS)[number];

export const SCHEMA_TYPES: Readonly<Partial<Record<Format, SchemaType>>> = {
  avro: 'AVRO',
  jsonschema: 'JSON',
  protobuf: 'PROTOBUF',
};

export const mediaTypeOf = (format: Format): string => `application/vnd.kafka.${format}.v2+json`;

/** The formats that a header `Accept` or `Content-Type` names, in its order. */
export const formatsIn = (header = ''): string[] =>
  [...header.toLowerCase().matchAll(/application\/vnd\.kafka\.(\w+)\.v[12]\+json/g)].map(([, format = '']) => format);

export const isFormat = (text: string): text is Format => (FORMATS as readonly string[]).includes(text);

/** The text of each field of a JSON object, so that numbers keep their digits and fields their order. */
export const fieldsOf = (json: Buffer | undefined): ReadonlyMap<string, Buffer> =>
  new Map(json === undefined ? [] : membersOf(json).map(({ name, json }) => [name, json]));

export const headerOf = (key: string, base64: string | null | undefined): RecordHeader => ({
  key,
  value: typeof base64 === 'string' ? checking(`the header ${key}`, () => bytesOfBase64(base64)) : null,
});

const base64Of = (bytes: Buffer | null): string | null => bytes?.toString('base64') ?? null;

const headersOf = ({ headers }: ConsumedRecord): object =>
  headers.length === 0 ? {} : { headers: headers.map(({ key, value }) => ({ key, value: base64Of(value) })) };

function binaryOf(record: ConsumedRecord): object {
  const { topic, key, value, partition, offset } = record;
  return { topic, key: base64Of(key), value: base64Of(value), partition, offset, ...headersOf(record) };
}

function checkedJson(bytes: Buffer): string | Error {
  const text = bytes.toString();
  try {
    JSON.parse(text);
  } catch {
    return new Error('it is not JSON');
  }
  return isUtf8(bytes) ? text : new Error('it is not in UTF-8');
}

/** Resolves to the JSON of a record, or to an error that contains its bytes. Rejects if the registry fails. */
export async function recordJson(
  record: ConsumedRecord,
  format: Format,
  schemas: Schemas,
): Promise<string | ProxyError> {
  if (format === 'binary') return JSON.stringify(binaryOf(record));
  const { topic, partition, offset, headers } = record;
  let text = JSON.stringify({ topic }).slice(0, -1);
  for (const part of ['key', 'value'] satisfies Part[]) {
    const bytes = record[part];
    const json =
      bytes === null
        ? 'null'
        : format === 'json'
          ? checkedJson(bytes)
          : await schemas.decode(bytes, schemaHeaderOf(headers, part), `${topic}-${part}`);
    if (typeof json !== 'string') {
      const message = `the ${part} at offset ${offset} of ${topic}-${partition} does not have the format ${format}: ${json.message}`;
      return new ProxyError(CODE.undecodable, message, { record: binaryOf(record) });
    }
    text += `,"${part}":${json}`;
  }
  return `${text},${JSON.stringify({ partition, offset, ...headersOf(record) }).slice(1)}`;
}
