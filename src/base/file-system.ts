/** An error of the file system with Node's code (ENOENT, ENOSPC, EIO, ...), the operation, and the path. */
export class FileError extends Error {
  override readonly name = 'FileError';
  readonly code: string;
  readonly path: string;

  constructor(code: string, operation: string, path: string, cause?: unknown) {
    super(`${operation} ${path}: ${code}`, { cause });
    this.code = code;
    this.path = path;
  }
}

export const isFileError = (value: unknown): value is FileError => value instanceof FileError;

/**
 * Whether the error of a sync means that written bytes are not on the disk. Linux reports that to one sync only, so it counts even if
 * another sync of the file succeeds.
 */
export const isLostWrite = (error: unknown): boolean =>
  isFileError(error) && ['EIO', 'ENOSPC', 'EDQUOT'].includes(error.code);

/** An open file. Positions and sizes are bytes. Every method throws (or rejects with) FileError. */
export interface File {
  readonly path: string;
  size(): number;
  /**
   * Writes the buffers in order, starting at `position`. Returns when the operating system has the data, not the disk.
   */
  write(buffers: readonly Uint8Array[], position: number): void;
  /** The same for one buffer, without blocking the event loop. The buffer must not change meanwhile. */
  writeLater(source: Uint8Array, position: number): Promise<void>;
  /** Whether a `writeLater` of this process to the file is in progress, through any `File` and under any name. */
  isBeingWritten(): boolean;
  /**
   * Reads into `target` from `position`. Returns the number of bytes, which is smaller than `target` only at the end of
   * the file.
   */
  read(target: Uint8Array, position: number): number;
  /** The same without blocking the event loop, for data that is probably not in the page cache. */
  readLater(target: Uint8Array, position: number): Promise<number>;
  truncate(size: number): void;
  /** Returns when all data written so far survives a power failure. */
  sync(): void;
  /** The same without blocking the event loop. */
  syncLater(): Promise<void>;
  close(): void;
  /** The same without blocking the event loop. */
  closeLater(): Promise<void>;
}

export interface OpenOptions {
  readonly create?: boolean;
  readonly isReadOnly?: boolean;
}

export interface FileInfo {
  readonly size: number;
  /** Modification time, ms since the epoch. */
  readonly modifiedMs: number;
  /** ms since the epoch; 0 or undefined if the file system does not tell it. */
  readonly createdMs?: number;
  /** Stays the same when the file is renamed, and differs in a copy of it. Undefined in memory. */
  readonly identity?: string;
  /** The number of the device, which may change with each mount. Undefined in memory. */
  readonly device?: number;
  readonly isDirectory: boolean;
}

/** A directory that this process has locked. */
export interface DirectoryLock {
  /** Set if another process could still open the directory in spite of the lock. */
  readonly warning?: string | undefined;
  release(): void;
}

/**
 * The only access to disks. Only their owner can read the files and directories that it creates. Paths are absolute or relative to the
 * working directory. Every method throws (or rejects with) FileError.
 * A method whose name ends in `Later` does not block the event loop.
 */
export interface FileSystem {
  /**
   * Whether the operating system is writing its page cache to disks. Meanwhile, a write to a file can
   * block; at other times, a slow write probably has another cause. Undefined if this is not known.
   */
  isWritingBack(): boolean | undefined;
  /** Whether a `readLater` has just ended. Its caller probably continues with another one. */
  isReadingLater?(): boolean;
  /** Whether a write would wait now. Only a simulated disk knows this in advance. */
  isKnownSlow?(): boolean;
  /** Opens a file for reading and writing; `isReadOnly` needs no right to write. Without `create`, a missing file is ENOENT. */
  open(path: string, options?: OpenOptions): File;
  openLater(path: string, options?: OpenOptions): Promise<File>;
  readFile(path: string): Buffer;
  /** Replaces the whole file atomically and syncs it: after a crash it has either the old or the new content. */
  replaceFile(path: string, content: Uint8Array | string): void;
  /** The sorted names of the directory entries. */
  list(path: string): string[];
  listLater(path: string): Promise<string[]>;
  /** Undefined if `path` does not exist. */
  info(path: string): FileInfo | undefined;
  infoLater(path: string): Promise<FileInfo | undefined>;
  /** Sets the modification time, ms since the epoch. */
  setModified(path: string, modifiedMs: number): void;
  /** Creates the directory and its parents if they are missing. */
  makeDirectory(path: string): void;
  /** For `makeDataFolder`. On a disk, a new directory appears together with its `.gitignore`, and one of an earlier release becomes private. */
  makeDataDirectory(path: string): void;
  /** Creates the directory if it is missing. Its parent must exist. */
  makeDirectoryLater(path: string): Promise<void>;
  rename(from: string, to: string): void;
  renameLater(from: string, to: string): Promise<void>;
  /** Removes a file if it exists. */
  remove(path: string): void;
  /** The same in the thread pool. It bypasses the queue in which `removeLater` runs one removal at a time. */
  removeFileLater(path: string): Promise<void>;
  /** Removes a directory with its content if it exists. */
  removeTree(path: string): void;
  /** Removes a file or a directory with its content if it exists, without blocking the event loop. */
  removeLater(path: string): Promise<void>;
  /** Returns when the entries of the directory (creations, renames, removals) survive a power failure. */
  syncDirectory(path: string): void;
  /**
   * The same in the thread pool, for the entries at the time of the call. It opens the directory at once, so that it may be renamed
   * meanwhile; `opensLater` leaves that to the thread pool too, for a mount that may hang.
   */
  syncDirectoryLater(path: string, options?: { readonly opensLater?: boolean }): Promise<void>;
  /** Locks a directory for this process. Throws FileError with code ELOCKED when another process has locked it. */
  lock(directory: string): DirectoryLock;
  /** Free space for this user and total size of the file system of `path`, in bytes. */
  space(path: string): { readonly freeBytes: number; readonly totalBytes: number };
}

/** Undefined if the file does not exist. Faster than `info` and `readFile` if it usually does. @throws FileError */
export function readFileIfThere(fs: FileSystem, path: string): Buffer | undefined {
  try {
    return fs.readFile(path);
  } catch (error) {
    if (isFileError(error) && error.code === 'ENOENT') return undefined;
    throw error;
  }
}
