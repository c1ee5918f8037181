import { join } from 'node:path';
import { atOnce, runSteps, ZERO_UUID, type DiskSteps, type FileSystem, type Logger } from '../../base/index.ts';
import { StrayFolders } from '../damage/stray-folders.ts';
import { transactionsOf } from '../reading/aborted-transactions.ts';
import { CheckpointError, readEpochCheckpoint } from './checkpoint-file.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';
import { restoreDeletedIndexes } from '../damage/deleted-indexes.ts';
import { EPOCH_CHECKPOINT } from './epoch-checkpoint.ts';
import { fileIn, offsetOfFileName, offsetOfFormerName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { finishInterruptedSwap } from './interrupted-swap.ts';
import { LeaderEpochs } from '../leader-epochs.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import { isSameTopicId, readTopicId, topicIdPath, writeTopicId } from '../segments/partition-metadata.ts';
import { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerStates } from '../producers/producer-state.ts';
import { restoreRecentBatches } from '../producers/restore-recent-batches.ts';
import { rollJitterMs } from '../writing/rolling.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import { Segment } from '../segments/segment.ts';
import { recover, type Recovered } from './recovery.ts';
import { addLeaderEpoch, rebuildTransactions, replay, verifyBatches } from './replay.ts';

/** The folder belongs to a deleted topic of the same name, which was recreated while this broker was offline. */
export class TopicIdMismatchError extends Error {
  override name = 'TopicIdMismatchError';

  constructor(directory: string, found: string, expected: string) {
    super(`${directory} belongs to topic id ${found}, not ${expected}: the folder was left by a deleted topic`);
  }
}

export interface LoadedLog {
  readonly topicId: string;
  /** In offset order, never empty; the last one is active. */
  readonly segments: Segment[];
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerStates;
  readonly snapshots: ProducerSnapshots;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly recoveryPoint: number;
}

/**
 * Opens the files of a log (Kafka's LogLoader). After a clean shutdown only the last segment is checked. Otherwise all batches
 * from the recovery point on are read and verified, the log is truncated before the first invalid batch, and indexes, leader
 * epochs and producer state are rebuilt.
 */
export function loadLog(options: PartitionLogOptions, context: SegmentContext, strays: StrayFolders): LoadedLog {
  const { fs, directory, logger } = options;
  const { entries } = context;
  const names = entries.folderExists ? namesAfterCleanup(fs, directory, logger) : [];
  const topicId = entries.folderExists ? checkTopicId(options) : (options.topicId ?? ZERO_UUID);
  runSteps(savingFormerFiles(options, topicId, names, strays));
  const segments = segmentsAmong(names, context, () => rollJitterMs(options.config, options.random));
  try {
    return loadSegments(options, context, { names, topicId, segments });
  } catch (error) {
    // An open file would keep its space on the disk after its removal.
    if (error instanceof CorruptSegmentError) for (const segment of segments) segment.close();
    throw error;
  }
}

/** Release 0.2.0 kept removed records in the log's own folder, which a move or a reassignment deletes. */
function* savingFormerFiles(
  { topic, partition, directory, logger }: PartitionLogOptions,
  topicId: string,
  names: readonly string[],
  strays: StrayFolders,
): DiskSteps {
  const replica = { topic, partition, topicId };
  for (const name of names) {
    const offset = offsetOfFormerName(name);
    if (offset === undefined) continue;
    yield* strays.making(replica, undefined);
    yield* strays.saving(replica, fileIn(directory, name), offset);
    logger.warn('moved a file with records that the log may lack', { name, to: strays.folderOf(replica) });
  }
}

function loadSegments(
  options: PartitionLogOptions,
  context: SegmentContext,
  { names, topicId, segments }: Pick<LoadedLog, 'topicId' | 'segments'> & { readonly names: readonly string[] },
): LoadedLog {
  const { fs, clock, directory, logger } = options;
  const { entries } = context;
  const jitterMs = (): number => rollJitterMs(options.config, options.random);
  const found = segments.length;
  const snapshots = new ProducerSnapshots(context, names);
  // A crash can leave the snapshot of a deleted segment, with transactions that have ended in that segment.
  snapshots.deleteBefore(segments[0]?.baseOffset ?? options.logStartOffset ?? 0);
  const areRestored = restoreDeletedIndexes(segments, snapshots, new Set(names), options);
  if (!areRestored && !names.some((name) => name.includes(SUFFIX.transactionIndex)))
    segments.at(-1)?.indexes.startWithoutTransactions();
  const epochs = loadEpochs(fs, directory, logger, names);
  const isTiered = options.config.tiering !== undefined;
  const epochStart = options.isLogStartLost === true ? (epochs.entries[0]?.startOffset ?? 0) : 0;
  // Epochs that were rebuilt from the local batches do not show where the remote records start.
  const mayBeLocalStart = isTiered && epochStart <= (segments[0]?.baseOffset ?? 0);
  const startOffset = options.logStartOffset ?? (mayBeLocalStart ? 0 : epochStart);
  if (segments.length === 0) segments.push(Segment.create(context, startOffset, jitterMs()));

  const recoveryPoint = options.recoveryPoint ?? 0;
  const { producers, logEndOffset } = entries.folderExists
    ? ((options.cleanShutdown ? openCleanly(segments, snapshots, epochs, options, context) : undefined) ??
      recover(segments, snapshots, epochs, { ...options, logStartOffset: startOffset }))
    : { producers: new ProducerStates(startOffset), logEndOffset: startOffset };
  const first = segments[0] as Segment;
  if (logEndOffset < startOffset) {
    logger.warn('the log ends before its start offset: continuing with an empty log at the start offset', {
      directory,
      logEndOffset,
      wantedStart: startOffset,
    });
    for (const segment of segments.splice(0)) segment.removeFiles();
    snapshots.deleteAfter(-1);
    epochs.clear();
    segments.push(Segment.create(context, startOffset, jitterMs()));
    entries.sync();
    return {
      topicId,
      segments,
      epochs,
      producers: new ProducerStates(startOffset),
      snapshots,
      logStartOffset: startOffset,
      logEndOffset: startOffset,
      recoveryPoint: startOffset,
    };
  }
  const logStartOffset = isTiered ? startOffset : Math.max(startOffset, first.baseOffset);
  epochs.truncateFromStart(logStartOffset);
  epochs.truncateFromEnd(logEndOffset);
  atOnce(producers.expiring(clock.now(), options.producerIdExpirationMs()));
  const bases = new Set(segments.map(({ baseOffset }) => baseOffset));
  snapshots.keep((offset) => bases.has(offset));
  // Without this sync, deleted files could reappear after a crash, behind batches that are written from now on.
  if (snapshots.deleteAfter(logEndOffset) || segments.length < found) entries.sync();
  return {
    topicId,
    segments,
    epochs,
    producers,
    snapshots,
    logStartOffset,
    logEndOffset,
    recoveryPoint: Math.min(options.cleanShutdown ? logEndOffset : recoveryPoint, logEndOffset),
  };
}

function segmentsAmong(names: readonly string[], context: SegmentContext, jitterMs: () => number): Segment[] {
  const withTransactions = new Set(offsetsAmong(names, SUFFIX.transactionIndex));
  return offsetsAmong(names, SUFFIX.log).map((baseOffset) => {
    const segment = new Segment(context, baseOffset, jitterMs());
    segment.hasTransactionFile = withTransactions.has(baseOffset);
    return segment;
  });
}

/** The file names in the folder, after interrupted renames and deletions were completed. */
function namesAfterCleanup(fs: FileSystem, directory: string, logger: Logger): string[] {
  const names = fs.list(directory);
  const haveChanged = finishInterruptedSwap(fs, directory, names, logger);
  return removeLeftovers(fs, directory, haveChanged ? fs.list(directory) : names, logger);
}

/** Removes files marked for deletion and indexes without a log file. Returns the remaining names. */
function removeLeftovers(fs: FileSystem, directory: string, names: readonly string[], logger: Logger): string[] {
  const logs = new Set(names.filter((name) => offsetOfFileName(name, SUFFIX.log) !== undefined));
  return names.filter((name) => {
    const isLeftover = name.endsWith(SUFFIX.deleted);
    const index = /^(\d{20})\.(?:index|timeindex|txnindex|txnindex\.crc)$/.exec(name);
    const isOrphan = index !== null && !logs.has(`${index[1]}${SUFFIX.log}`);
    if (isOrphan) logger.warn('removing an index without a segment', { path: join(directory, name) });
    if (isLeftover || isOrphan) fs.remove(join(directory, name));
    return !isLeftover && !isOrphan;
  });
}

function checkTopicId({ fs, directory, topicId, logger, found: folder }: PartitionLogOptions): string {
  const found = folder?.topicId ?? readTopicId(fs, directory);
  if (found !== undefined && topicId !== undefined && !isSameTopicId(found, topicId)) {
    throw new TopicIdMismatchError(directory, found, topicId);
  }
  if (found !== topicId && topicId !== undefined) {
    const path = topicIdPath(directory);
    if (fs.info(path) !== undefined)
      logger.warn('replacing the corrupt topic id in partition.metadata', { path, position: 0, found, topicId });
    writeTopicId(fs, directory, topicId);
  }
  return topicId ?? found ?? ZERO_UUID;
}

function loadEpochs(fs: FileSystem, directory: string, logger: Logger, names: readonly string[]): LeaderEpochs {
  if (!names.includes(EPOCH_CHECKPOINT)) return new LeaderEpochs();
  try {
    return new LeaderEpochs(readEpochCheckpoint(fs, fileIn(directory, EPOCH_CHECKPOINT)));
  } catch (error) {
    if (!(error instanceof CheckpointError)) throw error;
    logger.warn('rebuilding the leader epochs of a log from its batches', { path: error.path, reason: error.message });
    // An empty log would not replace the file.
    fs.remove(error.path);
    return new LeaderEpochs();
  }
}

/**
 * Opens the log without recovery. Returns undefined if its end shows that recovery is necessary.
 * @throws CorruptSegmentError if batches differ from those at the clean shutdown; they are not truncated
 */
function openCleanly(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  epochs: LeaderEpochs,
  { recoveryPoint, logger }: PartitionLogOptions,
  context: SegmentContext,
): Recovered | undefined {
  const active = segments.at(-1) as Segment;
  let logEndOffset: number;
  try {
    logEndOffset = active.activate();
    if (recoveryPoint !== undefined && logEndOffset < recoveryPoint && active.file().size() > active.end)
      throw active.corrupt(active.end, `zeros instead of batches up to offset ${recoveryPoint}`);
    // A rebuilt index would lack the abort markers of a lost end, and a repair would commit their transactions.
    if (logEndOffset >= (recoveryPoint ?? 0))
      transactionsOf(active, () => runSteps(rebuildTransactions(context, segments, segments.length - 1, snapshots)));
  } catch (error) {
    const hasNoSyncedBatch = recoveryPoint === undefined || recoveryPoint <= active.baseOffset;
    if (!(error instanceof CorruptSegmentError) || !hasNoSyncedBatch) throw error;
    logger.warn('recovering a log in spite of the clean shutdown marker', { reason: error.message });
    return undefined;
  }
  // The log was shortened after the shutdown, so its index may list aborted transactions at offsets that will be used again.
  if (recoveryPoint !== undefined && logEndOffset < recoveryPoint) {
    // Recovery would take a damaged batch for a torn end, and remove all later ones.
    verifyBatches(active);
    return undefined;
  }
  if (recoveryPoint !== undefined && logEndOffset > recoveryPoint) {
    const position = active.positionOf(recoveryPoint, active.size);
    throw new CorruptSegmentError(
      active.path(SUFFIX.log),
      position,
      `the log ended at offset ${recoveryPoint} when it was closed`,
    );
  }
  const first = segments[0] as Segment;
  const hasBatches = logEndOffset > first.baseOffset;
  if (hasBatches && epochs.entries.length === 0)
    replay(segments, first.baseOffset, logEndOffset, (b) => addLeaderEpoch(epochs, b));
  const producers = snapshots.latestAtMost(logEndOffset) ?? new ProducerStates(first.baseOffset);
  if (producers.endOffset < logEndOffset && hasBatches) {
    const from = Math.max(producers.endOffset, first.baseOffset);
    logger.warn('rebuilding the producer state of a log from its batches', {
      path: active.path(SUFFIX.snapshot),
      from,
    });
    replay(segments, from, logEndOffset, (batch) => producers.update(batch));
    producers.endOffset = logEndOffset;
  } else restoreRecentBatches(producers, active);
  return { producers, logEndOffset };
}
