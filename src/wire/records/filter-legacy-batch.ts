import type { RecordBatch } from './batch.ts';
import { buildBatch, emptyBatch, type RecordInput } from './build-batch.ts';
import type { BatchFilter } from './batch-filter.ts';
import { inCurrentFormat } from './legacy-records.ts';
import { RecordCursor } from './record.ts';

/**
 * `filteringBatch` for magic 0 and 1. The result has magic 2, and its offset range ends at the last remaining record (Kafka's
 * MemoryRecords.buildRetainedRecordsInto).
 */
export function filterLegacyBatch(batch: RecordBatch, filter: BatchFilter): Buffer | undefined {
  const { compressionType, timestampType, maxTimestamp } = batch;
  const current = inCurrentFormat(batch, filter.maxBytes);
  const cursor = new RecordCursor(current, current.recordBytes);
  const records: (RecordInput & { offset: number })[] = [];
  while (cursor.next()) {
    const { offset, timestampMs, key, value } = cursor;
    if (filter.retain(cursor)) records.push({ offset, timestampMs, key, value });
  }
  const [first] = records;
  if (first === undefined) return filter.keepEmpty ? emptyBatch(current) : undefined;
  const hasTombstones = records.some(({ value }) => value === null);
  return buildBatch({
    baseOffset: first.offset,
    records,
    compressionType,
    timestampType,
    logAppendTimeMs: maxTimestamp,
    ...(hasTombstones && { deleteHorizonMs: filter.deleteHorizonMs }),
  });
}
