import { join } from 'node:path';
import { isFileError, type FileSystem } from '../../base/index.ts';

const TEXT = '# The data of Ottla.\n*\n';

/** Makes git ignore a new data folder. A start or a copy does not fail for that. */
export function keepOutOfGit(fs: FileSystem, folder: string): void {
  try {
    fs.replaceFile(join(folder, '.gitignore'), TEXT);
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}

/** Whether Ottla has created this folder. Throws FileError. */
export function isOwnFolder(fs: FileSystem, folder: string): boolean {
  const path = join(folder, '.gitignore');
  return fs.info(path) !== undefined && fs.readFile(path).toString('utf8') === TEXT;
}
