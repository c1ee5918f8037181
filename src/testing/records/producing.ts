import { parseTime } from '../../base/index.ts';
import type { Content, RecordToProduce } from '../api/index.ts';
import { ANY, checkSpelling, checkType, type PropertyTypes } from '../input/checks.ts';
import { appendRecords, type RecordToAppend } from '../access/appending.ts';
import type { TestTarget } from '../access/target.ts';

const PROPERTIES: PropertyTypes = {
  value: ANY,
  key: ANY,
  headers: ['object'],
  partition: ['number'],
  timestamp: ['number', 'string'],
};

/** Appends records, and creates the topic if it does not exist. Returns the offset of each record. */
export async function produce(
  broker: TestTarget,
  topic: string,
  records: readonly RecordToProduce[],
): Promise<{ readonly partition: number; readonly offset: number }[]> {
  checkType('topic', topic, ['string']);
  const now = broker.clock.now();
  return appendRecords(
    broker,
    topic,
    records.map((record) => encoded(record, now)),
  );
}

function encoded(record: RecordToProduce, now: number): RecordToAppend {
  if (typeof record === 'string' || record instanceof Uint8Array)
    return { timestampMs: now, key: null, value: bytesOf(record) };
  checkSpelling('a record', record, PROPERTIES);
  if (record.value === undefined) throw new Error('a record has no value; null is a tombstone');
  const { timestamp = now, headers = {} } = record;
  const key = bytesOf(record.key ?? null);
  const timestampMs = typeof timestamp === 'number' ? timestamp : parseTime(timestamp);
  if (timestampMs === undefined) throw new Error(`${timestamp} is not a time`);
  return {
    partition: record.partition,
    timestampMs,
    key,
    value: bytesOf(record.value),
    headers: Object.entries(headers).map(([name, value]) => ({ key: name, value: bytesOf(value) })),
  };
}

function bytesOf(content: Content): Buffer | null {
  if (content === null) return null;
  if (content instanceof Uint8Array) return Buffer.from(content);
  return Buffer.from(typeof content === 'string' ? content : JSON.stringify(content));
}
