import type { FileSystem } from '../../../base/index.ts';
import { groupRecordSerializer, type GroupRecord } from '../../../groups/index.ts';
import {
  ConfigResourceType,
  METADATA_FOLDER,
  metadataEndOffset,
  type MetadataRecord,
} from '../../../metadata/index.ts';
import type { NewFolders } from '../../../remote/new-cluster/index.ts';
import { GROUPS_TOPIC, SHARE_STATE_TOPIC } from '../../../server/index.ts';
import { ownNamesIn, parsePartitionDirectoryName } from '../../../storage/index.ts';
import { shareGroupStateLog } from '../../../wire/messages/logs/index.ts';
import type { RecordBatch } from '../../../wire/records/index.ts';
import { decoded } from '../decoded.ts';
import { numberOf } from '../source/topic-configs.ts';
import type { CloneProgress } from './progress-file.ts';
import { logsIn } from './stored-logs.ts';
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
    const logOf = logsIn(fs, folder);
    for (const name of ownNamesIn(fs, folder)) {
      const { topic, partition = 0 } = parsePartitionDirectoryName(name) ?? {};
      if (topic === undefined || name === METADATA_FOLDER) continue;
      const { segments, start, batchesFrom } = logOf(name);
      const end = finished.logEnds[name] ?? 0;
      if (topic === GROUPS_TOPIC || topic === SHARE_STATE_TOPIC) {
        const batches = batchesFrom(end);
        const write = topic === GROUPS_TOPIC ? offsetsWrite(batches, finished.offsetsExpireAt) : shareWrite(batches);
        if (write !== undefined) return write;
        continue;
      }
      // Retention leaves an empty segment at the log end offset.
      if ((segments.at(-1) ?? 0) > end || batchesFrom(end).next().done !== true) return `${name} has new records`;
      const { copied } = partitionsOf.get(topic)?.[partition] ?? {};
      if (copied === undefined || start <= copied.start) continue;
      // Retention deletes whole segments, and the last one only when its last batch has expired.
      const mayHaveExpired =
        start < end ? segments.includes(start) : now - copied.last.maxTimestamp > retentionMsOf(metadata, topic);
      if (!mayHaveExpired) return `records of ${name} were deleted`;
    }
  }
  const isSame = metadataDigest(metadata, finished.topics) === finished.metadataDigest;
  return isSame ? undefined : 'its topics, configs, ACLs, quotas or users have changed';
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

/** The coordinator repeats old snapshots by itself, with a later time of writing. */
function shareWrite(batches: Iterable<RecordBatch>): string | undefined {
  for (const batch of batches)
    for (const { type, key, value } of shareStatesIn(batch))
      if (type === 'ShareUpdate' || value === null || value.writeTimestamp === value.createTimestamp)
        return `the state of share group ${key.groupId} has changed`;
  return undefined;
}

export const shareStatesIn = (batch: RecordBatch) =>
  decoded(batch).flatMap(({ key, value }) => {
    const record = key === null ? undefined : shareGroupStateLog.decode(key, value);
    return record === undefined || record.type === 'Unknown' ? [] : record;
  });

type OffsetRecord = Extract<GroupRecord, { type: 'offsetCommit' | 'pendingOffset' }>;

/** The committed offsets and their tombstones in a batch of `__consumer_offsets`. */
export function* offsetRecordsIn(batch: RecordBatch): Generator<OffsetRecord> {
  if (batch.isControl) return;
  for (const { key, value } of decoded(batch)) {
    const record = key === null ? undefined : groupRecordSerializer.fromRecord(key, value, batch);
    if (record?.type === 'offsetCommit' || record?.type === 'pendingOffset') yield record;
  }
}
