/** Reads stored batches in steps. A compressed batch of 1 MB can have 100,000 records or more. */
import { awaiting, type Clock, type WaitingWork } from '../../base/index.ts';
import type { RecordBatch } from './batch.ts';
import { decompressLarge, estimatedBytes, isReady, MAX_SYNC_BYTES, prepare } from './compression/index.ts';
import { openRecords, RecordCursor, type ReadOptions } from './record.ts';

/** A step for each record would read the clock too often. */
const RECORDS_PER_STEP = 512;
/** Compaction copies the records that it visits. */
const BYTES_PER_STEP = 1024 * 1024;

/** Like `openRecords`. Loads the codec, and decompresses large records without blocking the event loop. */
export function* openingRecords(batch: RecordBatch, options: ReadOptions, clock: Clock): WaitingWork<RecordCursor> {
  const type = batch.compressionType;
  if (!isReady(type)) yield prepare(type);
  if (type === 'none' || batch.magic < 2 || estimatedBytes(type, batch.recordBytes) <= MAX_SYNC_BYTES)
    return openRecords(batch, options);
  const records = yield* awaiting(decompressLarge(type, batch.recordBytes, options.maxBytes, clock));
  return new RecordCursor(batch, records, options.offsets);
}

/** Calls `visit` at each further record, until it returns false. Returns whether the cursor has reached its end. */
export function* visitingRecords(cursor: RecordCursor, visit: () => boolean): WaitingWork<boolean> {
  for (let count = 1, stepAt = 0; cursor.next(); count++) {
    if (!visit()) return false;
    if (count % RECORDS_PER_STEP !== 0 && cursor.end - stepAt < BYTES_PER_STEP) continue;
    stepAt = cursor.end;
    yield;
  }
  return true;
}
