import type { DiskSteps, Random, Timer } from '../base/index.ts';
import { SUFFIX } from './segments/file-names.ts';
import type { LogConfig } from './segments/log-config.ts';
import { rollJitterMs } from './writing/rolling.ts';
import type { SegmentContext } from './segments/segment-context.ts';
import { Segment } from './segments/segment.ts';

export interface LogSegmentsOptions {
  readonly context: SegmentContext;
  readonly random: Random;
  readonly config: () => LogConfig;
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
    const { context, config, onFailed } = this.#options;
    segment.rename(SUFFIX.deleted);
    const remove = (): void => {
      this.#deleted.delete(segment);
      segment.removeFilesLater().catch(onFailed);
    };
    this.#deleted.set(segment, context.clock.after(config().fileDeleteDelayMs, remove));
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
