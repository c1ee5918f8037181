import { mapInSlices } from '../../../base/index.ts';
import {
  asValue,
  byPartition,
  committedOffsets,
  compareNames,
  isKafkaError,
  listAvailableGroups,
  listOffsets,
  readAllKeys,
  type Client,
  type TopicPartition,
} from '../../../client/index.ts';
import { isSecretConfig, NODE_LISTENER } from '../../../config/index.ts';
import { ConfigResourceType, NO_LEADER, type MetadataImage, type MetadataRecord } from '../../../metadata/index.ts';
import { recordsOfImage } from '../../../metadata/rebuild/index.ts';
import { SCHEMAS_TOPIC } from '../../../schemas/registry/index.ts';
import { DescribeConfigs } from '../../../wire/messages/index.ts';
import type { ClusterState, Retention, SavedRecord, SavedTopic, SnapshotPart } from '../cluster-snapshot.ts';
import { GROUPS_TOPIC, REWRITTEN_TOPICS, UNSAVED_TOPICS } from '../topic-names.ts';

/**
 * Reads the state of a running cluster. A part that is unavailable keeps its value of `before`, so that a snapshot during an
 * outage loses nothing. The result names such parts.
 */
export async function readClusterState(
  client: Client,
  image: MetadataImage,
  before: ClusterState | undefined,
): Promise<ClusterState> {
  const unavailable = new Set<SnapshotPart>();
  // In this order, no committed offset is beyond the end of its log, and no record is newer than the schemas.
  const groups = await readGroups(client, image, before, unavailable);
  const topics = await readTopics(client, image, before, unavailable);
  const schemas = unavailable.has('schemas') ? (before?.schemas ?? []) : await readSchemas(client, topics, before);
  const protocols = [...image.brokers.values()]
    .flatMap(({ endpoints }) => endpoints.filter(({ listener }) => listener !== NODE_LISTENER))
    .map(({ securityProtocol }) => securityProtocol);
  return {
    topics,
    brokerRetention: await readRetention(client, image, before),
    metadata: [...recordsOfImage(image)].filter(isSaved),
    nextProducerId: image.producerIds.next,
    schemas,
    ...groups,
    users: image.scramCredentials.users().sort(),
    securityProtocols: [...new Set(protocols)],
    unavailable: [...unavailable],
  };
}

function isSaved({ type, value }: MetadataRecord): boolean {
  if (type !== 'ConfigRecord')
    return type === 'FeatureLevelRecord' || type === 'AccessControlEntryRecord' || type === 'ClientQuotaRecord';
  if (value.resourceType !== ConfigResourceType.broker) return value.resourceType !== ConfigResourceType.topic;
  return value.resourceName === '' && !isSecretConfig(value.name);
}

const RETENTION_MS = { 'log.retention.ms': 1, 'log.retention.minutes': 60_000, 'log.retention.hours': 3600_000 };
const KEEPS_ALL: Retention = { ms: -1, bytes: -1, deletes: true };

/** Asks each broker, because its static and dynamic configs may differ from those of the others. */
async function readRetention(
  client: Client,
  { brokers }: MetadataImage,
  before: ClusterState | undefined,
): Promise<Record<string, Retention>> {
  const configurationKeys = [...Object.keys(RETENTION_MS), 'log.retention.bytes', 'log.cleanup.policy'];
  const describe = async (id: number): Promise<Retention | undefined> => {
    const resources = [{ resourceType: ConfigResourceType.broker, resourceName: String(id), configurationKeys }];
    const response = await client.toBroker(id, DescribeConfigs, { resources }).catch(asValue);
    const [result] = isKafkaError(response) ? [] : response.results;
    if (result?.errorCode !== 0) return undefined;
    const valueOf = (name: string): string | undefined =>
      result.configs.find((each) => each.name === name)?.value ?? undefined;
    const [ms = -1] = Object.entries(RETENTION_MS).flatMap(([name, unit]) =>
      valueOf(name) === undefined ? [] : Number(valueOf(name)) * unit,
    );
    // The largest long has no exact number, and means the same as -1.
    const limit = (value: number): number => (Number.isSafeInteger(value) && value >= 0 ? value : -1);
    const deletes = valueOf('log.cleanup.policy')?.includes('delete') === true;
    return { ms: limit(ms), bytes: limit(Number(valueOf('log.retention.bytes'))), deletes };
  };
  const retentions = [...brokers.values()].map(async ({ id, fenced }) => {
    const known = before?.brokerRetention?.[id];
    const retention = fenced ? known : ((await describe(id)) ?? known ?? KEEPS_ALL);
    return retention === undefined ? [] : [[id, retention] as const];
  });
  return Object.fromEntries((await Promise.all(retentions)).flat());
}

async function readTopics(
  client: Client,
  image: MetadataImage,
  before: ClusterState | undefined,
  unavailable: Set<SnapshotPart>,
): Promise<SavedTopic[]> {
  const topics = [...image.topics]
    .filter(({ name }) => !UNSAVED_TOPICS.has(name))
    .sort((one, other) => compareNames(one.name, other.name));
  const withOffsets = topics.filter(({ name }) => name === SCHEMAS_TOPIC || !REWRITTEN_TOPICS.has(name));
  const led = withOffsets.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader !== NO_LEADER).map(({ index }) => ({ topic, partition: index })),
  );
  const list = async (at: 'earliest' | 'latest'): Promise<(partition: TopicPartition) => number | undefined> => {
    const found = byPartition((await listOffsets(client, led, at)).filter(({ error }) => error === undefined));
    return (partition) => found(partition)?.offset;
  };
  const [startOf, endOf] = [await list('earliest'), await list('latest')];
  for (const { name: topic, partitions } of withOffsets)
    if (partitions.some(({ index: partition }) => endOf({ topic, partition }) === undefined))
      unavailable.add(topic === SCHEMAS_TOPIC ? 'schemas' : 'end offsets');
  const known = new Map(before?.topics.map(({ id, partitions }) => [id, partitions]));
  return mapInSlices(client.clock, topics, ({ name, id, partitions }) => ({
    name,
    id,
    replicationFactor: Math.max(1, (partitions[0]?.replicas.length ?? 1) - (partitions[0]?.addingReplicas.length ?? 0)),
    configs: Object.fromEntries(image.configs.of(ConfigResourceType.topic, name)),
    partitions: partitions.map(({ index: partition, leaderEpoch }) => ({
      leaderEpoch,
      start: startOf({ topic: name, partition }) ?? known.get(id)?.[partition]?.start ?? 0,
      end: endOf({ topic: name, partition }) ?? known.get(id)?.[partition]?.end ?? 0,
    })),
  }));
}

async function readGroups(
  client: Client,
  image: MetadataImage,
  before: ClusterState | undefined,
  unavailable: Set<SnapshotPart>,
): Promise<Pick<ClusterState, 'groups' | 'shareGroups'>> {
  const coordinators = image.topics.byName(GROUPS_TOPIC)?.partitions;
  if (coordinators === undefined) return { groups: [], shareGroups: [] };
  const answer = await listAvailableGroups(client).catch(asValue);
  const listed = isKafkaError(answer) ? { groups: [], error: answer } : answer;
  // A restore would apply the offsets of a deleted topic to a new one of the same name.
  const sameTopics = new Set(
    before?.topics.flatMap(({ name, id }) => (image.topics.byName(name)?.id === id ? name : [])),
  );
  const known = new Map(
    await mapInSlices(
      client.clock,
      before?.groups ?? [],
      ({ id, offsets }) => [id, offsets.filter(({ topic }) => sameTopics.has(topic))] as const,
    ),
  );
  // The list lacks groups whose coordinator is moving. A deleted group is recognised by having no offsets.
  const ids = new Set(known.keys());
  const shareGroups = new Set(listed.error === undefined ? [] : before?.shareGroups);
  for (const { groupId, type } of listed.groups) (type === 'share' ? shareGroups : ids).add(groupId);
  const committed = await committedOffsets(client, [...ids].sort());
  const isLeaderless = coordinators.some(({ leader }) => leader === NO_LEADER);
  if (isLeaderless || [listed, ...committed].some(({ error }) => error !== undefined))
    unavailable.add('committed offsets');
  const groups = committed
    .map(({ groupId: id, offsets, error }) => ({ id, offsets: error === undefined ? offsets : (known.get(id) ?? []) }))
    .filter(({ offsets }) => offsets.length > 0);
  return { groups, shareGroups: [...shareGroups].sort() };
}

/** Rejects if there are new schemas that cannot be read: a snapshot must not claim to have them. */
async function readSchemas(
  client: Client,
  topics: readonly SavedTopic[],
  before: ClusterState | undefined,
): Promise<readonly SavedRecord[]> {
  const [topic, known] = [topics, before?.topics].map((all) => all?.find(({ name }) => name === SCHEMAS_TOPIC));
  const { start, end } = topic?.partitions[0] ?? { start: 0, end: 0 };
  const isUnchanged = known?.id === topic?.id && known?.partitions[0]?.end === end;
  if (isUnchanged && before !== undefined && before.unavailable?.includes('schemas') !== true) return before.schemas;
  const saved: SavedRecord[] = [];
  const ranges = start < end ? [{ topic: SCHEMAS_TOPIC, partition: 0, offset: start, end }] : [];
  for await (const records of readAllKeys(client, ranges))
    for (const { timestampMs, key, value } of records)
      saved.push({ timestampMs, key: key && key.toString('base64'), value: value && value.toString('base64') });
  return saved;
}
