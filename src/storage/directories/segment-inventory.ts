import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { offsetsIn } from '../recovery/checkpoint-file.ts';
import type { PartitionLog } from '../partition-log.ts';
import { fileIn, fileName, offsetsAmong, parsePartitionDirectoryName, SUFFIX } from '../segments/file-names.ts';
import type { Inventory, SegmentSizes } from './clean-shutdown.ts';
import { CHECKPOINT } from './directory-checkpoints.ts';
import { METADATA_PARTITION } from './unopened-partitions.ts';

export interface LostSegment {
  /** `<topic>-<partition>` */
  readonly partition: string;
  readonly offset: number;
  readonly path: string;
}

/**
 * For each partition, the first segment that is missing or has become shorter since a clean shutdown.
 * @throws FileError
 */
export function lostSegments(fs: FileSystem, directory: string, shutdown: Inventory | undefined): LostSegment[] {
  const pathOf = (partition: string, offset: number): string =>
    join(directory, partition, fileName(offset, SUFFIX.log));
  const lostAt = (partition: string, offset: number | undefined): LostSegment[] =>
    offset === undefined ? [] : [{ partition, offset, path: pathOf(partition, offset) }];
  let logStarts: ReadonlyMap<string, number> | undefined;
  const logStartOf = (partition: string): number | undefined =>
    (logStarts ??= offsetsIn(fs, join(directory, CHECKPOINT.logStart))).get(partition);
  const firstLost = (partition: string, sizes: SegmentSizes): number | undefined => {
    const missing = sizes.filter(([base, bytes]) => (fs.info(pathOf(partition, base))?.size ?? -1) < bytes);
    if (missing.length === 0) return undefined;
    const first = firstBaseIn(fs, fileIn(directory, partition)) ?? 0;
    // Segments before the log start offset have only deleted records.
    const from = first <= (logStartOf(partition) ?? 0) ? first : 0;
    return missing.find(([base]) => base >= from)?.[0];
  };
  return Object.entries(shutdown?.segments ?? {}).flatMap(([partition, sizes]) => {
    // An empty last segment may have no file. An earlier one is listed as empty if its file was deleted before the shutdown.
    const withFiles = sizes.filter(([, bytes], at) => bytes > 0 || at < sizes.length - 1);
    return lostAt(partition, firstLost(partition, withFiles));
  });
}

/**
 * The first segment between two others of which a partition's folder has only an index. A crash has no list of segments.
 * @param explainedEnd deletion or compaction may have removed the segments up to this offset
 * @throws FileError
 */
export function segmentWithoutLog(fs: FileSystem, folder: string, explainedEnd: number): number | undefined {
  const names = fs.list(folder);
  const bases = offsetsAmong(names, SUFFIX.log);
  const known = new Set([...bases, ...offsetsAmong(names, SUFFIX.log + SUFFIX.deleted)]);
  // A roll writes the time index. If that has reached the disk, a journal has kept the older name of the log file too.
  return offsetsAmong(names, SUFFIX.timeIndex).find(
    (offset) =>
      !known.has(offset) &&
      fs.info(fileIn(folder, fileName(offset, SUFFIX.timeIndex)))?.size !== 0 &&
      offset > (bases[0] ?? Infinity) &&
      (bases.find((base) => base > offset) ?? 0) > explainedEnd,
  );
}

const firstBaseIn = (fs: FileSystem, folder: string): number | undefined =>
  fs.info(folder)?.isDirectory === true ? offsetsAmong(fs.list(folder), SUFFIX.log)[0] : undefined;

/** Names of the partition folders in a log directory, without deleted, stray and future ones. */
export function partitionsOf(fs: FileSystem, directory: string): string[] {
  return fs
    .list(directory)
    .filter(
      (name) =>
        parsePartitionDirectoryName(name) !== undefined && fs.info(fileIn(directory, name))?.isDirectory === true,
    );
}

/** Whether the directory has a segment of the metadata log. @throws FileError */
export function containsMetadataLog(fs: FileSystem, directory: string): boolean {
  const folder = join(directory, METADATA_PARTITION);
  return fs.info(folder)?.isDirectory === true && fs.list(folder).some((name) => name.endsWith(SUFFIX.log));
}

/**
 * The segments that the next start checks.
 * @param listsAll includes logs of one segment, whose loss otherwise shows only when they are opened
 */
export function listSegments(logs: ReadonlyMap<string, PartitionLog>, listsAll: boolean): [string, SegmentSizes][] {
  // To replace a lost commit marker, a repair must know that no later segment is lost, which could have had an abort marker.
  return [...logs]
    .filter(([, log]) => log.hasFolder && (listsAll || log.segmentCount > 1 || log.hasMarkers))
    .map(([name, log]) => [name, log.segmentSizes]);
}

/** @throws FileError */
export const inventoryOf = (
  fs: FileSystem,
  directory: string,
  listed: readonly [string, SegmentSizes][],
): Inventory => ({
  hasMetadataLog: containsMetadataLog(fs, directory) ? true : undefined,
  ...(listed.length > 0 && { segments: Object.fromEntries(listed) }),
});
