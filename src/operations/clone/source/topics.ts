import { ZERO_UUID } from '../../../base/index.ts';
import {
  allSucceeded,
  askEachBroker,
  byPartition,
  Cursor,
  describeConfigs,
  describeLogDirs,
  describeTopics,
  Fetcher,
  isKafkaError,
  listOffsets,
  type Client,
  type ConfigEntry,
  type OffsetSpec,
  type TopicDescription,
  type TopicPartition,
} from '../../../client/index.ts';
import { SCHEMAS_TOPIC } from '../../../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import { isInternalTopic } from '../../../server/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { Metadata } from '../../../wire/messages/index.ts';
import type { Omissions } from '../omissions.ts';
import { matcher, selected, type Selection } from '../selection.ts';

export interface SourcePartition extends TopicPartition {
  /** Undefined before Apache Kafka 2.8. */
  readonly topicId: string | undefined;
  readonly leaderEpoch: number;
  readonly logStart: number;
  readonly lastStable: number;
  readonly highWatermark: number;
  /** The average; undefined if the source does not tell its sizes. */
  readonly bytesPerOffset: number | undefined;
}

export interface SourceTopic {
  readonly name: string;
  readonly id: string | undefined;
  readonly replicationFactor: number;
  /** Undefined if the source does not show them. */
  readonly configs: readonly ConfigEntry[] | undefined;
  readonly partitions: readonly SourcePartition[];
}

export const idOf = ({ id }: TopicDescription): string | undefined => (id === ZERO_UUID ? undefined : id);

/** The selected topics that the user may read, with their current offsets. `_schemas` is selected unless it is excluded. */
export async function readTopics(client: Client, selection: Selection, omissions: Omissions): Promise<SourceTopic[]> {
  // A former leader that is cut off from the controller would name old log end offsets.
  await client.newestMetadata((await describeTopics(client)).map(({ name }) => name));
  const replicas = (await omissions.ifShown('its sizes', describeLogDirs(client))).flatMap((each) => each.replicas);
  const chosen = await chooseTopics(client, new Set(replicas.map(({ topic }) => topic)), selection, omissions);
  const hasRecords = ({ name }: TopicDescription): boolean =>
    selection.records.kind !== 'none' || name === SCHEMAS_TOPIC;
  const unreadable = await unreadableTopics(client, chosen.filter(hasRecords), omissions);
  const topics = chosen.filter(({ name }) => !unreadable.has(name));
  const configs = await readConfigs(client, topics, omissions);
  const sizeOf = byPartition(replicas.sort((one, other) => one.bytes - other.bytes));
  const read = async (some: readonly TopicDescription[]): Promise<SourceTopic[]> => {
    const partitions = some.flatMap((topic) => topic.partitions);
    const logStart = await offsetsOf(client, partitions, 'earliest');
    // In this order, records that arrive meanwhile do not look like an open transaction.
    const highWatermark = await offsetsOf(client, partitions, 'latest');
    const lastStable = await offsetsOf(client, partitions, 'latest', 'read_committed');
    const tiered = partitions.filter(({ topic }) => isTiered(configs.get(topic)));
    const localStart = byPartition(tiered.length === 0 ? [] : await listOffsets(client, tiered, 'earliest-local'));
    return some.map((topic) => ({
      name: topic.name,
      id: idOf(topic),
      replicationFactor: topic.partitions.reduce((least, each) => Math.min(least, each.replicas.length), Infinity) || 1,
      configs: configs.get(topic.name),
      partitions: topic.partitions.map((each): SourcePartition => {
        const local = highWatermark(each) - Math.max(logStart(each), localStart(each)?.offset ?? 0);
        const bytes = sizeOf(each)?.bytes;
        return {
          topic: each.topic,
          topicId: idOf(topic),
          partition: each.partition,
          leaderEpoch: each.leaderEpoch,
          logStart: logStart(each),
          lastStable: Math.max(logStart(each), lastStable(each)),
          highWatermark: highWatermark(each),
          bytesPerOffset: bytes === undefined || local <= 0 ? undefined : bytes / local,
        };
      }),
    }));
  };
  // The schemas come last, so that no record is newer than they are.
  const others = await read(topics.filter(({ name }) => name !== SCHEMAS_TOPIC));
  return [...others, ...(await read(topics.filter(({ name }) => name === SCHEMAS_TOPIC)))];
}

/** The topics that may exist. All brokers are asked, because one that has just started may not know every topic. */
export async function stillExisting(client: Client, names: readonly string[]): Promise<string[]> {
  if (names.length === 0) return [];
  const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
  const responses = await askEachBroker(client, (nodeId, options) => client.toBroker(nodeId, Metadata, body, options));
  const known = responses
    .flatMap(({ topics }) => topics)
    .filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  return [...new Set(known.map(({ name }) => name ?? ''))];
}

export async function offsetsOf(
  client: Client,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  isolation?: 'read_committed',
): Promise<(partition: TopicPartition) => number> {
  const found = byPartition(
    partitions.length === 0 ? [] : allSucceeded(await listOffsets(client, partitions, at, { isolation })),
  );
  return (partition) => found(partition)?.offset ?? -1;
}

const isTiered = (configs: readonly ConfigEntry[] | undefined): boolean =>
  configs?.some(({ name, value }) => name === 'remote.storage.enable' && value === 'true') === true;

/** @param stored the topics in the brokers' log directories, which include those that the user may not describe */
async function chooseTopics(
  client: Client,
  stored: ReadonlySet<string>,
  { topics: patterns, excludedTopics }: Selection,
  omissions: Omissions,
): Promise<TopicDescription[]> {
  const listed = await describeTopics(client);
  const listedNames = new Set(listed.map(({ name }) => name));
  const unlisted = [...stored].filter((name) => !listedNames.has(name) && name !== '__cluster_metadata');
  const hidden = unlisted.length === 0 ? [] : await describeTopics(client, unlisted);
  const all = [...listed, ...hidden.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)].filter(
    ({ name }) => !isInternalTopic(name) && name !== REMOTE_METADATA_TOPIC,
  );
  const names = new Set([
    SCHEMAS_TOPIC,
    ...selected(
      all.map(({ name }) => name),
      patterns,
      'topic',
    ),
  ]);
  const isExcluded = matcher(excludedTopics);
  return all.filter(({ name, isInternal, error }) => {
    if (!names.has(name) || isExcluded(name)) return false;
    if (error !== undefined) omissions.deny(error, 'the topics', name);
    else if (isInternal) omissions.miss('internal topics of the source', name);
    return error === undefined && !isInternal;
  });
}

/** Fetches at the end of one partition of each topic, which returns no records. */
async function unreadableTopics(
  client: Client,
  topics: readonly TopicDescription[],
  omissions: Omissions,
): Promise<Set<string>> {
  const firsts = topics.map((topic) => ({ topic: topic.name, topicId: idOf(topic), partition: 0 }));
  const endOf = await offsetsOf(client, firsts, 'latest');
  const cursors = firsts.map((each) => new Cursor({ ...each, offset: endOf(each), end: endOf(each) }, {}));
  const fetcher = new Fetcher(client, { maxBytes: 1, partitionMaxBytes: 1 });
  const results = await client
    .toLeaders(cursors, (send, share) => fetcher.fetch(send, share, 0))
    .finally(() => fetcher.close());
  const refused = cursors.filter(({ topic }, at) => {
    const result = results[at];
    if (isKafkaError(result)) omissions.deny(result, 'the topics', topic);
    return isKafkaError(result);
  });
  return new Set(refused.map(({ topic }) => topic));
}

/** A response has about 2 KiB for each topic. */
const TOPICS_PER_REQUEST = 200;
const CONFIGS = 'the configs of these topics, which get no retention and no compaction';

async function readConfigs(
  client: Client,
  topics: readonly TopicDescription[],
  omissions: Omissions,
): Promise<Map<string, readonly ConfigEntry[]>> {
  const found = new Map<string, readonly ConfigEntry[]>();
  for (let at = 0; at < topics.length; at += TOPICS_PER_REQUEST) {
    const names = topics.slice(at, at + TOPICS_PER_REQUEST).map(({ name }) => name);
    const asked = describeConfigs(
      client,
      names.map((name) => ({ type: 'topic', name })),
    );
    for (const { name, configs, error } of await omissions.unlessRefused(client, CONFIGS, asked, ...names))
      if (error === undefined) found.set(name, configs);
      else omissions.refuse(error, CONFIGS, name);
  }
  return found;
}
