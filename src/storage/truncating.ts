import { assert } from '../base/index.ts';
import { roll } from './appending.ts';
import type { EpochStart } from './leader-epochs.ts';
import type { LogState } from './log-state.ts';
import { ProducerStates } from './producers/producer-state.ts';
import { floorSegment } from './read-plan.ts';
import { producerStateAt } from './replay.ts';
import { segmentsPastLocalRetention, segmentsPastRetention } from './retention.ts';
import type { EpochEnd } from './segments/log-types.ts';

/** Moves the log start offset up. */
export function raiseLogStart(log: LogState, offset: number): void {
  log.logStartOffset = offset;
  if (log.highWatermark < offset) log.highWatermark = offset;
  log.epochs.truncateFromStart(offset);
  log.producers.startAt(offset);
  log.snapshots.deleteBefore(Math.min(offset, log.segments.first.baseOffset));
  log.readableListeners.forEach((listener) => listener(log.writer.writtenEndOffset));
}

/** Implements `PartitionLog.deleteOldSegments`. @throws FileError */
export function deleteOldSegments(log: LogState, now: number, upTo: number): number {
  const { segments } = log;
  const count = segmentsPastRetention(log, segments.all, now, upTo);
  if (count === segments.all.length) roll(log);
  if (count === 0 || log.disk.hasFailed) return 0;
  // If only an empty segment remains, its name alone preserves the log end offset, and must be durable at once.
  if (segments.all[count]?.size === 0) log.deleteSegments(segments.all.splice(0, count));
  else void log.deleteOldestSegments(count);
  if (segments.first.baseOffset > log.logStartOffset) raiseLogStart(log, segments.first.baseOffset);
  return count;
}

/**
 * Applies the local retention of a tiered log to the segments that are in remote storage. The log start offset stays. Each step
 * deletes one segment and yields the sync of its folder. The next step blocks until that is done, so that no power failure leaves a
 * gap between local segments. @throws FileError
 */
export function* deleteCopied(log: LogState, now: number): Generator<Promise<void>, void, undefined> {
  const { segments, snapshots, compaction } = log;
  const past = segmentsPastLocalRetention(log, segments.all, now);
  const copied = (): number => floorSegment(segments.all, log.copiedEndOffset);
  // The active segment can be copied only after a roll.
  if (past === segments.all.length && copied() === past - 1) roll(log);
  const count = Math.min(past, copied());
  const localStart = segments.all[count]?.baseOffset;
  if (count === 0 || localStart === undefined || log.disk.hasFailed) return;
  log.flusher.syncEpochs();
  snapshots.store(producerStateAt(segments.all, snapshots, localStart));
  const { truncations } = compaction;
  while (segments.first.baseOffset < localStart) {
    yield log.deleteOldestSegments(1);
    if (log.isUnavailable || truncations !== compaction.truncations || log.copiedEndOffset < localStart) return;
  }
  log.context.entries.sync();
  snapshots.deleteBefore(localStart);
}

/** Implements `PartitionLog.truncateTo`. @throws FileError */
export function truncateTo(log: LogState, offset: number): void {
  assert(offset >= 0, 'the truncation offset is not negative');
  const { segments, snapshots, context } = log;
  if (offset >= log.logEndOffset) {
    // Removes an epoch without records at the end of the log, because the leader may have another epoch at this offset.
    log.epochs.truncateFromEnd(log.logEndOffset);
    return;
  }
  if (offset < log.highWatermark)
    context.logger.warn('truncating a log below its high watermark', {
      directory: log.directory,
      offset,
      highWatermark: log.highWatermark,
    });
  // A tiered log starts again from the beginning: only the leader can tell which remote records belong to it.
  const emptyStart = log.config.tiering === undefined ? offset : Math.min(offset, log.logStartOffset);
  if (offset < segments.first.baseOffset) return truncateFullyAndStartAt(log, emptyStart);
  log.writer.writeAll(false);
  const last = floorSegment(segments.all, offset);
  if (segments.all[last]?.baseOffset === offset) {
    // Nothing of this segment remains, so it is not read: it may be damaged.
    log.deleteSegments(segments.all.splice(last));
    segments.add(offset);
  } else {
    log.checkTransactions(last);
    log.deleteSegments(segments.all.splice(last + 1));
    segments.active.truncateTo(offset);
  }
  truncated(log, offset);
  log.logStartOffset = Math.min(log.logStartOffset, offset);
  log.producers = producerStateAt(segments.all, snapshots, offset);
  log.producers.expire(context.clock.now(), log.producerIdExpirationMs());
}

/** Implements `PartitionLog.truncateFullyAndStartAt`. @throws FileError */
export function truncateFullyAndStartAt(log: LogState, offset: number): void {
  log.writer.writeAll(false);
  log.deleteSegments(log.segments.all.splice(0));
  log.segments.add(offset);
  log.logStartOffset = offset;
  truncated(log, offset);
  log.highWatermark = offset;
  log.epochs.clear();
  log.snapshots.deleteAfter(-1);
  log.producers = new ProducerStates(offset);
}

/** Implements `LogTiers.startAfter`. @throws FileError */
export function startAfter(
  log: LogState,
  { logStartOffset, epochs }: { readonly logStartOffset: number; readonly epochs: readonly EpochStart[] },
  producers: ProducerStates,
): void {
  const offset = producers.endOffset;
  log.writer.writeAll(false);
  log.deleteSegments(log.segments.all.splice(0));
  log.logStartOffset = Math.min(logStartOffset, offset);
  log.epochs.clear();
  for (const { epoch, startOffset } of epochs) if (startOffset < offset) log.epochs.assign(epoch, startOffset);
  log.epochs.truncateFromStart(log.logStartOffset);
  log.snapshots.deleteAfter(-1);
  // The segment is created last: after a crash before that, the log is empty and starts again.
  log.context.entries.make();
  log.flusher.syncEpochs();
  log.snapshots.store(producers);
  log.segments.add(offset);
  log.context.entries.sync();
  truncated(log, offset);
  log.highWatermark = offset;
  log.producers = producers;
}

function truncated(log: LogState, offset: number): void {
  log.copiedEndOffset = Math.min(log.copiedEndOffset, offset);
  log.compaction.truncated(offset);
  log.logEndOffset = offset;
  log.flusher.truncated(offset);
  log.highWatermark = Math.min(log.highWatermark, offset);
  log.epochs.truncateFromEnd(offset);
  log.snapshots.deleteAfter(offset);
  log.writer.moveTo(log.segments.active, offset);
  log.context.logger.info('truncated a log', { directory: log.directory, offset });
}

/**
 * The offset to which a follower truncates when its leader reports that `leaderEpoch` ends at `endOffset` there (KIP-101,
 * KIP-279). If the follower does not have this epoch, it truncates to the end of the last one before it; the next response may
 * report another difference.
 */
export function divergenceFrom({ epochs, logEndOffset }: LogState, { leaderEpoch, endOffset }: EpochEnd): number {
  const own = epochs.endOf(leaderEpoch, logEndOffset);
  if (own.endOffset === -1) return Math.min(endOffset, logEndOffset);
  const common = own.leaderEpoch === leaderEpoch ? Math.min(own.endOffset, endOffset) : own.endOffset;
  return Math.min(common, logEndOffset);
}
