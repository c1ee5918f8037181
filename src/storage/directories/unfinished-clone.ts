import { join } from 'node:path';
import { isFileError, type FileSystem } from '../../base/index.ts';
import { LogDirectoryError } from './log-directory-error.ts';

/** `ottla clone` keeps a file with this name in each folder until that is complete. */
export const UNFINISHED_CLONE = 'ottla-clone.unfinished';

/** Throws LogDirectoryError if `ottla clone` has not completed the folder. */
export function refuseUnfinishedClone(fs: FileSystem, folder: string): void {
  try {
    if (fs.info(join(folder, UNFINISHED_CLONE)) === undefined) return;
  } catch (error) {
    // Whoever opens the folder reports why it cannot be read.
    if (isFileError(error)) return;
    throw error;
  }
  throw new LogDirectoryError(
    folder,
    `${folder} is an incomplete clone: run the same \`ottla clone --execute\` until it succeeds`,
  );
}
