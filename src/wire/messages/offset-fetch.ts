/**
 * Returns the committed offsets of groups.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, bool, int16, int32, int64, message, string, uuid, type Infer } from '../schema.ts';

export const OffsetFetchRequest = message(
  'OffsetFetchRequest',
  { apiKey: 9, versions: [1, 10], flexibleSince: 6 },
  () => ({
    groupId: string().until(7),
    topics: array({
      name: string(),
      partitionIndexes: array(int32()),
    })
      .until(7)
      .nullable(2),
    groups: array({
      groupId: string(),
      memberId: string().since(9).nullable().default(null).ignorable(),
      memberEpoch: int32().since(9).default(-1).ignorable(),
      topics: array({
        name: string().until(9).ignorable(),
        topicId: uuid().since(10).ignorable(),
        partitionIndexes: array(int32()),
      }).nullable(),
    }).since(8),
    requireStable: bool().since(7).default(false),
    withDepartures: bool().since(8).tagged(15000).ignorable(),
    withCommits: bool().since(8).tagged(15001).ignorable(),
  }),
);
export type OffsetFetchRequest = Infer<typeof OffsetFetchRequest>;

export const OffsetFetchResponse = message(
  'OffsetFetchResponse',
  { apiKey: 9, versions: [1, 10], flexibleSince: 6 },
  () => ({
    throttleTimeMs: int32().since(3).default(0).ignorable(),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32().since(5).default(-1).ignorable(),
        metadata: string().nullable(),
        errorCode: int16(),
      }),
    }).until(7),
    errorCode: int16().since(2).until(7).default(0).ignorable(),
    groups: array({
      groupId: string(),
      topics: array({
        name: string().until(9).ignorable(),
        topicId: uuid().since(10).ignorable(),
        partitions: array({
          partitionIndex: int32(),
          committedOffset: int64(),
          committedLeaderEpoch: int32().default(-1).ignorable(),
          metadata: string().nullable(),
          errorCode: int16(),
        }),
      }),
      errorCode: int16().default(0),
      departures: array({
        memberId: string(),
        clientId: string(),
        clientHost: string(),
        hasTimedOut: bool(),
        agoMs: int64(),
        topics: array(string()).tagged(0).ignorable(),
      })
        .tagged(15000)
        .ignorable(),
      commits: array({
        topic: string(),
        partition: int32(),
        offset: int64(),
        agoMs: int64(),
      })
        .tagged(15001)
        .ignorable(),
      activeMs: int64().tagged(15002).ignorable(),
    }).since(8),
  }),
);
export type OffsetFetchResponse = Infer<typeof OffsetFetchResponse>;

export const OffsetFetch = { request: OffsetFetchRequest, response: OffsetFetchResponse };
