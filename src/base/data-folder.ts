import { dirname } from 'node:path';
import { makeDurableDirectory } from './durable-directory.ts';
import type { FileSystem } from './file-system.ts';

/** Every data folder that Ottla creates has this file. It also tells such a folder from one that the user has made. */
export const GIT_IGNORE = { name: '.gitignore', text: '# The data of Ottla.\n*\n' } as const;

/** The only way to create a folder for records or metadata: private, ignored by git, and durable. Throws FileError. */
export function makeDataFolder(fs: FileSystem, folder: string): void {
  const isNew = fs.info(folder) === undefined;
  if (fs.info(dirname(folder)) === undefined) makeDurableDirectory(fs, dirname(folder));
  fs.makeDataDirectory(folder);
  if (isNew) fs.syncDirectory(dirname(folder));
}
