import { isError, silentLogger, runSteps, type DiskSteps, type FileSystem, type Logger } from '../../base/index.ts';
import {
  formatSegmentList,
  readSegmentCheckpoint,
  type CheckpointError,
  type ListedSegments,
} from '../recovery/checkpoint-file.ts';
import { fileIn, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { overwriting } from '../segments/overwriting.ts';
import type { SegmentContext } from '../segments/segment-context.ts';
import type { Segment } from '../segments/segment.ts';

/**
 * A file in the folder of a log. Apache Kafka (LogLoader) and release 0.1.0 do not update it. They remove all files with this suffix
 * when they open a log, so no outdated list remains.
 */
export const SEGMENT_LIST = `ottla-segments.not${SUFFIX.deleted}`;

export const NOTHING_LISTED: ListedSegments = { segments: new Map(), syncedOffset: 0 };

/** Empty if the file is missing; undefined if it is damaged, which a crash can cause. @throws FileError */
export function readSegmentList(fs: FileSystem, directory: string, logger: Logger): ListedSegments | undefined {
  try {
    return readSegmentCheckpoint(fs, fileIn(directory, SEGMENT_LIST));
  } catch (error) {
    if (!isError<CheckpointError>(error, 'CheckpointError')) throw error;
    logger.warn('a list of segments is damaged and will be replaced', { path: error.path, reason: error.problem });
    return undefined;
  }
}

/** Like `readSegmentList`; a damaged list counts as empty. */
export const listedIn = (fs: FileSystem, directory: string): ListedSegments =>
  (fs.info(fileIn(directory, SEGMENT_LIST)) && readSegmentList(fs, directory, silentLogger)) ?? NOTHING_LISTED;

/** Must be called before segments of a closed log are removed on purpose. @throws FileError */
export function removeSegmentList(fs: FileSystem, directory: string): void {
  const path = fileIn(directory, SEGMENT_LIST);
  if (fs.info(path) === undefined) return;
  fs.remove(path);
  fs.syncDirectory(directory);
}

/**
 * The base offset of the first missing segment whose abort markers may belong to records of earlier ones. Without a repair, these
 * would look committed.
 * @throws FileError
 */
export function segmentWithLostAborts(fs: FileSystem, directory: string): number | undefined {
  const listed = [...listedIn(fs, directory).segments];
  if (listed.length === 0) return undefined;
  const existing = new Set(offsetsAmong(fs.list(directory), SUFFIX.log));
  const [first = Infinity] = existing;
  return listed.find(([offset, hasAborts]) => hasAborts && offset > first && !existing.has(offset))?.[0];
}

interface ListedLog {
  readonly context: SegmentContext;
  readonly segments: { readonly all: readonly Segment[] };
  readonly flusher: { readonly recoveryPoint: number };
  readonly config: { readonly cleanupPolicy: { readonly compact: boolean } };
  readonly gaplessOffset: number;
}

/**
 * Lists the files of a log whose loss nothing else would show: the first segment, segments that may have gaps between them, and
 * indexes of aborted transactions. A segment enters the list after its sync, and leaves it before its deletion. Only that removal
 * needs a sync of the list, because a missing entry does no harm.
 */
export class SegmentList {
  readonly #log: ListedLog;
  #stored: ListedSegments | undefined;
  /** A killed process may have removed entries without a sync. */
  #isInherited: boolean;

  /** @param stored see `readSegmentList` */
  constructor(log: ListedLog, stored: ListedSegments | undefined) {
    this.#log = log;
    this.#stored = stored;
    this.#isInherited = stored !== NOTHING_LISTED;
  }

  update(): void {
    if (this.#isUsed) void this.#log.context.steps.add(this.updating());
  }

  /** Like `update`, on the event loop, for a log that is being opened or closed. @throws FileError */
  updateNow(): void {
    if (this.#isUsed) runSteps(this.updating());
  }

  get #isUsed(): boolean {
    const { all } = this.#log.segments;
    return all.length > 1 || all[0]?.hasTransactionFile === true || this.#stored !== NOTHING_LISTED;
  }

  /** @param deleted segments whose files are renamed next; the log may already have new ones with the same names */
  *updating(deleted: readonly Segment[] = []): DiskSteps {
    const [former, segments] = [this.#stored, this.#segments()];
    for (const { baseOffset } of deleted) segments.delete(baseOffset);
    // The deletion may be a truncation, after which the stored offset no longer holds.
    const current = { segments, syncedOffset: this.#syncedOffset(deleted.length > 0 ? 0 : former?.syncedOffset) };
    const needsSync = former === undefined || !covers(current, former) || (this.#isInherited && deleted.length > 0);
    if (!needsSync && covers(former, current)) return;
    yield* overwriting(this.#log.context, SEGMENT_LIST, Buffer.from(formatSegmentList(current)), needsSync);
    this.#stored = current;
    if (needsSync) this.#isInherited = false;
  }

  /** Always a base offset, so that a truncation below it deletes a segment, which updates the list first. */
  #syncedOffset(stored = 0): number {
    const { segments, flusher } = this.#log;
    const synced = Math.max(stored, flusher.recoveryPoint);
    return segments.all.findLast(({ baseOffset }, index) => index > 0 && baseOffset <= synced)?.baseOffset ?? 0;
  }

  #segments(): Map<number, boolean> {
    const { segments, flusher, config, gaplessOffset } = this.#log;
    const current = new Map<number, boolean>();
    segments.all.forEach(({ baseOffset, hasTransactionFile }, index) => {
      const isLossHidden = index === 0 || config.cleanupPolicy.compact || baseOffset < gaplessOffset;
      const isWanted = hasTransactionFile || (isLossHidden && index < segments.all.length - 1);
      // After a crash, the recovery point is that of the last checkpoint.
      if (isWanted && (baseOffset < flusher.recoveryPoint || this.#stored?.segments.has(baseOffset) === true))
        current.set(baseOffset, hasTransactionFile);
    });
    return current;
  }
}

/** Whether the first list states all that the second does. */
const covers = (one: ListedSegments, other: ListedSegments): boolean =>
  one.syncedOffset >= other.syncedOffset &&
  [...other.segments].every(([offset, hasAborts]) => (hasAborts ? one.segments.get(offset) : one.segments.has(offset)));
