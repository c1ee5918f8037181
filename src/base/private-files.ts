import { mkdirSync, writeFileSync } from 'node:fs';
import { DIRECTORY_MODE, FILE_MODE } from './disk-directories.ts';
import { attempt, diskFileSystem } from './disk-file-system.ts';

/** Writes files that only their owner can read, and creates the folder if it is missing. Throws FileError. */
export function writePrivateFiles(folder: string, files: Readonly<Record<string, string | Buffer>>): void {
  diskFileSystem.makeDirectory(folder);
  for (const [name, text] of Object.entries(files)) diskFileSystem.replaceFile(`${folder}/${name}`, text);
}

/** Replaces a private file in one step, which a power loss can undo or cut. Throws FileError. */
export function replaceWithoutSync(path: string, text: string): void {
  attempt('write', path, () => writeFileSync(`${path}.tmp`, text, { mode: FILE_MODE }));
  diskFileSystem.rename(`${path}.tmp`, path);
}

/** Replaces a folder by an empty one that only this user can enter. Throws if another user has taken its name. */
export function renewPrivateFolder(folder: string): void {
  diskFileSystem.removeTree(folder);
  mkdirSync(folder, { mode: DIRECTORY_MODE });
}
