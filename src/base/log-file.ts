/** A log of bounded size, to which several processes append. It consists of a file and its older part. */
import { appendFileSync, copyFileSync, openSync, truncateSync, writeSync } from 'node:fs';
import { systemClock } from './clock.ts';
import { FILE_MODE } from './disk-directories.ts';
import { attempt, diskFileSystem } from './disk-file-system.ts';
import { every } from './every.ts';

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
      // As for stderr.
    }
  };
}

/** For rare lines, because it opens the file each time. Drops the line if the folder is gone or the disk is full. */
export function appendLine(path: string, line: string): void {
  try {
    appendFileSync(path, `${line}\n`, { mode: FILE_MODE });
  } catch {
    // A broker can outlive the process that would read it.
  }
}

/** Copies and truncates as logrotate does, because the writers cannot open another file. */
export function keepBounded(path: string): void {
  every(systemClock, CHECK_MS, () => {
    try {
      if ((diskFileSystem.info(path)?.size ?? 0) < MAX_PART_BYTES) return;
      try {
        copyFileSync(path, `${path}.tmp`);
      } finally {
        truncateSync(path);
      }
      diskFileSystem.rename(`${path}.tmp`, olderPartOf(path));
    } catch {
      // A full disk or a removed folder must not stop the broker.
    }
  });
}
