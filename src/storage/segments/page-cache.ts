import { Slots, systemMemoryBytes, type FileSystem } from '../../base/index.ts';

/** Number of the most recently read or written bytes that are assumed to be in the operating system's page cache. */
const WARM_BYTES = Math.max(256 * 1024 * 1024, systemMemoryBytes() / 8);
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
  /** Pieces whose last use was not later may have been evicted. */
  #coldUpTo = 0;
  #evictedBytes: number | undefined;
  readonly #fs: Pick<FileSystem, 'eviction'>;
  readonly #warmBytes: number;
  readonly #slowReads = new Slots(MOST_SLOW_READS);
  readonly #backgroundSyncs = new Slots(1);
  readonly #smallWrites = new Slots(2);

  constructor(fs: Pick<FileSystem, 'eviction'>, warmBytes = WARM_BYTES) {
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

  isWarm(movedBytes: number): boolean {
    return movedBytes > Math.max(this.#coldUpTo, this.#movedBytes - this.#warmBytes);
  }

  /** Other programs can fill the page cache or take its memory, and a virtual machine can return memory to its host. */
  checkEviction(): void {
    const eviction = this.#fs.eviction?.();
    if (eviction === undefined) return;
    const bytes = eviction.evictedBytes - (this.#evictedBytes ?? eviction.evictedBytes);
    this.#evictedBytes = eviction.evictedBytes;
    if (bytes <= 0) return;
    this.#movedBytes += bytes;
    // Half, because the order of evictions is only roughly that of use.
    this.#coldUpTo = Math.max(this.#coldUpTo, this.#movedBytes - Math.max(PIECE_BYTES, eviction.inactiveBytes / 2));
  }

  /** Runs reads that may wait for the disk, with limited concurrency. */
  readWithinLimit<T>(work: () => Promise<T>): Promise<T> {
    return this.#slowReads.run(work);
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
    this.#cache.checkEviction();
    this.#cache.moved(bytes);
    const last = pieceAt(position + bytes - 1);
    const times = this.#roomFor(last);
    const first = pieceAt(position);
    for (let piece = first; piece <= last; piece++) times[piece] = this.#cache.movedBytes;
    this.#noteTouched(first, last);
  }

  read(position: number, bytes: number): void {
    if (bytes === 0) return;
    const end = position + bytes;
    const first = pieceAt(position);
    const last = pieceAt(end - 1);
    const times = this.#roomFor(last);
    for (let piece = first; piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number) && !this.hasAllUpTo((piece + 1) * PIECE_BYTES)) {
        this.#cache.moved(Math.min(end, (piece + 1) * PIECE_BYTES) - Math.max(position, piece * PIECE_BYTES));
      }
      times[piece] = this.#cache.movedBytes;
    }
    this.#noteTouched(first, last);
  }

  /** Whether the whole range is probably in the page cache. */
  has(position: number, bytes: number): boolean {
    const times = this.#times;
    if (this.hasAllUpTo(position + bytes)) return true;
    if (times === undefined) return bytes === 0;
    const last = pieceAt(position + bytes - 1);
    if (last >= times.length) return false;
    for (let piece = pieceAt(position); piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number)) return false;
    }
    return true;
  }

  /** Whether everything before `end` is probably in the page cache. Also false if that would require checking each piece. */
  hasAllUpTo(end: number): boolean {
    this.#cache.checkEviction();
    return end <= this.#touched * PIECE_BYTES && this.#cache.isWarm(this.#touchedSince);
  }

  /** Frees the times of single pieces. Closing a file does not remove it from the page cache, so `hasAllUpTo` stays. */
  release(): void {
    this.#times = undefined;
  }

  #noteTouched(first: number, last: number): void {
    if (this.#touched === 0 || (first === 0 && !this.#cache.isWarm(this.#touchedSince))) {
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

/** Loads the piece of a file around `position` into the page cache. @param read reads from the file */
export async function warm(
  position: number,
  read: (target: Buffer, position: number) => Promise<unknown>,
): Promise<void> {
  await read(unusedContent, pieceAt(position) * PIECE_BYTES);
}

function pieceAt(position: number): number {
  return Math.floor(position / PIECE_BYTES);
}
