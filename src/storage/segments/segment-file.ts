import { replacingFile, type DiskSteps, type File, type FileSystem } from '../../base/index.ts';
import type { CachedPieces, PageCache } from './page-cache.ts';
import { isZeroFrom } from './zeros.ts';

/** An open file and its operations in progress. */
interface Handle {
  readonly file: File;
  /** Number of asynchronous operations in progress. A file to be closed is closed after the last one. */
  inUse: number;
  isCloseDue: boolean;
}

/** The log file of a segment, opened on first use and closed after all operations have completed. */
export class SegmentFile {
  readonly #openFile: () => File;
  readonly #cache: PageCache;
  readonly #warm: CachedPieces;
  #handle: Handle | undefined;
  #lastWrite: Promise<unknown> | undefined;

  constructor(openFile: () => File, cache: PageCache) {
    this.#openFile = openFile;
    this.#cache = cache;
    this.#warm = cache.pieces();
  }

  open(): File {
    return this.#open().file;
  }

  #open(): Handle {
    return (this.#handle ??= { file: this.#openFile(), inUse: 0, isCloseDue: false });
  }

  write(buffers: readonly Buffer[], position: number, bytes: number): void {
    this.open().write(buffers, position);
    this.#warm.written(position, bytes);
  }

  /** Like `write`, without blocking the event loop. */
  async writeLater(bytes: Buffer, position: number): Promise<void> {
    await (this.#lastWrite = this.#using(({ file }) => file.writeLater(bytes, position)));
    this.#warm.written(position, bytes.length);
  }

  /** Truncates zeros after `end`, the end of the batches. */
  trim(end: number): void {
    const file = this.open();
    if (file.size() > end) file.truncate(end);
  }

  /** Whether the file has only zeros after `end`. */
  endsInZeros(end: number): boolean {
    return isZeroFrom(this.open(), end);
  }

  /**
   * Truncates and syncs the file, because after a crash the removed bytes could reappear behind new batches. If a write is in
   * progress, perhaps of a log that was closed, the file is replaced by a copy, so that the write cannot affect this log.
   */
  *truncating(size: number, fs: FileSystem, path: string): DiskSteps {
    const lastWrite = this.#lastWrite;
    // Waiting costs less than the copy.
    if (this.open().isBeingWritten()) yield { sync: () => {}, syncLater: async () => void (await lastWrite) };
    const file = this.open();
    if (!file.isBeingWritten()) {
      if (size === file.size()) return;
      file.truncate(size);
      yield this;
      return;
    }
    const start = Buffer.allocUnsafe(size);
    file.read(start, 0);
    yield* replacingFile(fs, path, start);
    this.close();
  }

  read(target: Buffer, position: number): number {
    const bytes = this.open().read(target, position);
    this.#warm.read(position, bytes);
    return bytes;
  }

  /** Like `read`, without blocking the event loop. */
  async readLater(target: Buffer, position: number): Promise<number> {
    const bytes = await this.#using(({ file }) => this.#cache.readWithinLimit(() => file.readLater(target, position)));
    this.#warm.read(position, bytes);
    return bytes;
  }

  /** Whether the range is probably in the page cache. */
  isWarm(position: number, bytes: number): boolean {
    return this.#warm.has(position, bytes);
  }

  sync(): void {
    this.open().sync();
  }

  syncLater(): Promise<void> {
    return this.#using(({ file }) => file.syncLater());
  }

  /** Closes the file after all operations in progress; the next use opens it again. */
  close(): void {
    this.#warm.release();
    const handle = this.#handle;
    if (handle === undefined) return;
    this.#handle = undefined;
    handle.isCloseDue = true;
    if (handle.inUse === 0) handle.file.close();
  }

  /** Like `close`, in the thread pool: ext4 lets `close` wait while it writes the file back. Undefined if there is nothing to wait for. */
  closeLater(): Promise<void> | undefined {
    const handle = this.#handle;
    if (handle === undefined || handle.inUse > 0) return void this.close();
    this.#handle = undefined;
    return handle.file.closeLater();
  }

  async #using<T>(work: (handle: Handle) => Promise<T>): Promise<T> {
    const handle = this.#open();
    handle.inUse++;
    try {
      return await work(handle);
    } finally {
      handle.inUse--;
      if (handle.isCloseDue && handle.inUse === 0) handle.file.close();
    }
  }
}
