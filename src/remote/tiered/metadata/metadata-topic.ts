import { partitionOfKey } from '../../../client/index.ts';
import type { BrokerConfig, ConfigProblem } from '../../../config/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import type { CreateTopicsRequest } from '../../../wire/messages/index.ts';

export type MetadataTopic = CreateTopicsRequest['topics'][number];

/**
 * The settings of `__remote_log_metadata` (Kafka's TopicBasedRemoteLogMetadataManagerConfig), or what is wrong with them. Its
 * default replication factor is that of `__consumer_offsets`, so that a single node can create it.
 */
export function metadataTopicOf(config: BrokerConfig): MetadataTopic | ConfigProblem {
  const prefix = `${config.get('remote.log.metadata.manager.impl.prefix') ?? ''}remote.log.metadata.topic.`;
  let invalid: ConfigProblem | undefined;
  const setting = (suffix: string, lowest: number, byDefault: number): number => {
    const name = prefix + suffix;
    const text = config.layers.find(({ properties }) => properties.has(name))?.properties.get(name);
    if (text === undefined) return byDefault;
    if (!/^-?\d+$/.test(text.trim()) || Number(text) < lowest)
      invalid ??= { name, message: `${name} must be a whole number of at least ${lowest}, not "${text}"` };
    return Number(text);
  };
  const numPartitions = setting('num.partitions', 1, 50);
  const replicationFactor = setting('replication.factor', 1, config.get('offsets.topic.replication.factor'));
  const configs = {
    'cleanup.policy': 'delete',
    'retention.ms': setting('retention.ms', -1, -1),
    'remote.storage.enable': false,
    'min.insync.replicas': setting('min.isr', 1, Math.min(2, replicationFactor)),
  };
  return (
    invalid ?? {
      name: REMOTE_METADATA_TOPIC,
      numPartitions,
      replicationFactor,
      assignments: [],
      configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
    }
  );
}

/** The partition of `__remote_log_metadata` for the segments of a partition (Kafka's RemoteLogMetadataTopicPartitioner). */
export function metadataPartitionOf(
  { topicId, partition }: { readonly topicId: string; readonly partition: number },
  partitionCount: number,
): number {
  const id = Buffer.from(topicId, 'base64url');
  const hashOfLong = (at: number): number => id.readInt32BE(at) ^ id.readInt32BE(at + 4);
  // Java's Objects.hash over the low half of the id, its high half and the partition.
  const hash = [hashOfLong(8), hashOfLong(0), partition].reduce((sum, each) => (Math.imul(31, sum) + each) | 0, 1);
  const key = Buffer.alloc(4);
  key.writeInt32BE(hash);
  return partitionOfKey(key, partitionCount);
}
