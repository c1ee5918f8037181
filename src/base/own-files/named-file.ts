/** Files whose exact path the user has given as the output of a command. The functions throw FileError and ForeignFileError. */
import { diskFileSystem } from '../disk-file-system.ts';
import { appendTo } from '../log-file.ts';
import { isLink } from '../repository.ts';
import { ForeignFileError, makeFolderOf, replace, type WriteOptions } from './replacing.ts';

export function writeNamedFile(path: string, text: string, options?: WriteOptions): void {
  makeFolderOf(path, options);
  replace(path, text, options);
}

/** Called before the work begins, so that a wrong path fails early, and so that a killed run does not leave the report of an earlier one. */
export function clearNamedFile(path: string): void {
  writeNamedFile(path, '');
  diskFileSystem.remove(path);
}

/** For a file that is opened instead of replaced. Opening follows a link, which a repository could aim at a file of the user. */
export function prepareNamedFile(path: string): void {
  makeFolderOf(path);
  if (isLink(path) && !path.startsWith('/dev/'))
    throw new ForeignFileError(`${path} is a symbolic link: name the real path instead`);
}

export function appendToNamedFile(path: string): (text: string) => void {
  prepareNamedFile(path);
  if (diskFileSystem.info(path) === undefined) replace(path, '');
  return appendTo(path);
}
