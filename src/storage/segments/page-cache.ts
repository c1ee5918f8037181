import { Slots, systemMemoryBytes, type FileSystem } from '../../base/index.ts';

/** Number of the most recently read or written bytes that are assumed to be in the operating system's page cache. */
const WARM_BYTES = Math.max(256 * 1024 * 1024, systemMemoryBytes() / 8);
/** Approximate size of the operating system's read-ahead. */
const PIECE_BYTES = 128 * 1024;
/** Maximum number of concurrent slow reads: writes and syncs use the same thread pool. */
const MOST_SLOW_READS = 2;

/** Target of reads that only load data into the page cache; its content is never used. */
const unusedContent = Buffer.allocUnsafeSlow(3 * PIECE_BYTES);
const unusedTarget = (bytes: number): Buffer =>
  bytes <= unusedContent.length ? unusedContent.subarray(0, bytes) : Buffer.allocUnsafeSlow(bytes);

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
  readonly #fs: FileSystem;
  readonly #warmBytes: number;
  readonly #slowReads = new Slots(MOST_SLOW_READS);
  readonly #backgroundSyncs = new Slots(1);

  constructor(fs: FileSystem, warmBytes = WARM_BYTES) {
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
    return movedBytes > this.#movedBytes - this.#warmBytes;
  }

  /** Runs reads that may wait for the disk, with limited concurrency. */
  readWithinLimit<T>(work: () => Promise<T>): Promise<T> {
    return this.#slowReads.run(work);
  }

  /** Loads a whole file into the page cache. Rejects with FileError. */
  loadFile(path: string): Promise<void> {
    return this.readWithinLimit(async () => {
      const file = await this.#fs.openLater(path, { isReadOnly: true });
      try {
        await file.readLater(unusedTarget(file.size()), 0);
      } finally {
        file.close();
      }
    });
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

  constructor(cache: PageCache) {
    this.#cache = cache;
  }

  written(position: number, bytes: number): void {
    this.#cache.moved(bytes);
    this.#touch(position, bytes);
  }

  read(position: number, bytes: number): void {
    if (!this.has(position, bytes)) this.#cache.moved(bytes);
    this.#touch(position, bytes);
  }

  #touch(position: number, bytes: number): void {
    if (bytes === 0) return;
    const last = pieceAt(position + bytes - 1);
    this.#roomFor(last).fill(this.#cache.movedBytes, pieceAt(position), last + 1);
  }

  /** Whether a read of the range probably does not block. */
  has(position: number, bytes: number): boolean {
    for (let piece = pieceAt(position); piece * PIECE_BYTES < position + bytes; piece++)
      if (!this.#cache.isWarm(this.#times?.[piece] ?? 0)) return false;
    return true;
  }

  /** Frees the memory for the times. */
  release(): void {
    this.#times = undefined;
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

/** The arguments of a read that loads the whole pieces of a range into the page cache. */
export function loadOfPieces(position: number, bytes: number): [target: Buffer, position: number] {
  const first = pieceAt(position);
  return [unusedTarget((pieceAt(position + bytes - 1) + 1 - first) * PIECE_BYTES), first * PIECE_BYTES];
}

function pieceAt(position: number): number {
  return Math.floor(position / PIECE_BYTES);
}
