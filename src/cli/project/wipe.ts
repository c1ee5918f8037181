/** Deletes data folders, but only those that Ottla has created and that have nothing else. */
import { join } from 'node:path';
import { diskFileSystem as fs, GIT_IGNORE, isFileError, readFileIfThere } from '../../base/index.ts';
import { isPartitionFile, ownNamesIn } from '../../storage/index.ts';
import { say } from './action.ts';

const LOCK = '.lock';
const MACOS_FINDER_FILE = '.DS_Store';

const isCreated = (folder: string): boolean =>
  fs.info(folder)?.isDirectory === true &&
  readFileIfThere(fs, join(folder, GIT_IGNORE.name))?.toString() === GIT_IGNORE.text;

const refuse = (reason: string): never => {
  throw new Error(`nothing was deleted, because ${reason}`);
};

const refuseFile = (path: string): never => refuse(`${path} is no file of a broker; move it away`);

export function refuseUsed(folder: string): void {
  try {
    if (fs.info(join(folder, LOCK)) !== undefined) fs.lock(folder).release();
  } catch (error) {
    if (!isFileError(error) || error.code !== 'ELOCKED') throw error;
    refuse(`${folder} is in use by another broker`);
  }
}

/** Throws if the folder, or that of a node in it, is in use or has a file of the user. */
function check(folder: string): void {
  const paths = fs.info(folder)?.isDirectory === true ? fs.list(folder).map((name) => join(folder, name)) : [];
  // First, because the other refusals advise changing the folder.
  [folder, ...paths.filter((path) => fs.info(path)?.isDirectory)].forEach(refuseUsed);
  if (!isCreated(folder)) refuse(`Ottla has not created ${folder}; delete the broker's files in it yourself`);
  const own = new Set([...ownNamesIn(fs, folder), GIT_IGNORE.name, LOCK, MACOS_FINDER_FILE]);
  for (const name of fs.list(folder)) {
    const path = join(folder, name);
    const names = fs.info(path)?.isDirectory === true ? fs.list(path) : undefined;
    if (own.has(name)) {
      const other = names?.find((each) => !isPartitionFile(each) && each !== MACOS_FINDER_FILE);
      if (other !== undefined) refuseFile(join(path, other));
    } else if (isCreated(path)) check(path);
    // A kill can leave the folder of a partition without files.
    else if (names?.length !== 0) refuseFile(path);
  }
}

/** Checks all folders before it deletes the first. */
export function wipeFolders(folders: readonly string[]): void {
  const existing = folders.filter((folder) => fs.info(folder) !== undefined);
  existing.forEach(check);
  say(
    existing.length === 0
      ? 'There is no data to delete.'
      : `Deleting all topics, records, schemas, groups and users in ${existing.join(', ')}`,
  );
  // Renamed first, so that no start finds half of the data after a kill. The next wipe removes what is left.
  const doomed = (folder: string): string => `${folder}.ottla-wiped`;
  for (const folder of folders) fs.removeTree(doomed(folder));
  for (const folder of existing) if (fs.info(folder) !== undefined) fs.rename(folder, doomed(folder));
  for (const folder of folders) fs.removeTree(doomed(folder));
}
