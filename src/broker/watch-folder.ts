import { join } from 'node:path';
import { every, isFileError, type Clock, type FileSystem } from '../base/index.ts';
import { LogDirectoryError, readMetaFields } from '../storage/index.ts';

const CHECK_MS = 1_000;

/**
 * Calls `onGone` if a data folder is deleted, or replaced by a new one. Writes to its open files would still succeed. Returns a
 * function that ends the watch.
 */
export function watchFolder(fs: FileSystem, clock: Clock, folder: string, onGone: (error: Error) => void): () => void {
  // Nobody can delete a folder in memory.
  if (fs.info(folder)?.device === undefined) return () => {};
  const readId = (): string | undefined => readMetaFields(fs, folder)?.get('directory.id');
  // A new voter writes the file only when it knows its cluster.
  let id = readId();
  let modifiedMs: number | undefined;
  let checking: Promise<void> | undefined;
  let isWatching = true;
  const check = async (): Promise<void> => {
    const info = await fs.infoLater(join(folder, 'meta.properties'));
    if (!isWatching || (info !== undefined && info.modifiedMs === modifiedMs)) return;
    const found = readId();
    modifiedMs = info?.modifiedMs;
    if (found === (id ??= found)) return;
    stop();
    onGone(new LogDirectoryError(folder, `the data folder ${folder} was deleted, moved or replaced`));
  };
  const stopChecks = every(clock, CHECK_MS, () => {
    checking ??= check()
      .catch((error: unknown) => {
        // A failed disk shows in the next write.
        if (!isFileError(error)) throw error;
      })
      .finally(() => (checking = undefined));
  });
  const stop = (): void => {
    isWatching = false;
    stopChecks();
  };
  return stop;
}
