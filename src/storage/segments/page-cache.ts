import { Slots, systemMemoryBytes, type Clock, type FileSystem } from '../../base/index.ts';

/** Number of the most recently read or written bytes that are assumed to be in the operating system's page cache. */
const WARM_BYTES = Math.max(256 * 1024 * 1024, systemMemoryBytes() / 8);
/** A piece is recent for one to three periods after its use, so that reads at the end of a log do not queue behind slow ones. */
const PERIOD_MS = 1_000;
/** Approximate size of the operating system's read-ahead. */
const PIECE_BYTES = 128 * 1024;
/** Maximum number of concurrent slow reads: writes and syncs use the same thread pool. */
const MOST_SLOW_READS = 2;

/** Target of reads that only load data into the page cache; its content is never used. */
const unusedContent = Buffer.allocUnsafeSlow(PIECE_BYTES);

/**
 * Estimates which parts of a disk's files are in the operating system's page cache, so that a read does not block: those that
 * were read or written last. A wrong estimate affects performance only.
 */
export class PageCache {
  /**
   * Bytes loaded into the page cache so far, used as a clock for the age of pieces. The value 0 means that a piece was never
   * loaded.
   */
  #movedBytes: number;
  /** `#movedBytes` before the current period. */
  #beforePeriod = 0;
  /** Pieces with a later use are recent. */
  #beforeRecent = 0;
  #periodStartMs = -Infinity;
  readonly #clock: Clock;
  readonly #fs: FileSystem;
  readonly #warmBytes: number;
  readonly #slowReads = new Slots(MOST_SLOW_READS);
  /** For data that is only idle, so that a follower that catches up does not queue behind replays of old data. */
  readonly #idleReads = new Slots(MOST_SLOW_READS);
  readonly #backgroundSyncs = new Slots(1);
  readonly #smallWrites = new Slots(2);

  constructor(clock: Clock, fs: FileSystem, warmBytes = WARM_BYTES) {
    this.#clock = clock;
    this.#fs = fs;
    this.#movedBytes = this.#warmBytes = warmBytes;
  }

  /** Tracks the pieces of one file. */
  pieces(): CachedPieces {
    return new CachedPieces(this);
  }

  get movedBytes(): number {
    return this.#movedBytes;
  }

  moved(bytes: number): void {
    this.#movedBytes += bytes;
  }

  /**
   * The system can evict any idle page. Reading it again takes milliseconds, but seconds during writeback.
   * @param mayBeIdle whether an idle piece counts as warm during writeback too
   */
  isWarm(movedBytes: number, mayBeIdle = false): boolean {
    if (movedBytes <= this.#movedBytes - this.#warmBytes) return false;
    return mayBeIdle || movedBytes > this.#beforeRecent || this.#fs.isBusy?.() !== true;
  }

  /** Must precede each use or check of pieces. */
  updatePeriod(): void {
    const now = this.#clock.elapsed();
    const periods = (now - this.#periodStartMs) / PERIOD_MS;
    if (periods < 1) return;
    this.#periodStartMs = now;
    this.#beforeRecent = periods < 2 ? this.#beforePeriod : this.#movedBytes;
    // Repeated reads move no bytes, but need a later time too.
    this.#beforePeriod = this.#movedBytes++;
  }

  /** Runs reads that may wait for the disk, with limited concurrency. */
  readWithinLimit<T>(work: () => Promise<T>, isOnlyIdle = false): Promise<T> {
    return (isOnlyIdle ? this.#idleReads : this.#slowReads).run(work);
  }

  /** Limits threads and open files when retention reaches thousands of logs at once. */
  writeSmallFile(write: () => Promise<void>): Promise<void> {
    return this.#smallWrites.run(write);
  }

  /**
   * Runs syncs that no client waits for, one at a time: a sync may take seconds, and reads and writes need the same thread pool.
   */
  syncInBackground(sync: () => Promise<void>): Promise<void> {
    return this.#backgroundSyncs.run(sync);
  }
}

/** The pieces of one file that are probably in the page cache. */
export class CachedPieces {
  readonly #cache: PageCache;
  /** The time of each piece's last use, on the clock of the cache. */
  #times: Float64Array | undefined;
  /** All pieces below this index were used at `#touchedSince` or later. Most files are in the page cache as a whole. */
  #touched = 0;
  #touchedSince = 0;

  constructor(cache: PageCache) {
    this.#cache = cache;
  }

  written(position: number, bytes: number): void {
    if (bytes === 0) return;
    this.#cache.updatePeriod();
    this.#cache.moved(bytes);
    const last = pieceAt(position + bytes - 1);
    const times = this.#roomFor(last);
    const first = pieceAt(position);
    for (let piece = first; piece <= last; piece++) times[piece] = this.#cache.movedBytes;
    this.#noteTouched(first, last);
  }

  read(position: number, bytes: number): void {
    if (bytes === 0) return;
    this.#cache.updatePeriod();
    const end = position + bytes;
    const first = pieceAt(position);
    const last = pieceAt(end - 1);
    const times = this.#roomFor(last);
    for (let piece = first; piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number, true) && !this.hasAllUpTo((piece + 1) * PIECE_BYTES, true)) {
        this.#cache.moved(Math.min(end, (piece + 1) * PIECE_BYTES) - Math.max(position, piece * PIECE_BYTES));
      }
      times[piece] = this.#cache.movedBytes;
    }
    this.#noteTouched(first, last);
  }

  /** Whether the whole range is probably in the page cache. */
  has(position: number, bytes: number, mayBeIdle = false): boolean {
    this.#cache.updatePeriod();
    // Single pieces come first, because recent ones need no check for writeback.
    return this.#hasEachPiece(position, bytes, mayBeIdle) || this.hasAllUpTo(position + bytes, mayBeIdle);
  }

  #hasEachPiece(position: number, bytes: number, mayBeIdle: boolean): boolean {
    const times = this.#times;
    if (times === undefined) return bytes === 0;
    const last = pieceAt(position + bytes - 1);
    if (last >= times.length) return false;
    for (let piece = pieceAt(position); piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number, mayBeIdle)) return false;
    }
    return true;
  }

  /** Whether everything before `end` is probably in the page cache. Also false if that would require checking each piece. */
  hasAllUpTo(end: number, mayBeIdle = false): boolean {
    this.#cache.updatePeriod();
    return end <= this.#touched * PIECE_BYTES && this.#cache.isWarm(this.#touchedSince, mayBeIdle);
  }

  /** Frees the times of single pieces. Closing a file does not remove it from the page cache, so `hasAllUpTo` stays. */
  release(): void {
    this.#times = undefined;
  }

  #noteTouched(first: number, last: number): void {
    if (this.#touched === 0 || (first === 0 && !this.#cache.isWarm(this.#touchedSince, true))) {
      if (first > 0) return;
      this.#touched = 0;
      this.#touchedSince = this.#cache.movedBytes;
    }
    if (first <= this.#touched) this.#touched = Math.max(this.#touched, last + 1);
  }

  #roomFor(piece: number): Float64Array {
    const times = this.#times;
    if (times !== undefined && piece < times.length) return times;
    const larger = new Float64Array(Math.max(2 * (times?.length ?? 1), piece + 1));
    if (times !== undefined) larger.set(times);
    this.#times = larger;
    return larger;
  }
}

/** Loads the pieces of a file around `positions` into the page cache. @param read reads from the file */
export async function warm(
  positions: readonly number[],
  read: (target: Buffer, position: number) => Promise<unknown>,
): Promise<void> {
  await Promise.all([...new Set(positions.map(pieceAt))].map((piece) => read(unusedContent, piece * PIECE_BYTES)));
}

function pieceAt(position: number): number {
  return Math.floor(position / PIECE_BYTES);
}
