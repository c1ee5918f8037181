import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import type { PartitionLog } from '../partition-log.ts';
import { fileName, SUFFIX } from '../segments/file-names.ts';
import type { Inventory, SegmentSizes } from './clean-shutdown.ts';
import { METADATA_PARTITION } from './unopened-partitions.ts';

export interface LostSegment {
  /** `<topic>-<partition>` */
  readonly partition: string;
  readonly offset: number;
  readonly path: string;
}

/** For each partition, the first segment that is missing or has become shorter since a clean shutdown. @throws FileError */
export function lostSegments(fs: FileSystem, directory: string, { segments = {} }: Inventory = {}): LostSegment[] {
  return Object.entries(segments).flatMap(([partition, sizes]) => {
    const pathOf = (offset: number): string => join(directory, partition, fileName(offset, SUFFIX.log));
    const offset = sizes.find(([base, bytes]) => (fs.info(pathOf(base))?.size ?? 0) < bytes)?.[0];
    return offset === undefined ? [] : [{ partition, offset, path: pathOf(offset) }];
  });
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
  return [...logs]
    .filter(([, log]) => log.hasFolder && (listsAll || log.segmentCount > 1))
    .map(([name, log]) => [name, log.segmentSizes]);
}
