import { join } from 'node:path';
import {
  isFileError,
  makeDataFolder,
  type DirectoryLock,
  type FileSystem,
  type Logger,
  type Random,
} from '../../base/index.ts';
import { LogDirectoryError } from './log-directory-error.ts';
import { checkMetaProperties, type ExpectedMeta, type MetaProperties } from './meta-properties.ts';

/** A log directory that is locked by this broker until `release`. */
export interface DirectoryClaim {
  readonly meta: MetaProperties;
  release(): void;
}

/**
 * Locks a log directory and checks or writes its meta.properties. Creates the directory if it is missing.
 * @throws LogDirectoryError if it belongs to another broker, is in use or cannot be read
 */
export function claimDirectory(
  { fs, random, logger }: { readonly fs: FileSystem; readonly random: Random; readonly logger: Logger },
  path: string,
  expected: ExpectedMeta,
): DirectoryClaim {
  let lock: DirectoryLock | undefined;
  try {
    makeDataFolder(fs, path);
    refuseForeignLock(fs, path);
    lock = fs.lock(path);
    if (lock.warning !== undefined) logger.warn(lock.warning);
    return { meta: checkMetaProperties(fs, random, path, expected), release: lock.release.bind(lock) };
  } catch (error) {
    lock?.release();
    throw asLogDirectoryError(path, error);
  }
}

/** A broker overwrites `.lock` with its process id. Apache Kafka leaves the file empty, and a power loss can leave zeros. */
function refuseForeignLock(fs: FileSystem, directory: string): void {
  const path = join(directory, '.lock');
  if (fs.info(join(directory, 'meta.properties')) !== undefined || !fs.info(path)?.size) return;
  if (/^(\d+ \d*( locked)?\n|\0*)$/.test(fs.readFile(path).toString('latin1'))) return;
  throw new LogDirectoryError(directory, `${path} belongs to another program: choose another folder with --data-dir`);
}

/** Converts file system errors to a LogDirectoryError; returns other errors unchanged. */
export function asLogDirectoryError(path: string, error: unknown): unknown {
  if (!isFileError(error)) return error;
  const message =
    error.code === 'ELOCKED'
      ? `${path} is in use by another broker: stop that one, or use another directory`
      : `${path} cannot be used as a log directory: ${error.message}`;
  return new LogDirectoryError(path, message, error);
}
