import { accessSync, closeSync, constants, existsSync, openSync, truncateSync } from 'node:fs';

/** A file that this process has locked as a whole. */
export interface LockedFile {
  /**
   * Open for reading and writing. The file must not be opened again while it is locked, because a POSIX lock ends when the
   * process closes any descriptor of the file.
   */
  readonly fd: number;
  /** Unlocks and closes the file. */
  release(): void;
}

/** An exclusive lock of the operating system on a whole file, which Java's `FileChannel.tryLock` respects and vice versa. */
export interface FileLocks {
  /**
   * Locks the file, and creates it if it is missing.
   * @throws the system's error if the file cannot be opened or its file system has no locks
   */
  tryLock(path: string): LockedFile | 'held';
}

/** Primary result codes of SQLite: the lowest byte of a result code. */
const SQLITE = { busy: 5, ioError: 10, notADatabase: 26 } as const;

/** Locks of SQLite: an exclusive transaction locks some bytes of the file, which conflicts with any lock on the whole file. */
export const systemFileLocks: FileLocks = {
  tryLock(path) {
    // SQLite would create a file that all can read, and does not report why one cannot be written.
    if (existsSync(path)) accessSync(path, constants.W_OK);
    else closeSync(openOrCreate(path));
    let outcome = lockBySqlite(path);
    if (outcome === 'not a database') {
      // No process has locked the file, so closing a descriptor of it releases no lock.
      truncateSync(path);
      outcome = lockBySqlite(path);
    }
    return typeof outcome === 'string' ? 'held' : outcome;
  },
};

function lockBySqlite(path: string): LockedFile | 'held' | 'not a database' {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  const database = new DatabaseSync(path);
  try {
    // A journal in memory creates no file beside the lock.
    database.exec('PRAGMA journal_mode=MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    database.close();
    const { errcode = 0 } = error as { readonly errcode?: number };
    const code = errcode & 0xff;
    if (code === SQLITE.busy) return 'held';
    if (code === SQLITE.notADatabase) return 'not a database';
    throw code === SQLITE.ioError ? Object.assign(new Error('no lock', { cause: error }), { code: 'ENOLCK' }) : error;
  }
  const fd = openOrCreate(path);
  return {
    fd,
    release() {
      database.close();
      closeSync(fd);
    },
  };
}

function openOrCreate(path: string): number {
  return openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
}
