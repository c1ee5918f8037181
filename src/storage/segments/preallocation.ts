import { FileError, isFileError, type Clock, type FileSystem, type Timer } from '../../base/index.ts';
import type { LogConfig } from './log-config.ts';
import type { PreallocationSizes } from './log-types.ts';
import type { Segment } from './segment.ts';

const DEFAULT_SIZES: PreallocationSizes = { stepBytes: 1024 * 1024, fastBytes: 1024 * 1024 };

/** Writes larger than this many steps extend the file themselves. */
const MAX_STEPS = 16;

const SECOND_MS = 1_000;
/** Interval at which unused zeros are truncated. */
const RECLAIM_MS = 30_000;

export interface PreallocationOptions {
  readonly clock: Clock;
  readonly active: Segment;
  readonly fs: Pick<FileSystem, 'isWritingBack'>;
  readonly preallocation: PreallocationSizes | undefined;
  readonly config: () => Pick<LogConfig, 'segmentBytes' | 'flushMessages'>;
  readonly onFailed: (error: FileError) => void;
}

/**
 * Appends zeros to the file of a fast-growing log, in the thread pool; the next batches overwrite them. While the system writes back
 * dirty pages, extending a file may wait until blocks are allocated for its earlier data, and would block the event loop. Closing a
 * log truncates the zeros; after a crash they mark its end.
 */
export class Preallocation {
  readonly #options: PreallocationOptions;
  readonly #onGrown: () => void;
  readonly #sizes: PreallocationSizes;
  #active: Segment;
  /** The segment whose file is being extended. */
  #growing: Segment | undefined;
  /** Whether extending the file failed; the next append reports the reason. */
  #isRefused = false;
  #isStopped = false;
  #secondFromMs = -Infinity;
  #bytesOfSecond = 0;
  #wasFast = false;
  #bytesSinceReclaim = 0;
  #reclaimTimer: Timer | undefined;

  /** @param onGrown called when the file was extended or the extension failed */
  constructor(options: PreallocationOptions, onGrown: () => void) {
    this.#onGrown = onGrown;
    this.#options = options;
    this.#sizes = options.preallocation ?? DEFAULT_SIZES;
    this.#active = options.active;
  }

  /** Whether a write of this size must wait for `onGrown`, because the file is being extended. */
  delays(bytes: number): boolean {
    if (this.#isGrowing) return true;
    const lack = bytes - this.#active.preallocatedBytes;
    if (lack <= 0 || !this.#isFast()) return false;
    return this.#growBy(lack + this.#sizes.stepBytes);
  }

  get #isGrowing(): boolean {
    return this.#growing === this.#active;
  }

  /** Whether the log grew fast in the current or the previous second. */
  #isFast(): boolean {
    const now = this.#options.clock.elapsed();
    const { fastBytes } = this.#sizes;
    if (now - this.#secondFromMs >= SECOND_MS) {
      this.#wasFast = this.#bytesOfSecond >= fastBytes && now - this.#secondFromMs < 2 * SECOND_MS;
      this.#secondFromMs = now;
      this.#bytesOfSecond = 0;
    }
    return this.#wasFast || this.#bytesOfSecond >= fastBytes;
  }

  /** Counts batches written to the file, and extends it in advance. */
  wrote(bytes: number): void {
    this.#bytesOfSecond += bytes;
    this.#bytesSinceReclaim += bytes;
    const { stepBytes } = this.#sizes;
    if (this.#isFast() && this.#active.preallocatedBytes < stepBytes / 2 && !this.#isGrowing) this.#growBy(stepBytes);
  }

  /** Extends the file if that is useful. Returns whether an extension is in progress. */
  #growBy(bytes: number): boolean {
    if (this.#isRefused || this.#options.fs.isWritingBack() !== true) return false;
    const { stepBytes } = this.#sizes;
    const { segmentBytes, flushMessages } = this.#options.config();
    const { end, preallocatedBytes } = this.#active;
    // With `flush.messages`, each sync would also write the zeros. In an almost full segment, they would soon be truncated.
    const isOfUse =
      flushMessages >= Number.MAX_SAFE_INTEGER && end + preallocatedBytes + bytes + stepBytes <= segmentBytes;
    if (isOfUse && bytes <= MAX_STEPS * stepBytes) void this.#grow(bytes);
    return this.#isGrowing;
  }

  async #grow(bytes: number): Promise<void> {
    const segment = (this.#growing = this.#active);
    let isRefused = false;
    try {
      await segment.growLater(bytes);
    } catch (error) {
      if (!isFileError(error)) throw error;
      isRefused = true;
    }
    if (this.#growing === segment) this.#growing = undefined;
    if (this.#isStopped || segment !== this.#active) return;
    this.#isRefused = isRefused;
    this.#reclaimTimer ??= this.#options.clock.after(RECLAIM_MS, () => this.#reclaim());
    this.#onGrown();
  }

  /** Truncates the zeros of a log that no longer grows fast, once the disk is idle. */
  #reclaim(): void {
    this.#reclaimTimer = undefined;
    // Truncating would remove the data of a write in progress, which is after the known end of the batches.
    const isInUse = this.#isGrowing || this.#active.file().isBeingWritten();
    // Truncating a file blocks while the operating system writes it back.
    if (isInUse || this.#options.fs.isWritingBack() === true || this.#bytesSinceReclaim >= this.#sizes.stepBytes) {
      this.#bytesSinceReclaim = 0;
      this.#reclaimTimer = this.#options.clock.after(RECLAIM_MS, () => this.#reclaim());
      return;
    }
    try {
      this.#active.trim();
    } catch (error) {
      if (!isFileError(error)) throw error;
      this.#options.onFailed(error);
    }
  }

  /** Continues after a roll or a truncation, which remove the zeros. */
  moveTo(active: Segment): void {
    this.#active = active;
    this.#isRefused = false;
    this.#reclaimTimer?.cancel();
    this.#reclaimTimer = undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.#reclaimTimer?.cancel();
  }
}
