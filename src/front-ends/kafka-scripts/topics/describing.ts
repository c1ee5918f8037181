import { ZERO_UUID } from '../../../base/index.ts';
import {
  allSucceeded,
  byPartition,
  describeConfigs,
  eligibleReplicas,
  listReassignments,
  type Client,
  type ConfigEntry,
  type EligibleReplicas,
  type PartitionDescription,
  type Reassignment,
  type TopicDescription,
} from '../../../client/index.ts';
import { configSource } from '../../../config/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { onCodes } from '../java/exceptions.ts';
import { inNameOrder } from '../java/order.ts';
import { parseUuid } from '../java/text.ts';
import type { Session } from '../session.ts';
import { REPORTS, type TopicOptions } from './flags.ts';
import { existingTopics } from './selection.ts';

interface Partition extends PartitionDescription {
  readonly move: Reassignment | undefined;
  readonly eligible: EligibleReplicas | undefined;
}

/** Replicas that a reassignment adds do not count. */
const replicationFactor = ({ replicas, move }: Partition): number =>
  move !== undefined && [...move.adding, ...move.removing].some((id) => replicas.includes(id))
    ? move.replicas.length - move.adding.length
    : replicas.length;

const isReported: Record<(typeof REPORTS)[number], (partition: Partition, minIsr: number) => boolean> = {
  'under-replicated-partitions': (partition) => partition.isr.length < replicationFactor(partition),
  'unavailable-partitions': ({ leader }) => leader < 0,
  'under-min-isr-partitions': ({ leader, isr }, minIsr) => leader < 0 || isr.length < minIsr,
  'at-min-isr-partitions': ({ isr }, minIsr) => isr.length === minIsr,
};

/** `kafka-topics --describe` */
export async function describe(client: Client, options: TopicOptions, session: Session): Promise<void> {
  const givenId = parseUuid(options.value('topic-id') ?? ZERO_UUID);
  const id = givenId === ZERO_UUID ? undefined : givenId;
  const pageSize = options.integer('partition-size-limit-per-response');
  if (options.has('if-exists') && options.has('topic') && options.has('topic-id'))
    session.print(
      'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID',
    );
  const found = await existingTopics(client, options, id);
  const topics = inDescribedOrder(found);
  const [configs, moves, eligible] = await Promise.all([
    describeConfigs(
      client,
      topics.map(({ name }) => ({ type: 'topic', name })),
      { keepsOrder: true },
    ),
    listReassignments(client).catch(
      onCodes([ErrorCode.UNSUPPORTED_VERSION, ErrorCode.CLUSTER_AUTHORIZATION_FAILED], []),
    ),
    // Java's client describes a topic id with a Metadata request, which has no eligible replicas.
    eligibleReplicas(client, id === undefined ? found.map(({ name }) => name) : [], pageSize).catch(
      onCodes([ErrorCode.UNSUPPORTED_VERSION], []),
    ),
  ]);
  const [moveOf, eligibleOf] = [byPartition(moves), byPartition(eligible)];
  for (const [index, topic] of topics.entries()) {
    const partitions = topic.partitions.map((each) => ({ ...each, move: moveOf(each), eligible: eligibleOf(each) }));
    const entries = allSucceeded(configs.slice(index, index + 1)).flatMap((each) => each.configs);
    session.printAll(topicLines(topic, partitions, entries, options));
  }
}

/** Java's client copies the topics through three maps of different capacities. */
const inDescribedOrder = (topics: TopicDescription[]): TopicDescription[] =>
  [topics.length, Math.floor(topics.length / 0.75 + 1), topics.length].reduce(
    (ordered, capacity) => inNameOrder(ordered, ({ name }) => name, capacity),
    topics,
  );

function topicLines(
  { name, id }: TopicDescription,
  partitions: readonly Partition[],
  configs: readonly ConfigEntry[],
  options: TopicOptions,
): string[] {
  const reports = REPORTS.filter((flag) => options.has(flag));
  if (reports.length > 0) {
    const minIsr = Number(configs.find((config) => config.name === 'min.insync.replicas')?.value);
    return partitions.filter((each) => reports.some((flag) => isReported[flag](each, minIsr))).map(partitionLine);
  }
  const overrides = inNameOrder(configs, (config) => config.name).filter(
    (config) => config.configSource !== configSource.default,
  );
  const summary = labelled({
    Topic: name,
    TopicId: id === ZERO_UUID ? undefined : id,
    PartitionCount: partitions.length,
    ReplicationFactor: partitions[0] && replicationFactor(partitions[0]),
    Configs: overrides.map((config) => `${config.name}=${config.value}`).join(','),
  });
  if (options.has('topics-with-overrides')) return overrides.length > 0 ? [summary] : [];
  return [summary, ...partitions.map(partitionLine)];
}

const partitionLine = ({ topic, partition, leader, replicas, isr, move, eligible }: Partition): string =>
  `\t${labelled({
    Topic: topic,
    Partition: partition,
    Leader: leader < 0 ? 'none' : leader,
    Replicas: replicas.join(),
    Isr: isr.join(),
    'Adding Replicas': move?.adding.join(),
    'Removing Replicas': move?.removing.join(),
    Elr: eligible?.current.join() ?? 'N/A',
    LastKnownElr: eligible?.lastKnown.join() ?? 'N/A',
  })}`;

const labelled = (fields: Readonly<Record<string, string | number | undefined>>): string =>
  Object.entries(fields)
    .flatMap(([label, value]) => (value === undefined ? [] : `${label}: ${value}`))
    .join('\t');
