import { nextTurn, ZERO_UUID, type Clock } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { OffsetCommit, OffsetDelete, OffsetFetch, type OffsetFetchResponse } from '../../wire/messages/index.ts';
import type { CallOptions, Client, GuardOptions } from '../client.ts';
import {
  checked,
  errorIn,
  isKafkaError,
  isMissingTopic,
  type KafkaError,
  type Outcome,
  type WithErrorCode,
} from '../kafka-error.ts';
import type { Send } from '../lane.ts';
import {
  byPartition,
  byTopic,
  comparePartitions,
  partitionName,
  partitionsIn,
  type PartitionOffset,
  type TopicPartition,
} from '../partitions.ts';
import type { ListedGroup } from './group-description.ts';
import { byGroup } from './groups.ts';
import type { WithTopicId } from './same-topics.ts';

/** The last version of OffsetFetch and OffsetCommit with topic names. */
const WITH_NAMES = { maxVersion: 9 };
/** The first version of OffsetFetch with several groups (KIP-709), and the first with `requireStable` (KIP-447). */
const BATCHED_VERSION = 8;
const STABLE_VERSION = 7;
/** A broker encodes a response in one turn of its event loop. */
const OFFSETS_PER_REQUEST = 4_000;
/** A request has at most this many times the groups of the previous one. */
const MAX_GROWTH = 4;

type Fetched = Pick<GroupOffsets, 'offsets' | 'departures'> | KafkaError;

/** A member that the group has lost. */
export type Departure = OffsetFetchResponse['groups'][number]['departures'][number];

interface FetchOptions {
  /** Whether the call waits for offsets of open transactions. */
  readonly requireStable?: boolean;
  readonly withDepartures?: boolean;
}

export interface CommittedOffset extends PartitionOffset {
  /** -1 if it is unknown. */
  readonly leaderEpoch: number;
  readonly metadata: string;
}

export interface GroupOffsets extends Outcome {
  readonly groupId: string;
  /** Sorted. Empty for a missing group. */
  readonly offsets: readonly CommittedOffset[];
  /** The last few members that the group has lost, the latest first. Only Ottla's brokers return them, on request. */
  readonly departures?: readonly Departure[];
}

/** All committed offsets of the groups. */
export async function committedOffsets(
  client: Client,
  groupIds: readonly string[],
  options: FetchOptions = {},
): Promise<GroupOffsets[]> {
  const results = await client.toCoordinators('group', groupIds, (send, share) =>
    fetchInParts(client.clock, share, (part) => fetchOffsets(send, part, options)),
  );
  return results.map((each, index) => {
    const groupId = groupIds[index] ?? '';
    return isKafkaError(each) ? { groupId, offsets: [], error: each } : { groupId, ...each, error: undefined };
  });
}

/** Chooses the number of groups in each request by the size of the previous response. */
async function fetchInParts(
  clock: Clock,
  groupIds: readonly string[],
  fetch: (part: readonly string[]) => Promise<Fetched[]>,
): Promise<Fetched[]> {
  const results: Fetched[] = [];
  for (let size = 2; results.length < groupIds.length;) {
    if (results.length > 0) await nextTurn(clock);
    const part = await fetch(groupIds.slice(results.length, results.length + size));
    results.push(...part);
    const offsets = part.reduce((sum, each) => sum + 1 + (isKafkaError(each) ? 0 : each.offsets.length), 0);
    size = Math.ceil(size * Math.min(MAX_GROWTH, OFFSETS_PER_REQUEST / offsets));
  }
  return results;
}

async function fetchOffsets(
  send: Send,
  groupIds: readonly string[],
  { requireStable = false, withDepartures = false }: FetchOptions,
): Promise<Fetched[]> {
  const parts = [];
  for (const groupId of groupIds) {
    const response = await send(
      OffsetFetch,
      (version) =>
        version < BATCHED_VERSION
          ? { groupId, topics: null, requireStable: requireStable && version >= STABLE_VERSION }
          : { groups: groupIds.map((groupId) => ({ groupId, topics: null })), requireStable, withDepartures },
      WITH_NAMES,
    );
    parts.push(response.groups.length > 0 ? response.groups : [{ ...response, groupId, departures: [] }]);
    if (response.groups.length > 0) break;
  }
  return groupIds.map(byGroup(parts.flat())).map((group) => {
    if (isKafkaError(group)) return group;
    const partitions = partitionsIn(group.topics);
    const unstable = partitions.find(({ errorCode }) => errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT);
    const offsets = partitions
      .filter(({ committedOffset }) => committedOffset >= 0)
      .map(({ topic, partition, committedOffset: offset, committedLeaderEpoch: leaderEpoch, metadata }) => ({
        topic,
        partition,
        offset,
        leaderEpoch,
        metadata: metadata ?? '',
      }));
    return (
      (unstable && errorIn(unstable, `group ${group.groupId}`)) ?? {
        offsets: offsets.sort(comparePartitions),
        ...(withDepartures && { departures: group.departures }),
      }
    );
  });
}

/** For how long the group has had members, and when its offsets have changed since. Only Ottla's brokers return this. */
export async function commitHistory(
  client: Client,
  groupId: string,
): Promise<Pick<OffsetFetchResponse['groups'][number], 'activeMs' | 'commits'>> {
  const { groups } = await client.toCoordinator(
    'group',
    groupId,
    OffsetFetch,
    (version) =>
      version < BATCHED_VERSION ? { groupId, topics: [] } : { groups: [{ groupId, topics: [] }], withCommits: true },
    { ...WITH_NAMES, errorCodeOf: ({ groups, errorCode }) => groups[0]?.errorCode ?? errorCode },
  );
  return groups[0] ?? { activeMs: 0, commits: [] };
}

/** The partitions for which an open transaction holds an offset of the group. */
export async function offsetsInTransactions(
  client: Client,
  { groupId, type }: Pick<ListedGroup, 'groupId' | 'type'>,
  partitions: readonly TopicPartition[],
): Promise<TopicPartition[]> {
  if (type === 'share' || partitions.length === 0) return [];
  const topics = byTopic(partitions, ({ partition }) => partition).map(({ name, partitions: partitionIndexes }) => ({
    name,
    partitionIndexes,
  }));
  const response = await client.toCoordinator(
    'group',
    groupId,
    OffsetFetch,
    (version) =>
      version < BATCHED_VERSION
        ? { groupId, topics, requireStable: version >= STABLE_VERSION }
        : { groups: [{ groupId, topics }], requireStable: true },
    { ...WITH_NAMES, errorCodeOf: ({ groups, errorCode }) => groups[0]?.errorCode ?? errorCode },
  );
  return partitionsIn(response.groups[0]?.topics ?? response.topics)
    .filter(({ errorCode }) => errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT)
    .map(({ topic, partition }) => ({ topic, partition }));
}

/** Identifies a member to its coordinator. */
export interface Membership {
  readonly memberId: string;
  readonly generationIdOrMemberEpoch: number;
  readonly groupInstanceId: string | null;
}

/**
 * Without `member`, a group that has members refuses the offsets with UNKNOWN_MEMBER_ID. If all offsets have a `topicId`, a broker that
 * takes ids refuses those of a former topic.
 */
export async function commitOffsets(
  client: Client,
  groupId: string,
  offsets: readonly (PartitionOffset & WithTopicId & Partial<CommittedOffset>)[],
  { member, timeoutMs, guard }: CallOptions & GuardOptions & { readonly member?: Membership | undefined } = {},
): Promise<(TopicPartition & Outcome)[]> {
  if (offsets.length === 0) return [];
  const ids = new Map(offsets.map(({ topic, topicId = ZERO_UUID }) => [topic, topicId]));
  const names = new Map([...ids].map(([name, id]) => [id, name]));
  const topics = byTopic(offsets, ({ partition, offset, leaderEpoch, metadata = '' }) => ({
    partitionIndex: partition,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  })).map((each) => ({ ...each, topicId: ids.get(each.name) }));
  const response = await client.toCoordinator(
    'group',
    groupId,
    OffsetCommit,
    { groupId, memberId: '', ...member, topics },
    {
      ...(names.has(ZERO_UUID) && WITH_NAMES),
      timeoutMs,
      guard,
      errorCodeOf: ({ topics }) =>
        partitionsIn(topics).find(({ errorCode }) => isRetriable(errorCode) && !isMissingTopic(errorCode))?.errorCode,
    },
  );
  const named = response.topics.map((each) => ({ ...each, name: each.name || (names.get(each.topicId) ?? '') }));
  return outcomes(groupId, offsets, partitionsIn(named));
}

/** Rejects with an error of the whole group. */
export async function deleteOffsets(
  client: Client,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<(TopicPartition & Outcome)[]> {
  const topics = byTopic(partitions, ({ partition }) => ({ partitionIndex: partition }));
  const response = await client.toCoordinator('group', groupId, OffsetDelete, { groupId, topics });
  return outcomes(groupId, partitions, partitionsIn(checked(response, `group ${groupId}`).topics));
}

function outcomes(
  groupId: string,
  requested: readonly TopicPartition[],
  parts: readonly (TopicPartition & WithErrorCode)[],
): (TopicPartition & Outcome)[] {
  const partOf = byPartition(parts);
  return requested.map((each) => ({
    topic: each.topic,
    partition: each.partition,
    error: errorIn(partOf(each), `group ${groupId}, ${partitionName(each)}`),
  }));
}
