/** Deletes data folders, but only those that Ottla has created and that have nothing else. */
import { join } from 'node:path';
import { diskFileSystem as fs, folderId, GIT_IGNORE, isFileError, isLink, readFileIfThere } from '../base/index.ts';
import { isPartitionFile, ownNamesIn } from '../storage/index.ts';
import { allProjects } from './finding.ts';
import type { Project } from './project.ts';
import { ownFoldersOf } from './registration.ts';

type Say = (line: string) => void;

const LOCK = '.lock';
const MACOS_FINDER_FILE = '.DS_Store';

const isCreated = (folder: string): boolean =>
  fs.info(folder)?.isDirectory === true &&
  readFileIfThere(fs, join(folder, GIT_IGNORE.name))?.toString() === GIT_IGNORE.text;

const refuse = (reason: string): never => {
  throw new Error(`nothing was deleted, because ${reason}`);
};

const refuseFile = (path: string): never => refuse(`${path} is no file of a broker; move it away`);

function refuseUsed(folder: string): void {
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
function wipeFolders(folders: readonly string[], say: Say): void {
  const existing = folders.filter((folder) => fs.info(folder) !== undefined);
  existing.forEach(check);
  say(
    existing.length === 0
      ? 'There is no data to delete.'
      : `Deleting all topics, records, schemas, groups and users in ${existing.join(', ')}`,
  );
  // Renamed first, so that no start finds half of the data after a kill. The next wipe removes what is left.
  for (const folder of folders) removeWiped(folder);
  for (const folder of existing) if (fs.info(folder) !== undefined) fs.rename(folder, wipedPath(folder));
  for (const folder of folders) removeWiped(folder);
}

const wipedPath = (folder: string): string => `${folder}.ottla-wiped`;

/** The file that shows the folder to be Ottla's goes last. */
function removeWiped(folder: string): void {
  const path = wipedPath(folder);
  if (!isLink(path) && fs.info(path) === undefined) return;
  const names = !isLink(path) && fs.info(path)?.isDirectory === true ? fs.list(path) : undefined;
  if (names === undefined || (names.length > 0 && !isCreated(path))) refuseFile(path);
  for (const name of names ?? []) if (name !== GIT_IGNORE.name) fs.removeTree(join(path, name));
  fs.removeTree(path);
}

/**
 * Deletes the data of the project's last start. Rejects with a message for the user.
 * @param folder the default data folder, which stays if no start is known
 */
export async function wipeData(project: Project | undefined, folder: string, say: Say): Promise<void> {
  const record = project?.read();
  if (project === undefined || record === undefined) {
    // It may be a clone or a backup, on which no broker of this project has run.
    const nodes = [folder, join(folder, 'controller')].filter((each) => fs.info(join(each, 'meta.properties')));
    nodes.forEach(refuseUsed);
    if (nodes.length > 0)
      throw new Error(
        `nothing was deleted, because no start of this project on ${folder} is known; delete it yourself`,
      );
    return wipeFolders([], say);
  }
  if (record.dataFolders.length === 0)
    return say(
      `The last start ${record.isReady ? 'had no data folder' : 'failed before it had a data folder'}, so nothing was deleted.`,
    );
  const folders = ownFoldersOf(record);
  const other = record.dataFolders.find((path) => !folders.includes(path));
  if (other !== undefined)
    throw new Error(
      `nothing was deleted, because ${other} is outside the project, and the last start was not detached`,
    );
  const isReplaced = (path: string): boolean => new Set([record.folderIds?.[path], folderId(path), undefined]).size > 2;
  const replaced = folders.find(isReplaced);
  if (replaced !== undefined)
    throw new Error(`nothing was deleted, because ${replaced} is another folder than the one that the last start used`);
  const ids = new Set(folders.map((path) => folderId(path) ?? path));
  const user = allProjects(process.env)
    .filter(({ state }) => state !== project.state)
    .map((each) => each.read())
    .find(
      (each) =>
        each?.dataFolders.some((path) => fs.info(path) && ids.has(each.folderIds?.[path] ?? path)) &&
        folderId(each.folder),
    );
  if (user !== undefined) refuse(`the last start of the project in ${user.folder} has used the same data`);
  // A start waits for this lock.
  if ((await project.claim((before) => before?.startedMs === record.startedMs)) !== true)
    throw new Error('nothing was deleted, because the broker has been started again');
  wipeFolders(folders, say);
  const inputs = record.service?.inputs ?? {};
  if ('--with-services' in inputs)
    say('The other services keep their data; `docker compose down --volumes` deletes it.');
  if ('--remote-storage' in inputs) say('The remote storage keeps its files.');
}
