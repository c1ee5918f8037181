import {
  listOffsets,
  type CallOptions,
  type Client,
  type KafkaError,
  type Outcome,
  type ResourceConfigs,
  type TopicPartition,
} from '../../client/index.ts';

/** Where the records of a partition with tiered storage are (KIP-405). The two ranges may overlap. */
export interface PartitionTiers extends TopicPartition, Outcome {
  /** The first offset on the leader's disk. */
  readonly localStart: number;
  /** The offset after the last one in remote storage; null if there is none, or it is unknown. */
  readonly remoteEnd: number | null;
  /** Why `remoteEnd` is unknown: UNSUPPORTED_VERSION if the broker is older than Kafka 3.9. */
  readonly remoteError: KafkaError | undefined;
}

export const hasTiers = (topic: ResourceConfigs | undefined): boolean =>
  topic?.configs.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true') === true;

/** A leader without its list of remote segments may answer as if there were none, even if its local records start later. */
export const isRemoteUnknown = (tiers: Omit<PartitionTiers, 'error'>, logStart: number): boolean =>
  tiers.remoteError !== undefined || (tiers.remoteEnd === null && logStart < tiers.localStart);

/** Returns the tiers in the order of `partitions`. */
export async function describeTiers(
  client: Client,
  partitions: readonly TopicPartition[],
  options: CallOptions = {},
): Promise<PartitionTiers[]> {
  const [local, remote] = await Promise.all([
    listOffsets(client, partitions, 'earliest-local', options),
    listOffsets(client, partitions, 'latest-tiered', options),
  ]);
  return local.map(({ topic, partition, offset, error }, index) => {
    const { offset: last = -1, error: remoteError } = remote[index] ?? {};
    return { topic, partition, localStart: offset, remoteEnd: last < 0 ? null : last + 1, remoteError, error };
  });
}
