/** The topology of a Kafka Streams application, as its members send it (StreamsTopology). */
import type { DeepReadonly } from '../../coordinator/index.ts';
import type { StreamsGroupTopologyValue } from '../../wire/messages/logs/index.ts';

export type Topology = DeepReadonly<StreamsGroupTopologyValue>;
export type Subtopology = Topology['subtopologies'][number];
/** An internal topic. With 0 partitions the coordinator decides; replication factor 0 is the broker's default. */
export type InternalTopic = Subtopology['stateChangelogTopics'][number];

export const namesOf = (topics: readonly InternalTopic[]): string[] => topics.map(({ name }) => name);

/** The topics that a subtopology's tasks read. */
export const inputsOf = ({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] => [
  ...sourceTopics,
  ...namesOf(repartitionSourceTopics),
];

export const subtopologiesBySource = (subtopologies: readonly Subtopology[]): Map<string, string> =>
  new Map(subtopologies.flatMap((each) => inputsOf(each).map((topic) => [topic, each.subtopologyId] as const)));

/** The topics that must exist before tasks are assigned. */
export const requiredTopics = ({ subtopologies }: Topology): string[] =>
  subtopologies.flatMap((each) => [...inputsOf(each), ...namesOf(each.stateChangelogTopics)]);

export const hasDuplicates = (texts: readonly string[]): boolean => new Set(texts).size < texts.length;
