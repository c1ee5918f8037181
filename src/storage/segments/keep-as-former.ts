/** Creates the files of `FormerSegments`. All functions throw FileError. */
import type { File, FileSystem } from '../../base/index.ts';
import { fileIn, fileName, formerName, SUFFIX } from './file-names.ts';
import { survivingBatchesInSteps } from './surviving-batches.ts';

/** Renames a log file, unless it is missing or empty. Returns its new name. */
export function keepAsFormer(fs: FileSystem, directory: string, baseOffset: number): string | undefined {
  const path = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  if ((fs.info(path)?.size ?? 0) === 0) return undefined;
  const name = freeName(fs, directory, baseOffset);
  fs.rename(path, fileIn(directory, name));
  return name;
}

/** Copies the valid batches after damage in a log file, and syncs them. Returns the name of the copy; undefined if there are none. */
export function keepEndAsFormer(
  fs: FileSystem,
  directory: string,
  source: File,
  damage: { readonly position: number; readonly offset: number },
): string | undefined {
  const name = freeName(fs, directory, damage.offset);
  let target: File | undefined;
  let size = 0;
  try {
    for (const section of survivingBatchesInSteps(source, damage.offset, Infinity, damage.position)) {
      if (section?.kind !== 'batch') continue;
      target ??= fs.open(fileIn(directory, name), { create: true });
      target.write([section.batch.bytes], size);
      size += section.batch.sizeInBytes;
    }
    if (target === undefined) return undefined;
    target.sync();
    fs.syncDirectory(directory);
    return name;
  } finally {
    target?.close();
  }
}

/** The file of an earlier loss may still exist. */
function freeName(fs: FileSystem, directory: string, offset: number): string {
  let number = 1;
  while (fs.info(fileIn(directory, formerName(offset, number))) !== undefined) number++;
  return formerName(offset, number);
}
