import { isUtf8 } from 'node:buffer';
import type { ShownRecord } from '../../readable-records/index.ts';
import { decodedJson, type Decoded } from '../../serde/index.ts';
import type { Content, Format, Preview, RecordDetail, RecordRow } from '../api.ts';

const PREVIEW_LENGTH = 240;
const PREVIEW_HEX_BYTES = 64;
const OF_SCHEMA = { AVRO: 'avro', PROTOBUF: 'protobuf', JSON: 'json-schema' } as const;

/** Numbers in binary form are valid UTF-8, but consist of control characters. */
const isText = (bytes: Buffer): boolean =>
  isUtf8(bytes) && !bytes.subarray(0, PREVIEW_LENGTH).some((byte) => byte < 0x09);

function previewOf(bytes: Buffer | null, decoded: Decoded | undefined): Preview | null {
  if (bytes === null) return null;
  if (decoded !== undefined) {
    // A slice of a string would keep all of it in memory.
    const start = Buffer.from(decodedJson(decoded).slice(0, PREVIEW_LENGTH));
    return { format: OF_SCHEMA[decoded.type], text: start.toString() };
  }
  if (!isText(bytes))
    return { format: 'binary', text: bytes.toString('hex', 0, PREVIEW_HEX_BYTES).replace(/..(?!$)/g, '$& ') };
  const text = bytes.toString('utf8', 0, PREVIEW_LENGTH);
  const format = /^\s*(\{\s*["}]|\[\s*[[\]{"\d-])/.test(text) ? 'json' : 'text';
  return { format, text: bytes.length > PREVIEW_LENGTH ? `${text.replace(/\ufffd$/, '')}…` : text };
}

function formatOfText(text: string): Format {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? 'json' : 'text';
  } catch {
    return 'text';
  }
}

function contentOf(bytes: Buffer | null, decoded?: Decoded): Content | null {
  if (bytes === null) return null;
  const base64 = bytes.toString('base64');
  if (decoded !== undefined) {
    const { type, schemaId, message } = decoded;
    return { format: OF_SCHEMA[type], base64, text: decodedJson(decoded), schemaId, ...(message && { message }) };
  }
  if (!isText(bytes)) return { format: 'binary', base64, text: null };
  const text = bytes.toString();
  return { format: formatOfText(text), base64, text };
}

/** @param stableEnd the last stable offset of the record's partition */
export function rowOf(record: ShownRecord, stableEnd: number): RecordRow {
  const { partition, offset, timestampMs, key, value, decodedKey, decodedValue, isAborted } = record;
  return {
    partition,
    offset,
    timestampMs,
    key: previewOf(key, decodedKey),
    value: previewOf(value, decodedValue),
    bytes: (key?.length ?? 0) + (value?.length ?? 0),
    state: isAborted === true ? 'aborted' : offset >= stableEnd ? 'pending' : 'committed',
  };
}

export const detailOf = (record: ShownRecord, stableEnd: number): Omit<RecordDetail, 'notes'> => ({
  ...rowOf(record, stableEnd),
  key: contentOf(record.key, record.decodedKey),
  value: contentOf(record.value, record.decodedValue),
  headers: record.headers.map(({ key, value }) => ({ key, value: contentOf(value) })),
});
