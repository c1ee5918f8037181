import { join } from 'node:path';
import type { FileSystem } from '../../../base/index.ts';
import { partitionName, type TopicPartition } from '../../../client/index.ts';
import type { NodeFolder } from '../../../remote/new-cluster/index.ts';
import { CHECKPOINT, readOffsetCheckpoint } from '../../../storage/index.ts';
import { storedBatches, storedSegments } from '../../../storage/inspection/index.ts';

export interface PlacedPartition extends TopicPartition {
  readonly replicas: readonly number[];
}

/** Returns a function that tells what the files of a partition in a broker's folder show, without opening its log. */
export function logsIn(fs: FileSystem, folder: string) {
  const starts = readOffsetCheckpoint(fs, join(folder, CHECKPOINT.logStart));
  const cleaned = readOffsetCheckpoint(fs, join(folder, CHECKPOINT.cleaner));
  const listed = new Map<string, number[]>();
  return (name: string) => {
    const path = join(folder, name);
    const segments = listed.get(name) ?? storedSegments(fs, path);
    listed.set(name, segments);
    const start = Math.max(starts.get(name) ?? 0, segments[0] ?? 0);
    const batchesFrom = (offset: number) => storedBatches(fs, path, offset, segments);
    /** Whether no broker has deleted or compacted records between the offsets, and the last batch is there. */
    const covers = (from: number, end: number): boolean =>
      start <= from && !cleaned.has(name) && batchesFrom(end - 1).next().value?.nextOffset === end;
    return { segments, start, batchesFrom, covers };
  };
}

/** Like `logsIn`, for all replicas. */
export function storedLogs(fs: FileSystem, brokers: readonly NodeFolder[]) {
  const nodes = brokers.map(({ nodeId, folder }) => ({ nodeId, logOf: logsIn(fs, folder) }));
  return (partition: PlacedPartition) =>
    nodes
      .filter(({ nodeId }) => partition.replicas.includes(nodeId))
      .map(({ logOf }) => logOf(partitionName(partition)));
}

export type StoredLogs = ReturnType<typeof storedLogs>;
