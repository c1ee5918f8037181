/** Finds and changes topics and partitions in requests and responses, whose field names differ between Kafka's messages. */
import type { TopicNames } from '../../observing/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { FaultRule } from '../api/index.ts';

interface Entry {
  readonly [name: string]: unknown;
}

export const TOPIC_LISTS: ReadonlySet<string> = new Set([
  'topics',
  'topicData',
  'topicNames',
  'responses',
  'results',
  'v3AndBelowTopics',
  'resultsByTopicV3AndBelow',
]);
const PARTITION_LISTS = ['partitions', 'partitionData', 'partitionResponses', 'partitionIndexes', 'resultsByPartition'];

export interface TopicPartition {
  readonly topic: string;
  /** Undefined if the message contains the topic's name instead. */
  readonly topicId?: string | undefined;
  /** Undefined if the message contains only the topic. */
  readonly partition: number | undefined;
}

export const isAt = ({ topic, partition }: FaultRule, at: TopicPartition): boolean =>
  (topic === undefined || topic === at.topic) &&
  (partition === undefined || at.partition === undefined || partition === at.partition);

const topicOf = ({ name, topic, topicName, topicId }: Entry, names: TopicNames): string | undefined => {
  const known = name ?? topic ?? topicName;
  return typeof known === 'string' && known !== '' ? known : names(String(topicId));
};

const partitionOf = (item: unknown): number | undefined => {
  if (typeof item === 'number') return item;
  const { partitionIndex, partition, index } = item as Entry;
  const known = partitionIndex ?? partition ?? index;
  return typeof known === 'number' ? known : undefined;
};

export function partitionsIn(message: unknown, names: TopicNames): TopicPartition[] {
  return [message, ...groupsIn(message)].flatMap(topicLists).flatMap(([, topics]) =>
    topics.flatMap((entry): TopicPartition[] => {
      if (typeof entry === 'string') return [{ topic: entry, partition: undefined }];
      const topic = topicOf(entry as Entry, names);
      if (topic === undefined) return [];
      const list = PARTITION_LISTS.map((name) => (entry as Entry)[name]).find(Array.isArray);
      if (list === undefined || list.length === 0) return [{ topic, partition: undefined }];
      const { topicId } = entry as { readonly topicId?: string };
      return list.map((item: unknown) => ({ topic, topicId, partition: partitionOf(item) }));
    }),
  );
}

export function groupsIn(message: unknown): readonly unknown[] {
  const groups = (message as Entry | undefined)?.['groups'];
  return Array.isArray(groups) ? groups.filter((group) => typeof group === 'object') : [];
}

function topicLists(message: unknown): readonly (readonly [string, readonly unknown[]])[] {
  return Object.entries((message ?? {}) as Entry).flatMap(([name, value]) =>
    TOPIC_LISTS.has(name) && Array.isArray(value) ? [[name, value as readonly unknown[]] as const] : [],
  );
}

/** Removes the partitions for which `keeps` returns false, and topics without remaining partitions. */
export function withPartitions(message: unknown, names: TopicNames, keeps: (at: TopicPartition) => boolean): unknown {
  const lists = topicLists(message).map(([name, topics]) => [
    name,
    topics.flatMap((entry) => {
      if (typeof entry === 'string') return keeps({ topic: entry, partition: undefined }) ? [entry] : [];
      const topic = topicOf(entry as Entry, names) ?? '';
      const list = PARTITION_LISTS.find((each) => Array.isArray((entry as Entry)[each]));
      if (list === undefined) return keeps({ topic, partition: undefined }) ? [entry] : [];
      const kept = ((entry as Entry)[list] as readonly unknown[]).filter((item) =>
        keeps({ topic, partition: partitionOf(item) }),
      );
      return kept.length === 0 ? [] : [{ ...(entry as Entry), [list]: kept }];
    }),
  ]);
  return { ...(message as Entry), ...Object.fromEntries(lists) };
}

/** Adds the topics of another response. */
export function withTopicsOf(reply: unknown, other: unknown): unknown {
  const added = new Map(topicLists(other));
  const lists = topicLists(reply).map(([name, topics]) => [name, [...topics, ...(added.get(name) ?? [])]]);
  return { ...(reply as Entry), ...Object.fromEntries(lists) };
}

const OF_TOPIC: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
];

/** The fields of a failed partition, if its response has them. */
const WITHOUT_RESULT = Object.entries({ records: Buffer.alloc(0), committedOffset: -1, leaderId: -1 });

/** Sets the error of the partitions that the rule selects. */
export function withErrors(reply: unknown, names: TopicNames, errorCode: number, rule: FaultRule): unknown {
  const lists = topicLists(reply).map(([name, topics]) => [
    name,
    topics.map((each) => {
      const entry = each as Entry;
      const topic = topicOf(entry, names) ?? '';
      // In a Metadata response, a whole topic can have the error.
      if ('errorCode' in entry && (rule.partition === undefined || OF_TOPIC.includes(errorCode)))
        return isAt(rule, { topic, partition: undefined }) ? { ...entry, errorCode, partitions: [] } : entry;
      const list = PARTITION_LISTS.find((partitions) => Array.isArray(entry[partitions]));
      if (list === undefined) return entry;
      const partitions = (entry[list] as readonly Entry[]).map((item) => {
        if (!isAt(rule, { topic, partition: partitionOf(item) })) return item;
        return { ...item, errorCode, ...Object.fromEntries(WITHOUT_RESULT.filter(([field]) => field in item)) };
      });
      return { ...entry, [list]: partitions };
    }),
  ]);
  const groups = groupsIn(reply).map((group) =>
    rule.group === undefined || rule.group === (group as Entry)['groupId']
      ? withErrors(group, names, errorCode, rule)
      : group,
  );
  return { ...(reply as Entry), ...Object.fromEntries(lists), ...(groups.length > 0 && { groups }) };
}
