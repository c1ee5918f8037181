import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text of each regular file below a folder, by its relative path. */
export const filesBelow = (folder: string): Map<string, string> =>
  new Map(
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((path) => lstatSync(join(folder, path), { throwIfNoEntry: false })?.isFile() === true)
      .map((path) => [path, readFileSync(join(folder, path), 'latin1')]),
  );
