/** The versions of requests and responses that Kafka 4 has removed (KIP-896), as differences from the current messages. */
import {
  array,
  bool,
  Field,
  int32,
  int64,
  message,
  type Message,
  type MessagePair,
  type Shape,
} from '../../../wire/index.ts';
import type { Api } from '../../../wire/messages/index.ts';

/** By message, the first version of each field that the oldest version in Kafka 4 already has. */
const SINCE: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  ProduceRequest: { transactionalId: 3 },
  ProduceResponse: { throttleTimeMs: 1, logAppendTimeMs: 2 },
  FetchRequest: { maxBytes: 3, isolationLevel: 4 },
  FetchResponse: { throttleTimeMs: 1, lastStableOffset: 4, abortedTransactions: 4 },
  ListOffsetsResponse: { timestamp: 1, offset: 1 },
  OffsetCommitRequest: { generationIdOrMemberEpoch: 1, memberId: 1, retentionTimeMs: 2 },
  CreateTopicsRequest: { validateOnly: 1 },
  CreateTopicsResponse: { errorMessage: 1, throttleTimeMs: 2 },
  DeleteTopicsResponse: { throttleTimeMs: 1 },
  OffsetForLeaderEpochRequest: { currentLeaderEpoch: 2 },
  OffsetForLeaderEpochResponse: { leaderEpoch: 1, throttleTimeMs: 2 },
  DescribeAclsRequest: { patternTypeFilter: 1 },
  DescribeAclsResponse: { patternType: 1 },
  CreateAclsRequest: { resourcePatternType: 1 },
  DeleteAclsRequest: { patternTypeFilter: 1 },
  DeleteAclsResponse: { patternType: 1 },
  DescribeConfigsRequest: { includeSynonyms: 1 },
  DescribeConfigsResponse: { configSource: 1, synonyms: 1 },
};

/** By message, the fields that only removed versions have, each under the name of the field before it. */
const REMOVED: Readonly<Record<string, Readonly<Record<string, Shape>>>> = {
  ListOffsetsRequest: { timestamp: { maxNumOffsets: int32() } },
  ListOffsetsResponse: { errorCode: { oldStyleOffsets: array(int64()) } },
  OffsetCommitRequest: { committedOffset: { commitTimestamp: int64().since(1) } },
  // Apache Kafka 3.9 never sets it.
  DescribeConfigsResponse: { readOnly: { isDefault: bool() } },
};

function withRemovedVersions({ name, apiKey, versions: [lowest], shape }: Message): Message {
  const older = (current: Shape): Shape =>
    Object.fromEntries(
      Object.entries(current).flatMap(([key, field]) => {
        const since = SINCE[name]?.[key];
        const own = since === undefined ? inner(field) : inner(field).since(since).ignorable();
        return [[key, own] as const, ...Object.entries(REMOVED[name]?.[key] ?? {})];
      }),
    );
  const inner = ({ spec }: Field): Field =>
    new Field({ ...spec, shape: spec.shape && older(spec.shape), element: spec.element && inner(spec.element) });
  return message(name, { apiKey, versions: [0, lowest - 1] }, () => older(shape));
}

const known = new Map<Api, MessagePair>();

/** The messages of an API in the versions below its lowest current one. None of them is flexible. */
export function removedMessages(api: Api): MessagePair {
  const pair = known.get(api) ?? {
    request: withRemovedVersions(api.request),
    response: withRemovedVersions(api.response),
  };
  known.set(api, pair);
  return pair;
}
