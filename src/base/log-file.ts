/** A log of bounded size, to which several processes append. It consists of a file and its older part. */
import { constants, copyFileSync, openSync, truncateSync, writeSync } from 'node:fs';
import { systemClock } from './clock.ts';
import { FILE_MODE } from './disk-directories.ts';
import { attempt, diskFileSystem } from './disk-file-system.ts';
import { every } from './every.ts';
import { systemRandom } from './random.ts';

const MAX_PART_BYTES = 4 * 1024 * 1024;
const CHECK_MS = 500;

export const olderPartOf = (path: string): string => `${path}.1`;

/** Returns a descriptor for appending and reading. Throws FileError. */
export const openLogFile = (path: string): number => attempt('create', path, () => openSync(path, 'a+', FILE_MODE));

/** Returns a function that writes at once, and drops what a full disk refuses. Throws FileError. */
export function appendTo(path: string): (text: string) => void {
  const file = openLogFile(path);
  return (text) => {
    try {
      writeSync(file, text);
    } catch {
      // A failed write is dropped, as it is for stderr.
    }
  };
}

/** Copies and truncates as logrotate does, because the writers cannot open another file. */
export function keepBounded(path: string): void {
  every(systemClock, CHECK_MS, () => {
    try {
      if ((diskFileSystem.info(path)?.size ?? 0) < MAX_PART_BYTES) return;
      // A new name, so that the copy cannot follow a link or replace a file of the user.
      const copy = `${path}.${systemRandom.bytes(8).toString('hex')}`;
      try {
        copyFileSync(path, copy, constants.COPYFILE_EXCL);
      } finally {
        truncateSync(path);
      }
      diskFileSystem.rename(copy, olderPartOf(path));
    } catch {
      // A full disk or a removed folder must not stop the broker.
    }
  });
}
