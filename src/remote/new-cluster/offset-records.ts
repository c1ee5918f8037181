import type { CommittedOffset } from '../../client/index.ts';
import { partitionFor } from '../../coordinator/index.ts';
import { groupRecordSerializer } from '../../groups/index.ts';
import type { RecordInput } from '../../wire/records/index.ts';

export interface GroupToWrite {
  readonly id: string;
  readonly offsets: readonly CommittedOffset[];
}

interface OffsetsTopic {
  readonly partitions: number;
  /** The topics of the offsets. */
  readonly topics: readonly { readonly name: string; readonly id: string }[];
  readonly now: number;
  /** ms since the epoch. By default, `offsets.retention.minutes` of the new cluster applies. */
  readonly expireTimestamp?: number;
}

/** The records of `__consumer_offsets` for committed offsets, each with its partition. */
export function* offsetRecords(
  groups: readonly GroupToWrite[],
  { partitions, topics, now, expireTimestamp = -1 }: OffsetsTopic,
): Generator<readonly [partition: number, record: RecordInput]> {
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  for (const { id: groupId, offsets } of groups)
    for (const { topic, partition, offset, leaderEpoch, metadata } of offsets) {
      const topicId = ids.get(topic) ?? '';
      const value = { offset, leaderEpoch, metadata, commitTimestamp: now, expireTimestamp, topicId };
      const written = groupRecordSerializer.toRecord({ type: 'offsetCommit', groupId, topic, partition, value });
      yield [partitionFor(groupId, partitions), { timestampMs: now, key: written.key, value: written.value }];
    }
}
