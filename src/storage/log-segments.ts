import type { Random, Timer } from '../base/index.ts';
import { SUFFIX } from './segments/file-names.ts';
import type { LogConfig } from './segments/log-config.ts';
import { rollJitterMs } from './rolling.ts';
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
  readonly #deleted = new Map<Segment, Timer>();
  #unsyncedDeletions = 0;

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

  /** Adds an empty segment, which becomes the active one. @throws FileError */
  add(baseOffset: number): void {
    const { context, random, config } = this.#options;
    this.all.push(Segment.create(context, baseOffset, rollJitterMs(config(), random)));
  }

  /** Renames the files of segments that were removed from `all`, and deletes them later. @throws FileError */
  delete(segments: readonly Segment[]): void {
    this.#markDeleted(segments);
    this.#options.context.entries.sync();
  }

  /**
   * Like `delete`, but the thread pool syncs the folder: that can take as long as the sync of another segment. A power failure
   * before its end may restore the segments, which is harmless only at the start of a log. @throws FileError
   */
  deleteOldest(segments: readonly Segment[]): Promise<void> {
    const { context, onFailed } = this.#options;
    this.#markDeleted(segments);
    this.#unsyncedDeletions++;
    return context.entries.syncLater().then(() => void this.#unsyncedDeletions--, onFailed);
  }

  #markDeleted(segments: readonly Segment[]): void {
    const { context, config, onFailed } = this.#options;
    // Otherwise a power failure could restore the earlier segment without this one, and leave a gap.
    if (this.#unsyncedDeletions > 0) context.entries.sync();
    for (const segment of segments) {
      context.logger.info('deleting a segment', { path: segment.path(SUFFIX.log), bytes: segment.size });
      segment.markDeleted();
      const remove = (): void => {
        this.#deleted.delete(segment);
        segment.removeFilesLater().catch(onFailed);
      };
      this.#deleted.set(segment, context.clock.after(config().fileDeleteDelayMs, remove));
    }
  }

  /** Closes all files. The next start removes the files of deleted segments. */
  close(): void {
    for (const [segment, timer] of this.#deleted) {
      timer.cancel();
      segment.close();
    }
    this.#deleted.clear();
    for (const segment of this.all) segment.close();
  }
}
