/** Creates the files of `FormerSegments`. All functions throw FileError. */
import { isFileError, type File, type FileSystem } from '../../base/index.ts';
import { CorruptSegmentError } from './corrupt-segment-error.ts';
import { fileIn, fileName, formerName, SUFFIX } from './file-names.ts';
import { survivingBatchesInSteps } from './surviving-batches.ts';

const CHUNK_BYTES = 1024 * 1024;

/** Renames a log file, unless it is missing or empty. Returns its new name. */
export function keepAsFormer(fs: FileSystem, directory: string, baseOffset: number): string | undefined {
  const path = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  if ((fs.info(path)?.size ?? 0) === 0) return undefined;
  const name = freeName(fs, directory, baseOffset);
  fs.rename(path, fileIn(directory, name));
  return name;
}

/**
 * Copies a log file from the first valid batch after damage on. Returns the name of the synced copy; undefined without such a batch.
 * @throws CorruptSegmentError if the disk has no space for it, so that only this log stays closed
 */
export function keepEndAsFormer(
  fs: FileSystem,
  directory: string,
  source: File,
  damage: { readonly position: number; readonly offset: number },
): string | undefined {
  for (const section of survivingBatchesInSteps(source, damage.offset, Infinity, damage.position)) {
    if (section?.kind !== 'batch') continue;
    const name = freeName(fs, directory, damage.offset);
    try {
      copy(source, section.position, fs.open(fileIn(directory, name), { create: true }));
    } catch (error) {
      fs.remove(fileIn(directory, name));
      if (!isFileError(error) || error.code !== 'ENOSPC') throw error;
      const bytes = source.size() - section.position;
      throw new CorruptSegmentError(
        source.path,
        damage.position,
        `the disk needs ${bytes} free bytes to keep the later batches`,
      );
    }
    fs.syncDirectory(directory);
    return name;
  }
  return undefined;
}

/** Syncs and closes `target`. */
function copy(source: File, from: number, target: File): void {
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  try {
    for (let at = from; at < source.size(); at += CHUNK_BYTES)
      target.write([chunk.subarray(0, source.read(chunk, at))], at - from);
    target.sync();
  } finally {
    target.close();
  }
}

/** The file of an earlier loss may still exist. */
function freeName(fs: FileSystem, directory: string, offset: number): string {
  let number = 1;
  while (fs.info(fileIn(directory, formerName(offset, number))) !== undefined) number++;
  return formerName(offset, number);
}
