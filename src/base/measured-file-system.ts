import type { Clock } from './clock.ts';
import type { File, FileInfo, FileSystem } from './file-system.ts';
import { Histogram } from './histogram.ts';

const BOUNDS_MS = [0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 5_000];

/** Counters and durations of file operations. */
export class FileSystemFigures {
  /** Duration of writes that block the event loop, ms. */
  readonly writes = new Histogram(BOUNDS_MS);
  /** Duration of file syncs, blocking or not, ms. */
  readonly syncs = new Histogram(BOUNDS_MS);
  writtenBytes = 0;
  readBytes = 0;
}

/** Wraps a file system and measures its operations. */
export function measuredFileSystem(fs: FileSystem, clock: Clock, figures: FileSystemFigures): FileSystem {
  return {
    isWritingBack: () => fs.isWritingBack(),
    isReadingLater: () => fs.isReadingLater?.() === true,
    isKnownSlow: () => fs.isKnownSlow?.() === true,
    open: (path, options) => new MeasuredFile(fs.open(path, options), clock, figures),
    openLater: async (path, options) => new MeasuredFile(await fs.openLater(path, options), clock, figures),
    readFile: (path) => fs.readFile(path),
    replaceFile: (path, content) => fs.replaceFile(path, content),
    list: (path) => fs.list(path),
    listLater: (path) => fs.listLater(path),
    info: (path): FileInfo | undefined => fs.info(path),
    infoLater: (path) => fs.infoLater(path),
    setModified: (path, modifiedMs) => fs.setModified(path, modifiedMs),
    makeDirectory: (path) => fs.makeDirectory(path),
    makeDataDirectory: (path) => fs.makeDataDirectory(path),
    makeDirectoryLater: (path) => fs.makeDirectoryLater(path),
    rename: (from, to) => fs.rename(from, to),
    renameLater: (from, to) => fs.renameLater(from, to),
    remove: (path) => fs.remove(path),
    removeTree: (path) => fs.removeTree(path),
    removeFileLater: (path) => fs.removeFileLater(path),
    removeLater: (path) => fs.removeLater(path),
    syncDirectory: (path) => fs.syncDirectory(path),
    syncDirectoryLater: (path, options) => fs.syncDirectoryLater(path, options),
    lock: (directory) => fs.lock(directory),
    space: (path) => fs.space(path),
  };
}

class MeasuredFile implements File {
  readonly path: string;
  readonly #file: File;
  readonly #clock: Clock;
  readonly #figures: FileSystemFigures;

  constructor(file: File, clock: Clock, figures: FileSystemFigures) {
    this.path = file.path;
    this.#file = file;
    this.#clock = clock;
    this.#figures = figures;
  }

  size(): number {
    return this.#file.size();
  }

  write(buffers: readonly Uint8Array[], position: number): void {
    const startedMs = this.#clock.elapsed();
    this.#file.write(buffers, position);
    this.#figures.writes.add(this.#clock.elapsed() - startedMs);
    for (const { length } of buffers) this.#figures.writtenBytes += length;
  }

  async writeLater(source: Uint8Array, position: number): Promise<void> {
    await this.#file.writeLater(source, position);
    this.#figures.writtenBytes += source.length;
  }

  isBeingWritten(): boolean {
    return this.#file.isBeingWritten();
  }

  read(target: Uint8Array, position: number): number {
    const bytes = this.#file.read(target, position);
    this.#figures.readBytes += bytes;
    return bytes;
  }

  async readLater(target: Uint8Array, position: number): Promise<number> {
    const bytes = await this.#file.readLater(target, position);
    this.#figures.readBytes += bytes;
    return bytes;
  }

  truncate(size: number): void {
    this.#file.truncate(size);
  }

  sync(): void {
    const startedMs = this.#clock.elapsed();
    this.#file.sync();
    this.#figures.syncs.add(this.#clock.elapsed() - startedMs);
  }

  async syncLater(): Promise<void> {
    const startedMs = this.#clock.elapsed();
    await this.#file.syncLater();
    this.#figures.syncs.add(this.#clock.elapsed() - startedMs);
  }

  close(): void {
    this.#file.close();
  }

  closeLater(): Promise<void> {
    return this.#file.closeLater();
  }
}
