import {
  isFileError,
  makeDurableDirectory,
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
    if (fs.info(path) === undefined) makeDurableDirectory(fs, path);
    lock = fs.lock(path);
    if (lock.warning !== undefined) logger.warn(lock.warning);
    return { meta: checkMetaProperties(fs, random, path, expected), release: lock.release.bind(lock) };
  } catch (error) {
    lock?.release();
    throw asLogDirectoryError(path, error);
  }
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
