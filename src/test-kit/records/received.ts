/** Decodes stored records, and converts them to the form that tests get. */
import { originOf } from '../../admin/index.ts';
import { isUtf8 } from 'node:buffer';
import { forEachInSlices, systemClock } from '../../base/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { DecodeError, hasSchemaId, idPath, schemaHeaderOf, Serde, type Decoded } from '../../schemas/serde/index.ts';
import type { StoredRecord } from '../access/reading.ts';
import { hasRegistry, registryOf, type ClusterAccess } from '../../operations/target/index.ts';
import type { ReceivedHeader, ReceivedRecord } from '../api/index.ts';

/** A decoded key or value, with the subjects that have its schema. */
export interface DecodedContent extends Decoded {
  readonly versions: readonly { readonly subject: string; readonly version: number }[];
}

export interface ReadRecord extends Pick<
  StoredRecord,
  'topic' | 'partition' | 'offset' | 'timestampMs' | 'key' | 'value' | 'headers'
> {
  readonly decoded?: { key?: DecodedContent; value?: DecodedContent; error?: string };
}

const mayHaveSchema = (record: StoredRecord, side: 'key' | 'value'): boolean =>
  record[side] !== null && hasSchemaId(record[side], schemaHeaderOf(record.headers, side));

/** Schemas are not remembered between calls, because an id can mean another schema after a reset. */
export async function decodeRecords(
  target: ClusterAccess,
  records: readonly StoredRecord[],
): Promise<readonly ReadRecord[]> {
  const isEncoded = (record: StoredRecord): boolean => mayHaveSchema(record, 'key') || mayHaveSchema(record, 'value');
  if (!records.some(isEncoded) || !hasRegistry(target)) return records;
  if (target.image().topics.byName(SCHEMAS_TOPIC) === undefined) return records;
  const decode = decoder(target);
  const read: ReadRecord[] = [];
  await forEachInSlices(systemClock, records, async (record) => {
    read.push(isEncoded(record) ? await decode(record) : record);
  });
  return read;
}

function decoder(target: ClusterAccess): (record: StoredRecord) => Promise<ReadRecord> {
  const registry = registryOf(target);
  const serde = new Serde(registry);
  const versionsById = new Map<string, DecodedContent['versions']>();
  return async (record) => {
    const decoded: ReadRecord['decoded'] = {};
    for (const side of ['key', 'value'] as const) {
      const bytes = record[side];
      const subject = `${originOf(record)?.topic ?? record.topic}-${side}`;
      try {
        const content =
          bytes === null ? undefined : await serde.decode(bytes, schemaHeaderOf(record.headers, side), subject);
        if (content === undefined) continue;
        const { schemaId: id, type, value, message, normalize } = content;
        const path = `${idPath(id, subject, '/versions')}&deleted=true`;
        if (!versionsById.has(path)) versionsById.set(path, await registry.request('GET', path));
        decoded[side] = { schemaId: id, type, value, message, normalize, versions: versionsById.get(path) ?? [] };
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error;
        decoded.error = `${side}: ${error.message}`;
      }
    }
    // A spread takes several times the time and memory.
    const { topic, partition, offset, timestampMs, key, value, headers } = record;
    return { topic, partition, offset, timestampMs, key, value, headers, decoded };
  };
}

const NO_HEADERS: readonly ReceivedHeader[] = Object.freeze([]);

export function received(record: ReadRecord): ReceivedRecord {
  const { topic, partition, offset, timestampMs, key, value, headers, decoded } = record;
  const headerList = headers.length === 0 ? NO_HEADERS : headers.map(receivedHeader);
  const result = {
    topic,
    partition,
    offset,
    timestamp: timestampMs,
    key: key?.toString() ?? null,
    value: value?.toString() ?? null,
    headers: Object.fromEntries(headerList.map((header) => [header.key, header.value ?? ''])),
    keyBytes: key && new Uint8Array(key),
    valueBytes: value && new Uint8Array(value),
    ...(decoded?.key && { decodedKey: decoded.key.value, keySchemaId: decoded.key.schemaId }),
    ...(decoded?.value && { decodedValue: decoded.value.value, schemaId: decoded.value.schemaId }),
    ...(decoded?.error !== undefined && { decodeError: decoded.error }),
  };
  // Tests compare whole records with `toEqual` and snapshots, which need not repeat ordinary headers.
  const enumerable =
    headers.some((header) => header.value === null || !isUtf8(header.value)) ||
    Object.keys(result.headers).length < headers.length;
  return Object.defineProperty(result, 'headerList', { value: headerList, enumerable }) as ReceivedRecord;
}

/** False for an object that a test has made from a received record, because a spread does not keep this property read-only. */
export const isReceived = (record: object): boolean =>
  Object.getOwnPropertyDescriptor(record, 'headerList')?.writable === false;

const receivedHeader = ({ key, value }: StoredRecord['headers'][number]): ReceivedHeader => ({
  key,
  value: value?.toString() ?? null,
  valueBytes: value && new Uint8Array(value),
});
