import { dirname } from 'node:path';
import type { File, FileSystem } from '../../base/index.ts';

/**
 * Atomically and durably replaces a segment's file by the batches that `batchesOf` yields for it.
 * @param beforeRename gets the size of the complete copy
 * @throws FileError
 */
export function rewriteSegment(
  fs: FileSystem,
  path: string,
  batchesOf: (source: File) => Iterable<Buffer>,
  beforeRename?: (size: number) => void,
): void {
  const copy = `${path}.repaired`;
  try {
    const size = writeCopy(fs, path, copy, batchesOf);
    beforeRename?.(size);
    fs.rename(copy, path);
  } catch (error) {
    // The copy may have filled the disk.
    fs.remove(copy);
    throw error;
  }
  fs.syncDirectory(dirname(path));
}

function writeCopy(fs: FileSystem, path: string, copy: string, batchesOf: (source: File) => Iterable<Buffer>): number {
  const source = fs.open(path);
  let target: File | undefined;
  try {
    target = fs.open(copy, { create: true });
    target.truncate(0);
    let size = 0;
    for (const bytes of batchesOf(source)) {
      target.write([bytes], size);
      size += bytes.length;
    }
    target.sync();
    return size;
  } finally {
    source.close();
    target?.close();
  }
}
