import {
  existsSync,
  fstatSync,
  ftruncateSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { systemFileLocks, type FileLocks, type LockedFile } from './file-locks.ts';
import { FileError, isFileError, type DirectoryLock } from './file-system.ts';
import { processStatus } from './process-status.ts';

/** Error codes of file systems without locks. */
const WITHOUT_LOCKS: ReadonlySet<string | undefined> = new Set(['ENOLCK', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EINVAL']);

/** Maximum number of attempts to lock the file, because another process may replace it at the same time. */
const MAX_TRIES = 5;

/**
 * Locks the file `.lock` in a directory, as Apache Kafka does (LogManager.lockLogDirs), so that brokers in different containers
 * exclude each other too. The file also contains the process id, for a broker that has no file locks.
 * @throws FileError with code ELOCKED if another process uses the directory
 */
export function lockDirectory(directory: string, locks: FileLocks = systemFileLocks): DirectoryLock {
  try {
    return lockFile(directory, locks) ?? lockById(directory);
  } catch (cause) {
    if (isFileError(cause)) throw cause;
    throw new FileError((cause as NodeJS.ErrnoException).code ?? 'EUNKNOWN', 'lock', directory, cause);
  }
}

/** Returns undefined where the file system has no locks. */
function lockFile(directory: string, locks: FileLocks): DirectoryLock | undefined {
  const path = join(directory, '.lock');
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    let file: LockedFile | 'held';
    try {
      file = locks.tryLock(path);
    } catch (error) {
      if (WITHOUT_LOCKS.has((error as NodeJS.ErrnoException).code)) return undefined;
      throw error;
    }
    if (file === 'held') break;
    if (isFileAt(path, file.fd)) return claimed(file);
    file.release();
  }
  throw new FileError('ELOCKED', 'lock', directory);
}

/** Apache Kafka removes the file when it stops, and a lock on a removed file has no effect. */
function isFileAt(path: string, fd: number): boolean {
  const named = statSync(path, { bigint: true, throwIfNoEntry: false });
  const locked = fstatSync(fd, { bigint: true });
  return named?.ino === locked.ino && named.dev === locked.dev;
}

function claimed(file: LockedFile): DirectoryLock {
  ftruncateSync(file.fd);
  try {
    writeSync(file.fd, `${ownId()}\n`, 0);
  } catch {
    // The lock holds without the id, and the commands that free a full disk need it.
  }
  let isHeld = true;
  return {
    warning: undefined,
    release() {
      if (!isHeld) return;
      isHeld = false;
      // The file is not removed, because another process may have opened it already, and would then lock a file without a name.
      ftruncateSync(file.fd);
      file.release();
    },
  };
}

/**
 * Directories that this process has locked by its id. The lock file does not show this, because an earlier process with the same
 * id may have left it.
 */
const lockedById = new Set<string>();

function lockById(directory: string): DirectoryLock {
  const path = join(directory, '.lock');
  const key = realpathSync(directory);
  const left = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  if (lockedById.has(key) || isProcessRunning(left)) throw new FileError('ELOCKED', 'lock', directory);
  writeFileSync(path, `${ownId()}\n`);
  lockedById.add(key);
  return {
    warning:
      `${directory} is locked by process id only, which does not keep out Apache Kafka, or a broker that has file locks or another container: ` +
      'use a file system with locks',
    release() {
      if (lockedById.delete(key)) rmSync(path, { force: true });
    },
  };
}

/** The id of this process, and its start time where the system knows it, since ids are reused. */
const ownId = (): string => `${process.pid} ${processStatus(process.pid)?.started ?? ''}`;

/** Whether the process named in the file is running. If its id is that of this process, it was an earlier one. */
function isProcessRunning(content: string): boolean {
  const [id, started] = content.split(' ');
  const pid = Number(id);
  if (!Number.isInteger(pid) || pid <= 0 || pid === process.pid || !exists(pid)) return false;
  const status = processStatus(pid);
  if (status?.isDead === true) return false;
  return started === undefined || started === '' || status?.started === started;
}

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code === 'EPERM';
  }
}
