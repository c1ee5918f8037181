/** What ShareFetch and ShareAcknowledge have in common: their context, and the acknowledgements. */
import type { Clock } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ShareAcknowledgeRequest } from '../../wire/messages/index.ts';
import { failure, isFailed, SUCCESS, type Failure } from '../failure.ts';
import { areWellFormed } from '../partition/acknowledgements.ts';
import type { LedPartitions } from '../partition/led-partitions.ts';
import type { GroupSettings } from '../settings.ts';
import { partitionText } from '../share-key.ts';
import type { Connection, ShareSession, ShareSessions } from './share-sessions.ts';

export interface DeliveryServices {
  readonly sessions: ShareSessions;
  readonly partitions: LedPartitions;
  readonly image: () => MetadataImage;
  readonly settingsOf: (groupId: string) => GroupSettings;
  /** `fetch.max.bytes` */
  readonly maxBytes: () => number;
  readonly isStrict: boolean;
  /** The clock for long polls. */
  readonly clock: Clock;
}

export interface ShareContext {
  readonly connection: Connection;
  /** Limit of the response in bytes. */
  readonly maxReplyBytes: number;
  readonly mayRead: (topic: string) => boolean;
}

export interface PartitionResult extends Failure {
  readonly topicId: string;
  readonly partition: number;
}

/** The length of a UUID as text. */
const MAX_MEMBER_ID_LENGTH = 36;

export const isValidMemberId = (memberId: string | null): memberId is string =>
  memberId !== null && memberId !== '' && memberId.length <= MAX_MEMBER_ID_LENGTH;

/** The name of a partition's topic, or the error code if the member cannot use the partition. */
export function topicNameOf(
  image: MetadataImage,
  { mayRead }: ShareContext,
  topicId: string,
  partition: number,
): string | number {
  const topic = image.topics.byId(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  if (!mayRead(topic.name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return topic.partitions[partition] === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : topic.name;
}

/** Applies the acknowledgements before it returns. Resolves, when they are stored, to a result for each partition of the request. */
export function acknowledge(
  { partitions, image }: DeliveryServices,
  { groupId, memberId }: ShareSession,
  { topics, isRenewAck }: Pick<ShareAcknowledgeRequest, 'topics' | 'isRenewAck'>,
  context: ShareContext,
): Promise<PartitionResult[]> {
  const entries = new Map(
    topics.flatMap(({ topicId, partitions: entriesOfTopic }) =>
      entriesOfTopic.map(({ partitionIndex: partition, acknowledgementBatches: batches }) => [
        partitionText(topicId, partition),
        { topicId, partition, batches },
      ]),
    ),
  );
  let hasApplied = false;
  const results = [...entries.values()].map(async ({ topicId, partition, batches }): Promise<PartitionResult> => {
    const name = topicNameOf(image(), context, topicId, partition);
    const refused = (errorCode: number): PartitionResult => ({ topicId, partition, errorCode, errorMessage: null });
    if (name !== ErrorCode.UNKNOWN_TOPIC_ID && !areWellFormed(batches, isRenewAck))
      return refused(ErrorCode.INVALID_REQUEST);
    if (typeof name === 'number') return refused(name);
    if (batches.length === 0) return { topicId, partition, ...SUCCESS };
    hasApplied = true;
    const state = partitions.get({ groupId, topicId, partition })?.state;
    const result = await (state?.acknowledge(memberId, batches) ?? failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    return { topicId, partition, errorCode: result.errorCode, errorMessage: result.errorMessage };
  });
  // As in Apache Kafka, a request without a valid acknowledgement gets only its errors.
  return hasApplied ? Promise.all(results) : Promise.all(results).then((all) => all.filter(isFailed));
}
