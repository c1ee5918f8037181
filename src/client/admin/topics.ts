import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  CreatePartitions,
  CreateTopics,
  DeleteTopics,
  Metadata,
  type MetadataResponse,
} from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import {
  allSucceeded,
  asValue,
  errorIn,
  isKafkaError,
  isMissingTopic,
  type Outcome,
  type WithErrorCode,
} from '../kafka-error.ts';
import { compareNames, type TopicPartition } from '../partitions.ts';
import { changeSameTopics, type WithTopicId } from './same-topics.ts';
import { inBatches, MAX_TOPICS } from './batches.ts';

export interface PartitionDescription extends TopicPartition {
  /** -1 without a leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly offlineReplicas: readonly number[];
}

export interface TopicOutcome extends Outcome {
  readonly name: string;
}

export interface TopicDescription extends TopicOutcome {
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionDescription[];
}

/** Describes the named topics, or all including the internal ones. Sorted by name. */
export async function describeTopics(client: Client, names?: readonly string[]): Promise<TopicDescription[]> {
  return topicsIn(await client.metadata(names ?? null));
}

/** Like `describeTopics`, with `Client.newestMetadata`. */
export async function describeNewestTopics(client: Client, names: readonly string[]): Promise<TopicDescription[]> {
  return topicsIn(await client.newestMetadata(names));
}

const topicsIn = ({ topics }: MetadataResponse): TopicDescription[] =>
  topics.map(described).sort((one, other) => compareNames(one.name, other.name));

type TopicMetadata = MetadataResponse['topics'][number];

function described(topic: TopicMetadata): TopicDescription {
  const name = topic.name ?? '';
  const partitions = topic.partitions.map((each) => ({
    topic: name,
    partition: each.partitionIndex,
    leader: each.leaderId,
    leaderEpoch: each.leaderEpoch,
    replicas: each.replicaNodes,
    isr: each.isrNodes,
    offlineReplicas: each.offlineReplicas,
  }));
  return { name, id: topic.topicId, isInternal: topic.isInternal, partitions, error: errorIn(topic, `topic ${name}`) };
}

/** All partitions of the topics, sorted. Rejects if a topic is missing. */
export async function partitionsOf(client: Client, topics: readonly string[]): Promise<TopicPartition[]> {
  return allSucceeded(await describeTopics(client, topics)).flatMap(({ partitions }) =>
    partitions.map(({ topic, partition }) => ({ topic, partition })),
  );
}

export interface NewTopic {
  readonly name: string;
  /** By default those of the broker. */
  readonly partitions?: number | undefined;
  readonly replicationFactor?: number | undefined;
  /** The replicas of each partition, instead of the two numbers. */
  readonly assignments?: readonly (readonly number[])[] | undefined;
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

export interface CreatedTopic extends TopicOutcome {
  readonly id: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

export interface ChangeOptions {
  /** Whether the broker only checks the request. */
  readonly validateOnly?: boolean | undefined;
}

/** Resolves when the brokers know the topics. */
export async function createTopics(
  client: Client,
  topics: readonly NewTopic[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<CreatedTopic[]> {
  const results = await changeTopics(client, topics, async (open) => {
    const entries = open.map(({ name, partitions = -1, replicationFactor = -1, assignments = [], configs = {} }) => ({
      name,
      numPartitions: partitions,
      replicationFactor,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    }));
    const timeoutMs = client.requestTimeoutMs;
    return (await client.toAny(CreateTopics, { topics: entries, timeoutMs, validateOnly })).topics;
  });
  if (!validateOnly) await untilVisible(client, results, (topic) => !isMissing(topic));
  return results.map(({ name, error, part }) => ({
    name,
    id: part?.topicId ?? '',
    partitions: part?.numPartitions ?? -1,
    replicationFactor: part?.replicationFactor ?? -1,
    error,
  }));
}

/**
 * Deletes by id where the brokers have ids, so that a retry cannot delete a new topic of the same name: it gets UNKNOWN_TOPIC_ID.
 * Resolves when the brokers no longer list the topics.
 * @param seen the topics as the caller has seen them; by default their current ids are used
 */
export async function deleteTopics(
  client: Client,
  names: readonly string[],
  seen?: readonly Pick<TopicDescription, 'name' | 'id'>[],
): Promise<TopicOutcome[]> {
  // Controllers do not answer Metadata.
  const known = seen ?? (client.reachesControllers ? [] : await describeNewestTopics(client, names));
  const idsByName = new Map(known.map(({ name, id }) => [name, id]));
  const namesById = new Map(known.map(({ name, id }) => [id, name]));
  const topics = [...new Set(names)].map((name) => ({ name, topicId: idsByName.get(name) ?? ZERO_UUID }));
  const results = await changeTopics(client, topics, async (open) => {
    const timeoutMs = client.requestTimeoutMs;
    const { responses } = await client.toAny(DeleteTopics, (version) =>
      version < 6
        ? { topicNames: open.map(({ name }) => name), timeoutMs }
        : {
            topics: open.map(({ name, topicId }) => ({ name: topicId === ZERO_UUID ? name : null, topicId })),
            timeoutMs,
          },
    );
    return responses.map((part) => ({
      ...part,
      name: part.name ?? namesById.get(part.topicId) ?? null,
      // The broker's message is about an id, which the user has not given, or about a partition on one server.
      errorMessage: isMissingTopic(part.errorCode) ? null : part.errorMessage,
    }));
  });
  // A client may create a topic again at once; it then has another id.
  const ids = new Set(results.map(({ part }) => part?.topicId));
  await untilVisible(client, results, (topic) => isMissing(topic) || !ids.has(topic.topicId));
  return results.map(({ name, error }) => ({ name, error }));
}

export interface NewPartitions extends WithTopicId {
  readonly name: string;
  /** The number of partitions afterwards. */
  readonly count: number;
  /** The replicas of each new partition. */
  readonly assignments?: readonly (readonly number[])[] | undefined;
}

/** Resolves when the brokers know the partitions. Rejects if a topic no longer has its `topicId`. */
export async function createPartitions(
  client: Client,
  topics: readonly NewPartitions[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<TopicOutcome[]> {
  const seen = topics.map(({ name: topic, topicId }) => ({ topic, topicId }));
  const results = await changeSameTopics(client, seen, '; check the partitions of the new topic', (guarded) =>
    changeTopics(client, topics, async (open) => {
      const entries = open.map(({ name, count, assignments }) => ({
        name,
        count,
        assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null,
      }));
      const timeoutMs = client.requestTimeoutMs;
      return (await client.toAny(CreatePartitions, { topics: entries, timeoutMs, validateOnly }, guarded)).results;
    }),
  );
  const counts = new Map<string | null, number>(topics.map(({ name, count }) => [name, count]));
  if (!validateOnly)
    await untilVisible(client, results, ({ name, partitions }) => partitions.length >= (counts.get(name) ?? 0));
  return results.map(({ name, error }) => ({ name, error }));
}

const isMissing = ({ errorCode }: TopicMetadata): boolean => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

/** After these errors, the controller has changed nothing. */
const NOT_ATTEMPTED: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
]);

/** Repeats a change for the topics that the controller has not attempted. Returns the results in the order of `topics`. */
async function changeTopics<
  T extends { readonly name: string },
  P extends WithErrorCode & { readonly name: string | null },
>(
  client: Client,
  topics: readonly T[],
  change: (open: readonly T[]) => Promise<readonly P[]>,
): Promise<(TopicOutcome & { readonly part: P | undefined })[]> {
  return inBatches(topics, MAX_TOPICS, async (batch) => {
    const deadline = client.deadline();
    const parts = new Map<string | null, P>();
    for (let open = batch; open.length > 0;) {
      for (const part of await change(open)) parts.set(part.name, part);
      open = open.filter(({ name }) => NOT_ATTEMPTED.has(parts.get(name)?.errorCode));
      if (open.length > 0 && !(await deadline.backOff())) break;
    }
    return batch.map(({ name }) => ({ name, part: parts.get(name), error: errorIn(parts.get(name), `topic ${name}`) }));
  });
}

/** Limit of the wait for brokers whose metadata lags, ms. */
const VISIBLE_MS = 3_000;

/** Waits until each broker that answers shows the successful changes, so that the next call sees them. */
async function untilVisible(
  client: Client,
  changed: readonly TopicOutcome[],
  isVisible: (topic: TopicMetadata) => boolean,
): Promise<void> {
  const topics = changed.filter(({ error }) => error === undefined).map(({ name }) => ({ name }));
  if (topics.length === 0) return;
  const waitFor = async ({ nodeId }: { readonly nodeId: number }): Promise<void> => {
    const deadline = client.deadline(VISIBLE_MS);
    const body = { topics, allowAutoTopicCreation: false };
    do {
      const answer = await client.toBroker(nodeId, Metadata, body, { timeoutMs: 0 }).catch(asValue);
      if (isKafkaError(answer) || answer.topics.every(isVisible)) return;
    } while (await deadline.backOff());
  };
  await Promise.all((await client.metadata([])).brokers.map(waitFor));
}
