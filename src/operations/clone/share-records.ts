/** The stored state of share groups: what the coordinators write when AlterShareGroupOffsets creates a group. */
import { partitionFor } from '../../coordinator/index.ts';
import { consumerOffsetsLog, shareGroupStateLog } from '../../wire/messages/logs/index.ts';
import type { RecordInput } from '../../wire/records/index.ts';
import type { Group } from './source/groups.ts';

interface ShareStateLayout {
  /** Of each of the two internal topics. */
  readonly partitions: number;
  readonly idOf: (topic: string) => string;
  readonly now: number;
}

type Placed = readonly [partition: number, record: RecordInput];

/** The record of `__consumer_offsets` that lists the partitions of the group. */
export function shareGroupRecord({ id: groupId, offsets }: Group, { partitions, idOf, now }: ShareStateLayout): Placed {
  const initializedTopics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([topicName, all]) => ({
    topicId: idOf(topicName),
    topicName,
    partitions: all.map(({ partition }) => partition),
  }));
  const value = { initializingTopics: [], initializedTopics, deletingTopics: [] };
  const record = consumerOffsetsLog.encode({
    type: 'ShareGroupStatePartitionMetadata',
    key: { groupId },
    version: 0,
    value,
  });
  return [partitionFor(groupId, partitions), { ...record, timestampMs: now }];
}

/** The records of `__share_group_state`. */
export function* shareStateRecords(
  groups: readonly Group[],
  { partitions, idOf, now }: ShareStateLayout,
): Generator<Placed> {
  for (const { id: groupId, offsets } of groups)
    for (const { topic, partition, offset: startOffset } of offsets) {
      const key = { groupId, topicId: idOf(topic), partition };
      const value = {
        snapshotEpoch: 0,
        stateEpoch: 0,
        leaderEpoch: 0,
        startOffset,
        deliveryCompleteCount: startOffset < 0 ? -1 : 0,
        createTimestamp: now,
        writeTimestamp: now,
        stateBatches: [],
      };
      const record = shareGroupStateLog.encode({ type: 'ShareSnapshot', key, version: 0, value });
      // Kafka's SharePartitionKey.
      yield [partitionFor(`${groupId}:${key.topicId}:${partition}`, partitions), { ...record, timestampMs: now }];
    }
}
