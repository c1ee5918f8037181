import { join, sep } from 'node:path';
import { runSteps } from '../../base/index.ts';
import { OnlyCopyGuard } from '../damage/only-copy.ts';
import { StrayFolders } from '../damage/stray-folders.ts';
import { PartitionLog } from '../partition-log.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';
import { partitionDirectoryName } from '../segments/file-names.ts';
import type { LogConfig } from '../segments/log-config.ts';
import type { PartitionLogOptions, SegmentPath } from '../segments/log-types.ts';
import { OpenSegments } from '../segments/open-segments.ts';
import { PageCache } from '../segments/page-cache.ts';
import type { ParentFolder } from '../segments/parent-folder.ts';
import { isTopicIdTorn } from '../segments/partition-metadata.ts';
import { WriteScheduler } from '../segments/write-scheduler.ts';
import type { DirectoryCheckpoints } from './directory-checkpoints.ts';
import type { IncompleteLogs } from './incomplete-logs.ts';
import { segmentWithoutLog } from './segment-inventory.ts';

export interface LogOpenerOptions extends Pick<
  PartitionLogOptions,
  'fs' | 'clock' | 'random' | 'logger' | 'producerIdExpirationMs'
> {
  /** The log directory. */
  readonly path: string;
  readonly parent: ParentFolder;
  readonly strays: StrayFolders;
  readonly checkpoints: DirectoryCheckpoints;
  readonly incomplete: IncompleteLogs;
  /** Called when the disk of an open log fails. */
  readonly onFailed: (error: Error) => void;
}

export interface OpenLogOptions extends Pick<PartitionLogOptions, 'onlyCopy' | 'isReplicated'> {
  readonly topic: string;
  readonly partition: number;
  readonly topicId?: string | undefined;
  readonly config: LogConfig;
  /** Create the folder of a new log at once instead of with its first record. */
  readonly makeFolder?: boolean;
}

type FolderState = Pick<PartitionLogOptions, 'cleanShutdown' | 'found' | 'onGap'>;

/**
 * Opens the logs of a log directory with the offsets of its checkpoints. Its methods throw FileError, TopicIdMismatchError and
 * CorruptSegmentError.
 */
export class LogOpener {
  readonly #options: LogOpenerOptions;
  /** The directory path with a separator, computed once for thousands of logs. */
  readonly #prefix: string;
  readonly #openSegments = new OpenSegments();
  readonly #pageCache: PageCache;
  readonly #writeScheduler: WriteScheduler;

  constructor(options: LogOpenerOptions) {
    this.#options = options;
    this.#prefix = join(options.path, sep);
    this.#pageCache = new PageCache(options.fs);
    this.#writeScheduler = new WriteScheduler(options.clock, options.fs);
  }

  /** Opens the log in the partition's own folder, and notes in `incomplete` if it has lost records. */
  openChecked(
    options: OpenLogOptions,
    { cleanShutdown, found }: Pick<FolderState, 'cleanShutdown' | 'found'>,
  ): PartitionLog {
    const { fs, checkpoints, incomplete } = this.#options;
    const { topic, partition, config, onlyCopy } = options;
    const name = partitionDirectoryName(topic, partition);
    const { recoveryPoint = 0, highWatermark = 0 } = checkpoints.offsetsOf(name);
    const directory = `${this.#prefix}${name}`;
    if (!cleanShutdown && found !== undefined && !config.cleanupPolicy.compact) this.#checkSegments(name);
    const hasLoss = incomplete.offsetOf(topic, partition) !== undefined;
    // A gap may come from `ottla log repair` instead of a power loss, so a truncation could delete synced segments.
    const keepsGaps = checkpoints.areRecoveryPointsLost || hasLoss;
    const gaps: number[] = [];
    // Compaction by Apache Kafka or release 0.1.0 may leave gaps beyond the recovery point.
    const onGap = keepsGaps || config.cleanupPolicy.compact ? (offset: number) => void gaps.push(offset) : undefined;
    let log: PartitionLog;
    try {
      log = this.open(name, options, { cleanShutdown, found, onGap });
    } catch (error) {
      const isCompared = onlyCopy === 'possible' && error instanceof CorruptSegmentError;
      throw isCompared ? new OnlyCopyGuard({ fs, directory, recoveryPoint }).withLogEnd(error) : error;
    }
    if (hasLoss) incomplete.skipDeleted(name, log);
    if (gaps[0] !== undefined) {
      incomplete.add(name, gaps[0], 'offsets are missing between two segments');
      if (options.isReplicated === true) removeFinalGap(log, gaps, recoveryPoint);
      // Moves the recovery point past the gaps, for the next crash.
      log.flush();
    }
    if (options.isReplicated === true && onlyCopy !== 'certain')
      removeLostEnd(log, incomplete.offsetOf(topic, partition) ?? Infinity);
    // A killed process may have left unsynced batches, which `flush.messages` requires to be synced before they are read.
    if (log.logEndOffset - log.recoveryPoint >= config.flushMessages) log.flush();
    if (log.logEndOffset < Math.max(recoveryPoint, highWatermark)) {
      incomplete.add(name, log.logEndOffset, 'it ends before its last checkpoint');
      incomplete.markDestroyed(name);
    }
    if (log.logEndOffset < highWatermark) incomplete.noteCommittedEnd(name, highWatermark);
    if (config.tiering !== undefined && log.tiers.lacksProducerState)
      incomplete.add(name, log.logStartOffset, 'the producer snapshot at its first local offset is missing');
    return log;
  }

  /** Must precede the recovery, which removes indexes without a segment, and takes an unknown gap for the end of the log. */
  #checkSegments(name: string): void {
    const { fs, checkpoints, incomplete } = this.#options;
    const { logStartOffset = 0, firstDirtyOffset = 0 } = checkpoints.offsetsOf(name);
    const offset = segmentWithoutLog(fs, `${this.#prefix}${name}`, Math.max(logStartOffset, firstDirtyOffset));
    if (offset === undefined) return;
    incomplete.addDestroyed(name, offset, 'a segment is missing');
    runSteps(incomplete.writing());
  }

  /** Saves the segments that recovery removes after a gap. A deleted segment looks like the unsynced end of the one before it. */
  #saveAfterGap(
    replica: Pick<PartitionLog, 'topic' | 'partition' | 'topicId'>,
    gap: number,
    later: readonly SegmentPath[],
  ): void {
    const { strays, incomplete } = this.#options;
    const name = partitionDirectoryName(replica.topic, replica.partition);
    incomplete.addDestroyed(name, gap, `the segments after a gap are saved in ${strays.folderOf(replica)}`);
    runSteps(incomplete.writing());
    runSteps(strays.making(replica, undefined));
    for (const { path, baseOffset } of later.toReversed()) runSteps(strays.saving(replica, path, baseOffset));
  }

  /** Whether a power loss can explain the missing topic id of a folder. The first sync of a log includes the id. */
  isTorn(name: string): boolean {
    const { fs, checkpoints } = this.#options;
    const directory = `${this.#prefix}${name}`;
    const { recoveryPoint = 0 } = checkpoints.offsetsOf(name);
    return recoveryPoint === 0 && isTopicIdTorn(fs, directory);
  }

  /** @param folder a name in the log directory */
  open(
    folder: string,
    { topic, partition, topicId, config, makeFolder, onlyCopy, isReplicated }: OpenLogOptions,
    { cleanShutdown, found, onGap }: FolderState,
  ): PartitionLog {
    const { fs, clock, random, logger, producerIdExpirationMs, parent, strays, checkpoints, onFailed } = this.#options;
    const name = partitionDirectoryName(topic, partition);
    const { recoveryPoint, logStartOffset, isLogStartLost, highWatermark, firstDirtyOffset } =
      checkpoints.offsetsOf(name);
    const log = PartitionLog.open({
      fs,
      clock,
      random,
      logger,
      directory: `${this.#prefix}${folder}`,
      topic,
      partition,
      topicId,
      config,
      makeFolder,
      onlyCopy,
      isReplicated,
      producerIdExpirationMs,
      cleanShutdown,
      found,
      recoveryPoint,
      logStartOffset,
      isLogStartLost,
      highWatermark,
      firstDirtyOffset,
      onGap,
      beforeRemovalAtGap:
        onlyCopy === 'certain' && topicId !== undefined
          ? (gap, later) => this.#saveAfterGap({ topic, partition, topicId }, gap, later)
          : undefined,
      openSegments: this.#openSegments,
      pageCache: this.#pageCache,
      writeScheduler: this.#writeScheduler,
      parent,
      strays,
    });
    log.onFailed(onFailed);
    checkpoints.forget(name);
    return log;
  }
}

/** A power loss can keep an empty segment and lose the batches before it. No follower could reach the end of such a log. */
function removeFinalGap(log: PartitionLog, gaps: readonly number[], syncedOffset: number): void {
  const [lastWithBatches = -1] = log.segmentSizes.findLast(([, bytes]) => bytes > 0) ?? [];
  const gap = gaps.find((offset) => offset > lastWithBatches);
  if (gap !== undefined && gap >= Math.max(syncedOffset, log.logStartOffset)) log.truncateTo(gap);
}

/** Like `removeFinalGap`, for a known loss of synced batches. */
function removeLostEnd(log: PartitionLog, lostFrom: number): void {
  if (lostFrom >= log.logEndOffset || log.segmentSizes.at(-1)?.[1] !== 0) return;
  const [lastWithBatches = 0] = log.segmentSizes.findLast(([, bytes]) => bytes > 0) ?? [];
  let end = Math.max(lostFrom, lastWithBatches, log.localStartOffset);
  try {
    for (const { nextOffset } of log.batches(end)) end = nextOffset;
    if (end === log.logEndOffset) return;
    log.truncateTo(end);
    log.flush();
  } catch (error) {
    // Followers cannot copy this log before a repair either.
    if (!(error instanceof CorruptSegmentError)) throw error;
  }
}
