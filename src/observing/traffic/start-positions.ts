import { systemClock } from '../../base/index.ts';
import { partitionName, type TopicPartition } from '../../client/index.ts';
import {
  ApiVersions,
  ConsumerGroupHeartbeat,
  Fetch,
  ListOffsets,
  OffsetFetch,
  ShareGroupHeartbeat,
  SyncGroup,
} from '../../wire/messages/index.ts';
import type { Exchange, TopicNames } from './exchange.ts';

/** A client sends these between its assignment and its first fetch. */
const LOOKUPS = [OffsetFetch, ApiVersions, ListOffsets].map(({ request }) => request.apiKey);
const ASSIGNING = [SyncGroup, ConsumerGroupHeartbeat, ShareGroupHeartbeat].map(({ request }) => request.apiKey);

interface Fetching {
  readonly clientId: string;
  /** Those of the fetch session, which a request need not repeat. */
  readonly partitions: Set<string>;
  atMs: number;
}

/** Shows whether consumers know where they begin: a client fetches a partition only after it has found its position. */
export class StartPositions {
  readonly #names: TopicNames;
  /** By connection. */
  readonly #fetching = new Map<object, Fetching>();
  /** By group: when a member last got an assignment, ms. */
  readonly #assignedAt = new Map<string, number>();
  /** The members of the consumer protocol that have not yet confirmed their last assignment. */
  readonly #unacknowledged = new Set<string>();
  /** By client id: its last request or response of `LOOKUPS`, ms. */
  readonly #lookedUpAt = new Map<string, number>();

  constructor(names: TopicNames) {
    this.#names = names;
  }

  /** @param consumers how many consumers with this client id read the partition, in all groups */
  isFetched(groupId: string, clientId: string, partition: TopicPartition, consumers: number): boolean {
    const name = partitionName(partition);
    const found = [...this.#fetching.values()].filter(
      (each) => each.clientId === clientId && each.partitions.has(name),
    );
    return found.length >= consumers && found.some(({ atMs }) => atMs >= (this.#assignedAt.get(groupId) ?? 0));
  }

  /** The time since a member's last step towards its positions, ms. */
  idleMs(groupId: string, clientId: string): number {
    return systemClock.elapsed() - Math.max(this.#assignedAt.get(groupId) ?? 0, this.#lookedUpAt.get(clientId) ?? 0);
  }

  isUnacknowledged(memberId: string): boolean {
    return this.#unacknowledged.has(memberId);
  }

  clear(): void {
    this.#unacknowledged.clear();
    this.#assignedAt.clear();
    this.#lookedUpAt.clear();
  }

  requested(exchange: Exchange): void {
    this.#noteLookup(exchange);
    const heartbeat = exchange.bodyOf(ConsumerGroupHeartbeat.request);
    // A negative epoch leaves the group.
    const isAnswer =
      heartbeat !== undefined && ((heartbeat.topicPartitions?.length ?? 0) > 0 || heartbeat.memberEpoch < 0);
    if (isAnswer && this.#unacknowledged.delete(heartbeat.memberId))
      this.#assignedAt.set(heartbeat.groupId, systemClock.elapsed());
    const fetch = exchange.bodyOf(Fetch.request);
    if (fetch === undefined) return;
    const fetching = this.#fetchingOf(exchange);
    const nameOf = ({ topic, topicId }: { topic: string; topicId: string }, partition: number): string =>
      partitionName({ topic: topic || (this.#names(topicId) ?? ''), partition });
    fetching.atMs = systemClock.elapsed();
    if (fetch.sessionEpoch <= 0) fetching.partitions.clear();
    for (const each of fetch.topics)
      for (const { partition } of each.partitions) fetching.partitions.add(nameOf(each, partition));
    for (const each of fetch.forgottenTopicsData)
      for (const partition of each.partitions) fetching.partitions.delete(nameOf(each, partition));
  }

  answered(exchange: Exchange, reply: unknown): void {
    this.#noteLookup(exchange);
    const { apiKey } = exchange.api;
    const { assignment, memberId } = (reply ?? {}) as {
      readonly assignment?: unknown;
      readonly memberId?: string | null;
    };
    if (!ASSIGNING.includes(apiKey) || !assignment) return;
    this.#assignedAt.set(
      (exchange.body as { readonly groupId?: string } | undefined)?.groupId ?? '',
      systemClock.elapsed(),
    );
    if (apiKey === ConsumerGroupHeartbeat.request.apiKey && memberId) this.#unacknowledged.add(memberId);
  }

  #noteLookup({ api, clientId }: Exchange): void {
    if (LOOKUPS.includes(api.apiKey)) this.#lookedUpAt.set(clientId ?? '', systemClock.elapsed());
  }

  #fetchingOf({ connection, clientId }: Exchange): Fetching {
    let fetching = this.#fetching.get(connection);
    if (fetching === undefined) {
      fetching = { clientId: clientId ?? '', partitions: new Set(), atMs: 0 };
      this.#fetching.set(connection, fetching);
      connection.onClosed(() => this.#fetching.delete(connection));
    }
    return fetching;
  }
}
