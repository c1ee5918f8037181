import assert from 'node:assert/strict';
import type { MetadataImage, Partition } from '../../../src/metadata/index.ts';
import { NodeUnavailableError, Peers } from '../../../src/adapters/network/index.ts';
import { ErrorCode, type Infer, type Input, type Message, type MessagePair } from '../../../src/wire/index.ts';
import {
  AlterPartitionReassignments,
  CreateTopics,
  ElectLeaders,
  Fetch,
  FindCoordinator,
  Produce,
  type FetchResponse,
} from '../../../src/wire/messages/index.ts';
import { batchesOf, buildBatch, recordsOf } from '../../../src/wire/records/index.ts';
import type { SimulatedCluster } from './cluster.ts';
import { Process } from './process.ts';

export const TOPIC = 'orders';
const TIMEOUT_MS = 2_000;
const BACKOFF_MS = 200;
const FETCH_BYTES = 16 << 20;

export const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export interface ReadRecord {
  readonly offset: number;
  readonly value: string;
}

export interface Sender {
  readonly transactionalId?: string;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  /** The version of Produce: 11 for transactions v1. */
  readonly version?: number;
  /** By default, the current time. */
  readonly timestampMs?: number;
}

/** A client of the simulated cluster for one topic. */
export class SimulatedClient {
  readonly #cluster: SimulatedCluster;
  readonly #peers: Peers;
  readonly #partitions = new Map<number, Partition>();

  constructor(cluster: SimulatedCluster) {
    const { clock } = cluster.time;
    this.#cluster = cluster;
    this.#peers = new Peers({
      addressOf: (id) => this.#anyMetadata()?.brokers.get(id)?.endpoints[0],
      clientId: 'client',
      connect: cluster.network.connectFrom(new Process('client', clock)),
      clock,
    });
  }

  /** The metadata of a random broker, which can be outdated. */
  #anyMetadata(): MetadataImage | undefined {
    const running = this.#cluster.brokers.flatMap(({ running }) => running ?? []);
    return running.length === 0 ? undefined : this.#cluster.random.pick(running).node.image();
  }

  close(): void {
    this.#peers.close();
  }

  anyBroker(): number {
    return this.#cluster.random.pick(this.#cluster.brokers).nodeId;
  }

  /** Like stock clients, never returns to the leader of an earlier epoch (KIP-320). */
  leaderOf(partition: number): number {
    const seen = this.#anyMetadata()?.topics.partition(TOPIC, partition);
    if (seen !== undefined && seen.leaderEpoch > (this.#partitions.get(partition)?.leaderEpoch ?? -1))
      this.#partitions.set(partition, seen);
    return this.#partitions.get(partition)?.leader ?? -1;
  }

  async coordinatorOf(key: string, type: 'group' | 'transaction' = 'transaction'): Promise<number> {
    const response = await this.send(this.anyBroker(), FindCoordinator, {
      keyType: type === 'group' ? 0 : 1,
      coordinatorKeys: [key],
    });
    return response?.coordinators[0]?.nodeId ?? -1;
  }

  /** Resolves to undefined if there is no response. */
  async send<Q extends Message, P extends Message>(
    brokerId: number,
    api: MessagePair<Q, P>,
    body: Input<Q>,
    version?: number,
    timeoutMs = TIMEOUT_MS,
  ): Promise<Infer<P> | undefined> {
    try {
      return await this.#peers.to(brokerId)?.send(api, body, { timeoutMs, ...(version && { version }) });
    } catch (error) {
      if (error instanceof NodeUnavailableError) return undefined;
      throw error;
    }
  }

  /** Repeats an attempt until it has an answer without a retriable error. */
  async retry<T extends { readonly errorCode: number }>(
    attempt: (isFirst: boolean) => Promise<T | undefined>,
  ): Promise<T> {
    for (let count = 0; ; count++) {
      const answer = await attempt(count === 0);
      if (answer !== undefined && !RETRIABLE.has(answer.errorCode)) return answer;
      await this.#cluster.time.sleep(BACKOFF_MS * Math.min(count + 1, 4));
    }
  }

  /** @param replicas the brokers of each partition */
  async createTopic(replicas: readonly number[][], configs: Readonly<Record<string, string>> = {}): Promise<void> {
    const topic = {
      name: TOPIC,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    };
    const request = { topics: [topic], timeoutMs: TIMEOUT_MS, validateOnly: false };
    const { errorCode } = await this.retry(
      async () => (await this.send(this.anyBroker(), CreateTopics, request))?.topics[0],
    );
    assert.equal(errorCode, ErrorCode.NONE);
  }

  /** Makes a broker the leader of all partitions of the topic in which it is in sync. */
  async moveLeadersTo(brokerId: number): Promise<void> {
    const partitions = (this.#cluster.image.topics.byName(TOPIC)?.partitions ?? []).map(({ index, replicas }) => ({
      partitionIndex: index,
      replicas: [brokerId, ...replicas.filter((id) => id !== brokerId)],
    }));
    await this.send(brokerId, AlterPartitionReassignments, {
      timeoutMs: TIMEOUT_MS,
      topics: [{ name: TOPIC, partitions }],
    });
    await this.send(brokerId, ElectLeaders, { electionType: 0, topicPartitions: null, timeoutMs: TIMEOUT_MS });
  }

  /** Sends one record with acks=all, until it gets a response without a retriable error. */
  produce(partition: number, value: string, sender: Sender = {}) {
    const sendTo = this.produceAttempt(partition, value, sender);
    return this.retry(() => sendTo(this.leaderOf(partition)));
  }

  /** Returns a function that sends the batch of one record to a broker, with acks=all. */
  produceAttempt(
    partition: number,
    value: string,
    { transactionalId, version = 12, timestampMs, ...producer }: Sender,
    timeoutMs = TIMEOUT_MS,
  ) {
    const records = buildBatch({
      ...producer,
      baseOffset: 0,
      isTransactional: transactionalId !== undefined,
      records: [{ timestampMs: timestampMs ?? this.#cluster.time.clock.now(), key: null, value: Buffer.from(value) }],
    });
    const topicData = [{ name: TOPIC, partitionData: [{ index: partition, records }] }];
    const request = { transactionalId: transactionalId ?? null, acks: -1, timeoutMs, topicData };
    return async (brokerId: number) =>
      (await this.send(brokerId, Produce, request, version, timeoutMs))?.responses[0]?.partitionResponses[0];
  }

  /** Reads the committed records of one replica, as far as it returns them now. */
  async read(brokerId: number, partition: number, from = 0): Promise<ReadRecord[]> {
    const read: ReadRecord[] = [];
    for (let fetchOffset = from; ;) {
      const topics = [{ topic: TOPIC, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }];
      const response = await this.send(brokerId, Fetch, { maxWaitMs: 0, minBytes: 1, isolationLevel: 1, topics }, 12);
      const answer = response?.responses[0]?.partitions[0];
      const next = answer && addCommitted(answer, read);
      if (next === undefined || next === answer?.lastStableOffset) return read;
      fetchOffset = next;
    }
  }
}

/** Adds the records that a consumer with read_committed gets. Returns the next offset; undefined if there was no batch. */
export function addCommitted(
  { records, abortedTransactions }: FetchResponse['responses'][number]['partitions'][number],
  read: ReadRecord[],
): number | undefined {
  let aborted = abortedTransactions ?? [];
  let next: number | undefined;
  for (const batch of batchesOf(records ?? Buffer.alloc(0))) {
    next = batch.nextOffset;
    const open = aborted.find(
      ({ producerId, firstOffset }) => producerId === batch.producerId && firstOffset <= batch.baseOffset,
    );
    if (batch.isControl) aborted = aborted.filter((each) => each !== open);
    else if (open === undefined)
      for (const { offset, value } of recordsOf(batch, { maxBytes: FETCH_BYTES }))
        read.push({ offset, value: String(value) });
  }
  return next;
}
