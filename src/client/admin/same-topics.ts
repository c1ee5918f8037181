import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { asValue, KafkaError } from '../kafka-error.ts';
import type { TopicPartition } from '../partitions.ts';

export interface WithTopicId {
  /** The id that the topic had when the change was planned or shown. */
  readonly topicId?: string | undefined;
}

/**
 * Notes the ids of these topics, by default those in the client's metadata. The returned check gives an error if a topic has another id
 * by then: a request names its topic, so it can reach a new topic of that name.
 * @param advice ends the message of the error
 */
export function sameTopicCheck(
  client: Client,
  partitions: readonly (TopicPartition & WithTopicId)[],
  advice = '',
): (checked: TopicPartition) => KafkaError | undefined {
  const idOf = (topic: string): string => client.knownLog({ topic, partition: 0 }).topicId;
  const ids = new Map(partitions.map(({ topic, topicId = idOf(topic) }) => [topic, topicId]));
  return ({ topic }) => {
    const [before, now] = [ids.get(topic), idOf(topic)];
    if (before === now || before === ZERO_UUID || now === ZERO_UUID) return undefined;
    // Not UNKNOWN_TOPIC_ID, which the client would retry.
    const detail = `topic ${topic} was deleted and created again meanwhile${advice}`;
    return new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, undefined, detail);
  };
}

/** Refreshes the metadata, and returns an error if a topic no longer has its `topicId`. Rejects if no broker answers. */
export async function findRecreatedTopic(
  client: Client,
  partitions: readonly (TopicPartition & WithTopicId)[],
  advice?: string,
): Promise<KafkaError | undefined> {
  const identified = partitions.filter(({ topicId }) => topicId !== undefined);
  if (identified.length === 0) return undefined;
  await client.metadata(identified.map(({ topic }) => topic));
  return identified.map(sameTopicCheck(client, identified, advice)).find((error) => error !== undefined);
}

/**
 * For the end of a change whose request has no topic ids: a topic can be replaced while that is on its way. Rejects only in that case,
 * because a failure of this check must not hide the change.
 */
export async function checkChangedTopics(
  client: Client,
  changed: readonly (TopicPartition & WithTopicId)[],
  advice: string,
): Promise<void> {
  const recreated = await findRecreatedTopic(client, changed, advice).catch((error: unknown) => void asValue(error));
  if (recreated !== undefined) throw recreated;
}
