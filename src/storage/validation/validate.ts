import { assert, inSlices, type Clock } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  CorruptCompressionError,
  CorruptRecordError,
  decompressLarge,
  decompressToSharedMemory,
  estimatedBytes,
  frameAt,
  freeDecompressed,
  hasDependentBlocks,
  isCompressionReady,
  MAX_DECOMPRESSED_BYTES,
  MAX_SYNC_BYTES,
  maxBytesToCompressInATurn,
  packBatch,
  packLargeBatch,
  prepareCompression,
  RecordBatch,
  RecordsTooLargeError,
  renumberRecords,
  UnsupportedCompressionError,
  type CompressionType,
  type Packing,
} from '../../wire/records/index.ts';
import type { LogConfig } from '../segments/log-config.ts';
import { checkRecords, checkRecordsInSteps, type ValidRecords } from './validate-records.ts';
import { invalid, type InvalidRecords, type ValidationRules } from './validate-rules.ts';

export type { ValidationRules };

export interface ValidBatch {
  readonly kind: 'valid';
  /** The batch to append: the received one, or a new one if its records had to be recompressed. */
  readonly batch: RecordBatch;
  /** -1 unless the topic uses LogAppendTime. */
  readonly logAppendTimeMs: number;
}

/**
 * Validates records before a leader appends them (Kafka's ProduceRequest.validateRecords, UnifiedLog.analyzeAndValidateRecords
 * and LogValidator): exactly one batch of magic 2 within `max.message.bytes`, with a valid CRC, consistent header and records,
 * and the topic's rules for keys, timestamps and compression. Sets timestamp type and maximum timestamp in a valid batch; does
 * not change an invalid one.
 */
export function validate(records: Buffer, rules: ValidationRules): ValidBatch | InvalidRecords {
  const batch = onlyBatch(records);
  if ('kind' in batch) return batch;
  const mayBeChecked = batch.isCompressed || rules.config.compressionType !== 'producer';
  const known = mayBeChecked ? checkedBefore.get(records) : undefined;
  if (known !== undefined) {
    checkedBefore.delete(records);
    if (known.kind === 'invalid' || known.logAppendTimeMs < 0) return known;
    // Other batches may have been appended during the check.
    known.batch.setMaxTimestamp('LogAppendTime', rules.now);
    return { ...known, logAppendTimeMs: rules.now };
  }
  const problem = problemOfHeader(batch, rules) ?? problemOfCompression(batch, rules);
  if (problem !== undefined) return problem;
  try {
    const decompressed = decompressToSharedMemory(batch.compressionType, batch.recordBytes, MAX_DECOMPRESSED_BYTES);
    const checked = checkRecords(batch, decompressed, rules);
    if (checked.kind === 'invalid') return checked;
    const plan = planPacking(batch, decompressed, checked, rules);
    if (plan === undefined) {
      freeDecompressed(batch.compressionType, decompressed);
      return batchToAppend(batch, checked, rules);
    }
    if (plan.kind === 'invalid') return plan;
    return batchToAppend(new RecordBatch(packBatch(batch, plan.records, plan.packing)), checked, rules);
  } catch (error) {
    return refusalFor(error);
  }
}

/** @throws errors that do not concern the records */
function refusalFor(error: unknown): InvalidRecords {
  if (error instanceof CorruptCompressionError) return invalid('log', ErrorCode.UNKNOWN_SERVER_ERROR, error.message);
  if (error instanceof CorruptRecordError) return invalid('log', ErrorCode.INVALID_RECORD, error.message);
  if (error instanceof UnsupportedCompressionError) {
    return invalid('log', ErrorCode.UNKNOWN_SERVER_ERROR, error.message);
  }
  if (error instanceof RecordsTooLargeError) return invalid('batch', ErrorCode.MESSAGE_TOO_LARGE, error.message);
  throw error;
}

/**
 * A promise to await before `validate`; undefined if none is needed. Loads codecs, and validates batches with a large
 * decompressed size without blocking the event loop.
 */
export function preparationFor(records: Buffer, rules: ValidationRules, clock: Clock): Promise<void> | undefined {
  const batch = onlyBatch(records);
  if ('kind' in batch) return undefined;
  const from = batch.knownCompressionType;
  if (from === undefined) return undefined;
  const target = targetType(from, rules.config);
  if (from === 'none' && target === 'none') return undefined;
  const missing = [from, target].filter((type) => !isCompressionReady(type));
  if (missing.length > 0) {
    const loaded = Promise.all(missing.map((type) => prepareCompression(type)));
    return loaded.then(() => preparationFor(records, rules, clock));
  }
  const most =
    target === from || target === 'none'
      ? MAX_SYNC_BYTES
      : maxBytesToCompressInATurn(target, rules.config.compressionLevel);
  if (estimatedBytes(from, batch.recordBytes) <= most) return undefined;
  const checked = (largeBatches.get(clock) ?? Promise.resolve()).then(async () => {
    checkedBefore.set(records, await validateLarge(batch, rules, clock));
  });
  largeBatches.set(
    clock,
    checked.catch(() => {}),
  );
  return checked;
}

/** A broker validates large batches one at a time, to limit memory. Each has its own queue, because a test can pause it. */
const largeBatches = new WeakMap<Clock, Promise<void>>();
/** Results of `preparationFor`, by the received bytes. */
const checkedBefore = new WeakMap<Buffer, ValidBatch | InvalidRecords>();

async function validateLarge(
  batch: RecordBatch,
  rules: ValidationRules,
  clock: Clock,
): Promise<ValidBatch | InvalidRecords> {
  const problem = problemOfHeader(batch, rules) ?? problemOfCompression(batch, rules);
  if (problem !== undefined) return problem;
  try {
    const records = await decompressLarge(batch.compressionType, batch.recordBytes, MAX_DECOMPRESSED_BYTES, clock);
    const steps = checkRecordsInSteps(batch, records, rules);
    let checked: ValidRecords | InvalidRecords | undefined;
    function* untilChecked(): Generator<void, void, undefined> {
      checked = yield* steps;
    }
    await inSlices(clock, untilChecked());
    assert(checked !== undefined, 'the check is complete');
    if (checked.kind === 'invalid') return checked;
    const plan = planPacking(batch, records, checked, rules);
    if (plan === undefined) return batchToAppend(batch, checked, rules);
    if (plan.kind === 'invalid') return plan;
    return batchToAppend(
      new RecordBatch(await packLargeBatch(batch.bytes, plan.records, plan.packing, clock)),
      checked,
      rules,
    );
  } catch (error) {
    return refusalFor(error);
  }
}

/** Returns the batch if there is exactly one. Trailing bytes that are too few for another batch are ignored. */
function onlyBatch(records: Buffer): RecordBatch | InvalidRecords {
  const first = frameAt(records, 0);
  if (first.kind === 'truncated') {
    return invalid('frame', ErrorCode.INVALID_RECORD, 'the records contain no complete batch');
  }
  if (first.kind !== 'batch') return invalid('frame', ErrorCode.CORRUPT_MESSAGE, first.message);
  if (first.magic !== 2) {
    return invalid(
      'frame',
      ErrorCode.INVALID_RECORD,
      `the record batch has magic ${first.magic}, but only 2 is supported`,
    );
  }
  const second = first.sizeInBytes < records.length ? frameAt(records, first.sizeInBytes) : undefined;
  if (second?.kind === 'batch') {
    return invalid('frame', ErrorCode.INVALID_RECORD, 'the records contain more than one batch');
  }
  if (second !== undefined && second.kind !== 'truncated')
    return invalid('frame', ErrorCode.CORRUPT_MESSAGE, second.message);
  if (first.sizeInBytes < RecordBatch.HEADER_BYTES) {
    const message = `a record batch of ${first.sizeInBytes} bytes is smaller than its header`;
    return invalid('batch', ErrorCode.CORRUPT_MESSAGE, message);
  }
  return new RecordBatch(records, 0);
}

function problemOfHeader(batch: RecordBatch, { config, isClient, name }: ValidationRules): InvalidRecords | undefined {
  const { baseOffset, lastOffsetDelta, recordCount } = batch;
  const contradiction = (message: string): InvalidRecords => invalid('log', ErrorCode.INVALID_RECORD, message);
  if (isClient && baseOffset !== 0) {
    return contradiction(`the base offset of a batch appended to ${name} must be 0, not ${baseOffset}`);
  }
  // A coordinator's change must stay in one batch to be atomic, so it may exceed the limit.
  if (isClient && batch.sizeInBytes > config.maxMessageBytes) return tooLarge(batch.sizeInBytes, config, name);
  if (!batch.isValid()) {
    const message = `the batch for ${name} does not match its crc, ${batch.crc}`;
    return invalid('batch', ErrorCode.CORRUPT_MESSAGE, message);
  }
  if (batch.knownCompressionType === undefined) {
    const message = `the batch for ${name} has an unknown compression type`;
    return invalid('log', ErrorCode.UNKNOWN_SERVER_ERROR, message);
  }
  if (!isClient) return undefined;
  if (lastOffsetDelta < 0) return contradiction(`the last offset delta in ${name} is negative: ${lastOffsetDelta}`);
  if (recordCount <= 0) return contradiction(`the record count in ${name} cannot be ${recordCount}`);
  if (recordCount !== lastOffsetDelta + 1) {
    return contradiction(
      `last offset delta ${lastOffsetDelta} does not match the record count ${recordCount} in ${name}`,
    );
  }
  if (batch.isControl) return contradiction(`only brokers write control records to ${name}`);
  if (batch.producerId >= 0 && batch.baseSequence < 0) {
    return contradiction(`producer ${batch.producerId} sent a batch with sequence ${batch.baseSequence} to ${name}`);
  }
  return undefined;
}

function tooLarge(sizeInBytes: number, config: LogConfig, name: string): InvalidRecords {
  const message = `max.message.bytes is ${config.maxMessageBytes}, and the batch for ${name} has ${sizeInBytes}`;
  return invalid('batch', ErrorCode.MESSAGE_TOO_LARGE, message);
}

function targetType(from: CompressionType, config: LogConfig): CompressionType {
  if (config.compressionType === 'producer') return from;
  return config.compressionType === 'uncompressed' ? 'none' : config.compressionType;
}

function problemOfCompression(batch: RecordBatch, { name }: ValidationRules): InvalidRecords | undefined {
  const type = batch.compressionType;
  if (!hasDependentBlocks(type, batch.recordBytes)) return undefined;
  const message = `the ${type} data for ${name} have dependent blocks, which Java clients cannot read`;
  return invalid('log', ErrorCode.UNKNOWN_SERVER_ERROR, message);
}

interface PackingPlan {
  readonly kind: 'pack';
  readonly records: Buffer;
  readonly packing: Packing;
}

/**
 * Returns the records and the packing for a batch that must be rewritten because of the topic's compression type, or because its
 * offset deltas are not 0, 1, 2 and so on. Returns undefined if the batch can stay unchanged. @throws CorruptRecordError
 */
function planPacking(
  batch: RecordBatch,
  records: Buffer,
  { areOffsetsInOrder }: ValidRecords,
  { config, isClient, name }: ValidationRules,
): PackingPlan | InvalidRecords | undefined {
  const from = batch.compressionType;
  const wanted = targetType(from, config);
  // A codec is missing if `compression.type` has changed since `preparationFor`. The batch has arrived before that change.
  const target = batch.isControl || !isCompressionReady(wanted) ? from : wanted;
  if (areOffsetsInOrder && from === target) return undefined;
  if (!areOffsetsInOrder && from !== 'none' && from === target) {
    const message = `the offset deltas of the ${from} records for ${name} are not 0, 1, 2 and so on`;
    return invalid('log', ErrorCode.UNKNOWN_SERVER_ERROR, message);
  }
  const sizeInBytes = RecordBatch.HEADER_BYTES + records.length;
  if (isClient && target === 'none' && sizeInBytes > config.maxMessageBytes) return tooLarge(sizeInBytes, config, name);
  const ordered = areOffsetsInOrder ? records : renumberRecords(batch, records);
  return { kind: 'pack', records: ordered, packing: { compressionType: target, level: config.compressionLevel } };
}

/** Returns the batch to append after its records were checked and, if necessary, rewritten. */
function batchToAppend(
  batch: RecordBatch,
  { maxTimestampMs }: ValidRecords,
  { config, isClient, now, name }: ValidationRules,
): ValidBatch | InvalidRecords {
  const { sizeInBytes } = batch;
  if (isClient && sizeInBytes > config.maxMessageBytes) return tooLarge(sizeInBytes, config, name);
  if (sizeInBytes > config.segmentBytes) {
    const message = `a batch of ${sizeInBytes} bytes for ${name} exceeds segment.bytes, ${config.segmentBytes}`;
    return invalid('batch', ErrorCode.RECORD_LIST_TOO_LARGE, message);
  }
  const isAppendTime = config.messageTimestampType === 'LogAppendTime';
  batch.setMaxTimestamp(config.messageTimestampType, isAppendTime ? now : maxTimestampMs);
  return { kind: 'valid', batch, logAppendTimeMs: isAppendTime ? now : -1 };
}
