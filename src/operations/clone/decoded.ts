import { MAX_DECOMPRESSED_BYTES, recordsOf, type Record, type RecordBatch } from '../../wire/records/index.ts';

/** The records of a batch, which may be compacted. Its codec must be prepared. */
export const decoded = (batch: RecordBatch): Record[] => [
  ...recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' }),
];
