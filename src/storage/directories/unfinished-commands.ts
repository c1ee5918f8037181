import { join } from 'node:path';
import { isFileError, type FileSystem } from '../../base/index.ts';
import { LogDirectoryError } from './log-directory-error.ts';

/** `ottla clone` keeps a file with this name in each folder until that is complete. */
export const UNFINISHED_CLONE = 'ottla-clone.unfinished';

/** `ottla log repair` keeps its findings in this file. A partly repaired log can look intact, and give wrong results for transactions. */
export const UNFINISHED_REPAIR = 'ottla-repair.unfinished';

/** `ottla restore` keeps this file until the folder is complete. A partly written folder could start as an empty cluster. */
export const UNFINISHED_RESTORE = 'ottla-restore.unfinished';

/** A start keeps this file while it loads contents. */
export const UNFINISHED_CONTENTS = 'ottla-contents.unfinished';

/** For a start that cannot complete the load. */
export const unfinishedContentsWarning = (path: string): string =>
  `an earlier start ended while it loaded its contents, so a part of them may be missing: start with the same contents to load the rest, or delete ${path}`;

/** A clone or restore takes a folder with only these for empty. The root of a new volume has the first, and a start writes the second. */
export const EMPTY_FOLDER_NAMES: ReadonlySet<string> = new Set(['lost+found', '.gitignore']);

const PROBLEMS = {
  [UNFINISHED_RESTORE]: 'is an incomplete restore: empty it, and run `ottla restore` again',
  [UNFINISHED_CLONE]: 'is an incomplete clone: run the same `ottla clone --execute` until it succeeds',
  [UNFINISHED_REPAIR]: 'has an unfinished repair: run `ottla log repair` again',
};

/** Throws LogDirectoryError if a command has not completed its work on the folder. */
export function refuseUnfinished(fs: FileSystem, folder: string): void {
  for (const [name, problem] of Object.entries(PROBLEMS))
    if (exists(fs, join(folder, name))) throw new LogDirectoryError(folder, `${folder} ${problem}`);
}

function exists(fs: FileSystem, path: string): boolean {
  try {
    return fs.info(path) !== undefined;
  } catch (error) {
    // Opening the folder reports why it cannot be read.
    if (isFileError(error)) return false;
    throw error;
  }
}
