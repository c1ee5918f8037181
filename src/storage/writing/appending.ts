import { isFileError, syncing, type DiskSteps, type Syncable } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { batchAt, type RecordBatch } from '../../wire/records/index.ts';
import type { LogState } from '../log-state.ts';
import { splitForReplica } from './replica-batches.ts';
import { isRollDue } from './rolling.ts';
import type { Appended, AppendOptions, AppendRefused, RefusalStage } from '../segments/log-types.ts';
import type { Segment } from '../segments/segment.ts';
import { MAX_RELATIVE_OFFSET } from '../segments/segment-context.ts';
import { validate, type ValidationRules } from '../validation/validate.ts';

/** The offset index has positions of 31 bits. */
const MAX_SEGMENT_BYTES = 2 ** 31 - 1;

export function rulesFor(log: LogState, isClient: boolean): ValidationRules {
  return { config: log.config, isClient, now: log.context.clock.now(), name: log.name };
}

/** Implements `PartitionLog.append`. */
export function append(log: LogState, records: Buffer, options: AppendOptions): Appended | AppendRefused {
  const { leaderEpoch, origin } = options;
  if (log.isUnavailable) return refused(log, 'batch', ErrorCode.KAFKA_STORAGE_ERROR, 'the log is offline');
  try {
    if (origin === 'replication') return appendAsReplica(log, records, options);
    const valid = validate(records, rulesFor(log, origin === 'client'));
    if (valid.kind === 'invalid') return { ...valid, kind: 'refused', logStartOffset: log.logStartOffset };
    const { batch, logAppendTimeMs } = valid;
    const verdict = log.producers.check(batch, options);
    if (verdict.kind === 'refused') {
      const refusal = refused(log, 'log', verdict.errorCode, verdict.message);
      return verdict.errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER ? { ...refusal, outOfOrder: batch } : refusal;
    }
    if (verdict.kind === 'duplicate') {
      const { lastOffset, offsetDelta, timestampMs } = verdict.original;
      // For a duplicate, the log append time is the original batch's timestamp, for either timestamp type, as in Apache Kafka.
      return appended(log, lastOffset - offsetDelta, lastOffset, timestampMs, true);
    }
    if (options.refusal !== undefined)
      return { ...options.refusal, kind: 'refused', logStartOffset: log.logStartOffset };
    if (origin === 'client' || !postponesRoll(log, batch))
      rollIfDue(log, batch, log.logEndOffset + batch.lastOffsetDelta);
    const baseOffset = log.logEndOffset;
    batch.setBaseOffset(baseOffset);
    batch.setPartitionLeaderEpoch(leaderEpoch);
    addBatch(log, batch, leaderEpoch);
    if (log.disk.hasFailed) return refused(log, 'batch', ErrorCode.KAFKA_STORAGE_ERROR, 'the log is offline');
    return appended(log, baseOffset, log.logEndOffset - 1, logAppendTimeMs, false);
  } catch (error) {
    if (!isFileError(error)) throw error;
    log.disk.report(error);
    return refused(log, 'batch', ErrorCode.KAFKA_STORAGE_ERROR, error.message);
  }
}

function appendAsReplica(
  log: LogState,
  records: Buffer,
  { leaderEpoch, mayStop }: AppendOptions,
): Appended | AppendRefused {
  const split = splitForReplica(records, { nextOffset: log.logEndOffset, leaderEpoch, name: log.name });
  if (split.kind === 'invalid') return refused(log, 'batch', split.errorCode, split.message);
  const baseOffset = split.batches[0]?.baseOffset ?? log.logEndOffset;
  for (const batch of split.batches) {
    if (mayStop === true && wouldRollBlock(log, batch)) break;
    rollIfDue(log, batch, batch.lastOffset);
    addBatch(log, batch, batch.partitionLeaderEpoch);
  }
  if (log.disk.hasFailed) return refused(log, 'batch', ErrorCode.KAFKA_STORAGE_ERROR, 'the log is offline');
  return appended(log, baseOffset, log.logEndOffset - 1, -1, false);
}

/** Adds a validated batch to the log's state and to the write queue. */
function addBatch(log: LogState, batch: RecordBatch, leaderEpoch: number): void {
  const { baseOffset, lastOffset, sizeInBytes } = batch;
  const { epochs, segments, producers } = log;
  if (log.mayHaveUnsyncedTruncation) {
    log.mayHaveUnsyncedTruncation = false;
    log.writer.hold(syncing(segments.active));
  }
  if (leaderEpoch > epochs.latest) epochs.assign(leaderEpoch, baseOffset);
  segments.active.append(lastOffset, batch.maxTimestamp, sizeInBytes);
  log.logEndOffset = lastOffset + 1;
  const completed = producers.update(batch);
  if (completed?.isAborted === true) segments.active.indexes.transactions().append(completed);
  log.writer.add(batch.bytes, log.logEndOffset, batch.recordCount);
}

function appended(
  { logStartOffset }: LogState,
  baseOffset: number,
  lastOffset: number,
  logAppendTimeMs: number,
  isDuplicate: boolean,
): Appended {
  return { kind: 'appended', baseOffset, lastOffset, logAppendTimeMs, logStartOffset, isDuplicate };
}

function refused(
  { logStartOffset }: LogState,
  stage: RefusalStage,
  errorCode: number,
  errorMessage: string,
): AppendRefused {
  return { kind: 'refused', stage, errorCode, errorMessage, recordErrors: [], logStartOffset };
}

/** A roll by age can wait until the log's writes are no longer held. */
const mustRoll = (log: LogState, batch: RecordBatch, lastOffset: number): boolean =>
  isRollDue(
    log.segments.active,
    batch,
    lastOffset,
    log.config,
    log.context.steps.released === undefined ? log.context.clock.now() : undefined,
  );

/**
 * A coordinator cannot await `rollPreparation`, so its segment exceeds `segment.bytes` while the writes are held.
 * Unwritten batches postpone the roll only up to twice that size, because a busy disk may never catch up.
 */
const postponesRoll = ({ context, segments, logEndOffset, writer, config }: LogState, batch: RecordBatch): boolean =>
  (context.steps.released !== undefined || (writer.isBehind && segments.active.size < 2 * config.segmentBytes)) &&
  segments.active.size + batch.sizeInBytes <= MAX_SEGMENT_BYTES &&
  logEndOffset + batch.lastOffsetDelta - segments.active.baseOffset <= MAX_RELATIVE_OFFSET;

function rollIfDue(log: LogState, batch: RecordBatch, lastOffset: number): void {
  if (mustRoll(log, batch, lastOffset)) roll(log, { firstOffset: lastOffset - batch.lastOffsetDelta, lastOffset });
}

/**
 * Starts a new segment unless the active one is empty.
 * @param next the offsets of the first batch of the new segment, if it is known
 * @throws FileError
 */
export function roll(log: LogState, next?: { readonly firstOffset: number; readonly lastOffset: number }): void {
  const { segments, producers, writer, flusher, context, directory } = log;
  const old = segments.active;
  const endOffset = old.lowestOffsetAt(old.size);
  // Compaction at the leader may have left a gap that is too large for one segment (KAFKA-4451).
  const isGapTooLarge = next !== undefined && next.lastOffset - endOffset > MAX_RELATIVE_OFFSET;
  if (old.size === 0 && !isGapTooLarge) return;
  // Unless it is too large, an offset gap before the next batch belongs to the new segment, for example after a truncation within
  // a batch. Between two segments, the gap would look like data loss.
  const baseOffset = (producers.endOffset = isGapTooLarge ? next.firstOffset : endOffset);
  writer.writeAll();
  context.steps.release();
  if (log.disk.hasFailed) return;
  // The name of the empty segment's file preserves the log start offset, so the file must exist.
  if (old.size === 0) old.file();
  old.deactivate();
  log.snapshots.take(producers);
  // Recovery starts at the segment of the recovery point, and would not rebuild the indexes of this one.
  const areIndexesDue =
    flusher.recoveryPoint > old.baseOffset && (old.indexes.usesTransactionFile || flusher.recoveryPoint >= endOffset);
  const unsynced: Syncable[] = writer.isAwaitingSync || log.mayHaveUnsyncedTruncation ? [...flusher.unsynced, old] : [];
  if (unsynced.length === 0 && areIndexesDue) unsynced.push(old.indexes, context.entries);
  // If a power loss kept only later files, the log would look as if retention had deleted its first segment.
  if (unsynced.length === 0 && old === segments.first && !context.entries.wasSynced) unsynced.push(context.entries);
  const active = segments.add(baseOffset);
  writer.moveTo(active, log.logEndOffset, segments.first.baseOffset);
  if (unsynced.length === 0) active.createFile();
  else writer.hold(creatingAfter(unsynced, active));
  context.logger.debug('rolled a segment', { directory, baseOffset });
  flusher.rolled(old);
}

function* creatingAfter(unsynced: readonly Syncable[], segment: Segment): DiskSteps {
  yield* unsynced;
  segment.createFile();
}

/** A promise to await before this batch is appended, if its roll would otherwise wait for the disk. */
export function rollPreparation(log: LogState, records: Buffer): Promise<void> | undefined {
  const { segments, config, writer, context } = log;
  // Another request may roll the segment meanwhile, and the next one may be full too.
  if (segments.active.size > config.segmentBytes - records.length && writer.wouldBlock)
    return writer.untilInFile()?.then(() => rollPreparation(log, records));
  if (context.steps.released !== undefined) return writer.untilInFile();
  const batch = writer.isBehind ? batchAt(records) : undefined;
  return batch !== undefined && mustRoll(log, batch, log.logEndOffset) ? writer.untilInFile() : undefined;
}

/** Implements `PartitionLog.replicaPreparationFor`. */
export function replicaRollPreparation(log: LogState, records: Buffer): Promise<void> | undefined {
  const batch = batchAt(records);
  return batch !== undefined && wouldRollBlock(log, batch) ? log.writer.untilInFile() : undefined;
}

/** A roll writes the queued batches on the event loop. */
const wouldRollBlock = (log: LogState, batch: RecordBatch): boolean =>
  log.writer.wouldBlock && mustRoll(log, batch, batch.lastOffset);
