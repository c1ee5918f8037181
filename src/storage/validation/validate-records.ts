import { ErrorCode } from '../../wire/index.ts';
import { RecordCursor, surveyRecords, type RecordBatch } from '../../wire/records/index.ts';
import type { RecordError } from '../segments/log-types.ts';
import { invalid, type InvalidRecords, type ValidationRules } from './validate-rules.ts';

/** Number of record errors that are repeated in the message of a rejection. */
const SHOWN_ERRORS = 3;
/** Limits the size of the response for a batch with millions of invalid records. Apache Kafka has no limit. */
const MAX_RECORD_ERRORS = 10_000;
/** Number of records that take about a millisecond to check. */
const RECORDS_IN_A_STEP = 16_384;

/** The result for valid records. */
export interface ValidRecords {
  readonly kind: 'valid';
  readonly maxTimestampMs: number;
  /** Whether the offset deltas are 0, 1, 2 and so on. */
  readonly areOffsetsInOrder: boolean;
}

/**
 * Like `checkRecordsInSteps`, in one step. Looks at single records only if one of them is invalid or unusual.
 * @throws CorruptRecordError
 */
export function checkRecords(
  batch: RecordBatch,
  records: Buffer,
  rules: ValidationRules,
): ValidRecords | InvalidRecords {
  const valid = validBySurvey(batch, records, rules);
  if (valid !== undefined) return valid;
  const steps = checkRecordsInSteps(batch, records, rules);
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}

function validBySurvey(
  batch: RecordBatch,
  records: Buffer,
  { config, now }: ValidationRules,
): ValidRecords | undefined {
  if (batch.timestampType === 'LogAppendTime' || records.length > config.maxDecompressedMessageBytes) return undefined;
  const survey = surveyRecords(records, batch.recordCount);
  if (survey === undefined || (survey.hasNullKey && config.cleanupPolicy.compact)) return undefined;
  const { baseTimestamp } = batch;
  const maxTimestampMs = baseTimestamp + survey.maxTimestampDelta;
  const isInRange =
    baseTimestamp + survey.minTimestampDelta >= now - config.messageTimestampBeforeMaxMs &&
    maxTimestampMs <= now + config.messageTimestampAfterMaxMs;
  if (!isInRange && config.messageTimestampType === 'CreateTime') return undefined;
  return { kind: 'valid', maxTimestampMs: Math.max(maxTimestampMs, -1), areOffsetsInOrder: true };
}

/**
 * Checks the records of a batch against the topic's rules for keys and timestamps (Kafka's LogValidator.validateRecord). Yields
 * regularly, so that large batches can be checked in slices. @throws CorruptRecordError
 */
export function* checkRecordsInSteps(
  batch: RecordBatch,
  records: Buffer,
  { config, now, name }: ValidationRules,
): Generator<void, ValidRecords | InvalidRecords, void> {
  const cursor = new RecordCursor(batch, records, 'any offsets');
  const isCreateTime = config.messageTimestampType === 'CreateTime';
  const claimsAppendTime = batch.timestampType === 'LogAppendTime';
  const earliest = now - config.messageTimestampBeforeMaxMs;
  const latest = now + config.messageTimestampAfterMaxMs;
  const needsKey = config.cleanupPolicy.compact && !batch.isControl;
  let maxTimestampMs = -1;
  let areOffsetsInOrder = true;
  const errors: RecordError[] = [];
  let errorCount = 0;
  let hasBadTimestamp = false;
  const refuse = (batchIndex: number, message: string): void => {
    if (errorCount++ < MAX_RECORD_ERRORS) errors.push({ batchIndex, message });
  };
  const { baseOffset } = batch;
  const maxBytes = batch.isCompressed ? config.maxDecompressedMessageBytes : Infinity;
  for (let batchIndex = 0; cursor.next(); batchIndex++) {
    if (batchIndex % RECORDS_IN_A_STEP === RECORDS_IN_A_STEP - 1) yield;
    const { timestampMs, bodyBytes } = cursor;
    if (bodyBytes > maxBytes) {
      const message = `Invalid record size: ${bodyBytes} exceeds the configured maximum record size of ${maxBytes}.`;
      return invalid('log', ErrorCode.INVALID_RECORD, message);
    }
    if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs;
    if (cursor.offset !== baseOffset + batchIndex) areOffsetsInOrder = false;
    if (needsKey && cursor.keyBytes < 0) {
      refuse(batchIndex, `Compacted topic cannot accept message without key in topic partition ${name}`);
    } else if (isCreateTime && timestampMs !== -1) {
      if (timestampMs >= earliest && timestampMs <= latest) continue;
      refuse(
        batchIndex,
        `Timestamp ${timestampMs} of message with offset ${cursor.offset} is out of range. The timestamp should be within [${earliest}, ${latest}]`,
      );
      hasBadTimestamp = true;
    } else if (claimsAppendTime) {
      refuse(batchIndex, `only the broker can set the timestamp type LogAppendTime (${name})`);
      hasBadTimestamp = true;
    }
  }
  if (errorCount === 0) return { kind: 'valid', maxTimestampMs, areOffsetsInOrder };
  if (hasBadTimestamp) {
    const message = 'One or more records have been rejected due to invalid timestamp';
    return invalid('records', ErrorCode.INVALID_TIMESTAMP, message, errors);
  }
  const shown = errors
    .slice(0, SHOWN_ERRORS)
    .map((error) => `RecordError(batchIndex=${error.batchIndex}, message='${error.message}')`);
  const message = `One or more records have been rejected due to ${errorCount} record errors in total, and only showing the first three errors at most: [${shown.join(', ')}]`;
  return invalid('records', ErrorCode.INVALID_RECORD, message, errors);
}
