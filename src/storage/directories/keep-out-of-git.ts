import { join } from 'node:path';
import { isFileError, type FileSystem } from '../../base/index.ts';

/** Makes git ignore a new data folder. A start or a copy does not fail for that. */
export function keepOutOfGit(fs: FileSystem, folder: string): void {
  try {
    fs.replaceFile(join(folder, '.gitignore'), '# The data of Ottla.\n*\n');
  } catch (error) {
    if (!isFileError(error)) throw error;
  }
}
