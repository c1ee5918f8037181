import { ErrorCode } from '../../wire/index.ts';
import {
  allSucceeded,
  checkChangedTopics,
  deleteRecords,
  describeTopics,
  KafkaError,
  partitionName,
  type Client,
  type Outcome,
  type PartitionOffset,
  type WithTopicId,
} from '../../client/index.ts';

/** As the offset of DeleteRecords. */
const HIGH_WATERMARK = -1;
/** Kafka's errors do not name them. */
const CAUSES = new Map<number, string>([
  [ErrorCode.POLICY_VIOLATION, 'records can be deleted only if cleanup.policy of the topic includes delete'],
  [ErrorCode.OFFSET_OUT_OF_RANGE, 'the offset is after the end of the partition, so nothing was deleted'],
]);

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
  return results.map((each) => {
    const code = each.error?.code ?? ErrorCode.NONE;
    return CAUSES.has(code) ? { ...each, error: new KafkaError(code, partitionName(each), CAUSES.get(code)) } : each;
  });
}
