import { isUtf8 } from 'node:buffer';
import { isReadable } from '../../../base/index.ts';
import { originOf, reasonOf } from '../../../admin/index.ts';
import { hexOf, integerIn, type Column } from '../../../schemas/readable-records/index.ts';
import { decodedJson, type Decoded } from '../../../schemas/serde/index.ts';
import type { Content, Format, Preview, RecordDetail, RecordRow } from '../api.ts';
import type { ViewedRecord } from './internal-records.ts';

const PREVIEW_LENGTH = 240;
const MIN_PRINTABLE_SHARE = 0.75;
const OF_SCHEMA = { AVRO: 'avro', PROTOBUF: 'protobuf', JSON: 'json-schema' } as const;

/** Numbers in binary form are valid UTF-8, but consist of control characters. */
const hasReadableStart = (bytes: Buffer): boolean =>
  isUtf8(bytes) && isReadable(bytes.subarray(0, PREVIEW_LENGTH), true);

/** Such as Latin-1, or the fields of FIX with their separators. Most bytes at its start are printable ASCII. */
function isMostlyText(bytes: Buffer): boolean {
  const start = bytes.subarray(0, PREVIEW_LENGTH);
  const count = (passes: (byte: number) => boolean): number => start.filter(passes).length;
  const printable = count((byte) => (byte >= 0x20 && byte < 0x7f) || (byte >= 0x09 && byte <= 0x0d));
  return (
    integerOf(bytes).integer === undefined && !start.includes(0) && printable >= MIN_PRINTABLE_SHARE * start.length
  );
}

function integerOf(bytes: Buffer): Pick<Content, 'integer'> {
  const integer = integerIn(bytes);
  return integer === undefined ? {} : { integer };
}

/** A slice of a string would keep all of it in memory. */
const startOf = (text: string): string => Buffer.from(text.slice(0, PREVIEW_LENGTH)).toString();

function previewOf(bytes: Buffer | null, decoded: Decoded | undefined): Preview | null {
  if (bytes === null) return null;
  if (decoded !== undefined) return { format: OF_SCHEMA[decoded.type], text: startOf(decodedJson(decoded)) };
  if (!hasReadableStart(bytes) && !isMostlyText(bytes))
    return { format: 'binary', text: hexOf(bytes), ...integerOf(bytes) };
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
  if (!hasReadableStart(bytes))
    return { format: isMostlyText(bytes) ? 'text' : 'binary', base64, text: null, ...integerOf(bytes) };
  const text = bytes.toString();
  return { format: formatOfText(text), base64, text, ...integerOf(bytes) };
}

function partOf(record: ViewedRecord, part: 'key' | 'value'): Content | null {
  const content = contentOf(record[part], part === 'key' ? record.decodedKey : record.decodedValue);
  const stored = record.stored?.[part];
  return content && stored ? { ...content, base64: stored.toString('base64') } : content;
}

/** @param stableEnd the last stable offset of the record's partition */
export function rowOf(record: ViewedRecord, stableEnd: number, columns: readonly Column[] = []): RecordRow {
  const { partition, offset, timestampMs, key, value, decodedKey, decodedValue, isAborted, stored = record } = record;
  const fields = columns.map(({ cell }) => cell(record)).map((text) => (text === null ? null : startOf(text)));
  const origin = originOf(record);
  const reason = reasonOf(record);
  return {
    partition,
    offset,
    timestampMs,
    key: previewOf(key, decodedKey),
    value: previewOf(value, decodedValue),
    bytes: (stored.key?.length ?? 0) + (stored.value?.length ?? 0),
    state: isAborted === true ? 'aborted' : offset >= stableEnd ? 'pending' : 'committed',
    ...(fields.length > 0 && { fields }),
    ...(origin && { origin: startOf(origin.topic) }),
    ...(reason !== undefined && { reason: startOf(reason) }),
  };
}

export const detailOf = (record: ViewedRecord, stableEnd: number): Omit<RecordDetail, 'notes'> => ({
  ...rowOf(record, stableEnd),
  key: partOf(record, 'key'),
  value: partOf(record, 'value'),
  headers: record.headers.map(({ key, value }) => ({ key, value: contentOf(value) })),
});
