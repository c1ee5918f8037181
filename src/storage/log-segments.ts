import type { DiskSteps, Random, Syncable, Timer } from '../base/index.ts';
import { SUFFIX } from './segments/file-names.ts';
import { keepAsFormer, keepingEndAsFormer } from './segments/keep-as-former.ts';
import type { LogConfig } from './segments/log-config.ts';
import { rollJitterMs } from './writing/rolling.ts';
import type { SegmentContext } from './segments/segment-context.ts';
import { Segment } from './segments/segment.ts';

export interface LogSegmentsOptions {
  readonly context: SegmentContext;
  readonly random: Random;
  readonly config: () => LogConfig;
  /** Steps that must end before the files of deleted segments are renamed. */
  readonly unlisting: (segments: readonly Segment[]) => Iterable<Syncable>;
  /** Called with the new name of a file that is kept as one of the `FormerSegments`. */
  readonly onKept: (name: string) => void;
  /** Called when files cannot be removed. */
  readonly onFailed: (error: unknown) => void;
}

/**
 * The segments of a log (Kafka's LogSegments). Keeps deleted ones until `file.delete.delay.ms` have passed, because reads may
 * still use them.
 */
export class LogSegments {
  /** In offset order, never empty between two calls; the last one is active. */
  readonly all: Segment[];
  readonly #options: LogSegmentsOptions;
  readonly #deleted = new Map<Segment, Timer | undefined>();
  /** The segments of each deletion that is not durable yet, in offset order. */
  #deleting: readonly (readonly Segment[])[] = [];
  /** With the suffix of each file's new name. */
  #kept: Map<Segment, string> | undefined;

  constructor(all: Segment[], options: LogSegmentsOptions) {
    this.all = all;
    this.#options = options;
  }

  get first(): Segment {
    return this.all[0] as Segment;
  }

  get active(): Segment {
    return this.all[this.all.length - 1] as Segment;
  }

  get sizeInBytes(): number {
    return this.all.reduce((sum, { size }) => sum + size, 0);
  }

  /** The base offset of the first segment that a crash may leave. */
  get storedBaseOffset(): number {
    // A killed process may have deleted segments without a sync.
    if (!this.#options.context.entries.wasSynced) return 0;
    return Math.min(...this.#deleting.map(([first]) => first?.baseOffset ?? Infinity), this.first.baseOffset);
  }

  /** Adds an empty segment, which becomes the active one. The caller creates its file. */
  add(baseOffset: number): Segment {
    const { context, random, config } = this.#options;
    const segment = Segment.withoutFile(context, baseOffset, rollJitterMs(config(), random));
    this.all.push(segment);
    return segment;
  }

  /** Marks the segments that start at `offset` or later. Their deletion keeps the log files as `FormerSegments`, whose names end in `suffix`. */
  keepFrom(offset: number, suffix = ''): void {
    for (const segment of this.all)
      if (segment.baseOffset >= offset && segment.size > 0 && this.#kept?.has(segment) !== true)
        (this.#kept ??= new Map()).set(segment, suffix);
  }

  /** Truncates a segment. Returns the steps that change its files; with `keepsEnd` they first copy the removed batches. */
  truncate(segment: Segment, offset: number, keepsEnd: boolean, suffix: string): DiskSteps[] {
    const { context, onKept } = this.#options;
    const truncating = segment.truncateTo(offset);
    return keepsEnd
      ? [keepingEndAsFormer(context, segment.baseOffset, segment.size, onKept, suffix), truncating]
      : [truncating];
  }

  /** For segments that were removed from `all`. Returns the steps that rename their files, which are removed later. */
  delete(segments: readonly Segment[]): DiskSteps {
    return this.#delete(
      segments,
      this.#options.context.entries.changingEach(segments, (each) => this.#rename(each)),
    );
  }

  /** Like `delete`, for the last segments. A crash leaves no gap, which would look like the work of compaction. */
  deleteNewest(segments: readonly Segment[]): DiskSteps {
    return this.#delete(segments, this.#renamingFromEnd(segments));
  }

  #delete(segments: readonly Segment[], renaming: DiskSteps): DiskSteps {
    for (const segment of segments) {
      this.#options.context.logger.info('deleting a segment', { path: segment.path(SUFFIX.log), bytes: segment.size });
      segment.markDeleted();
      this.#deleted.set(segment, undefined);
    }
    this.#deleting = [...this.#deleting, segments];
    return this.#deletingFiles(segments, renaming);
  }

  /**
   * Like `delete`, for the first segments. Until the steps have ended, a crash may restore them, which is harmless only at the start
   * of a log.
   */
  deleteOldest(segments: readonly Segment[], recoveryPoint: number): DiskSteps {
    return this.#expiring(
      this.#delete(segments, this.#renamingLogsFirst(segments)),
      this.first.size > 0 && recoveryPoint > this.first.baseOffset,
    );
  }

  /** Aborted records would look committed if a crash restored a log file without its index. */
  *#renamingLogsFirst(segments: readonly Segment[]): DiskSteps {
    const { entries } = this.#options.context;
    if (segments.some(({ hasTransactionFile }) => hasTransactionFile)) {
      yield* entries.changingEach(segments, (each) => each.renameLog(SUFFIX.deleted));
      yield entries;
    }
    yield* entries.changingEach(segments, (each) => this.#rename(each));
  }

  *#expiring(renaming: DiskSteps, isNextSynced: boolean): DiskSteps {
    // The name of the next segment preserves the log start offset, and the log end offset if it is empty.
    if (!isNextSynced) yield this.#options.context.entries;
    yield* renaming;
  }

  *#deletingFiles(segments: readonly Segment[], renaming: DiskSteps): DiskSteps {
    yield* this.#options.unlisting(segments);
    yield* renaming;
    if (segments.length > 0) yield this.#options.context.entries;
    this.#deleting = this.#deleting.filter((other) => other !== segments);
  }

  *#renamingFromEnd(segments: readonly Segment[]): DiskSteps {
    for (const [index, segment] of segments.toReversed().entries()) {
      if (index > 0) yield this.#options.context.entries;
      this.#rename(segment);
    }
  }

  #rename(segment: Segment): void {
    const { context, config, onKept, onFailed } = this.#options;
    const suffix = this.#kept?.get(segment);
    const isKept = this.#kept?.delete(segment) === true;
    const keptAs = isKept ? keepAsFormer(context.fs, context.directory, segment.baseOffset, suffix) : undefined;
    if (keptAs !== undefined) onKept(keptAs);
    segment.rename(SUFFIX.deleted);
    const remove = (): void => {
      this.#deleted.delete(segment);
      segment.removeFilesLater().catch(onFailed);
    };
    // Reads cannot open the renamed file, so the segment counts as removed at once.
    if (isKept) remove();
    else this.#deleted.set(segment, context.clock.after(config().fileDeleteDelayMs, remove));
  }

  /** Closes all files. The next start removes the files of deleted segments. */
  close(): void {
    for (const [segment, timer] of this.#deleted) {
      timer?.cancel();
      segment.close();
    }
    this.#deleted.clear();
    for (const segment of this.all) segment.close();
  }
}
