import { join } from 'node:path';
import type { FileSystem } from '../../../base/index.ts';
import { groupRecordSerializer, type GroupRecord } from '../../../groups/index.ts';
import {
  ConfigResourceType,
  METADATA_FOLDER,
  metadataEndOffset,
  type MetadataRecord,
} from '../../../metadata/index.ts';
import type { NewFolders } from '../../../remote/new-cluster/index.ts';
import { GROUPS_TOPIC } from '../../../server/index.ts';
import { CHECKPOINT, ownNamesIn, parsePartitionDirectoryName, readOffsetCheckpoint } from '../../../storage/index.ts';
import { storedBatches, storedSegments } from '../../../storage/inspection/index.ts';
import type { RecordBatch } from '../../../wire/records/index.ts';
import { decoded } from '../decoded.ts';
import { numberOf } from '../source/topic-configs.ts';
import type { CloneProgress } from './progress-file.ts';
import { metadataDigest, storedMetadata } from './stored-metadata.ts';

/** Names something that clients have written since the last run, which another run would undo. A start alone writes nothing. */
export function servedWrite(
  fs: FileSystem,
  { brokers, controller }: NewFolders,
  { finished, clusterId, topics }: CloneProgress,
  now: number,
): string | undefined {
  if (finished === undefined || metadataEndOffset(fs, controller.folder) === finished.metadataEndOffset)
    return undefined;
  const metadata = storedMetadata(fs, controller, clusterId);
  const partitionsOf = new Map(topics.map(({ name, partitions }) => [name, partitions]));
  for (const { folder } of brokers) {
    const logStartOf = storedLogStarts(fs, folder);
    for (const name of ownNamesIn(fs, folder)) {
      const { topic, partition = 0 } = parsePartitionDirectoryName(name) ?? {};
      if (topic === undefined || name === METADATA_FOLDER) continue;
      const path = join(folder, name);
      const end = finished.logEnds[name] ?? 0;
      if (topic === GROUPS_TOPIC) {
        const write = offsetsWrite(storedBatches(fs, path, end), finished.offsetsExpireAt);
        if (write !== undefined) return write;
        continue;
      }
      if (hasRecords(fs, path, end)) return `${name} has new records`;
      const { copied } = partitionsOf.get(topic)?.[partition] ?? {};
      const start = logStartOf(name);
      if (copied === undefined || start <= copied.start) continue;
      // Retention deletes whole segments, and the last one only when its last batch has expired.
      const mayHaveExpired =
        start < end
          ? storedSegments(fs, path).includes(start)
          : now - copied.last.maxTimestamp > retentionMsOf(metadata, topic);
      if (!mayHaveExpired) return `records of ${name} were deleted`;
    }
  }
  const isSame = metadataDigest(metadata, finished.topics) === finished.metadataDigest;
  return isSame ? undefined : 'its topics, configs, ACLs, quotas or users have changed';
}

/** Returns a function that tells the log start offset of a partition in a broker's folder, by the name of the partition. */
export function storedLogStarts(fs: FileSystem, folder: string): (name: string) => number {
  const offsets = readOffsetCheckpoint(fs, join(folder, CHECKPOINT.logStart));
  return (name) => Math.max(offsets.get(name) ?? 0, storedSegments(fs, join(folder, name))[0] ?? 0);
}

function retentionMsOf(metadata: readonly MetadataRecord[], topic: string): number {
  const configs = metadata.flatMap(({ type, value }) =>
    type === 'ConfigRecord' && value.resourceType === ConfigResourceType.topic && value.resourceName === topic
      ? [[value.name, value.value ?? ''] as const]
      : [],
  );
  const retentionMs = numberOf(Object.fromEntries(configs), 'retention.ms');
  return retentionMs < 0 ? Infinity : retentionMs;
}

/** @param expireAt from this time on, the broker deletes the copied offsets itself */
function offsetsWrite(batches: Iterable<RecordBatch>, expireAt: number): string | undefined {
  for (const batch of batches)
    for (const { groupId, value } of offsetRecordsIn(batch)) {
      if (value !== null) return `group ${groupId} has committed offsets`;
      if (batch.maxTimestamp < expireAt) return `offsets of group ${groupId} were deleted`;
    }
  return undefined;
}

/** Retention leaves an empty segment at the log end offset. */
const hasRecords = (fs: FileSystem, folder: string, from: number): boolean =>
  (storedSegments(fs, folder).at(-1) ?? 0) > from || storedBatches(fs, folder, from).next().done !== true;

type OffsetRecord = Extract<GroupRecord, { type: 'offsetCommit' | 'pendingOffset' }>;

/** The committed offsets and their tombstones in a batch of `__consumer_offsets`. */
export function* offsetRecordsIn(batch: RecordBatch): Generator<OffsetRecord> {
  if (batch.isControl) return;
  for (const { key, value } of decoded(batch)) {
    const record = key === null ? undefined : groupRecordSerializer.fromRecord(key, value, batch);
    if (record?.type === 'offsetCommit' || record?.type === 'pendingOffset') yield record;
  }
}
