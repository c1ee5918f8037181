/** Records that clients write directly to the topics with the schemas and the committed offsets. */
import { THIS_BROKER, type MetadataImage } from '../../metadata/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import { GROUPS_TOPIC } from '../internal-topics.ts';
import { changesOf, type Change } from './change.ts';

interface TopicName {
  readonly name?: string | undefined;
  readonly topicId?: string | undefined;
}

/** Undefined for other topics. */
function watchedName({ name, topicId = '' }: TopicName, image: MetadataImage): string | undefined {
  const topic = name || image.topics.byId(topicId)?.name;
  return topic === SCHEMAS_TOPIC || topic === GROUPS_TOPIC ? topic : undefined;
}

/** The writes of a registry on another node count too, because any client can use its client id. */
export const writesWatchedTopic = (
  { topicData }: ProduceRequest,
  { principal }: ConnectionContext,
  image: MetadataImage,
): boolean => topicData.some((topic) => watchedName(topic, image) !== undefined) && principal !== THIS_BROKER;

/** The details have the offset of the batch instead of its content. */
export const writtenRecords = changesOf(Produce, ({ topicData }, { responses }, image) => {
  // With acks=0 there is no response.
  const topics =
    responses ??
    topicData.map((topic) => ({
      ...topic,
      partitionResponses: topic.partitionData.map(({ index }) => ({ index, errorCode: undefined, baseOffset: -1 })),
    }));
  return topics.flatMap((topic) => {
    const name = watchedName(topic, image);
    if (name === undefined) return [];
    return (topic.partitionResponses ?? []).map(({ index = 0, errorCode, baseOffset = -1 }): Change => ({
      resource: `Topic:${name}`,
      errorCode: responses && (errorCode ?? ErrorCode.NONE),
      details: [['partition', index], ...(baseOffset < 0 ? [] : [['offset', baseOffset] as const])],
    }));
  });
});
