import { partitionName, type TopicPartition } from '../../client/index.ts';
import { subscriptionIn } from '../../groups/index.ts';
import {
  ConsumerGroupHeartbeat,
  Fetch,
  JoinGroup,
  ShareGroupHeartbeat,
  StreamsGroupHeartbeat,
} from '../../wire/messages/index.ts';
import type { Exchange, TopicNames } from './exchange.ts';

/** What the requests of consumers show and no coordinator tells: past subscriptions, and how far they have fetched. */
export class Consumers {
  readonly #names: TopicNames;
  readonly #subscriptions = new Map<string, Set<string>>();
  /** The last fetch offset by partition and client id. */
  readonly #positions = new Map<string, number>();

  constructor(names: TopicNames) {
    this.#names = names;
  }

  /** The topics to which any member has subscribed, including members that have left. */
  topicsOf(groupId: string): Iterable<string> {
    return this.#subscriptions.get(groupId) ?? [];
  }

  /** -1 if no client with this id has fetched the partition. */
  positionOf(clientId: string, partition: TopicPartition): number {
    return this.#positions.get(keyOf(clientId, partition)) ?? -1;
  }

  clear(): void {
    this.#subscriptions.clear();
    this.#positions.clear();
  }

  requested(exchange: Exchange): void {
    for (const { topic: name, topicId, partitions } of exchange.bodyOf(Fetch.request)?.topics ?? []) {
      const topic = name || (this.#names(topicId) ?? '');
      for (const { partition, fetchOffset } of partitions)
        this.#positions.set(keyOf(exchange.clientId ?? '', { topic, partition }), fetchOffset);
    }
    const join = exchange.bodyOf(JoinGroup.request);
    if (join?.protocolType === 'consumer')
      for (const { metadata } of join.protocols) this.#subscribe(join.groupId, subscriptionIn(metadata)?.topics ?? []);
    const { groupId = '', topology } = exchange.bodyOf(StreamsGroupHeartbeat.request) ?? {};
    for (const { sourceTopics, repartitionSourceTopics } of topology?.subtopologies ?? [])
      this.#subscribe(groupId, [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]);
    const share = exchange.bodyOf(ShareGroupHeartbeat.request);
    if (share !== undefined) this.#subscribe(share.groupId, share.subscribedTopicNames ?? []);
    const heartbeat = exchange.bodyOf(ConsumerGroupHeartbeat.request);
    if (heartbeat === undefined) return;
    const owned = (heartbeat.topicPartitions ?? []).flatMap(({ topicId }) => this.#names(topicId) ?? []);
    this.#subscribe(heartbeat.groupId, [...(heartbeat.subscribedTopicNames ?? []), ...owned]);
  }

  #subscribe(groupId: string, topics: readonly string[]): void {
    if (topics.length > 0) this.#subscriptions.set(groupId, new Set([...this.topicsOf(groupId), ...topics]));
  }
}

const keyOf = (clientId: string, partition: TopicPartition): string => `${partitionName(partition)} ${clientId}`;
