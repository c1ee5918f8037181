/** Creates the files of `FormerSegments`. All functions throw FileError. */
import { isFileError, syncableDirectory, type DiskSteps, type File, type FileSystem } from '../../base/index.ts';
import { CorruptSegmentError } from './corrupt-segment-error.ts';
import { fileIn, fileName, formerName, SUFFIX } from './file-names.ts';
import { survivingBatchesInSteps } from './surviving-batches.ts';

const CHUNK_BYTES = 1024 * 1024;

/** Renames a log file, unless it is missing or empty. Returns its new name. */
export function keepAsFormer(fs: FileSystem, directory: string, baseOffset: number, suffix = ''): string | undefined {
  const path = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  if ((fs.info(path)?.size ?? 0) === 0) return undefined;
  const name = freeName(fs, directory, baseOffset, suffix);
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

/** Copies a log file from `position` on, before it is truncated there. `onKept` gets the name of the synced copy. */
export function* keepingEndAsFormer(
  { fs, directory }: { readonly fs: FileSystem; readonly directory: string },
  baseOffset: number,
  position: number,
  onKept: (name: string) => void,
  suffix = '',
): DiskSteps {
  const sourcePath = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  const size = fs.info(sourcePath)?.size ?? 0;
  if (size <= position) return;
  const name = freeName(fs, directory, baseOffset, suffix);
  const path = fileIn(directory, name);
  let isWanted = true;
  const copyNow = (): void => {
    isWanted = false;
    const source = fs.open(sourcePath);
    try {
      copy(source, position, fs.open(path, { create: true }));
    } catch (error) {
      fs.remove(path);
      throw error;
    } finally {
      source.close();
    }
  };
  try {
    yield {
      sync: copyNow,
      syncLater: () => copyLater(fs, sourcePath, [{ from: position, to: size }], path, () => isWanted),
    };
  } finally {
    isWanted = false;
  }
  yield syncableDirectory(fs, directory);
  onKept(name);
}

/** Copies ranges of a file to a new, synced one. A failure removes the copy, which may have filled the disk. */
export async function copyLater(
  fs: FileSystem,
  sourcePath: string,
  ranges: readonly { readonly from: number; readonly to: number }[],
  path: string,
  isWanted = (): boolean => true,
): Promise<void> {
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  const source = fs.open(sourcePath);
  let target: File | undefined;
  try {
    target = fs.open(path, { create: true });
    let size = 0;
    for (const { from, to } of ranges)
      for (let at = from; at < to; at += CHUNK_BYTES) {
        const bytes = await source.readLater(chunk.subarray(0, to - at), at);
        if (!isWanted()) return;
        await target.writeLater(chunk.subarray(0, bytes), size);
        size += bytes;
      }
    await target.syncLater();
  } catch (error) {
    if (isWanted()) await fs.removeFileLater(path);
    throw error;
  } finally {
    await Promise.all([source.closeLater(), target?.closeLater()]);
  }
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
export function freeName(fs: FileSystem, directory: string, offset: number, suffix = ''): string {
  let number = 1;
  while (fs.info(fileIn(directory, formerName(offset, number) + suffix)) !== undefined) number++;
  return formerName(offset, number) + suffix;
}
