import { mkdirSync } from 'node:fs';
import { DIRECTORY_MODE } from './disk-directories.ts';
import { diskFileSystem } from './disk-file-system.ts';

/** Writes files that only their owner can read, and creates the folder if it is missing. Throws FileError. */
export function writePrivateFiles(folder: string, files: Readonly<Record<string, string>>): void {
  diskFileSystem.makeDirectory(folder);
  for (const [name, text] of Object.entries(files)) diskFileSystem.replaceFile(`${folder}/${name}`, text);
}

/** Replaces a folder by an empty one that only this user can enter. Throws if another user has taken its name. */
export function renewPrivateFolder(folder: string): void {
  diskFileSystem.removeTree(folder);
  mkdirSync(folder, { mode: DIRECTORY_MODE });
}
