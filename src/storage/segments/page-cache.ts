import { Slots, systemMemoryBytes, type Clock, type FileSystem } from '../../base/index.ts';
import { RecentRanges } from './recent-ranges.ts';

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
  readonly #clock: Clock;
  readonly #fs: FileSystem;
  readonly #warmBytes: number;
  readonly #slowReads = new Slots(MOST_SLOW_READS);
  /** For the broker's own reads and for data that is only idle, so that coordinators and followers do not queue behind replays. */
  readonly #urgentReads = new Slots(MOST_SLOW_READS);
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

  isWarm(movedBytes: number): boolean {
    return movedBytes > this.#movedBytes - this.#warmBytes;
  }

  get isBusy(): boolean {
    return this.#fs.isBusy?.() === true;
  }

  get elapsedMs(): number {
    return this.#clock.elapsed();
  }

  /** Runs reads that may wait for the disk, with limited concurrency. */
  readWithinLimit<T>(work: () => Promise<T>, isUrgent: boolean): Promise<T> {
    return (isUrgent ? this.#urgentReads : this.#slowReads).run(work);
  }

  /** Loads a whole file into the page cache. Rejects with FileError. */
  loadFile(path: string, isUrgent: boolean): Promise<void> {
    return this.readWithinLimit(async () => {
      // The caller has just looked the file up, so this does not wait for the disk.
      const file = this.#fs.open(path, { isReadOnly: true });
      try {
        await file.readLater(unusedTarget(file.size()), 0);
      } finally {
        file.close();
      }
    }, isUrgent);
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
  readonly #recent = new RecentRanges();

  constructor(cache: PageCache) {
    this.#cache = cache;
  }

  written(position: number, bytes: number): void {
    if (bytes === 0) return;
    this.#recent.add(position, position + bytes, this.#cache.elapsedMs);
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
    this.#recent.add(position, end, this.#cache.elapsedMs);
    const first = pieceAt(position);
    const last = pieceAt(end - 1);
    const times = this.#roomFor(last);
    for (let piece = first; piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number) && !this.#wasLoadedUpTo((piece + 1) * PIECE_BYTES)) {
        this.#cache.moved(Math.min(end, (piece + 1) * PIECE_BYTES) - Math.max(position, piece * PIECE_BYTES));
      }
      times[piece] = this.#cache.movedBytes;
    }
    this.#noteTouched(first, last);
  }

  /**
   * Whether a read of the range probably does not block. The system can evict any idle page. Reading it again takes milliseconds,
   * but seconds during writeback.
   */
  has(position: number, bytes: number): boolean {
    if (!this.wasLoaded(position, bytes)) return false;
    // The recent ranges come first, because the check for writeback can read a file.
    return this.#recent.covers(position, position + bytes, this.#cache.elapsedMs) || !this.#cache.isBusy;
  }

  /** Like `has`, for everything before `end`. Also false if that would require checking each piece. */
  hasAllUpTo(end: number): boolean {
    return this.#wasLoadedUpTo(end) && !this.#cache.isBusy;
  }

  /** Whether the whole range is probably in the page cache, although it may be idle. */
  wasLoaded(position: number, bytes: number): boolean {
    if (this.#wasLoadedUpTo(position + bytes)) return true;
    const times = this.#times;
    if (times === undefined) return bytes === 0;
    const last = pieceAt(position + bytes - 1);
    if (last >= times.length) return false;
    for (let piece = pieceAt(position); piece <= last; piece++) {
      if (!this.#cache.isWarm(times[piece] as number)) return false;
    }
    return true;
  }

  #wasLoadedUpTo(end: number): boolean {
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

/** The arguments of a read that loads the whole pieces of a range into the page cache. */
export function loadOfPieces(position: number, bytes: number): [target: Buffer, position: number] {
  const first = pieceAt(position);
  return [unusedTarget((pieceAt(position + bytes - 1) + 1 - first) * PIECE_BYTES), first * PIECE_BYTES];
}

function pieceAt(position: number): number {
  return Math.floor(position / PIECE_BYTES);
}
