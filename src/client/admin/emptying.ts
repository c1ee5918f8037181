import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { KafkaError, type Outcome } from '../kafka-error.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import { deleteRecords } from './log-offsets.ts';
import type { WithTopicId } from './same-topics.ts';
import { partitionsOf } from './topics.ts';

/** As the offset of DeleteRecords. */
const HIGH_WATERMARK = -1;
/** Kafka's error does not name the policy. */
const POLICY = 'records can be deleted only if cleanup.policy of the topic includes delete';

interface Extent extends WithTopicId {
  /** By default all. */
  readonly partitions?: readonly number[] | undefined;
  /** Keeps the records from this offset on. */
  readonly before?: number | undefined;
}

/** Deletes the records of a topic. Returns the new start offsets. */
export async function emptyTopic(
  client: Client,
  topic: string,
  { partitions, before = HIGH_WATERMARK, topicId }: Extent = {},
): Promise<(PartitionOffset & Outcome)[]> {
  const chosen = partitions?.map((partition) => ({ topic, partition })) ?? (await partitionsOf(client, [topic]));
  const results = await deleteRecords(
    client,
    chosen.map((each) => ({ ...each, topicId, offset: before })),
  );
  return results.map((each) =>
    each.error?.code === ErrorCode.POLICY_VIOLATION
      ? { ...each, error: new KafkaError(each.error.code, partitionName(each), POLICY) }
      : each,
  );
}
