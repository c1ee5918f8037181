/** The configs that limit copies between brokers (KIP-73) and between log directories (KIP-113). */
import {
  allSucceeded,
  alterConfigs,
  type Client,
  type ConfigResource,
  type TopicPartition,
} from '../../../client/index.ts';
import { THROTTLE_CONFIGS } from '../../../admin/index.ts';
import { activeBrokers } from '../cluster/active-brokers.ts';
import { inNameOrder, inNumberOrder } from '../java/order.ts';
import { plural } from '../java/text.ts';
import type { Session } from '../session.ts';
import type { Placement } from './assignment.ts';

const RATES = Object.values(THROTTLE_CONFIGS.rate);
const DIRECTORY_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';
const { leader: LEADERS, follower: FOLLOWERS } = THROTTLE_CONFIGS.replicas;

export interface Copy extends TopicPartition {
  readonly sources: readonly number[];
  readonly destinations: readonly number[];
}

/** The value null removes the configs. */
async function setOnAll(
  client: Client,
  type: ConfigResource['type'],
  owners: Iterable<string | number>,
  names: readonly string[],
  value: string | null,
): Promise<void> {
  const changes = names.map((name) => ({ operation: value === null ? 'delete' : 'set', name, value }) as const);
  const resources = [...new Set(owners)].map((owner) => ({ type, name: String(owner), changes }));
  allSucceeded(await alterConfigs(client, resources));
}

/** Rejects if a topic no longer has its id in `topicIds`. */
export async function throttleCopies(
  client: Client,
  copies: readonly Copy[],
  topicIds: ReadonlyMap<string, string>,
  bytesPerSecond: number,
): Promise<void> {
  const topics = [...Map.groupBy(copies, ({ topic }) => topic)].map(([name, ofTopic]) => {
    const change = (config: string, side: 'sources' | 'destinations') => {
      const replicas = ofTopic.flatMap((copy) => copy[side].map((id) => `${copy.partition}:${id}`));
      return { operation: 'set', name: config, value: replicas.sort().join() } as const;
    };
    const changes = [change(LEADERS, 'sources'), change(FOLLOWERS, 'destinations')];
    return { type: 'topic', name, topicId: topicIds.get(name), changes } as const;
  });
  allSucceeded(await alterConfigs(client, topics));
  const brokers = copies.flatMap(({ sources, destinations }) => [...sources, ...destinations]);
  await setOnAll(client, 'broker', brokers, RATES, String(bytesPerSecond));
}

export const throttleDirectories = (
  client: Client,
  brokers: readonly number[],
  bytesPerSecond: number,
): Promise<void> => setOnAll(client, 'broker', brokers, [DIRECTORY_RATE], String(bytesPerSecond));

/** Removes the throttles of all brokers, and of the topics of these partitions. */
export async function clearThrottles(
  client: Client,
  partitions: readonly Placement[],
  session: Session,
): Promise<void> {
  const active = (await activeBrokers(client)).map(({ nodeId }) => nodeId);
  const brokers = inNumberOrder([...active, ...partitions.flatMap(({ replicas }) => replicas)]);
  session.print(`Clearing broker-level throttles on broker${plural(brokers)} ${brokers.join()}`);
  await setOnAll(client, 'broker', brokers, [...RATES, DIRECTORY_RATE], null);
  const topics = inNameOrder(new Set(partitions.map(({ topic }) => topic)), String);
  session.print(`Clearing topic-level throttles on topic${plural(topics)} ${topics.join()}`);
  await setOnAll(client, 'topic', topics, [LEADERS, FOLLOWERS], null);
}
