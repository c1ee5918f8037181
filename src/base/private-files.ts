import { chmodSync, mkdirSync, statSync } from 'node:fs';
import { diskFileSystem } from './disk-file-system.ts';

/** Writes files that only their owner can read, and creates the folder if it is missing. Throws FileError. */
export function writePrivateFiles(folder: string, files: Readonly<Record<string, string>>): void {
  const before = process.umask(0o077);
  try {
    diskFileSystem.makeDirectory(folder);
    for (const [name, text] of Object.entries(files)) diskFileSystem.replaceFile(`${folder}/${name}`, text);
  } finally {
    process.umask(before);
  }
}

/** Replaces a folder by an empty one that only this user can enter. Throws if another user has taken its name. */
export function renewPrivateFolder(folder: string): void {
  diskFileSystem.removeTree(folder);
  mkdirSync(folder, { mode: 0o700 });
}

/** From now on, only this user can read the files that this process and its children create. */
export const keepNewFilesPrivate = (): void => void process.umask(0o077);

/** Closes a folder to other users. One that belongs to another user, such as the root of a volume, stays as it is. */
export function makePrivate(folder: string): void {
  if (statSync(folder).uid === process.getuid?.()) chmodSync(folder, 0o700);
}
