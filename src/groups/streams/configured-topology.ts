/** Compares a topology with the existing topics (Kafka's InternalTopicManager). */
import { inHashMapOrder, javaHashCode } from '../../coordinator/index.ts';
import type { Topics } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Refusal } from '../refusal.ts';
import { decidePartitionCounts, incorrectlyPartitioned, invalidTopology } from './partition-counts.ts';
import { StreamsStatus, type Status, type TopicToCreate } from './streams-requests.ts';
import { compareTexts } from './tasks.ts';
import { hasDuplicates, namesOf, type InternalTopic, type Subtopology, type Topology } from './topology.ts';

/** Limits the time for which one assignment blocks the event loop. */
const MAX_TASKS = 100_000;

/** A subtopology in which all internal topics have their partition counts. */
export interface ConfiguredSubtopology extends Subtopology {
  readonly taskCount: number;
}

export interface ConfiguredTopology {
  /** By id, sorted. Empty unless the topology is ready. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** Why no tasks can be assigned; undefined if the topology is ready. */
  readonly problem: Status | undefined;
  readonly missingTopics: readonly TopicToCreate[];
}

const notReady = (problem: Status, missingTopics: readonly TopicToCreate[] = []): ConfiguredTopology => ({
  subtopologies: new Map(),
  problem,
  missingTopics,
});

/** Kafka has no error code for these faults, which no Kafka Streams client causes. */
export const malformed = (why: string): Refusal => new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, why);

export function configureTopology(topology: Topology, topics: Topics): ConfiguredTopology | Refusal {
  // The counts of repartition topics with several writers depend on this order.
  const subtopologies = inHashMapOrder(topology.subtopologies, ({ subtopologyId }) => javaHashCode(subtopologyId));
  if (!subtopologies.every(hasValidIndexes))
    return malformed('A copartition group refers to a topic that is not listed.');
  const sources = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const missing = [...sources].filter((name) => topics.byName(name) === undefined).sort();
  if (missing.length > 0) {
    const statusDetail = `Source topics ${summary(missing)} are missing.`;
    return notReady({ statusCode: StreamsStatus.missingSourceTopics, statusDetail });
  }
  const counts = decidePartitionCounts(subtopologies, topics);
  if (counts instanceof Refusal) return counts;
  if ('statusCode' in counts) return notReady(counts);
  const withCount = (topic: InternalTopic): InternalTopic => ({
    ...topic,
    partitions: topic.partitions === 0 ? (counts.decided.get(topic.name) ?? 0) : topic.partitions,
  });
  const configured = subtopologies
    .map((each) => ({
      ...each,
      taskCount: counts.tasks.get(each.subtopologyId) ?? 0,
      repartitionSourceTopics: each.repartitionSourceTopics.map(withCount),
      stateChangelogTopics: each.stateChangelogTopics.map(withCount),
    }))
    .sort((a, b) => compareTexts(a.subtopologyId, b.subtopologyId));
  return refusalOf(configured) ?? withInternalTopics(configured, topics);
}

const hasValidIndexes = ({ copartitionGroups, sourceTopics, repartitionSourceTopics }: Subtopology): boolean =>
  copartitionGroups.every(
    (group) =>
      group.sourceTopics.every((i) => i in sourceTopics) &&
      group.repartitionSourceTopics.every((i) => i in repartitionSourceTopics),
  );

function refusalOf(subtopologies: readonly ConfiguredSubtopology[]): Refusal | undefined {
  for (const topics of subtopologies.flatMap((each) => [each.repartitionSourceTopics, each.stateChangelogTopics])) {
    if (hasDuplicates(namesOf(topics))) return malformed('A subtopology lists an internal topic twice.');
    for (const { name, partitions, topicConfigs } of topics) {
      if (partitions < 1) return malformed(`The partition count of ${name} is negative.`);
      if (hasDuplicates(topicConfigs.map(({ key }) => key))) return malformed(`A config of ${name} is listed twice.`);
    }
  }
  const tasks = subtopologies.reduce((sum, { taskCount }) => sum + taskCount, 0);
  return tasks > MAX_TASKS ? invalidTopology(`The topology has ${tasks} tasks; the limit is ${MAX_TASKS}.`) : undefined;
}

function withInternalTopics(subtopologies: readonly ConfiguredSubtopology[], topics: Topics): ConfiguredTopology {
  const listed = subtopologies.flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics]);
  const internal = new Map(listed.map((topic) => [topic.name, topic]));
  const missing: TopicToCreate[] = [];
  for (const topic of inHashMapOrder(internal.values(), ({ name }) => javaHashCode(name))) {
    const { name, partitions } = topic;
    const found = topics.byName(name)?.partitions.length;
    if (found === undefined) missing.push(toCreate(topic));
    else if (found !== partitions)
      return notReady(
        incorrectlyPartitioned(
          `Existing topic ${name} has different number of partitions: expected ${partitions}, found ${found}`,
        ),
      );
  }
  if (missing.length > 0) {
    const statusDetail = `Internal topics are missing: ${summary(missing.map(({ name }) => name))}`;
    return notReady({ statusCode: StreamsStatus.missingInternalTopics, statusDetail }, missing);
  }
  const byId = new Map(subtopologies.map((each) => [each.subtopologyId, each]));
  return { subtopologies: byId, problem: undefined, missingTopics: [] };
}

const toCreate = ({ name, partitions, replicationFactor, topicConfigs }: InternalTopic): TopicToCreate => ({
  name,
  numPartitions: partitions,
  replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
  assignments: [],
  configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
});

const NAMED_TOPICS = 3;

function summary(names: readonly string[]): string {
  const more = names.length - NAMED_TOPICS;
  return names.slice(0, NAMED_TOPICS).join(', ') + (more > 0 ? ` and ${more} additional topics` : '');
}
