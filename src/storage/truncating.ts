import { assert, atOnce, inSlices, isError, type DiskSteps, type WaitingWork } from '../base/index.ts';
import { roll } from './appending.ts';
import type { EpochStart } from './leader-epochs.ts';
import type { LogState } from './log-state.ts';
import { encodeProducerSnapshot } from './producers/producer-snapshot.ts';
import { ProducerStates } from './producers/producer-state.ts';
import { floorSegment } from './read-plan.ts';
import { producerStateAt, replayingProducers } from './replay.ts';
import { retentionTimestamp, segmentsPastLocalRetention, segmentsPastRetention } from './retention.ts';
import { UNCONFIRMED } from './segments/file-names.ts';
import type { EpochEnd } from './segments/log-types.ts';
import type { Segment } from './segments/segment.ts';
import type { Scan } from './segments/trials.ts';

/** Moves the log start offset up. */
export function raiseLogStart(log: LogState, offset: number): void {
  log.logStartOffset = offset;
  if (log.highWatermark < offset) log.highWatermark = offset;
  log.epochs.truncateFromStart(offset);
  log.producers.startAt(offset);
  log.readableListeners.forEach((listener) => listener(log.writer.writtenEndOffset));
}

/** Looks up the sizes of the segments from an earlier process, with a step for each. */
function* loadingSizes(log: LogState): WaitingWork {
  for (const segment of log.segments.all.filter(({ isSizeKnown }) => !isSizeKnown)) {
    if (log.isUnavailable) return;
    log.disk.attempt(() => segment.size);
    yield;
  }
}

/** Implements `PartitionLog.preparingRetention`, with a step for each expired segment. */
export function* preparingRetention(log: LogState, now: number): WaitingWork {
  yield* loadingSizes(log);
  const { cleanupPolicy, tiering, retentionMs } = log.config;
  const limitMs = tiering?.isCopying === true ? tiering.localRetentionMs : retentionMs;
  let isExpired = cleanupPolicy.delete && limitMs >= 0;
  for (let index = 0; isExpired; index++) {
    isExpired = false;
    yield log.context.trials.preparation(() => {
      const segment = log.segments.all[index];
      isExpired = segment !== undefined && segment.size > 0 && now - retentionTimestamp(segment) > limitMs;
    });
  }
  // The config may have changed in the meantime.
  const rebuilding = log.context.trials.preparation(() => segmentsPastRetention(log, log.segments.all, now, Infinity));
  if (rebuilding !== undefined) yield rebuilding;
}

/** While writes wait for syncs, a roll would run these on the event loop. Retention leaves it to its next check. */
const canRoll = ({ context }: LogState): boolean => context.steps.released === undefined;

/** Implements `PartitionLog.deleteOldSegments`. @throws FileError */
export function deleteOldSegments(log: LogState, now: number, upTo: number, maxCount: number): number {
  const { segments } = log;
  const deletable = segments.all.length - (canRoll(log) ? 0 : 1);
  const count = Math.min(maxCount, deletable, segmentsPastRetention(log, segments.all, now, upTo));
  if (count === segments.all.length) roll(log);
  if (count === 0 || log.disk.hasFailed) return 0;
  // Afterwards, only this snapshot has the producers without a later batch.
  if (log.producers.size > 0)
    void log.context.steps.add(log.snapshots.syncing((segments.all[count] as Segment).baseOffset));
  void log.deleteOldestSegments(count);
  if (segments.first.baseOffset > log.logStartOffset) raiseLogStart(log, segments.first.baseOffset);
  return count;
}

/** The local start offset after the local retention of a tiered log; -1 if that is unavailable. */
export async function nextLocalStart(log: LogState, now: number): Promise<number> {
  const preparation = log.context.trials.preparation(() => segmentsPastLocalRetention(log, log.segments.all, now));
  if (preparation !== undefined) await preparation;
  return log.isUnavailable ? -1 : (log.disk.attempt(() => localStartAfterRetention(log, now)) ?? -1);
}

/** Applies the local retention to the segments that are in remote storage and end at `upTo` at the latest. Resolves to their number. */
export async function deleteCopied(log: LogState, now: number, upTo: number): Promise<number> {
  const end = Math.min(await nextLocalStart(log, now), upTo);
  const localStart = log.segments.all.findLast(({ baseOffset }) => baseOffset <= end)?.baseOffset ?? -1;
  return deleteLocalBefore(log, localStart, () => log.copiedEndOffset >= localStart);
}

/**
 * Deletes local segments; the log start offset stays. Each deletion is durable before the next one, so that no power failure leaves
 * a gap between local segments. Resolves to their number.
 */
export async function deleteLocalBefore(
  log: LogState,
  localStart: number,
  isCopied = (): boolean => true,
): Promise<number> {
  const { segments, snapshots, compaction, context } = log;
  const { truncations } = compaction;
  const isDue = (): boolean =>
    !log.isUnavailable &&
    truncations === compaction.truncations &&
    isCopied() &&
    segments.first.baseOffset < localStart;
  let count = 0;
  for (; isDue(); count++) {
    const [first, { baseOffset }] = segments.all as [Segment, Segment];
    await snapshots.preparation(baseOffset);
    if (!isDue() || segments.first !== first) break;
    const producers = producersAt(log, baseOffset);
    if (producers === undefined) break;
    void log.epochCheckpoint.sync();
    await context.steps.add(storingSnapshot(log, producers, isDue));
    if (!isDue() || segments.first !== first) break;
    await log.deleteOldestSegments(1);
  }
  return count;
}

function producersAt({ segments, snapshots, disk, context }: LogState, offset: number): ProducerStates | undefined {
  try {
    return disk.attempt(() => producerStateAt(segments.all, snapshots, offset));
  } catch (error) {
    if (!isError(error, 'CorruptSegmentError')) throw error;
    context.logger.error('local retention stops at a damaged segment: stop the broker and run `ottla log repair`', {
      error,
    });
    return undefined;
  }
}

function localStartAfterRetention(log: LogState, now: number): number | undefined {
  const { all } = log.segments;
  const past = segmentsPastLocalRetention(log, all, now);
  const copied = (): number => floorSegment(all, log.copiedEndOffset);
  // The active segment can be copied only after a roll.
  if (past === all.length && copied() === past - 1 && canRoll(log)) roll(log);
  return all[Math.min(past, copied())]?.baseOffset;
}

/** Makes the current state of `producers` durable, unless `isWanted` returns false when the steps start. */
function storingSnapshot(
  { snapshots, context }: LogState,
  producers: ProducerStates,
  isWanted = (): boolean => true,
): DiskSteps {
  const [offset, content] = [producers.endOffset, encodeProducerSnapshot(producers.entries())];
  function* steps(): DiskSteps {
    if (!isWanted()) return;
    context.entries.make();
    yield* snapshots.storing(offset, content);
    yield context.entries;
  }
  return steps();
}

/** Implements `PartitionLog.truncationPreparation`. */
export function truncationPreparation(log: LogState, offset: number): Promise<void> | undefined {
  const { segments, snapshots, context, writer } = log;
  if (offset >= log.logEndOffset || log.isUnavailable) return undefined;
  const again = (): Promise<void> | undefined => truncationPreparation(log, offset);
  const pending = context.steps.settled ?? writer.untilInFile() ?? inSlices(context.clock, loadingSizes(log));
  if (pending !== undefined) return pending.then(again);
  function* replaying(): Scan {
    log.producersAtTruncation = yield* replayingProducers([...segments.all], snapshots, offset);
  }
  const scanning = context.trials.preparation(() => {
    const isInFile = offset >= segments.first.baseOffset && offset < writer.fileEnd.writtenEndOffset;
    if (!isInFile || log.producersAtTruncation?.endOffset === offset) return;
    const index = floorSegment(segments.all, offset);
    const segment = segments.all[index] as Segment;
    if (segment.baseOffset < offset) {
      // Loads and checks the indexes and headers that the truncation uses.
      segment.lowestOffsetAt(segment.positionOf(offset, segment.end));
      segment.headerAt(offset);
      segment.firstTimestampMs();
      segment.indexes.times();
      log.checkTransactions(index);
    }
    context.trials.runScan(segment, replaying());
  });
  return scanning?.then(() => context.steps.settled);
}

/** Implements `PartitionLog.truncateTo`. @throws FileError */
export function truncateTo(log: LogState, offset: number, keptBefore: number): void {
  assert(offset >= 0, 'the truncation offset is not negative');
  const { context, highWatermark } = log;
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
  if (offset >= keptBefore) return removeFrom(log, offset, false);
  log.formerHighWatermark = highWatermark;
  try {
    removeFrom(log, offset, true);
  } finally {
    void context.steps.add(forgettingHighWatermark(log));
  }
}

function* forgettingHighWatermark(log: LogState): DiskSteps {
  log.formerHighWatermark = undefined;
}

function removeFrom(log: LogState, offset: number, keepsRecords: boolean): void {
  const { segments, snapshots, context } = log;
  const suffix = offset >= log.highWatermark ? UNCONFIRMED : '';
  if (keepsRecords) segments.keepFrom(offset, suffix);
  // A tiered log starts again from the beginning: only the leader can tell which remote records belong to it.
  const emptyStart = log.config.tiering === undefined ? offset : Math.min(offset, log.logStartOffset);
  if (offset < segments.first.baseOffset) return truncateFullyAndStartAt(log, emptyStart);
  const prepared = log.producersAtTruncation;
  completeWrites(log);
  const last = floorSegment(segments.all, offset);
  // If nothing of this segment remains, it is not read: it may be damaged.
  if (segments.all[last]?.baseOffset === offset) {
    const deleting = log.deleteNewestSegments(segments.all.splice(last));
    truncated(log, offset, deleting, creating(segments.add(offset)));
  } else {
    log.checkTransactions(last);
    const later = segments.all.slice(last + 1);
    const truncating = segments.truncate(segments.all[last] as Segment, offset, keepsRecords, suffix);
    segments.all.length = last + 1;
    truncated(log, offset, log.deleteNewestSegments(later), ...truncating);
  }
  log.logStartOffset = Math.min(log.logStartOffset, offset);
  log.producers = prepared?.endOffset === offset ? prepared : producerStateAt(segments.all, snapshots, offset);
  atOnce(log.producers.expiring(context.clock.now(), log.producerIdExpirationMs()));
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
export function truncateFullyAndStartAt(log: LogState, offset: number): void {
  completeWrites(log);
  deleteSnapshotsAfter(log, -1);
  const deleting = log.deleteNewestSegments(log.segments.all.splice(0));
  log.logStartOffset = offset;
  truncated(log, offset, deleting, creating(log.segments.add(offset)));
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
  truncated(log, offset, storingSnapshot(log, producers), creating(active));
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
  log.gaplessOffset = Math.min(log.gaplessOffset, offset);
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
