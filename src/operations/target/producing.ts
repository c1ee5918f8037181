import { types } from 'node:util';
import { nextTurn, systemClock } from '../../base/index.ts';
import { exactJson, Serde, withoutOutdatedIds, type Encoder } from '../../schemas/serde/index.ts';
import type { RecordToAppend } from './appending.ts';
import type { ClusterAccess } from './target.ts';
import type { RecordProperties, RecordSchema, RecordToProduce } from '../../contents-format/index.ts';
import { check, closedObject, whole } from '../../input/index.ts';
import {
  contentOf,
  headerEntries,
  isAsymmetric,
  isSummaryOf,
  isWithoutJson,
  kindOf,
  RECORD_PROPERTIES,
  schemaChoice,
  timestampOf,
  type HeaderEntry,
  type Side,
} from './record-input.ts';
import { registryOf } from './registry-access.ts';

const RECORD = closedObject({}, RECORD_PROPERTIES, { allows: 'unlike' });

type WholeRecord = Exclude<RecordToProduce, string | Uint8Array>;

/** A count instead of a time, so that small calls never pause. */
const RECORDS_PER_TURN = 1_000;

/**
 * Converts records to bytes. Rejects with an error that has the place of an invalid record.
 * @param nameOf names the record with a number, from 1
 */
export async function encodeRecords(
  target: ClusterAccess,
  topic: string,
  records: readonly RecordToProduce[],
  nameOf?: (place: number) => string,
): Promise<RecordToAppend[]> {
  const now = target.clock.now();
  const encoderOf = encoders(target, topic);
  const encoded: RecordToAppend[] = [];
  try {
    for (const record of records) {
      if (encoded.length > 0 && encoded.length % RECORDS_PER_TURN === 0) await nextTurn(systemClock);
      if (typeof record === 'string' || types.isUint8Array(record)) {
        encoded.push({ timestampMs: now, key: null, value: bytesOf(record) });
        continue;
      }
      check(RECORD, record, 'a record');
      const key = record.keySchema === undefined ? undefined : await encoderOf(record.keySchema, 'key');
      const value = record.schema === undefined ? undefined : await encoderOf(record.schema, 'value');
      encoded.push(encodeRecord(record, now, { key, value }));
    }
  } catch (cause) {
    const reason = (cause as Error).message;
    const place = encoded.length + 1;
    throw new Error(nameOf ? `${nameOf(place)}: ${reason}` : `${reason} (record ${place} for ${topic})`, { cause });
  }
  return encoded;
}

/** Asks the registry once for each schema. */
function encoders(target: ClusterAccess, topic: string): (schema: RecordSchema, side: Side) => Promise<Encoder> {
  const known = new Map<string, Promise<Encoder>>();
  return (schema, side) => {
    const choice = schemaChoice(schema, topic, side);
    const name = JSON.stringify(choice);
    const encoder = known.get(name) ?? new Serde(registryOf(target)).encoder(choice);
    known.set(name, encoder);
    return encoder;
  };
}

function encodeRecord(
  record: WholeRecord,
  now: number,
  encode: Readonly<Record<Side, Encoder | undefined>>,
): RecordToAppend {
  const { partition, timestamp } = record;
  const value = contentOf(record.value, record.valueBytes);
  if (value === undefined) throw new Error('a record has no value; null is a tombstone');
  if (partition !== undefined) check(whole, partition, 'partition');
  const key = contentOf(record.key, record.keyBytes) ?? null;
  const headers = headersOf(record).flatMap(([name, content]) =>
    content === undefined ? [] : { key: name, value: bytesOf(content) },
  );
  return {
    partition,
    timestampMs: timestamp === undefined ? now : timestampOf(timestamp),
    key: bytesOf(key, encode.key),
    value: bytesOf(value, encode.value),
    headers: withoutOutdatedIds(headers, { key: encode.key && key !== null, value: encode.value && value !== null }),
  };
}

function headersOf({ headers, headerList }: RecordProperties): readonly HeaderEntry[] {
  const list = headerList && headerEntries(headerList);
  return list !== undefined && isSummaryOf(headers, list) ? list : headerEntries(headers ?? []);
}

function bytesOf(content: unknown, encode?: Encoder): Buffer | null {
  if (content === null) return null;
  checkData(content, [], encode !== undefined);
  if (encode !== undefined) return encode(content);
  if (types.isUint8Array(content)) return Buffer.from(content);
  if (typeof content === 'string' && /\p{Surrogate}/u.test(content))
    throw new Error('text with half of a surrogate pair cannot be written as UTF-8');
  return Buffer.from(typeof content === 'string' ? content : exactJson(content));
}

/** Throws for a value whose JSON would lose its content. */
export function checkData(value: unknown, parents: readonly unknown[], hasSchema: boolean): void {
  if (typeof value === 'number' && !Number.isFinite(value) && !hasSchema)
    throw new Error(`${value} cannot be written as JSON`);
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || 'toJSON' in value) return;
  if (isAsymmetric(value)) throw new Error('a matcher of expect cannot be produced');
  if (isWithoutJson(value) || types.isRegExp(value)) throw new Error(`a ${kindOf(value)} cannot be written as JSON`);
  if (parents.includes(value)) throw new Error('a value that contains itself cannot be written as JSON');
  const path = [...parents, value];
  for (const each of Object.values(value)) checkData(each, path, hasSchema);
}
