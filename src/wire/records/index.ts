export { FIELD, incrementSequence, RecordBatch, type TimestampType } from './batch.ts';
export { BatchBuilder } from './batch-builder.ts';
export {
  buildBatch,
  packBatch,
  packLargeBatch,
  emptyBatch,
  type BatchInput,
  type Packing,
  type RecordInput,
  type RecordHeader,
} from './build-batch.ts';
export {
  estimatedBytes,
  freeDecompressed,
  compress,
  decompress,
  decompressToSharedMemory,
  decompressLarge,
  hasDependentBlocks,
  MAX_DECOMPRESSED_BYTES,
  MAX_SYNC_BYTES,
  maxBytesToCompressInATurn,
  isReady as isCompressionReady,
  prepare as prepareCompression,
} from './compression/index.ts';
export { COMPRESSION_TYPES, type CompressionType } from './compression-type.ts';
export {
  CONTROL_RECORD,
  controlRecordKey,
  controlRecordTypeOf,
  coordinatorEpochOf,
  endTransactionMarker,
  type ControlRecordType,
} from './control.ts';
export { crc32c } from './crc32c.ts';
export { readerHash, signHash, type ReaderSign } from './reader-hash.ts';
export {
  CorruptCompressionError,
  CorruptRecordError,
  RecordsTooLargeError,
  UnsupportedCompressionError,
} from './errors.ts';
export type { BatchFilter } from './batch-filter.ts';
export { filteringBatch } from './filter-batch.ts';
export { openingRecords, visitingRecords } from './large-batches.ts';
export { batchAt } from './legacy-batch.ts';
export { legacyBytes } from './build-legacy.ts';
export { legacyRecordsOf } from './legacy-records.ts';
export { markerBatch } from './marker-batch.ts';
export { renumberRecords } from './renumber.ts';
export { openRecords, RecordCursor, recordsOf, type ReadOptions, type Record } from './record.ts';
export { batchesOf, frameAt, scanBatches } from './scan.ts';
export { surveyRecords } from './survey.ts';
