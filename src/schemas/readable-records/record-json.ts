import { isUtf8 } from 'node:buffer';
import { decodedJson, type Decoded } from '../serde/index.ts';
import type { ShownRecord } from './shown-record.ts';

/** A record as one JSON object, from which `readJsonRecord` restores every byte. */
export function jsonOf({
  topic,
  partition,
  offset,
  timestampMs,
  key,
  value,
  headers,
  decodedKey,
  decodedValue,
}: ShownRecord): string {
  const place = `"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset},"timestamp":${timestampMs}`;
  const listed = headers.map((header) => `{"key":${JSON.stringify(header.key)},${jsonFields('value', header.value)}}`);
  return `{${place},${jsonFields('key', key, decodedKey)},${jsonFields('value', value, decodedValue)},"headers":[${listed.join()}]}`;
}

function jsonFields(name: string, bytes: Buffer | null, decoded?: Decoded): string {
  if (bytes === null) return `"${name}":null`;
  if (decoded === undefined && bytes[0] !== 0 && isUtf8(bytes)) return `"${name}":${JSON.stringify(bytes.toString())}`;
  const base64 = `"${name}Base64":"${bytes.toString('base64')}"`;
  if (decoded === undefined) return base64;
  const id = decoded.schemaId === 0 ? '' : `"${name}SchemaId":${decoded.schemaId},`;
  const message = decoded.isLaterMessage === true ? `"${name}Message":"${decoded.message}",` : '';
  return `"${name}":${decodedJson(decoded)},${id}${message}${base64}`;
}
