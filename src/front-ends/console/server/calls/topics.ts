import { within } from '../../../../base/index.ts';
import {
  allSucceeded,
  createPartitions,
  createTopics,
  describeLogDirs,
  describeTopics,
} from '../../../../client/index.ts';
import { isUnderReplicated, spareReplicaWarning, sumOfCounts, totalLag } from '../../../../admin/index.ts';
import type { ShownLag, TopicFigures } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { configValue } from '../config-values.ts';
import { changed } from '../changed.ts';
import { shownLag } from '../group-kinds.ts';
import { isInternal, unprotected } from '../internal-topics.ts';
import { leftOut } from '../refusal.ts';
import { FIGURE_MS, groupsIn, measureTopics, type Sample } from '../sample.ts';
import type { Sampler } from '../sampler.ts';
import { sumOf } from '../sums.ts';
import { withTiers } from '../tiers.ts';

/** A leader that does not answer delays the page of its topic by this time. */
const SIZES_MS = 2 * FIGURE_MS;

export function figuresOf(sample: Sample, sampler: Sampler): TopicFigures[] {
  const lags = new Map<string, ShownLag>();
  const sizeOf = (lag: ShownLag | undefined): number => (lag === undefined ? -1 : (lag.atMost ?? Infinity));
  for (const group of groupsIn(sample))
    for (const [topic, partitions] of Map.groupBy(group.partitions, ({ topic }) => topic)) {
      const lag = shownLag(totalLag(partitions));
      if (sizeOf(lag) > sizeOf(lags.get(topic))) lags.set(topic, lag);
    }
  // A group that is missing or cannot be read may be the one that is furthest behind.
  const isKnown =
    !Error.isError(sample.groups) && [sample.groups, ...sample.groups.groups].every(({ error }) => error === undefined);
  return sample.topics.map(({ name, partitions }) => ({
    name,
    offsets: sumOf(partitions.map(({ start, end }) => (start === null || end === null ? null : end - start))),
    bytes: sumOf(partitions.map(({ bytes }) => bytes)),
    rate: sampler.rateOf(name),
    ...(isKnown ? (lags.get(name) ?? { lag: null, atMost: 0 }) : { lag: null, atMost: null }),
  }));
}

export const topicCalls: Handlers<
  'topics' | 'topicsGap' | 'topicFigures' | 'topic' | 'topicActivity' | 'createTopic' | 'growTopic'
> = {
  /** Needs one request, so that the list appears before its figures. */
  topics: async ({ client }) =>
    (await describeTopics(client)).map((topic) => ({
      name: topic.name,
      isInternal: isInternal(topic),
      partitions: topic.partitions.length,
      replicas: topic.partitions[0]?.replicas.length ?? 0,
      underReplicated: topic.partitions.filter(isUnderReplicated).length,
      offline: topic.partitions.filter(({ leader }) => leader < 0).length,
    })),

  topicsGap: ({ visibility }) => visibility.topicsGap(),

  topicFigures: async ({ sampler }) => figuresOf(await sampler.current(), sampler),

  async topic({ client, visibility, sampler }, input) {
    const described = allSucceeded(await describeTopics(client, [input.topic]));
    const partitions = described.flatMap((each) => each.partitions).filter(({ leader }) => leader >= 0);
    const sizing = describeLogDirs(client, partitions, [...new Set(partitions.map(({ leader }) => leader))]);
    const directories = await within(client.clock, SIZES_MS, sizing.catch(leftOut), undefined);
    const [topic] = await measureTopics(client, described, directories);
    const { contents, doubt = null } = await visibility.stateOf(input.topic);
    const ranges = (topic?.partitions ?? []).flatMap(({ topic, partition, start, end }) =>
      start === null || end === null ? [] : { topic, partition, offset: start, end },
    );
    return {
      id: topic?.id ?? '',
      count: ranges.length === topic?.partitions.length ? sumOfCounts(await sampler.counter.count(ranges)) : null,
      isInternal: described.some(isInternal) || contents !== undefined,
      doubt,
      partitions: await withTiers(client, topic),
    };
  },

  async topicActivity({ sampler }, { topic: name }) {
    const sample = await sampler.current();
    if (Error.isError(sample.groups)) throw sample.groups;
    const rows = await sampler.groupRows(sample, name);
    // An unavailable group may read this topic.
    const groups = rows.filter(({ topics, members }) => topics.length > 0 || members === null);
    return { produced: sampler.history((point) => sampler.rateOf(name, point)), groups };
  },

  async createTopic(session, { topic: name, partitions, replicas, configs: typed }) {
    const configs = Object.fromEntries(
      Object.entries(typed).map(([config, value]) => [config, configValue(config, value)]),
    );
    const topic = { name, partitions, replicationFactor: replicas, configs };
    const created = await createTopics(session.actionClient, [topic]);
    changed(session, created);
    const warning = await spareReplicaWarning(session.actionClient, topic.name, created[0]?.replicationFactor ?? 0);
    return warning === undefined ? null : { warning };
  },

  async growTopic(session, input) {
    const topic = {
      name: await unprotected(session.actionClient, input.topic),
      topicId: input.topicId,
      count: input.partitions,
    };
    return changed(session, await createPartitions(session.actionClient, [topic]));
  },
};
