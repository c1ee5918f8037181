import { dirname } from 'node:path';
import type { FileSystem } from './file-system.ts';

/**
 * Creates a directory and its missing parents so that they survive a power failure. A sync of a directory makes its content
 * durable, but not its own name. Throws FileError.
 */
export function makeDurableDirectory(fs: FileSystem, path: string): void {
  if (fs.info(path)?.isDirectory === true) return;
  const parent = dirname(path);
  if (parent !== path && fs.info(parent) === undefined) makeDurableDirectory(fs, parent);
  fs.makeDirectory(path);
  fs.syncDirectory(parent);
}
