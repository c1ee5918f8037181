import { accessSync, closeSync, constants, existsSync, openSync, truncateSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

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

let systemLocks: FileLocks | null | undefined;

/** The file locks that this process can use; null where there are none. */
export function systemFileLocks(): FileLocks | null {
  if (systemLocks === undefined) systemLocks = nativeFileLocks() ?? sqliteFileLocks() ?? null;
  return systemLocks;
}

const HELD_CODES: ReadonlySet<string | undefined> = new Set(['EAGAIN', 'EACCES', 'EBUSY']);

/** The part of fs-native-extensions that is used here. */
interface NativeLocks {
  /** Throws when another process holds a lock. Length 0 locks the whole file, however long it becomes. */
  tryLock(fd: number, offset: number, length: number, isExclusive: boolean): void;
}

/**
 * Locks of the optional package fs-native-extensions. Undefined where it is not installed or has no build for this machine.
 */
export function nativeFileLocks(): FileLocks | undefined {
  // The module needs functions of libuv. Without them, Deno ends the process at its first call.
  if ('deno' in process.versions) return undefined;
  const require = createRequire(import.meta.url);
  let native: NativeLocks;
  try {
    // Loads the build directly: the package's entry file searches for it, which takes a fifth of a broker's start time.
    const folder = dirname(require.resolve('fs-native-extensions'));
    const build = `${process.platform}-${process.arch}`;
    native = require(join(folder, 'prebuilds', build, 'fs-native-extensions.node')) as NativeLocks;
  } catch {
    return undefined;
  }
  return {
    tryLock(path) {
      const fd = openOrCreate(path);
      try {
        native.tryLock(fd, 0, 0, true);
        return { fd, release: () => closeSync(fd) };
      } catch (error) {
        closeSync(fd);
        if (HELD_CODES.has((error as NodeJS.ErrnoException).code)) return 'held';
        throw error;
      }
    },
  };
}

/** The part of `node:sqlite` (Node 22.13 and newer) that is used here. */
interface Sqlite {
  readonly DatabaseSync: new (path: string) => { exec(sql: string): void; close(): void };
}

/** Primary result codes of SQLite: the lowest byte of a result code. */
const SQLITE = { busy: 5, ioError: 10, notADatabase: 26 } as const;

/**
 * Locks of SQLite: an exclusive transaction locks some bytes of the file, which conflicts with any lock on the whole file.
 * Undefined where Node has no SQLite.
 */
export function sqliteFileLocks(): FileLocks | undefined {
  const sqlite = loadSqlite();
  if (sqlite === undefined) return undefined;
  return {
    tryLock(path) {
      // SQLite would create a file that all can read, and does not report why one cannot be written.
      if (existsSync(path)) accessSync(path, constants.W_OK);
      else closeSync(openOrCreate(path));
      let outcome = lockBySqlite(sqlite, path);
      if (outcome === 'not a database') {
        // No process has locked the file, so closing a descriptor of it releases no lock.
        truncateSync(path);
        outcome = lockBySqlite(sqlite, path);
      }
      return typeof outcome === 'string' ? 'held' : outcome;
    },
  };
}

function lockBySqlite({ DatabaseSync }: Sqlite, path: string): LockedFile | 'held' | 'not a database' {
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

/** Loads SQLite without Node's warning that it is experimental: only its locks are used here. */
function loadSqlite(): Sqlite | undefined {
  const emitWarning: unknown = Reflect.get(process, 'emitWarning');
  process.emitWarning = () => {};
  try {
    return createRequire(import.meta.url)('node:sqlite') as Sqlite;
  } catch {
    return undefined;
  } finally {
    Reflect.set(process, 'emitWarning', emitWarning);
  }
}

function openOrCreate(path: string): number {
  return openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
}
