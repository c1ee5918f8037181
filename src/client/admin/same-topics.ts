import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { KafkaError } from '../kafka-error.ts';
import type { TopicPartition } from '../partitions.ts';

/**
 * Notes the ids of these topics in the client's metadata. The returned check gives an error if a topic has another id by then: a
 * request names its topic, so its retry can reach a new topic of that name.
 */
export function sameTopicCheck(
  client: Client,
  partitions: readonly TopicPartition[],
): (checked: TopicPartition) => KafkaError | undefined {
  const idOf = (topic: string): string => client.knownLog({ topic, partition: 0 }).topicId;
  const ids = new Map(partitions.map(({ topic }) => [topic, idOf(topic)]));
  return ({ topic }) => {
    const [before, now] = [ids.get(topic), idOf(topic)];
    if (before === now || before === ZERO_UUID || now === ZERO_UUID) return undefined;
    // Not UNKNOWN_TOPIC_ID, which the client would retry.
    const detail = `topic ${topic} was deleted and created again meanwhile`;
    return new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, undefined, detail);
  };
}
