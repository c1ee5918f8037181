import { chmodSync, lstatSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DIRECTORY_MODE, FILE_MODE, makeDirectories } from '../disk-directories.ts';
import { attempt } from '../disk-file-system.ts';
import { systemRandom } from '../random.ts';
import { Repository } from '../repository.ts';

/** A write would have changed a file that is not Ottla's. */
export class ForeignFileError extends Error {
  override readonly name = 'ForeignFileError';
}

export interface WriteOptions {
  /** Otherwise every user can read the file, such as the one who runs a CI around a container. */
  readonly isPrivate?: boolean;
  /** False saves the time of a sync, and a power loss can then undo or cut the write. */
  readonly syncs?: boolean;
}

/** Creates the folder of a file. Throws ForeignFileError if a link in a repository leads out of it, or FileError. */
export function makeFolderOf(path: string, { isPrivate = false }: WriteOptions = {}): void {
  const repository = Repository.around(dirname(path));
  if (repository?.contains(path) === false && !/(^|[/\\])\.git[/\\]/.test(resolve(path)))
    throw new ForeignFileError(`a symbolic link leads from ${path} out of the repository: name the real path instead`);
  attempt('write', path, () => makeDirectories(dirname(path), isPrivate ? DIRECTORY_MODE : 0o777));
}

/** Replaces a file in one step. The temporary file is new, so it cannot be a link or a file of the user. Throws FileError. */
export function replace(path: string, content: string | Buffer, options: WriteOptions = {}): void {
  const { isPrivate = false, syncs = false } = options;
  const temporary = join(dirname(path), `.ottla-${systemRandom.bytes(8).toString('hex')}.tmp`);
  attempt('write', path, () => {
    try {
      writeFileSync(temporary, content, { flag: 'wx', flush: syncs, mode: isPrivate ? FILE_MODE : 0o666 });
      // A file with passwords may have been closed to others.
      const before = isPrivate ? undefined : lstatSync(path, { throwIfNoEntry: false });
      if (before?.isFile() === true) chmodSync(temporary, before.mode & 0o777);
      renameSync(temporary, path);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
  });
}
