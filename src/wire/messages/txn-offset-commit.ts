/**
 * Stores a group's offsets as part of a transaction. They take effect when it commits.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, int16, int32, int64, message, string, uuid, type Infer } from '../schema.ts';

export const TxnOffsetCommitRequest = message(
  'TxnOffsetCommitRequest',
  { apiKey: 28, versions: [0, 6], flexibleSince: 3 },
  () => ({
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationIdOrMemberEpoch: int32().since(3).default(-1),
    memberId: string().since(3).default(''),
    groupInstanceId: string().since(3).nullable().default(null),
    topics: array({
      name: string().until(5).ignorable(),
      topicId: uuid().since(6).ignorable(),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32().since(2).default(-1).ignorable(),
        committedMetadata: string().nullable(),
      }),
    }),
  }),
);
export type TxnOffsetCommitRequest = Infer<typeof TxnOffsetCommitRequest>;

export const TxnOffsetCommitResponse = message(
  'TxnOffsetCommitResponse',
  { apiKey: 28, versions: [0, 6], flexibleSince: 3 },
  () => ({
    throttleTimeMs: int32().default(0),
    topics: array({
      name: string().until(5).ignorable(),
      topicId: uuid().since(6).ignorable(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
      }),
    }),
  }),
);
export type TxnOffsetCommitResponse = Infer<typeof TxnOffsetCommitResponse>;

export const TxnOffsetCommit = { request: TxnOffsetCommitRequest, response: TxnOffsetCommitResponse };
