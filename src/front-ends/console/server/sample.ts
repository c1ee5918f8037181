/** Measures a cluster through Kafka's APIs, so that it works with any broker and shows only what the user may see. */
import {
  byPartition,
  describeLogDirs,
  describeTopics,
  listOffsets,
  partitionName,
  type Client,
  type LogDirDescription,
  type TopicDescription,
  type TopicPartition,
} from '../../../client/index.ts';
import type { AllGroupLags, GroupLag, RecordCounter } from '../../../admin/index.ts';
import type { PartitionRow } from '../api.ts';
import { readAllGroups } from './group-kinds.ts';
import { leftOut } from './refusal.ts';

/** A broker that has just failed delays a figure by about this time, ms. */
export const FIGURE_MS = 1_000;

export interface MeasuredTopic extends Omit<TopicDescription, 'partitions'> {
  readonly partitions: readonly PartitionRow[];
}

export interface Sample {
  readonly atMs: number;
  /** `Clock.elapsed` at its start. */
  readonly beganMs: number;
  readonly topics: readonly MeasuredTopic[];
  /** Undefined without the right to describe the cluster. */
  readonly directories: readonly LogDirDescription[] | undefined;
  /** The error if the groups cannot be listed. */
  readonly groups: AllGroupLags | Error;
}

export async function takeSample(client: Client, counter: RecordCounter): Promise<Sample> {
  const beganMs = client.clock.elapsed();
  const described = await describeTopics(client);
  const isAnyOffline = described.some(({ partitions }) => partitions.some(({ leader }) => leader < 0));
  const [directories, groups] = await Promise.all([
    describeLogDirs(client).catch(leftOut),
    readAllGroups(client, { counter, topics: described, endOffsetsMs: isAnyOffline ? FIGURE_MS : undefined }).catch(
      (error: Error) => leftOut(error) ?? error,
    ),
  ]);
  const topics = await measureTopics(client, described, directories);
  return { atMs: client.clock.now(), beganMs, topics, directories, groups };
}

export async function measureTopics(
  client: Client,
  topics: readonly TopicDescription[],
  directories: readonly LogDirDescription[] | undefined,
): Promise<MeasuredTopic[]> {
  const led = topics.flatMap(({ partitions }) => partitions).filter(({ leader }) => leader >= 0);
  const list = async (at: 'earliest' | 'latest'): Promise<(partition: TopicPartition) => number | null> => {
    const listed = await listOffsets(client, led, at, { timeoutMs: FIGURE_MS });
    const offsetOf = byPartition(listed.filter(({ error }) => error === undefined));
    return (partition) => offsetOf(partition)?.offset ?? null;
  };
  const startOf = await list('earliest');
  const endOf = await list('latest');
  const sizes = new Map<string, number>();
  for (const { nodeId, replicas } of directories ?? [])
    for (const replica of replicas)
      if (!replica.isFuture) sizes.set(`${nodeId} ${partitionName(replica)}`, replica.bytes);
  return topics.map((described) => ({
    ...described,
    partitions: described.partitions.map((each) => {
      const { topic, partition, leader, replicas, isr } = each;
      const bytes = sizes.get(`${leader} ${partitionName(each)}`) ?? null;
      return { topic, partition, leader, replicas, isr, start: startOf(each), end: endOf(each), bytes };
    }),
  }));
}

/** Why the sample can lack groups; null if it has all that the user may see. */
export const groupsGapIn = ({ groups }: Sample): string | null =>
  Error.isError(groups) ? `the groups cannot be listed: ${groups.message}` : (groups.error?.detail ?? null);

export const groupsIn = ({ groups }: Sample): readonly GroupLag[] => (Error.isError(groups) ? [] : groups.groups);
