import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { groupRecordSerializer } from '../../groups/index.ts';
import { METADATA_FOLDER, metadataEndOffset } from '../../metadata/index.ts';
import type { NewFolders } from '../../new-cluster/index.ts';
import { GROUPS_TOPIC } from '../../server/index.ts';
import { parsePartitionDirectoryName } from '../../storage/index.ts';
import { storedBatches, storedSegments } from '../../storage/inspection/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { decoded } from '../decoded.ts';
import type { CloneProgress } from './progress-file.ts';
import { metadataDigest, storedMetadata } from './stored-metadata.ts';

/** Names something that clients have written since the last run, which another run would remove. A start alone writes nothing. */
export function servedWrite(
  fs: FileSystem,
  { brokers, controller }: NewFolders,
  { finished, clusterId }: CloneProgress,
): string | undefined {
  if (finished === undefined || metadataEndOffset(fs, controller.folder) === finished.metadataEndOffset)
    return undefined;
  for (const { folder } of brokers)
    for (const name of fs.info(folder) === undefined ? [] : fs.list(folder)) {
      const topic = parsePartitionDirectoryName(name)?.topic;
      if (topic === undefined || name === METADATA_FOLDER) continue;
      const end = finished.logEnds[name] ?? 0;
      if (topic !== GROUPS_TOPIC && hasRecords(fs, join(folder, name), end)) return `${name} has new records`;
      if (topic !== GROUPS_TOPIC) continue;
      for (const batch of storedBatches(fs, join(folder, name), end))
        for (const { groupId } of offsetCommitsIn(batch)) return `group ${groupId} has committed offsets`;
    }
  const isSame = metadataDigest(storedMetadata(fs, controller, clusterId)) === finished.metadataDigest;
  return isSame ? undefined : 'its topics, configs, ACLs, quotas or users have changed';
}

/** Retention leaves an empty segment at the log end offset. */
const hasRecords = (fs: FileSystem, folder: string, from: number): boolean =>
  (storedSegments(fs, folder).at(-1) ?? 0) > from || storedBatches(fs, folder, from).next().done !== true;

export interface OffsetCommit {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

/** The committed offsets in a batch of `__consumer_offsets`. */
export function* offsetCommitsIn(batch: RecordBatch): Generator<OffsetCommit> {
  if (batch.isControl) return;
  for (const { key, value } of decoded(batch)) {
    const record = key === null ? undefined : groupRecordSerializer.fromRecord(key, value, batch);
    if ((record?.type === 'offsetCommit' || record?.type === 'pendingOffset') && record.value !== null)
      yield { ...record, offset: record.value.offset, metadata: record.value.metadata };
  }
}
