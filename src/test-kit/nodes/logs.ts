/** Direct access to the logs of test brokers, for what no request can do. */
import type { Broker } from '../../broker/index.ts';
import type { TopicPartition } from '../../client/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { isApplicationTopic } from '../../observing/index.ts';
import type { PartitionLog } from '../../storage/index.ts';

/** A cleared log above this size gives up its segments. For a smaller one, new files would cost more than they free. */
const MAX_KEPT_BYTES = 256 * 1024;

export interface LogEnd extends TopicPartition {
  readonly topicId: string;
  readonly offset: number;
}

export const allPartitions = ({ topics }: MetadataImage) =>
  [...topics].flatMap(({ name, partitions }) =>
    partitions.map((state) => ({ topic: name, partition: state.index, state })),
  );

export function logOf({ replicas }: Broker, { topic, partition }: TopicPartition): PartitionLog | undefined {
  const replica = replicas.replica(topic, partition);
  return typeof replica === 'number' ? undefined : replica.log;
}

/** Deletes the records that consumers can read from this broker now. */
export function clearCommitted(broker: Broker): void {
  for (const partition of allPartitions(broker.image()).filter(isApplicationTopic)) {
    const log = logOf(broker, partition);
    log?.clearBefore(log.highWatermark);
  }
}

/** Deletes the records before these offsets, also from the disk. */
export async function clearLogs(broker: Broker, ends: readonly LogEnd[]): Promise<void> {
  for (const end of ends) {
    const log = logOf(broker, end);
    if (log?.topicId !== end.topicId) continue;
    log.clearBefore(end.offset);
    if (log.sizeInBytes <= MAX_KEPT_BYTES) continue;
    log.roll();
    // At the time 0 no record is too old, so only segments below the log start offset go.
    log.deleteOldSegments(0);
  }
  if (ends.length > 0) await broker.replicas.checkpointLogStartsLater();
}

/**
 * Makes the cleaner compact whole logs whose active segment is older than `segment.ms`. Apache Kafka would wait for the next
 * record and for `min.cleanable.dirty.ratio`; in the time that a test skips, no records arrive.
 */
export function scheduleCompaction(broker: Broker, now: number): void {
  for (const partition of allPartitions(broker.image()).filter(isApplicationTopic)) {
    const log = logOf(broker, partition);
    if (log?.config.cleanupPolicy.compact !== true || !log.hasOldActiveSegment(now)) continue;
    log.roll();
    log.compaction.firstDirtyOffset = undefined;
  }
}
