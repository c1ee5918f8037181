/** Creates the directories of `diskFileSystem`. The functions throw Node's errors. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { GIT_IGNORE } from './data-folder.ts';

export const FILE_MODE = 0o600;
export const DIRECTORY_MODE = 0o700;

/** Node's recursive mkdir never returns if a parent refuses new directories, as /proc does. */
export function makeDirectories(path: string, mode = DIRECTORY_MODE): void {
  try {
    mkdirSync(path, mode);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'EEXIST' && statSync(path).isDirectory()) return;
    if (code !== 'ENOENT' || existsSync(dirname(path))) throw cause;
    makeDirectories(dirname(path), mode);
    makeDirectories(path, mode);
  }
}

export function makeDataDirectory(path: string): void {
  if (existsSync(path)) return closeOwnDirectory(path);
  // Under its name from the start, a directory would look like one of the user after a kill or on a full disk.
  const prepared = mkdtempSync(join(dirname(resolve(path)), '.ottla-'));
  try {
    writeFileSync(join(prepared, GIT_IGNORE.name), GIT_IGNORE.text, { flush: true, mode: FILE_MODE });
    renameSync(prepared, path);
  } catch (cause) {
    rmSync(prepared, { recursive: true, force: true });
    // Another process may have been faster.
    if (!existsSync(path)) throw cause;
  }
}

/** A directory that the user has made keeps its mode, because it may have other uses. So does one that belongs to another user. */
function closeOwnDirectory(path: string): void {
  const [{ mode, uid }, mark] = [statSync(path), join(path, GIT_IGNORE.name)];
  if ((mode & 0o077) === 0 || uid !== process.getuid?.() || !existsSync(mark)) return;
  if (readFileSync(mark, 'utf8') === GIT_IGNORE.text) chmodSync(path, DIRECTORY_MODE);
}
