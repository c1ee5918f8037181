import { join } from 'node:path';
import { until as waitUntil } from '../../test/support/until.ts';
import kafkajs, { type Admin, type ITopicConfig } from 'kafkajs';

/** The source of the class `Topics`, with which Java programs create topics. */
export const TOPICS_JAVA = join(import.meta.dirname, 'Topics.java');

/** A connected admin client, and the address of its broker. */
export interface AdminConnection {
  readonly admin: Admin;
  readonly address: string;
}

export function connectAdmin(address: string): Admin {
  return new kafkajs.Kafka({ brokers: [address], clientId: 'stage', logLevel: kafkajs.logLevel.NOTHING }).admin();
}

/** Creates topics and waits until they are ready for use. */
export async function createTopics(address: string, topics: readonly ITopicConfig[]): Promise<void> {
  const admin = connectAdmin(address);
  await admin.connect();
  await admin.createTopics({ waitForLeaders: false, topics: [...topics] });
  for (const { topic, numPartitions = 1 } of topics) await untilPartitions({ admin, address }, topic, numPartitions);
  await admin.disconnect();
}

/** Waits until the topic has `count` partitions and all have leaders that respond. Apache Kafka's brokers learn of a new topic later. */
export async function untilPartitions(
  { admin, address }: AdminConnection,
  topic: string,
  count: number,
  limitMs?: number,
): Promise<void> {
  await until(async () => {
    const { topics } = await admin.fetchTopicMetadata();
    const partitions = topics.flatMap((each) => (each.name === topic ? each.partitions : []));
    return partitions.filter(({ leader }) => leader >= 0).length === count;
  }, limitMs);
  if (count > 0) await until(() => canListOffsets(address, topic, count), limitMs);
}

/**
 * Whether ListOffsets succeeds for all partitions: a leader in the metadata may not be ready yet. Uses a separate admin client,
 * because kafkajs requests metadata for that topic from then on, and all its requests fail after the topic is deleted.
 */
async function canListOffsets(address: string, topic: string, count: number): Promise<boolean> {
  const admin = connectAdmin(address);
  try {
    await admin.connect();
    return (await admin.fetchTopicOffsets(topic)).length === count;
  } catch {
    return false;
  } finally {
    await admin.disconnect();
  }
}

/**
 * Makes the broker create `__consumer_offsets`, and waits for its leaders. Apache Kafka creates it on first use, and has no group
 * coordinators until then.
 */
export async function untilCoordinatorsAreReady(connection: AdminConnection): Promise<void> {
  await connection.admin.describeGroups(['nobody']);
  await untilPartitions(connection, '__consumer_offsets', 50);
}

/**
 * Restarts the broker, and waits until it leads its partitions again. Apache Kafka responds before that, and needs a minute for a
 * thousand topics on a busy machine. Clients that connect earlier could exceed their timeouts.
 */
export async function restartAndWait(connection: AdminConnection, restart: () => Promise<void>): Promise<void> {
  const { topics } = await connection.admin.fetchTopicMetadata();
  await restart();
  // The broker becomes leader of all partitions at once, so a few topics are sufficient.
  const ofGroups = topics.filter(({ name }) => name === '__consumer_offsets');
  for (const { name, partitions } of [...topics.slice(-2), ...ofGroups])
    await untilPartitions(connection, name, partitions.length, 180_000);
  if (ofGroups.length > 0) await untilGroupsAreReadable(connection);
}

/** Waits until every partition of `__consumer_offsets` is loaded. The ids of 500 groups cover all 50 partitions. */
async function untilGroupsAreReadable({ admin }: AdminConnection): Promise<void> {
  const groups = Array.from({ length: 500 }, (_, i) => `nobody-${i}`);
  await until(
    () =>
      admin.describeGroups(groups).then(
        () => true,
        () => false,
      ),
    180_000,
  );
}

/** Calls `isTrue` until it returns true. Throws after `limitMs`. */
export const until = (isTrue: () => Promise<boolean>, limitMs = 20_000): Promise<void> =>
  waitUntil(isTrue, `the broker has applied the change: ${String(isTrue)}`, limitMs);
