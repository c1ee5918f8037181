import { randomUuid, type Random, type Clock } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { ShareGroupHeartbeat } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { decodeFetched, type ConsumedRecord } from '../consumer/fetched-records.ts';
import { Subscription, type SubscriptionOptions } from '../consumer/subscription.ts';
import { LEAVE_MS } from '../group/classic-member.ts';
import { asValue, checked, errorIn, isKafkaError, type KafkaError } from '../kafka-error.ts';
import { partitionName, type TopicPartition } from '../partitions.ts';
import { Wakeup } from '../wakeup.ts';
import { ShareSession, type SharedPartition, type SharePartition, type ShareSessionOptions } from './share-session.ts';

export interface ShareConsumerOptions extends ShareSessionOptions, SubscriptionOptions {
  readonly random: Random;
  /** Gets the retriable errors. The consumer keeps trying. */
  readonly onUnavailable: (error: KafkaError) => void;
}

export interface SharedRecord extends ConsumedRecord {
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
  /** Must be called before the next `poll`. Otherwise the record stays locked until its timeout or `close`. */
  readonly acknowledge: (type: 'accept' | 'release' | 'reject') => void;
}

type Assigned = SharePartition & TopicPartition;

const EPOCH = { join: 0, leave: -1 } as const;
/** The time between heartbeats while the member has no partition, and the pause after an error, ms. */
const WAITING_MS = 200;

/** Reads topics as a member of a share group (KIP-932). */
export class ShareConsumer {
  readonly #client: Client;
  readonly #options: ShareConsumerOptions;
  readonly #memberId: string;
  readonly #subscription: Subscription;
  readonly #sessions = new Map<number, ShareSession>();
  /** By broker: the request in progress. It stays here until the caller has processed its records. */
  readonly #fetches = new Map<number, Promise<void>>();
  readonly #fetched: { readonly nodeId: number; readonly records: SharedRecord[] }[] = [];
  readonly #changed: Wakeup;
  readonly #closing: Wakeup;
  #assigned: readonly Assigned[] = [];
  /** The broker whose records the caller processes. */
  #handedOut: number | undefined;
  #isInterrupted = false;
  #isClosed = false;
  #error: Error | undefined;

  constructor(client: Client, options: ShareConsumerOptions) {
    this.#client = client;
    this.#options = options;
    this.#memberId = randomUuid(options.random);
    this.#subscription = new Subscription(client, options);
    this.#changed = new Wakeup(client.clock);
    this.#closing = new Wakeup(client.clock);
    this.#keepMembership().catch(this.#fail);
  }

  /** Resolves to the next records; to none after `maxWaitMs` or after `interrupt`. */
  async poll(maxWaitMs = Infinity): Promise<SharedRecord[]> {
    this.#fetches.delete(this.#handedOut ?? -1);
    this.#handedOut = undefined;
    for (const deadline = this.#client.deadline(maxWaitMs); !this.#isInterrupted;) {
      const fetched = this.#fetched.shift();
      this.#handedOut = fetched?.nodeId;
      if (fetched !== undefined) return fetched.records;
      if (this.#error !== undefined) throw this.#error;
      if (deadline.leftMs === 0) break;
      this.#startFetches();
      await this.#changed.wait(deadline.leftMs);
    }
    this.#isInterrupted = false;
    return [];
  }

  /** Ends the current or the next `poll`. */
  interrupt(): void {
    this.#isInterrupted = true;
    this.#changed.notify();
  }

  /** Sends the acknowledgements, releases all other records, and leaves the group. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#closing.notify();
    await Promise.all(this.#fetches.values());
    await Promise.all([...this.#sessions.values()].map((session) => session.close()));
    // If the request fails, the coordinator removes the member when its session expires.
    await this.#heartbeat(EPOCH.leave, null, LEAVE_MS).catch(asValue);
  }

  readonly #fail = (error: Error): void => {
    this.#error ??= error;
    this.#changed.notify();
  };

  #heartbeat(memberEpoch: number, subscribedTopicNames: readonly string[] | null, timeoutMs?: number) {
    const { groupId } = this.#options;
    const body = { groupId, memberId: this.#memberId, memberEpoch, subscribedTopicNames };
    return this.#client.toCoordinator('group', groupId, ShareGroupHeartbeat, body, { timeoutMs });
  }

  async #keepMembership(): Promise<void> {
    let epoch: number = EPOCH.join;
    let target: readonly { readonly topicId: string; readonly partitions: readonly number[] }[] = [];
    while (!this.#isClosed) {
      let pauseMs = WAITING_MS;
      try {
        const topics = await this.#subscription.current();
        if (this.#isClosed) return;
        const response = await this.#heartbeat(
          epoch,
          topics.map(({ name }) => name),
        );
        const isFenced =
          response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID || response.errorCode === ErrorCode.FENCED_MEMBER_EPOCH;
        epoch = isFenced ? EPOCH.join : checked(response, `group ${this.#options.groupId}`).memberEpoch;
        target = isFenced ? [] : (response.assignment?.topicPartitions ?? target);
        const names = new Map(topics.map(({ id, name }) => [id, name]));
        this.#assigned = target.flatMap(({ topicId, partitions }) => {
          const topic = names.get(topicId);
          return topic === undefined ? [] : partitions.map((partition) => ({ topic, topicId, partition }));
        });
        this.#changed.notify();
        if (this.#assigned.length > 0) pauseMs = response.heartbeatIntervalMs;
      } catch (error) {
        if (!isKafkaError(error) || !isRetriable(error.code)) throw error;
        this.#options.onUnavailable(error);
      }
      if (!this.#isClosed) await this.#closing.wait(pauseMs);
    }
  }

  /** A broker without an assigned partition gets one more request, which carries its acknowledgements and ends its session. */
  #startFetches(): void {
    const byLeader = Map.groupBy(this.#assigned, (each) => this.#client.knownLeader(each));
    for (const nodeId of new Set([...byLeader.keys(), ...this.#sessions.keys()]))
      if (!this.#fetches.has(nodeId))
        this.#fetches.set(nodeId, this.#fetchFrom(nodeId, byLeader.get(nodeId) ?? []).catch(this.#fail));
  }

  async #fetchFrom(nodeId: number, partitions: readonly Assigned[]): Promise<void> {
    const records: SharedRecord[] = [];
    const isComplete = nodeId >= 0 && (await this.#acquire(nodeId, partitions, records));
    if (!isComplete && !this.#isClosed) {
      if (records.length === 0) await this.#closing.wait(WAITING_MS);
      const topics = partitions.map(({ topic }) => topic);
      // The heartbeats report a cluster that does not answer.
      await this.#client.metadata(topics, { timeoutMs: 0 }).catch(asValue);
    }
    if (records.length > 0) this.#fetched.push({ nodeId, records });
    else this.#fetches.delete(nodeId);
    this.#changed.notify();
  }

  /** Adds to `records`. Resolves to false if the leaders may have changed. */
  async #acquire(nodeId: number, partitions: readonly Assigned[], records: SharedRecord[]): Promise<boolean> {
    const session = this.#sessions.get(nodeId) ?? new ShareSession(this.#client, nodeId, this.#memberId, this.#options);
    if (partitions.length === 0) {
      this.#sessions.delete(nodeId);
      await session.close();
      return true;
    }
    this.#sessions.set(nodeId, session);
    const parts = await session.fetch(partitions).catch(asValue);
    const errors = isKafkaError(parts) ? [parts] : [];
    const assigned = new Map(partitions.map((each) => [`${each.topicId} ${each.partition}`, each]));
    for (const part of isKafkaError(parts) ? [] : parts) {
      const partition = assigned.get(`${part.topicId} ${part.partition}`);
      if (partition === undefined) continue;
      const error = errorIn(part, partitionName(partition));
      if (error === undefined) await addAcquired(part, partition, session, records, this.#client.clock);
      else errors.push(error);
    }
    const fatal = errors.find(({ code }) => !isRetriable(code) && code !== ErrorCode.BROKER_NOT_AVAILABLE);
    if (fatal !== undefined) throw fatal;
    return errors.length === 0;
  }
}

/** A response has whole batches, of which other members may have acquired some records. */
async function addAcquired(
  part: SharedPartition,
  { topic, topicId, partition }: Assigned,
  session: ShareSession,
  records: SharedRecord[],
  clock: Clock,
): Promise<void> {
  const all: ConsumedRecord[] = [];
  const batches = { records: part.records, abortedTransactions: null };
  for await (const piece of decodeFetched(batches, { topic, partition, offset: 0, end: Infinity }, clock))
    all.push(...piece.records);
  const skip = (firstOffset: number, end: number): void => {
    if (firstOffset < end) session.acknowledge({ topicId, partition, firstOffset, lastOffset: end - 1, type: 'gap' });
  };
  let at = 0;
  for (const { firstOffset, lastOffset, deliveryCount } of part.acquiredRecords.toSorted(
    (one, other) => one.firstOffset - other.firstOffset,
  )) {
    let next = firstOffset;
    for (; (all[at]?.offset ?? Infinity) <= lastOffset; at++) {
      const record = all[at] as ConsumedRecord;
      const { offset } = record;
      if (offset < firstOffset) continue;
      skip(next, offset);
      next = offset + 1;
      const acknowledge: SharedRecord['acknowledge'] = (type) =>
        session.acknowledge({ topicId, partition, firstOffset: offset, lastOffset: offset, type });
      records.push({ ...record, deliveryCount, acknowledge });
    }
    skip(next, lastOffset + 1);
  }
}
