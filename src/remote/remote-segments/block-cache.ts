import { mapInSlices, type Clock, type Timer } from '../../base/index.ts';
import { success, type Outcome, type StoreFailure } from '../../adapters/object-store/index.ts';
import type { CacheLimits } from './loading-cache.ts';
import { BLOCK_BYTES } from './manifest.ts';
import type { RemoteSegment } from './remote-segment.ts';

/** Fills `targets` with the blocks from number `first` on. Returns for each block its failure, if any. */
export type Download = (
  segment: RemoteSegment,
  first: number,
  targets: readonly Buffer[],
) => Promise<readonly (StoreFailure | undefined)[]>;

interface Block {
  readonly key: string;
  readonly bytes: Buffer;
  loaded: Promise<StoreFailure | undefined>;
  /** The download and the reads that use `bytes`. */
  users: number;
  usedAt: number;
  /** How many blocks a reader has read in sequence up to this one; 0 until it is read. */
  run: number;
}

/** Each request costs processor time and money, and a longer one delays its first block. */
const REQUEST_BLOCKS = 8;
/** Limits the requests for small segments that one read starts. */
const SEGMENTS_AHEAD = 8;
/** A partition that was not read for this long loses its share of the cache. */
const IDLE_MS = 5000;
/** What a block costs besides its bytes. */
const MIN_WEIGHT = 1024;

const keyOf = (segment: RemoteSegment, index: number): string => `${segment.id}/${index}`;
const blocksOf = (segment: RemoteSegment): number => Math.ceil(segment.sizeInBytes / BLOCK_BYTES);
const sizeOf = (segment: RemoteSegment, index: number): number =>
  Math.min(BLOCK_BYTES, segment.sizeInBytes - index * BLOCK_BYTES);
const weightOf = (bytes: number): number => Math.max(bytes, MIN_WEIGHT);

/**
 * The blocks of remote segments that were read last, and those that sequential readers need next. A download ends in the
 * cache also if its reader has stopped waiting. Only blocks that reads wait for can exceed the size of the cache.
 */
export class BlockCache {
  /** In the order of their last use. */
  readonly #blocks = new Map<string, Block>();
  /** Blocks that a reader has left behind, oldest first. They are evicted before the others. */
  readonly #passed = new Set<Block>();
  /** When each partition was read last, oldest first. */
  readonly #readers = new Map<string, number>();
  /** Buffers of evicted blocks. The garbage collector would free them too late to keep the process small. */
  readonly #spare: Buffer[] = [];
  readonly #limits: CacheLimits;
  readonly #readAheadBytes: number;
  readonly #clock: Clock;
  readonly #download: Download;
  #weight = 0;
  #expiry: Timer | undefined;

  constructor(limits: CacheLimits, readAheadBytes: number, clock: Clock, download: Download) {
    this.#limits = limits;
    this.#readAheadBytes = readAheadBytes;
    this.#clock = clock;
    this.#download = download;
  }

  /** The range is inside the segment and not empty. */
  async read(
    segment: RemoteSegment,
    position: number,
    length: number,
    following: Iterable<RemoteSegment>,
    allocate: (bytes: number) => Buffer,
  ): Promise<Outcome<Buffer>> {
    const end = position + length;
    const first = Math.floor(position / BLOCK_BYTES);
    const blocks = this.#use(segment, first, Math.ceil(end / BLOCK_BYTES));
    try {
      let run = first === 0 ? 0 : (this.#blocks.get(keyOf(segment, first - 1))?.run ?? 0);
      for (const block of blocks) run = block.run = Math.max(block.run, run + 1);
      this.#pass(segment, first);
      this.#readAhead(segment, first + blocks.length, run, following);
      for (const block of blocks) {
        const failed = await block.loaded;
        if (failed !== undefined) return failed;
      }
      const bytes = allocate(length);
      await mapInSlices(this.#clock, blocks.entries(), ([i, block]) => {
        const start = (first + i) * BLOCK_BYTES;
        block.bytes.copy(bytes, Math.max(start - position, 0), Math.max(position - start, 0));
      });
      if (end === segment.sizeInBytes) this.#pass(segment, first + blocks.length);
      return success(bytes);
    } finally {
      for (const block of blocks) block.users--;
      this.#makeRoom(0, Infinity);
    }
  }

  forget(segment: RemoteSegment): void {
    for (let index = 0; index < blocksOf(segment); index++) {
      const block = this.#blocks.get(keyOf(segment, index));
      if (block !== undefined) this.#remove(block);
    }
  }

  clear(): void {
    for (const block of this.#blocks.values()) this.#remove(block);
    this.#spare.length = 0;
    this.#expiry?.cancel();
    this.#expiry = undefined;
  }

  /** Returns the blocks from `first` to before `end`, each with one more user. Downloads those that are missing. */
  #use(segment: RemoteSegment, first: number, end: number): Block[] {
    const blocks: Block[] = [];
    for (let index = first; index < end; index++) {
      const key = keyOf(segment, index);
      if (!this.#blocks.has(key)) {
        const count = this.#missing(segment, index, Math.min(end, index + REQUEST_BLOCKS));
        this.#makeRoom(this.#weightOf(segment, index, count), Infinity);
        this.#start(segment, index, count);
      }
      const block = this.#blocks.get(key) as Block;
      block.users++;
      block.usedAt = this.#clock.elapsed();
      this.#passed.delete(block);
      this.#blocks.delete(key);
      this.#blocks.set(key, block);
      blocks.push(block);
    }
    return blocks;
  }

  /** Marks the blocks that were read before block `end`. The end of a read does not count, because the next read may overlap it. */
  #pass(segment: RemoteSegment, end: number): void {
    for (let index = end - 1; index >= 0; index--) {
      const block = this.#blocks.get(keyOf(segment, index));
      if (block === undefined || block.run === 0 || this.#passed.has(block)) return;
      this.#passed.add(block);
    }
  }

  /** The distance grows with `run`, so that a search for one offset or timestamp downloads little. */
  #readAhead(current: RemoteSegment, next: number, run: number, following: Iterable<RemoteSegment>): void {
    // Each reader also holds the blocks of its last read.
    const share = this.#limits.size / this.#countReaders(current) - 3 * BLOCK_BYTES;
    const distance = Math.min(this.#readAheadBytes, share, (run - 1) * 2 * BLOCK_BYTES);
    let left = Math.floor(distance / BLOCK_BYTES);
    const perRequest = Math.max(1, Math.min(REQUEST_BLOCKS, Math.floor(left / 4)));
    const later = following[Symbol.iterator]();
    let [segment, index] = [current, next];
    for (let segments = 0; segments <= SEGMENTS_AHEAD; segments++) {
      for (; index < blocksOf(segment); index++, left--) {
        const count = this.#missing(segment, index, Math.min(blocksOf(segment), index + perRequest));
        if (left < Math.max(count, 1)) return;
        if (count === 0) continue;
        if (!this.#makeRoom(this.#weightOf(segment, index, count), this.#clock.elapsed() - IDLE_MS)) return;
        this.#start(segment, index, count);
      }
      const step = later.next();
      if (step.done === true) return;
      // The reader keeps its distance when it enters the next segment.
      const entry = this.#blocks.get(keyOf(step.value, 0));
      if (entry !== undefined && segment === current) entry.run = Math.max(entry.run, run + 1);
      [segment, index] = [step.value, 0];
    }
  }

  #countReaders({ topicId, partition }: RemoteSegment): number {
    const now = this.#clock.elapsed();
    const reader = `${topicId}/${partition}`;
    this.#readers.delete(reader);
    this.#readers.set(reader, now);
    for (const [other, at] of this.#readers) {
      if (at > now - IDLE_MS) break;
      this.#readers.delete(other);
    }
    return this.#readers.size;
  }

  /** The number of consecutive blocks from `first` to before `end` that are not in the cache. */
  #missing(segment: RemoteSegment, first: number, end: number): number {
    let index = first;
    while (index < end && !this.#blocks.has(keyOf(segment, index))) index++;
    return index - first;
  }

  #weightOf(segment: RemoteSegment, first: number, count: number): number {
    return (count - 1) * BLOCK_BYTES + weightOf(sizeOf(segment, first + count - 1));
  }

  #start(segment: RemoteSegment, first: number, count: number): void {
    const targets = Array.from({ length: count }, (_, i) => {
      const size = sizeOf(segment, first + i);
      return (size === BLOCK_BYTES ? this.#spare.pop() : undefined) ?? Buffer.allocUnsafeSlow(size);
    });
    const download = this.#download(segment, first, targets);
    for (const [i, bytes] of targets.entries()) {
      const loaded = download.then((failures) => {
        if (failures[i] !== undefined) this.#remove(block);
        block.users--;
        return failures[i];
      });
      const key = keyOf(segment, first + i);
      const block: Block = { key, bytes, loaded, users: 1, usedAt: this.#clock.elapsed(), run: 0 };
      this.#blocks.set(key, block);
      this.#weight += weightOf(bytes.length);
    }
    this.#expireLater();
  }

  /** Evicts passed blocks, and then those that were last used before `usedBefore`. Returns whether `weight` fits. */
  #makeRoom(weight: number, usedBefore: number): boolean {
    const fits = (): boolean => this.#weight + weight <= this.#limits.size;
    for (const block of this.#passed) {
      if (fits()) return true;
      if (block.users === 0) this.#remove(block);
    }
    for (const block of this.#blocks.values()) {
      if (fits() || block.usedAt >= usedBefore) break;
      if (block.users === 0) this.#remove(block);
    }
    return fits();
  }

  #isCached(block: Block): boolean {
    return this.#blocks.get(block.key) === block;
  }

  #remove(block: Block): void {
    if (!this.#isCached(block)) return;
    this.#blocks.delete(block.key);
    this.#passed.delete(block);
    this.#weight -= weightOf(block.bytes.length);
    if (block.users === 0 && block.bytes.length === BLOCK_BYTES && this.#spare.length < REQUEST_BLOCKS)
      this.#spare.push(block.bytes);
  }

  #expireLater(): void {
    const { retentionMs } = this.#limits;
    if (retentionMs === Infinity) return;
    this.#expiry ??= this.#clock.after(Math.max(retentionMs, 1000), () => {
      this.#expiry = undefined;
      for (const block of this.#blocks.values())
        if (block.users === 0 && block.usedAt <= this.#clock.elapsed() - retentionMs) this.#remove(block);
      this.#spare.length = 0;
      if (this.#blocks.size > 0) this.#expireLater();
    });
  }
}
