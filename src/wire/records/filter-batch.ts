import { awaiting, type Clock, type WaitingWork } from '../../base/index.ts';
import { ATTRIBUTE, FIELD, type RecordBatch } from './batch.ts';
import { emptyBatch, packLargeBatch, withRecords } from './build-batch.ts';
import { maxBytesToCompressInATurn } from './compression/index.ts';
import type { BatchFilter } from './batch-filter.ts';
import { filterLegacyBatch } from './filter-legacy-batch.ts';
import { writeInt64 } from '../int64.ts';
import { openingRecords, visitingRecords } from './large-batches.ts';
import { RecordCursor } from './record.ts';
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts';

/** Maximum size of a record's length, attributes, timestamp delta and offset delta. */
const MAX_RECORD_PREFIX = 20;

/**
 * Removes records from a batch (Kafka's MemoryRecords.filterTo). Offsets, sequences, producer and compression type stay the
 * same; timestamp deltas are relative to the first remaining record or to the delete horizon. Returns a view of the same batch
 * if all records are kept, undefined if nothing is kept.
 * @throws the errors of `openRecords`
 */
export function* filteringBatch(
  batch: RecordBatch,
  filter: BatchFilter,
  clock: Clock,
): WaitingWork<Buffer | undefined> {
  if (batch.magic < 2) return filterLegacyBatch(batch, filter);
  const type = batch.compressionType;
  const count = batch.recordCount;
  // A batch without records has nothing to decompress.
  const cursor = count === 0 ? new RecordCursor(batch, batch.recordBytes) : yield* openingRecords(batch, filter, clock);
  const isRetained = new Uint8Array(count);
  let index = 0;
  let retained = 0;
  let bytes = 0;
  let hasTombstones = false;
  let firstTimestampMs = -1;
  let maxTimestampMs = -1;
  yield* visitingRecords(cursor, () => {
    const stays = filter.retain(cursor);
    isRetained[index++] = stays ? 1 : 0;
    if (!stays) return true;
    if (retained++ === 0) firstTimestampMs = cursor.timestampMs;
    if (cursor.timestampMs > maxTimestampMs) maxTimestampMs = cursor.timestampMs;
    if (cursor.isTombstone) hasTombstones = true;
    bytes += cursor.end - cursor.fieldsAt + MAX_RECORD_PREFIX;
    return true;
  });
  if (retained === 0) return filter.keepEmpty ? emptyBatch(batch) : undefined;
  const setsHorizon = (hasTombstones || filter.isMarkerAlone) && !batch.hasDeleteHorizon;
  if (retained === count && !setsHorizon) return batch.bytes;

  const horizonMs = setsHorizon ? filter.deleteHorizonMs : batch.deleteHorizonMs;
  const baseTimestampMs = horizonMs ?? firstTimestampMs;
  const out = Buffer.allocUnsafe(FIELD.records + bytes);
  const end = yield* writingRecords(out, batch, { records: cursor.bytes, isRetained }, baseTimestampMs);
  batch.buffer.copy(out, 0, batch.at, batch.at + FIELD.records);
  writeInt64(out, baseTimestampMs, FIELD.baseTimestamp);
  if (batch.timestampType === 'CreateTime') writeInt64(out, maxTimestampMs, FIELD.maxTimestamp);
  out.writeInt16BE(batch.attributes | (horizonMs === null ? 0 : ATTRIBUTE.deleteHorizon), FIELD.attributes);
  out.writeInt32BE(retained, FIELD.recordCount);
  const records = out.subarray(FIELD.records, end);
  if (type === 'none' || records.length <= maxBytesToCompressInATurn(type))
    return withRecords(out.subarray(0, end), records, type, undefined);
  return yield* awaiting(packLargeBatch(out, records, { compressionType: type }, clock));
}

/** Writes the kept records with timestamp deltas relative to `baseTimestampMs`. Returns the end position. */
function* writingRecords(
  out: Buffer,
  batch: RecordBatch,
  { records, isRetained }: { readonly records: Buffer; readonly isRetained: Uint8Array },
  baseTimestampMs: number,
): WaitingWork<number> {
  const baseOffset = batch.baseOffset;
  const cursor = new RecordCursor(batch, records);
  let position: number = FIELD.records;
  let index = 0;
  yield* visitingRecords(cursor, () => {
    if (isRetained[index++] === 0) return true;
    const timestampDelta = cursor.timestampMs - baseTimestampMs;
    const offsetDelta = cursor.offset - baseOffset;
    const size = 1 + sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta) + cursor.end - cursor.fieldsAt;
    position = writeVarint(out, size, position);
    out[position++] = 0;
    position = writeVarlong(out, timestampDelta, position);
    position = writeVarint(out, offsetDelta, position);
    position += records.copy(out, position, cursor.fieldsAt, cursor.end);
    return true;
  });
  return position;
}
