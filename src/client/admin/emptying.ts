import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { allSucceeded, KafkaError, type Outcome } from '../kafka-error.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import { deleteRecords } from './log-offsets.ts';
import { checkChangedTopics, type WithTopicId } from './same-topics.ts';
import { describeTopics } from './topics.ts';

/** As the offset of DeleteRecords. */
const HIGH_WATERMARK = -1;
/** Kafka's error does not name the policy. */
const POLICY = 'records can be deleted only if cleanup.policy of the topic includes delete';

interface Extent extends WithTopicId {
  /** By default all. */
  readonly partitions?: readonly number[] | undefined;
  /** Keeps the records from this offset on. A list has one for each partition. */
  readonly before?: number | readonly number[] | undefined;
}

/** Deletes the records of a topic. Returns the new start offsets. */
export async function emptyTopic(
  client: Client,
  topic: string,
  { partitions, before = HIGH_WATERMARK, topicId }: Extent = {},
): Promise<(PartitionOffset & Outcome)[]> {
  const [seen] = partitions === undefined ? allSucceeded(await describeTopics(client, [topic])) : [];
  const chosen = partitions ?? seen?.partitions.map(({ partition }) => partition) ?? [];
  const knownId = topicId ?? seen?.id;
  const results = await deleteRecords(
    client,
    chosen.map((partition) => ({
      topic,
      partition,
      topicId: knownId,
      offset: typeof before === 'number' ? before : (before[partition] ?? 0),
    })),
  );
  const emptied = results
    .filter(({ error }) => error === undefined)
    .map((each) => ({ ...each, topicId: knownId ?? client.knownLog(each).topicId }));
  await checkChangedTopics(client, emptied, ', so the new topic may have lost records');
  return results.map((each) =>
    each.error?.code === ErrorCode.POLICY_VIOLATION
      ? { ...each, error: new KafkaError(each.error.code, partitionName(each), POLICY) }
      : each,
  );
}
