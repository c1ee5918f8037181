import { LOST, MIGRATING, UNASSIGNED } from '../metadata/index.ts';
import type { LogDirectories, PartitionLog } from '../storage/index.ts';

/**
 * What a replica has lost if the metadata has it in a directory that was replaced, removed or not mounted. Undefined if that
 * directory may still exist, or if the folder was moved from there. Valid only at the start, before the log is opened.
 */
export function lossOfDirectory(
  directories: LogDirectories,
  { topic, partition }: Pick<PartitionLog, 'topic' | 'partition'>,
  assigned: string,
): string | undefined {
  if (assigned === UNASSIGNED || assigned === MIGRATING || directories.hasOffline) return undefined;
  const { online } = directories;
  if (online.some(({ directoryId }) => directoryId === assigned)) return undefined;
  if (directories.log(topic, partition) !== undefined) return undefined;
  const holder = online.find(({ unopened }) => unopened.get(topic, partition) !== undefined);
  if (holder === undefined) return 'its log directory';
  const wasMoved = !holder.wasUsed || holder.previousDirectoryIds?.includes(assigned) === true;
  // A disk that is mounted again covers the directory that was used in its place.
  return wasMoved || assigned === LOST
    ? undefined
    : `its log directory, and its folder in ${holder.path} may be an older one`;
}
