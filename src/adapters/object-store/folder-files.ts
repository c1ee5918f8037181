import { isFileError, Slots, type Clock, type File, type FileInfo, type FileSystem } from '../../base/index.ts';

/** A mount that hangs must leave threads of the pool to the logs. */
const MAX_CONCURRENT_CALLS = 3;

export type OpenFile = Pick<File, 'readLater' | 'writeLater' | 'syncLater'>;

/**
 * The file operations of a folder store. None blocks the event loop, because the folder may be on a slow disk or a network mount.
 * Each method rejects with FileError.
 */
export class FolderFiles {
  readonly #fs: FileSystem;
  readonly #slots = new Slots(MAX_CONCURRENT_CALLS);
  readonly #clock: Clock;
  /** The calls in the thread pool, oldest first. */
  readonly #calls = new Set<{ readonly startedAt: number }>();

  constructor(fs: FileSystem, clock: Clock) {
    this.#fs = fs;
    this.#clock = clock;
  }

  /** The age of the oldest call that has not returned, ms. */
  get longestWaitMs(): number {
    const [oldest] = this.#calls;
    return oldest === undefined ? 0 : this.#clock.elapsed() - oldest.startedAt;
  }

  info(path: string): Promise<FileInfo | undefined> {
    return this.#call(() => this.#fs.infoLater(path));
  }

  /** Empty if `path` is no directory. */
  async names(path: string): Promise<string[]> {
    return (await this.info(path))?.isDirectory === true ? this.#call(() => this.#fs.listLater(path)) : [];
  }

  makeDirectory(path: string): Promise<void> {
    return this.#call(() => this.#fs.makeDirectoryLater(path));
  }

  syncDirectory(path: string): Promise<void> {
    return this.#call(() => this.#fs.syncDirectoryLater(path, { opensLater: true }));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call(() => this.#fs.renameLater(from, to));
  }

  remove(path: string): Promise<void> {
    return this.#call(() => this.#fs.removeFileLater(path));
  }

  /** Resolves to undefined if there is no file at `path`. */
  async reading<T>(path: string, use: (file: OpenFile, size: number) => Promise<T>): Promise<T | undefined> {
    const info = await this.info(path);
    if (info === undefined || info.isDirectory) return undefined;
    let file: File;
    try {
      file = await this.#call(() => this.#fs.openLater(path, { isReadOnly: true }));
    } catch (error) {
      if (isFileError(error) && error.code === 'ENOENT') return undefined;
      throw error;
    }
    return this.#using(file, (open) => use(open, info.size));
  }

  async creating(path: string, use: (file: OpenFile) => Promise<void>): Promise<void> {
    return this.#using(await this.#call(() => this.#fs.openLater(path, { create: true })), use);
  }

  async #using<T>(file: File, use: (file: OpenFile) => Promise<T>): Promise<T> {
    try {
      return await use({
        readLater: (target, position) => this.#call(() => file.readLater(target, position)),
        writeLater: (source, position) => this.#call(() => file.writeLater(source, position)),
        syncLater: () => this.#call(() => file.syncLater()),
      });
    } finally {
      await this.#call(() => file.closeLater());
    }
  }

  #call<T>(action: () => Promise<T>): Promise<T> {
    return this.#slots.run(() => {
      const call = { startedAt: this.#clock.elapsed() };
      this.#calls.add(call);
      return action().finally(() => this.#calls.delete(call));
    });
  }
}
