import type { Clock, FileSystem } from '../../base/index.ts';
import { LARGEST_WRITE_BYTES, WriteSlots, type CopyParts } from './write-slots.ts';
import { WriteTurns } from './write-turns.ts';

/** A write that takes longer than this, plus a millisecond per BYTES_PER_MS, was slowed down by the disk. */
const SLOW_MS = 5;
const BYTES_PER_MS = 512 * 1024;
/** After a slow write or a sign of writeback, the thread pool is used for this time. */
const LINGER_MS = 250;
/**
 * If the system is not writing back dirty pages, a single slow write was probably caused by a busy CPU, but this many in a row
 * were not.
 */
const SLOW_IN_A_ROW = 2;
/** A write in the thread pool that takes this long shows a slow disk, also before its end and without writeback. */
const STALLED_MS = 50;

/** The scheduler asks after this many bytes whether the system is writing back: that takes longer than a small write. */
const CHECK_BYTES = 256 * 1024;

type Disk = Pick<FileSystem, 'isWritingBack' | 'isKnownSlow'>;

/**
 * Decides for each write whether it runs synchronously, which is cheapest, or in the thread pool: while the disk is slow, and while the
 * system writes dirty pages back. A write then waits until ext4 has allocated the blocks of the file's earlier data.
 */
export class WriteScheduler {
  readonly turns: WriteTurns;
  readonly #clock: Clock;
  readonly #fs: Disk;
  readonly #slots = new WriteSlots();
  /** The start times of the writes in the thread pool, oldest first. */
  readonly #runningSinceMs: number[] = [];
  #slowUntilMs = -Infinity;
  #slowInARow = 0;
  #uncheckedBytes = 0;

  constructor(clock: Clock, fs: Disk) {
    this.#clock = clock;
    this.turns = new WriteTurns(clock);
    this.#fs = fs;
  }

  /** Whether the thread pool should do a write of this size. */
  isLater(bytes: number): boolean {
    return (
      bytes > LARGEST_WRITE_BYTES ||
      this.#clock.elapsed() < this.#slowUntilMs ||
      this.#isStalled ||
      this.#fs.isKnownSlow?.() === true
    );
  }

  get #isStalled(): boolean {
    const sinceMs = this.#runningSinceMs[0];
    return sinceMs !== undefined && this.#clock.elapsed() - sinceMs >= STALLED_MS;
  }

  /** Runs a synchronous write, and records whether the disk was slow. */
  measure(bytes: number, write: () => void): void {
    const startedMs = this.#clock.elapsed();
    write();
    if (!this.#isSlow(startedMs, bytes)) this.#slowInARow = 0;
    else if (++this.#slowInARow >= SLOW_IN_A_ROW || this.#fs.isWritingBack() !== false) this.#useThreadPool();
    this.#count(bytes);
  }

  /** Calls `write` when the thread pool has a slot for it. */
  inTurn(write: (copy: CopyParts) => Promise<void> | undefined): Promise<void> {
    return this.#slots.inTurn(async (copy) => {
      const startedMs = this.#clock.elapsed();
      this.#runningSinceMs.push(startedMs);
      let written = 0;
      try {
        await write((parts, bytes) => {
          written += bytes;
          return copy(parts, bytes);
        });
      } finally {
        // Unless the system is writing back, a short delay does not show a slow disk: on a busy machine, threads wait for a CPU.
        if (this.#isStalled || (this.#isSlow(startedMs, written) && this.#fs.isWritingBack() !== false))
          this.#useThreadPool();
        this.#runningSinceMs.splice(this.#runningSinceMs.indexOf(startedMs), 1);
        this.#count(written);
      }
    });
  }

  #count(bytes: number): void {
    if ((this.#uncheckedBytes += bytes) < CHECK_BYTES) return;
    this.#uncheckedBytes = 0;
    if (this.#fs.isWritingBack() === true) this.#useThreadPool();
  }

  #isSlow(startedMs: number, bytes: number): boolean {
    return this.#clock.elapsed() - startedMs >= SLOW_MS + bytes / BYTES_PER_MS;
  }

  #useThreadPool(): void {
    this.#slowUntilMs = this.#clock.elapsed() + LINGER_MS;
  }
}
