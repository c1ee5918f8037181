import {
  close,
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstat,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  mkdir,
  open,
  openSync,
  read,
  readFileSync,
  readSync,
  readdir,
  readdirSync,
  rename,
  renameSync,
  rmSync,
  stat,
  statSync,
  statfsSync,
  unlink,
  utimesSync,
  write,
  writeFileSync,
  writeSync,
  writevSync,
  type BigIntStats,
  type Stats,
} from 'node:fs';
import { dirname } from 'node:path';
import { systemClock } from './clock.ts';
import { lockDirectory } from './directory-lock.ts';
import { FileError, type File, type FileInfo, type FileSystem, type OpenOptions } from './file-system.ts';
import { DIRECTORY_MODE, FILE_MODE, makeDataDirectory, makeDirectories } from './disk-directories.ts';
import { Removals } from './removals.ts';
import { Slots } from './slots.ts';
import { Writeback } from './writeback.ts';

export function attempt<T>(operation: string, path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    throw asFileError(operation, path, cause);
  }
}

/** Calls a function of Node with a callback. Its promises would open files as objects, and load further modules. */
function attemptLater<T = void>(
  operation: string,
  path: string,
  action: (callback: (cause: Error | null, value: T) => void) => void,
): Promise<T> {
  return new Promise((done, failed) =>
    action((cause, value) => (cause === null ? done(value) : failed(asFileError(operation, path, cause)))),
  );
}

const unlessCode = (code: string) => (error: FileError) => (error.code === code ? undefined : Promise.reject(error));

function asFileError(operation: string, path: string, cause: unknown): FileError {
  const code = (cause as NodeJS.ErrnoException).code ?? 'EUNKNOWN';
  return new FileError(code, operation, path, cause);
}

/** Maximum number of buffers in one writev (IOV_MAX on Linux). */
const MAX_BUFFERS = 1024;

const writeback = new Writeback(systemClock);

/** `isReadingLater` stays true for this time after a read, because the thread of the next one may wait for a processor, ms. */
const READ_INTERVAL_MS = 20;
let lastReadLaterMs = -Infinity;

/** Number of asynchronous writes in progress by file, see `DiskFile.#identity`. */
const writing = new Map<string, number>();

/** Counts the calls that may have removed the name of an open file. Without one, `close` saves an `fstat`. */
let unlinks = 0;
const countUnlink = (): void => void unlinks++;

class DiskFile implements File {
  readonly path: string;
  readonly #fd: number;
  readonly #unlinksBefore = unlinks;
  #knownIdentity: string | undefined;

  constructor(path: string, fd: number, identity?: string) {
    this.path = path;
    this.#fd = fd;
    this.#knownIdentity = identity;
  }

  size(): number {
    return attempt('stat', this.path, () => fstatSync(this.#fd).size);
  }

  write(buffers: readonly Uint8Array[], position: number): void {
    attempt('write', this.path, () => {
      let at = position;
      for (let i = 0; i < buffers.length; i += MAX_BUFFERS) at += this.#writeAll(buffers.slice(i, i + MAX_BUFFERS), at);
    });
  }

  /**
   * A write can be partial (disk nearly full, signal): continue until it is complete or the system reports an error.
   */
  #writeAll(buffers: readonly Uint8Array[], position: number): number {
    const total = buffers.reduce((sum, buffer) => sum + buffer.length, 0);
    const only = buffers[0];
    let written =
      buffers.length === 1 && only !== undefined
        ? writeSync(this.#fd, only, 0, only.length, position)
        : writevSync(this.#fd, buffers, position);
    if (written < total) {
      const rest = Buffer.concat(buffers).subarray(written);
      for (let at = 0; at < rest.length;) {
        const step = writeSync(this.#fd, rest, at, rest.length - at, position + written);
        at += step;
        written += step;
      }
    }
    return total;
  }

  async writeLater(source: Uint8Array, position: number): Promise<void> {
    const identity = this.#identity;
    writing.set(identity, (writing.get(identity) ?? 0) + 1);
    try {
      for (let at = 0; at < source.length;) {
        at += await attemptLater<number>('write', this.path, (done) =>
          write(this.#fd, source, at, source.length - at, position + at, done),
        );
      }
    } finally {
      const left = (writing.get(identity) as number) - 1;
      if (left > 0) writing.set(identity, left);
      else writing.delete(identity);
    }
  }

  isBeingWritten(): boolean {
    return writing.size > 0 && writing.has(this.#identity);
  }

  /** Does not change when the file is renamed. */
  get #identity(): string {
    return (this.#knownIdentity ??= attempt('stat', this.path, () =>
      identityOf(fstatSync(this.#fd, { bigint: true })),
    ));
  }

  read(target: Uint8Array, position: number): number {
    return attempt('read', this.path, () => {
      let filled = 0;
      while (filled < target.length) {
        const step = readSync(this.#fd, target, filled, target.length - filled, position + filled);
        if (step === 0) break;
        filled += step;
      }
      return filled;
    });
  }

  async readLater(target: Uint8Array, position: number): Promise<number> {
    let filled = 0;
    while (filled < target.length) {
      const step = await attemptLater<number>('read', this.path, (done) =>
        read(this.#fd, target, filled, target.length - filled, position + filled, done),
      );
      if (step === 0) break;
      filled += step;
    }
    lastReadLaterMs = systemClock.elapsed();
    return filled;
  }

  truncate(size: number): void {
    // After a truncation to 0, ext4 writes all dirty pages of the file back in its next `close` (auto_da_alloc).
    if (size === 0 && this.size() === 0) return;
    attempt('truncate', this.path, () => ftruncateSync(this.#fd, size));
  }

  sync(): void {
    attempt('sync', this.path, () => fdatasyncSync(this.#fd));
  }

  syncLater(): Promise<void> {
    return attemptLater('sync', this.path, (done) => fdatasync(this.#fd, done));
  }

  close(): void {
    attempt('close', this.path, () => {
      if (unlinks !== this.#unlinksBefore && fstatSync(this.#fd).nlink === 0) closeLater(this.#fd);
      else closeSync(this.#fd);
    });
  }

  closeLater(): Promise<void> {
    return attemptLater('close', this.path, (done) => close(this.#fd, done));
  }
}

/** Descriptors of files without a name that wait for their `close` in the thread pool. */
let closing = 0;
/** Keeps a burst of deletions from using up the limit of open files. */
const MAX_CLOSING = 64;
/** Leaves the other threads to writes and syncs. */
const closes = new Slots(2);

/**
 * The last `close` of a file without a name frees its blocks. That waits for the disk, even for one block: the file system reads
 * its bitmaps, and may discard the blocks.
 */
function closeLater(fd: number): void {
  if (closing >= MAX_CLOSING) return closeSync(fd);
  closing++;
  void closes.run(() => new Promise((done) => close(fd, done))).then(() => closing--);
}

/** Runs `unlink`, which removes or replaces the file at `path`. The thread pool then frees its blocks. */
function freeingLater(path: string, unlink: () => void): void {
  let fd: number | undefined;
  try {
    // Windows does not replace an open file.
    if (process.platform !== 'win32' && lstatSync(path, { throwIfNoEntry: false })?.isFile() === true)
      fd = openSync(path, constants.O_RDONLY);
  } catch {
    // `unlink` frees the blocks itself.
  }
  try {
    countUnlink();
    unlink();
  } finally {
    if (fd !== undefined) closeLater(fd);
  }
}

/** A file can be closed during the call, or opened during it and closed afterwards. */
function unlinkingLater(call: Promise<void>): Promise<void> {
  countUnlink();
  return call.finally(countUnlink);
}

const identityOf = ({ dev, ino }: BigIntStats): string => `${dev}:${ino}`;

const openLater = (path: string, flags: number): Promise<number> =>
  attemptLater<number>('open', path, (done) => open(path, flags, FILE_MODE, done));

const removals = new Removals(systemClock);

/** Directory syncs in progress; each keeps a file open. */
const directorySyncs = new Set<Promise<void>>();

/** If too many files are open, waits for other syncs and tries again. */
async function openDirectory(path: string): Promise<number> {
  for (;;) {
    try {
      return openSync(path, constants.O_RDONLY);
    } catch (cause) {
      const { code } = cause as NodeJS.ErrnoException;
      if (code !== 'EMFILE' || directorySyncs.size === 0) throw asFileError('sync', path, cause);
      await Promise.race(directorySyncs).catch(() => {});
    }
  }
}

function syncLater(fd: number, path: string): Promise<void> {
  return new Promise((done, failed) =>
    fsync(fd, (cause) => close(fd, () => (cause === null ? done() : failed(asFileError('sync', path, cause))))),
  );
}

const flagsOf = ({ create, isReadOnly }: OpenOptions = {}): number =>
  (isReadOnly === true ? constants.O_RDONLY : constants.O_RDWR) | (create === true ? constants.O_CREAT : 0);

function infoOf(stat: Stats | undefined): FileInfo | undefined {
  if (stat === undefined) return undefined;
  // Some file systems have no time of creation, and some give other inode numbers after a mount.
  const identity = String(stat.birthtimeMs || stat.ino);
  return {
    size: stat.size,
    modifiedMs: stat.mtimeMs,
    createdMs: stat.birthtimeMs,
    identity,
    device: stat.dev,
    isDirectory: stat.isDirectory(),
  };
}

export const diskFileSystem: FileSystem = {
  isWritingBack: () => writeback.isActive(),
  isReadingLater: () => systemClock.elapsed() - lastReadLaterMs < READ_INTERVAL_MS,
  open: (path, options) =>
    new DiskFile(
      path,
      attempt('open', path, () => openSync(path, flagsOf(options), FILE_MODE)),
    ),
  async openLater(path, options) {
    const fd = await openLater(path, flagsOf(options));
    if (options?.isReadOnly === true) return new DiskFile(path, fd);
    // Keeps the first `writeLater` from calling `fstat` on the event loop. If this call fails, that one is the fallback.
    const stat = await new Promise<BigIntStats | undefined>((done) =>
      fstat(fd, { bigint: true }, (_, found) => done(found)),
    );
    return new DiskFile(path, fd, stat && identityOf(stat));
  },
  readFile(path) {
    const content = attempt('read', path, () => readFileSync(path));
    return content;
  },
  replaceFile(path, content) {
    attempt('write', path, () => {
      const temporary = `${path}.tmp`;
      writeFileSync(temporary, content, { flush: true, mode: FILE_MODE });
      renameSync(temporary, path);
    });
    this.syncDirectory(dirname(path));
  },
  list: (path) => attempt('list', path, () => readdirSync(path).sort()),
  listLater: async (path) => (await attemptLater<string[]>('list', path, (done) => readdir(path, done))).sort(),
  info: (path) => infoOf(attempt('stat', path, () => statSync(path, { throwIfNoEntry: false }))),
  infoLater: async (path) =>
    infoOf(await attemptLater<Stats>('stat', path, (done) => stat(path, done)).catch(unlessCode('ENOENT'))),
  setModified: (path, modifiedMs) =>
    attempt('set time of', path, () => utimesSync(path, modifiedMs / 1000, modifiedMs / 1000)),
  makeDirectory: (path) => void attempt('make directory', path, () => makeDirectories(path)),
  makeDataDirectory: (path) => attempt('make directory', path, () => makeDataDirectory(path)),
  makeDirectoryLater: (path) =>
    attemptLater('make directory', path, (done) => mkdir(path, DIRECTORY_MODE, done)).catch(unlessCode('EEXIST')),
  rename: (from, to) => attempt('rename', from, () => freeingLater(to, () => renameSync(from, to))),
  renameLater: (from, to) => unlinkingLater(attemptLater('rename', from, (done) => rename(from, to, done))),
  remove: (path) => attempt('remove', path, () => freeingLater(path, () => rmSync(path, { force: true }))),
  removeFileLater: (path) =>
    unlinkingLater(attemptLater('remove', path, (done) => unlink(path, done))).catch(unlessCode('ENOENT')),
  removeTree(path) {
    countUnlink();
    attempt('remove', path, () => rmSync(path, { force: true, recursive: true }));
  },
  removeLater: (path) =>
    unlinkingLater(removals.remove(path)).catch((cause: Error) => Promise.reject(asFileError('remove', path, cause))),
  syncDirectory(path) {
    // Windows cannot sync a directory; its file system journals directory entries.
    if (process.platform === 'win32') return;
    attempt('sync', path, () => {
      const fd = openSync(path, constants.O_RDONLY);
      try {
        fsyncSync(fd);
      } finally {
        closeSync(fd);
      }
    });
  },
  async syncDirectoryLater(path, { opensLater = false } = {}) {
    if (process.platform === 'win32') return;
    if (opensLater) return syncLater(await openLater(path, constants.O_RDONLY), path);
    const sync = syncLater(await openDirectory(path), path);
    directorySyncs.add(sync);
    try {
      await sync;
    } finally {
      directorySyncs.delete(sync);
    }
  },
  lock: (directory) => lockDirectory(directory),
  space(path) {
    const { bavail, blocks, bsize } = attempt('stat', path, () => statfsSync(path));
    return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
  },
};
