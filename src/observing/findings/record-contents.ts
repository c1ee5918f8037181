/** Recognizes a record that is sent again. Only key and value count, because a retry can have a new timestamp and new headers. */
import type { RecordBatch, RecordCursor } from '../../wire/records/index.ts';
import { cursorOf, dataBatches, isAborted, type Place, type StoredRecords } from '../traffic/stored-records.ts';

const NOTHING = Buffer.alloc(0);

export const contentOf = ({ key, value }: Pick<RecordCursor, 'key' | 'value'>): string =>
  process
    .getBuiltinModule('node:crypto')
    .createHash('sha1')
    .update(`${key?.length} ${value?.length} `)
    .update(key ?? NOTHING)
    .update(value ?? NOTHING)
    .digest('base64');

/** Empty for a batch that cannot be read, which the broker does not store. */
export function mapRecords<T>(batch: RecordBatch, convert: (record: RecordCursor) => T): T[] {
  const all: T[] = [];
  try {
    for (const cursor = cursorOf(batch); cursor.next();) all.push(convert(cursor));
    return all;
  } catch {
    return [];
  }
}

/**
 * Those of the contents that a topic has outside aborted transactions. Undefined if that is unknown, because the topic cannot be read,
 * or has deleted records from `since` on.
 */
export function storedOf(
  stored: StoredRecords,
  since: Place & { readonly offset: number },
  wanted: ReadonlySet<string>,
): Set<string> | undefined {
  const { topic } = since;
  const partitions = stored.topicOf({ topicId: topic.id })?.partitions;
  if (partitions === undefined) return undefined;
  const found = new Set<string>();
  for (const { index: partition } of partitions) {
    const log = stored.readableLogOf({ topic, partition });
    if (log === undefined) return undefined;
    if (partition === since.partition && Math.max(log.logStartOffset, log.localStartOffset) > since.offset)
      return undefined;
    for (const batch of dataBatches(log, 0, Infinity))
      for (const content of isAborted(log, batch) ? [] : mapRecords(batch, contentOf))
        if (wanted.has(content)) found.add(content);
  }
  return found;
}
