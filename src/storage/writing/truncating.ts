/** Removes the newest records of a log, or all of them. */
import { assert, atOnce, FileError, inSlices, type DiskSteps, type WaitingWork } from '../../base/index.ts';
import type { EpochStart } from '../leader-epochs.ts';
import type { LogState } from '../log-state.ts';
import { ProducerStates } from '../producers/producer-state.ts';
import { loadingBatches } from '../reading/batch-scan.ts';
import { floorSegment } from '../reading/read-plan.ts';
import { producerStateAt } from '../recovery/replay.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { EpochEnd, Saving } from '../segments/log-types.ts';
import type { Segment } from '../segments/segment.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/** Implements `PartitionLog.truncationPreparation`. */
export function truncationPreparation(log: LogState, offset: number): Promise<void> | undefined {
  const { segments, context, writer } = log;
  if (offset >= log.logEndOffset || log.isUnavailable) return undefined;
  const pending = context.steps.settled ?? writer.untilInFile();
  if (pending !== undefined) return pending.then(() => truncationPreparation(log, offset));
  if (offset < segments.first.baseOffset || log.producersAtTruncation?.endOffset === offset) return undefined;
  return inSlices(context.clock, replayingProducers(log, offset))?.then(() => context.steps.settled);
}

/** Like `producerStateAt`, which may read a whole segment. */
function* replayingProducers(log: LogState, offset: number): WaitingWork {
  const start = log.segments.first.baseOffset;
  try {
    const producers = log.snapshots.latestAtMost(offset) ?? new ProducerStates(start);
    for (const batch of loadingBatches(log, Math.max(producers.endOffset, start), offset)) {
      if ('then' in batch) yield batch;
      else yield void producers.update(batch);
    }
    producers.endOffset = offset;
    log.producersAtTruncation = producers;
  } catch (error) {
    // The truncation reports it, if it needs these batches.
    if (!(error instanceof FileError || error instanceof CorruptSegmentError)) throw error;
  }
}

/** Implements `PartitionLog.truncateTo`. @throws FileError */
export function truncateTo(log: LogState, offset: number, saving: Saving | undefined): void {
  assert(offset >= 0, 'the truncation offset is not negative');
  const { segments, snapshots, context, highWatermark } = log;
  if (offset >= log.logEndOffset) {
    // Removes an epoch without records at the end of the log, because the leader may have another epoch at this offset.
    log.epochs.truncateFromEnd(log.logEndOffset);
    return;
  }
  if (offset < highWatermark)
    context.logger.warn('truncating a log below its high watermark', {
      directory: log.directory,
      offset,
      highWatermark,
    });
  // A tiered log starts again from the beginning: only the leader can tell which remote records belong to it.
  const emptyStart = log.config.tiering === undefined ? offset : Math.min(offset, log.logStartOffset);
  if (offset < segments.first.baseOffset) return truncateFullyAndStartAt(log, emptyStart, saving);
  const prepared = log.producersAtTruncation;
  completeWrites(log);
  const last = floorSegment(segments.all, offset);
  // If nothing of this segment remains, it is not read: it may be damaged.
  if (segments.all[last]?.baseOffset === offset) {
    const removed = segments.all.splice(last);
    truncated(
      log,
      offset,
      savingRecords(log, saving, removed),
      log.deleteNewestSegments(removed),
      creating(segments.add(offset)),
    );
  } else {
    log.checkTransactions(last);
    const shortened = segments.all[last] as Segment;
    const truncating = shortened.truncateTo(offset);
    const removed = segments.all.splice(last + 1);
    truncated(
      log,
      offset,
      savingRecords(log, saving, removed, shortened),
      log.deleteNewestSegments(removed),
      truncating,
    );
  }
  log.logStartOffset = Math.min(log.logStartOffset, offset);
  log.producers = prepared?.endOffset === offset ? prepared : producerStateAt(segments.all, snapshots, offset);
  atOnce(log.producers.expiring(context.clock.now(), log.producerIdExpirationMs()));
}

/** Saves whole segments, and the end that a shortened one still has in its file. The newest comes first, so that a crash leaves no gap. */
function savingRecords(
  log: LogState,
  saving: Saving | undefined,
  whole: readonly Segment[],
  shortened?: Segment,
): DiskSteps {
  const { strays, topic, partition, logEndOffset: endOffset, context } = log;
  const parts = whole
    .filter(({ size }) => size > 0)
    .map((segment) => ({ segment, position: 0 }))
    .reverse();
  if (shortened !== undefined) parts.push({ segment: shortened, position: shortened.size });
  function* steps(): DiskSteps {
    if (saving === undefined || parts.length === 0) return;
    yield* strays.making(log, saving === 'as a loss' ? 'saved' : undefined);
    for (const { segment, position } of parts)
      yield* strays.saving(log, segment.path(SUFFIX.log), segment.baseOffset, position);
    const fields = { topic, partition, endOffset, path: strays.folderOf(log) };
    if (saving === 'as a loss')
      context.logger.error(
        "saved records that the leader's log lacks: health checks fail, run `ottla cluster damage`",
        fields,
      );
    else
      context.logger.warn(
        'saved the records of a damaged log before copying them again: remove the folder when the cluster is healthy',
        fields,
      );
  }
  return steps();
}

/** Implements `PartitionLog.syncTruncation`. */
export function syncTruncation({ segments, context }: LogState): Promise<void> {
  // A later active segment may have no file yet, and would open the deleted one of the same name.
  const { active } = segments;
  function* syncing(): DiskSteps {
    if (!context.entries.folderExists) return;
    context.entries.changed();
    yield active;
  }
  return context.steps.add(syncing());
}

/** Implements `PartitionLog.truncateFullyAndStartAt`. @throws FileError */
export function truncateFullyAndStartAt(log: LogState, offset: number, saving?: Saving): void {
  completeWrites(log);
  deleteSnapshotsAfter(log, -1);
  const removed = log.segments.all.splice(0);
  log.logStartOffset = offset;
  truncated(
    log,
    offset,
    savingRecords(log, saving, removed),
    log.deleteNewestSegments(removed),
    creating(log.segments.add(offset)),
  );
  log.highWatermark = offset;
  log.epochs.clear();
  log.producers = new ProducerStates(offset);
}

/** Implements `PartitionLog.restartAsCopyOf`. @throws FileError */
export function restartAsCopyOf(log: LogState, source: LogState, offset: number): void {
  const entries = [...source.producers.entries()].flatMap((entry) => {
    const { batches, currentTransactionFirstOffset: firstOffset } = entry;
    // A marker that raises the epoch leaves an entry without batches, which fences the former epoch.
    if ((batches.at(-1)?.lastOffset ?? 0) < offset) return { ...entry, batches: [...batches] };
    // The recovery of transactions identifies an open one by its first offset.
    return firstOffset >= 0 && firstOffset < offset ? { ...entry, batches: [] } : [];
  });
  if (entries.length === 0) truncateFullyAndStartAt(log, offset);
  else startAfter(log, { logStartOffset: offset, epochs: [] }, new ProducerStates(offset, entries));
}

/** Implements `LogTiers.startAfter`. @throws FileError */
export function startAfter(
  log: LogState,
  { logStartOffset, epochs }: { readonly logStartOffset: number; readonly epochs: readonly EpochStart[] },
  producers: ProducerStates,
): void {
  const offset = producers.endOffset;
  completeWrites(log);
  deleteSnapshotsAfter(log, -1);
  void log.context.steps.add(log.deleteNewestSegments(log.segments.all.splice(0)));
  const active = log.segments.add(offset);
  log.logStartOffset = Math.min(logStartOffset, offset);
  log.epochs.clear();
  for (const { epoch, startOffset } of epochs) if (startOffset < offset) log.epochs.assign(epoch, startOffset);
  log.epochs.truncateFromStart(log.logStartOffset);
  // The segment is created last: after a crash before that, the log is empty and starts again.
  void log.epochCheckpoint.sync();
  truncated(log, offset, log.snapshots.saving(producers, log.context.entries), creating(active));
  log.highWatermark = offset;
  log.producers = producers;
}

/** Writes the queued batches and ends an earlier truncation. Followers wait for both before they truncate. */
function completeWrites({ writer, context }: LogState): void {
  writer.writeAll();
  context.steps.release();
}

/** Must precede the steps that remove batches, so that no snapshot outlives them. */
function deleteSnapshotsAfter({ snapshots, context }: LogState, offset: number): void {
  void context.steps.add(snapshots.deletingAfter(offset, context.entries));
}

function* creating(segment: Segment): DiskSteps {
  segment.createFile();
}

/**
 * The state in memory changes at once, and the files by `steps`. New batches wait for them: after a crash, removed bytes could
 * otherwise reappear behind those batches.
 */
function truncated(log: LogState, offset: number, ...steps: readonly DiskSteps[]): void {
  function* inOrder(): DiskSteps {
    for (const each of steps) yield* each;
    yield log.context.entries;
  }
  log.copiedEndOffset = Math.min(log.copiedEndOffset, offset);
  log.truncations++;
  log.compaction.truncated(offset);
  log.producersAtTruncation = undefined;
  log.logEndOffset = offset;
  log.flusher.truncated(offset);
  log.highWatermark = Math.min(log.highWatermark, offset);
  log.epochs.truncateFromEnd(offset);
  deleteSnapshotsAfter(log, offset);
  log.writer.moveTo(log.segments.active, offset, log.segments.first.baseOffset);
  log.writer.hold(inOrder());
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
