/**
 * Turns off the intended differences of docs/reference/differences.md, except that batches with wrong record lengths or
 * offset deltas are refused or corrected: the log could not read them back.
 */
import { ZERO_UUID } from '../../base/index.ts';
import { javaHashCode } from '../../coordinator/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import {
  apiKeyOf,
  decodeMessage,
  ErrorCode,
  Reader,
  readRequestHeader,
  WireError,
  type Infer,
  type Input,
} from '../../wire/index.ts';
import {
  AddPartitionsToTxn,
  AlterConfigs,
  apis,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  Fetch,
  FindCoordinator,
  JoinGroup,
  ListGroups,
  Metadata,
  Produce,
  ShareGroupDescribe,
  ShareGroupHeartbeat,
  StreamsGroupDescribe,
  StreamsGroupHeartbeat,
  WriteTxnMarkers,
  type AddPartitionsToTxnRequest,
  type AlterConfigsRequest,
  type FindCoordinatorRequest,
  type JoinGroupRequest,
  type MetadataRequest,
  type ProduceRequest,
  type WriteTxnMarkersRequest,
} from '../../wire/messages/index.ts';
import type { ChangeReply, Interceptor } from '../interceptor.ts';
import type { BegunRequest } from '../begun-request.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../internal-topics.ts';

/** The effect on a request: a changed response, or no response, either without handling the request or after handling it. */
type Effect = ChangeReply | 'no answer' | 'work without answer' | undefined;

type Rule = (request: unknown, image: MetadataImage, version: number) => Effect;

const rule = <T>(of: (request: T, image: MetadataImage, version: number) => Effect): Rule => of as Rule;

const rules: ReadonlyMap<number, Rule> = new Map([
  [Metadata.request.apiKey, rule(metadata)],
  [FindCoordinator.request.apiKey, rule(findCoordinator)],
  ...[ConsumerGroupHeartbeat, ShareGroupHeartbeat, StreamsGroupHeartbeat].map(
    ({ request }) => [request.apiKey, rule(() => heartbeat)] as const,
  ),
  ...[ShareGroupDescribe, StreamsGroupDescribe].map(({ request }) => [request.apiKey, rule(() => describe)] as const),
  [Fetch.request.apiKey, rule(() => fetch)],
  [ListGroups.request.apiKey, rule(() => listGroups)],
  [ConsumerGroupDescribe.request.apiKey, rule(() => consumerGroupDescribe)],
  [
    Produce.request.apiKey,
    rule(({ topicData }: ProduceRequest) =>
      topicData.some(({ partitionData }) => partitionData.some(({ records }) => records === null))
        ? 'no answer'
        : undefined,
    ),
  ],
  [JoinGroup.request.apiKey, rule((request: JoinGroupRequest) => (isReadable(request) ? undefined : 'no answer'))],
  [
    AlterConfigs.request.apiKey,
    rule(({ resources }: AlterConfigsRequest) =>
      hasTwice(resources.map(({ resourceType, resourceName }) => `${resourceType} ${resourceName}`))
        ? 'no answer'
        : undefined,
    ),
  ],
  [
    AddPartitionsToTxn.request.apiKey,
    rule(({ transactions }: AddPartitionsToTxnRequest, _, version) =>
      version >= FIRST_WITH_TRANSACTIONS && transactions.length === 0 ? 'no answer' : undefined,
    ),
  ],
  [
    WriteTxnMarkers.request.apiKey,
    rule(({ markers }: WriteTxnMarkersRequest) =>
      markers.some(({ topics }) =>
        hasTwice(topics.flatMap(({ name, partitionIndexes }) => partitionIndexes.map((index) => `${name}-${index}`))),
      )
        ? 'work without answer'
        : undefined,
    ),
  ],
]);

/** AddPartitionsToTxn has a list of transactions from this version on. */
const FIRST_WITH_TRANSACTIONS = 4;

export function strict(image: () => MetadataImage): Interceptor {
  return (frame, _, run) => {
    const effect = effectOn(frame, image());
    if (effect === undefined) return run();
    if (typeof effect === 'function') return run(effect);
    return effect === 'no answer' ? unanswered() : { ...run(), reply: unanswered().reply };
  };
}

const unanswered = (): BegunRequest => ({ ready: undefined, reply: new Promise(() => {}), timing: undefined });

/** Undefined for malformed requests too, which the broker refuses. */
function effectOn(frame: Buffer, image: MetadataImage): Effect {
  const apiKey = apiKeyOf(frame);
  const found = rules.get(apiKey);
  const request = apis.get(apiKey)?.request;
  if (found === undefined || request === undefined) return undefined;
  try {
    const { apiVersion, bodyAt } = readRequestHeader(new Reader(frame), () => request.flexibleSince);
    const [lowest, highest] = request.versions;
    if (apiVersion < lowest || apiVersion > highest) return undefined;
    return found(decodeMessage(request, apiVersion, frame, bodyAt), image, apiVersion);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** Errors of topics that the broker refuses without requesting their creation. */
const WITHOUT_CREATION: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
]);

/** Returns UNKNOWN_TOPIC_OR_PARTITION for a missing topic, even if the request creates it. */
function metadata({ topics }: MetadataRequest, image: MetadataImage): Effect {
  const missing = new Set(
    (topics ?? []).flatMap(({ name }) => (name === null || image.topics.byName(name) !== undefined ? [] : [name])),
  );
  if (missing.size === 0) return undefined;
  return (reply) => {
    const answer = reply as Input<typeof Metadata.response>;
    return {
      ...answer,
      topics: (answer.topics ?? []).map((topic) =>
        missing.has(topic.name ?? '') && !WITHOUT_CREATION.has(topic.errorCode ?? ErrorCode.NONE)
          ? { ...topic, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, topicId: ZERO_UUID, partitions: [] }
          : topic,
      ),
    };
  };
}

/** Returns COORDINATOR_NOT_AVAILABLE if the coordinator's topic is missing, even though the request creates it. */
function findCoordinator({ keyType }: FindCoordinatorRequest, image: MetadataImage): Effect {
  const topic = [GROUPS_TOPIC, TRANSACTIONS_TOPIC][keyType];
  if (topic === undefined || image.topics.byName(topic) !== undefined) return undefined;
  const unavailable = {
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    errorMessage: 'the topic of the coordinator is being created',
    nodeId: -1,
    host: '',
    port: -1,
  };
  return (reply) => {
    const response = reply as Partial<Infer<typeof FindCoordinator.response>>;
    // Apache Kafka checks the rights before it looks for the topic (KafkaApis.getCoordinator).
    const delayed = <T extends { readonly errorCode?: number }>(found: T): T =>
      DENIED.has(found.errorCode) ? found : { ...found, ...unavailable };
    return response.coordinators === undefined
      ? delayed(response)
      : { coordinators: response.coordinators.map(delayed) };
  };
}

const DENIED: ReadonlySet<number | undefined> = new Set([
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]);

/** Orders aborted transactions by the offset of their markers. */
const fetch: ChangeReply = (reply) => {
  const answer = reply as Input<typeof Fetch.response>;
  const partitions = (answer.responses ?? []).flatMap((topic) => topic.partitions);
  if (partitions.every(({ abortedTransactions }) => (abortedTransactions ?? []).length < 2)) return answer;
  const markerOf = (transaction: object): number => (transaction as { readonly lastOffset: number }).lastOffset;
  return {
    ...answer,
    responses: (answer.responses ?? []).map((topic) => ({
      ...topic,
      partitions: topic.partitions.map((partition) => ({
        ...partition,
        abortedTransactions:
          partition.abortedTransactions && [...partition.abortedTransactions].sort((a, b) => markerOf(a) - markerOf(b)),
      })),
    })),
  };
};

/** Removes the advice on how to enable a group protocol. */
const withoutAdvice = (answer: { readonly errorCode?: number }): object =>
  answer.errorCode === ErrorCode.UNSUPPORTED_VERSION ? { ...answer, errorMessage: null } : answer;

const heartbeat: ChangeReply = (reply) => withoutAdvice(reply as Input<typeof ShareGroupHeartbeat.response>);

const describe: ChangeReply = (reply) => {
  const answer = reply as Input<typeof StreamsGroupDescribe.response>;
  return { ...answer, groups: answer.groups.map(withoutAdvice) };
};

const listGroups: ChangeReply = (reply) => {
  const answer = reply as Input<typeof ListGroups.response>;
  return { ...answer, groups: inTimelineOrder(answer.groups, ({ groupId }) => groupId) };
};

const consumerGroupDescribe: ChangeReply = (reply) => {
  const answer = reply as Input<typeof ConsumerGroupDescribe.response>;
  const groups = (answer.groups ?? []).map((group) => ({
    ...group,
    members: inTimelineOrder(group.members, ({ memberId }) => memberId),
  }));
  return { ...answer, groups };
};

/** 2^64 divided by the golden ratio. */
const FIBONACCI_MULTIPLIER = 0x9e3779b97f4a7c15n;

/** The order of the keys in Kafka's TimelineHashMap, unless two of them collide. */
function inTimelineOrder<T>(items: readonly T[] | undefined, keyOf: (item: T) => string | undefined): T[] {
  const slotOf = (item: T): number =>
    Number(BigInt.asUintN(64, BigInt(javaHashCode(keyOf(item) ?? '')) * FIBONACCI_MULTIPLIER));
  return (items ?? [])
    .map((item) => ({ item, slot: slotOf(item) }))
    .sort((one, other) => one.slot - other.slot)
    .map(({ item }) => item);
}

function isReadable({ protocolType, protocols }: JoinGroupRequest): boolean {
  if (hasTwice(protocols.map(({ name }) => name))) return false;
  return protocolType !== 'consumer' || !protocols.some(({ metadata }) => hasWrongLength(metadata));
}

/**
 * Whether a length in the fields of a subscription v0 is negative or exceeds the remaining bytes. ClassicGroup accepts a
 * subscription that ends before a length or has a negative version, but fails for these.
 */
function hasWrongLength(metadata: Buffer): boolean {
  if (metadata.length < 6 || metadata.readInt16BE(0) < 0) return false;
  const topics = metadata.readInt32BE(2);
  let at = 6;
  if (topics < 0 || topics > metadata.length - at) return true;
  for (let topic = 0; topic < topics; topic++) {
    if (at + 2 > metadata.length) return false;
    const length = metadata.readInt16BE(at);
    at += 2 + length;
    if (length < 0 || at > metadata.length) return true;
  }
  return at + 4 <= metadata.length && metadata.readInt32BE(at) > metadata.length - at - 4;
}

const hasTwice = (names: readonly string[]): boolean => new Set(names).size < names.length;
