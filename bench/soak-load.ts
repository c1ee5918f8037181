import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { randomUuid, SeededRandom, systemRandom } from '../src/base/index.ts';
import {
  ConsumerGroupHeartbeat,
  CreateTopics,
  DeleteRecords,
  DeleteTopics,
  Fetch,
  Produce,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../src/wire/messages/index.ts';
import { buildBatch, COMPRESSION_TYPES, prepareCompression, type CompressionType } from '../src/wire/records/index.ts';
import { findCoordinator } from '../test/support/requests.ts';
import { WireClient } from '../test/support/wire-client.ts';

const PARTITIONS = 4;
const PLAIN_TOPIC = 'soak-none';
const CONSUMER_PROTOCOL_GROUP = 'soak consumer protocol';
const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;

/** Broker configs with which retention, compaction and expiration take effect within seconds. */
export const soakConfigs: Readonly<Record<string, string>> = {
  'log.retention.check.interval.ms': '2000',
  'log.cleaner.backoff.ms': '1000',
  'log.segment.delete.delay.ms': '1000',
  'log.flush.offset.checkpoint.interval.ms': '5000',
  'offsets.topic.segment.bytes': '1048576',
  'offsets.topic.num.partitions': '4',
  'producer.id.expiration.ms': '30000',
  'producer.id.expiration.check.interval.ms': '5000',
  'metadata.log.max.record.bytes.between.snapshots': '1048576',
};

/**
 * Generates a mixed load at a constant rate, in which topics are created and deleted, and clients and group members join and leave. Continues
 * after errors and counts them by operation.
 */
export class SoakLoad {
  /** Durations of appends of one record with acks=all, ms. The reader resets the list. */
  latencies: number[] = [];
  /** Failed operations, by name. */
  readonly failures = new Map<string, number>();
  /** Completed operations, by name. */
  readonly done = new Map<string, number>();
  readonly #port: number;
  readonly #random = new SeededRandom(1);
  readonly #kafka: kafkajs.Kafka;
  readonly #loops: Promise<void>[] = [];
  readonly #clients = new Map<string, WireClient>();
  #isOver = false;

  constructor(port: number) {
    this.#port = port;
    const brokers = [`127.0.0.1:${port}`];
    this.#kafka = new kafkajs.Kafka({ brokers, clientId: 'soak', logLevel: kafkajs.logLevel.NOTHING });
  }

  async start(): Promise<void> {
    await Promise.all(COMPRESSION_TYPES.map((type) => prepareCompression(type)));
    for (const type of COMPRESSION_TYPES) {
      await this.#createTopic(`soak-${type}`, PARTITIONS, {
        'retention.bytes': '4194304',
        'segment.bytes': '1048576',
      });
      this.#produce(type);
      this.#consume(type);
    }
    await this.#createTopic('table', 1, {
      'cleanup.policy': 'compact',
      'segment.bytes': '1048576',
      'min.cleanable.dirty.ratio': '0.01',
      'delete.retention.ms': '1000',
    });
    await this.#createTopic('probe', 1, { 'retention.bytes': '1048576', 'segment.bytes': '1048576' });
    this.#fillTable();
    this.#measureLatency();
    this.#createAndDeleteTopics();
    this.#dropConnections();
    this.#classicMember('steady', 60_000);
    this.#classicMember('coming and going', 7_000);
    // The group has no coordinator until the first FindCoordinator request has created the topic of the offsets.
    await findCoordinator(await this.#wire('topics'), 'group', CONSUMER_PROTOCOL_GROUP);
    for (let i = 0; i < 3; i++) this.#consumerProtocolMember(i, 5_000 * (i + 1));
    this.#idempotentProducers();
    this.#transactions();
    this.#admin();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.race([Promise.all(this.#loops), sleep(15_000)]);
    for (const client of this.#clients.values()) client.close();
  }

  /** Runs `work` periodically, never concurrently with itself. */
  #every(ms: number, what: string, work: () => Promise<void>): void {
    const loop = async (): Promise<void> => {
      while (!this.#isOver) {
        const startedMs = performance.now();
        try {
          await work();
          this.done.set(what, (this.done.get(what) ?? 0) + 1);
        } catch {
          if (!this.#isOver) this.failures.set(what, (this.failures.get(what) ?? 0) + 1);
        }
        await sleep(Math.max(0, ms - (performance.now() - startedMs)));
      }
    };
    this.#loops.push(loop());
  }

  /** Returns the connection with this name. Reconnects if it was lost. */
  async #wire(name: string): Promise<WireClient> {
    let client = this.#clients.get(name);
    if (client === undefined) {
      client = await WireClient.connect(this.#port);
      this.#clients.set(name, client);
      void client.closed.then(() => this.#clients.delete(name));
    }
    return client;
  }

  async #createTopic(name: string, numPartitions: number, configs: Readonly<Record<string, string>>): Promise<void> {
    const { topics } = await (
      await this.#wire('topics')
    ).request(CreateTopics, 7, {
      topics: [
        {
          name,
          numPartitions,
          replicationFactor: 1,
          assignments: [],
          configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
        },
      ],
      timeoutMs: 10_000,
      validateOnly: false,
    });
    if (topics[0]?.errorCode !== 0) throw new Error(`${name}: ${topics[0]?.errorMessage}`);
  }

  async #send(client: WireClient, topic: string, batches: readonly Buffer[]): Promise<void> {
    const { responses } = await client.request(Produce, 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: batches.map((records, index) => ({ index, records })) }],
    });
    for (const { errorCode } of responses[0]?.partitionResponses ?? [])
      if (errorCode !== 0) throw new Error(`produce to ${topic}: error ${errorCode}`);
  }

  #batch(records: number, bytes: number, compressionType: CompressionType = 'none', keys = 0): Buffer {
    const timestampMs = Date.now();
    // Half of the value is compressible.
    const value = (): Buffer => Buffer.concat([this.#random.bytes(bytes / 2), Buffer.alloc(bytes / 2, 'x')]);
    return buildBatch({
      baseOffset: 0,
      compressionType,
      records: Array.from({ length: records }, () => ({
        timestampMs,
        key: keys === 0 ? null : Buffer.from(`key ${this.#random.below(keys)}`),
        value: value(),
        headers: [],
      })),
    });
  }

  #produce(type: CompressionType): void {
    const batch = this.#batch(50, 200, type);
    this.#every(100, `produce ${type}`, async () => {
      const batches = Array.from({ length: PARTITIONS }, () => Buffer.from(batch));
      await this.#send(await this.#wire(`produce ${type}`), `soak-${type}`, batches);
    });
  }

  /** Reads new records of a topic with long polls. */
  #consume(type: CompressionType): void {
    const offsets = Array.from({ length: PARTITIONS }, () => 0);
    this.#every(0, `fetch ${type}`, async () => {
      const client = await this.#wire(`fetch ${type}`);
      const { responses } = await client.request(Fetch, 12, {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 1 << 20,
        isolationLevel: 0,
        topics: [
          {
            topic: `soak-${type}`,
            partitions: offsets.map((fetchOffset, partition) => ({
              partition,
              fetchOffset,
              partitionMaxBytes: 1 << 18,
            })),
          },
        ],
        forgottenTopicsData: [],
      });
      for (const { partitionIndex, highWatermark, errorCode } of responses[0]?.partitions ?? [])
        offsets[partitionIndex] = errorCode === 0 ? highWatermark : (offsets[partitionIndex] ?? 0);
      await sleep(50);
    });
  }

  #fillTable(): void {
    this.#every(100, 'keyed records', async () =>
      this.#send(await this.#wire('table'), 'table', [this.#batch(50, 500, 'none', 500)]),
    );
  }

  #measureLatency(): void {
    const batch = this.#batch(1, 100);
    this.#every(25, 'single records', async () => {
      const client = await this.#wire('probe');
      const startedMs = performance.now();
      await this.#send(client, 'probe', [Buffer.from(batch)]);
      this.latencies.push(performance.now() - startedMs);
    });
  }

  /** Keeps ten topics, each of which is deleted after 20 s. */
  #createAndDeleteTopics(): void {
    const existing: string[] = [];
    let created = 0;
    this.#every(2_000, 'topics made and deleted', async () => {
      const name = `churn-${created++}`;
      await this.#createTopic(name, PARTITIONS, {});
      existing.push(name);
      const client = await this.#wire('topics');
      await this.#send(
        client,
        name,
        Array.from({ length: PARTITIONS }, () => this.#batch(20, 100)),
      );
      await client.request(DeleteRecords, 2, {
        topics: [{ name, partitions: [{ partitionIndex: 0, offset: 10 }] }],
        timeoutMs: 10_000,
      });
      if (existing.length <= 10) return;
      await client.request(DeleteTopics, 6, {
        topics: [{ name: existing.shift(), topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
        topicNames: [],
        timeoutMs: 10_000,
      });
    });
  }

  /** Opens connections that are closed at any point of a request. */
  #dropConnections(): void {
    this.#every(50, 'connections opened and dropped', async () => {
      const socket = connect({ host: '127.0.0.1', port: this.#port });
      socket.on('error', () => {});
      const frame = Buffer.from('0000000f001200000000000100056461726564', 'hex');
      socket.write(frame.subarray(0, this.#random.below(frame.length + 1)));
      socket.resume();
      setTimeout(() => (this.#random.below(2) === 0 ? socket.destroy() : socket.end()), this.#random.below(2_000));
    });
  }

  /**
   * A group member that reads, commits and leaves after `stayMs`. Short-lived members use new groups, which are deleted
   * afterwards.
   */
  #classicMember(name: string, stayMs: number): void {
    let joined = 0;
    this.#every(0, `members ${name}`, async () => {
      const groupId = `soak ${name} ${joined++ % 5}`;
      const consumer = this.#kafka.consumer({ groupId, retry: { retries: 3 } });
      await consumer.connect();
      await consumer.subscribe({ topics: [PLAIN_TOPIC, 'soak-gzip'] });
      await consumer.run({ autoCommitInterval: 500, eachBatch: async () => {} });
      for (let waited = 0; waited < stayMs && !this.#isOver; waited += 500) await sleep(500);
      await consumer.disconnect();
      if (stayMs > 30_000) return;
      const admin = this.#kafka.admin();
      await admin.connect();
      await admin.deleteGroups([groupId]).finally(() => admin.disconnect());
    });
  }

  /** A member of a consumer group with the new protocol (KIP-848). Accepts its assignment and leaves after `stayMs`. */
  #consumerProtocolMember(number: number, stayMs: number): void {
    this.#every(0, 'members of the consumer protocol', async () => {
      const client = await this.#wire(`consumer protocol ${number}`);
      const memberId = randomUuid(systemRandom);
      const common = { groupId: CONSUMER_PROTOCOL_GROUP, memberId, rebalanceTimeoutMs: 10_000 };
      const subscribedTopicNames = [PLAIN_TOPIC, 'soak-gzip'];
      let epoch = JOIN_EPOCH;
      let owned: ConsumerGroupHeartbeatRequest['topicPartitions'] = [];
      for (let waited = 0; waited < stayMs && !this.#isOver; waited += 500) {
        const heartbeat = { ...common, memberEpoch: epoch, subscribedTopicNames, topicPartitions: owned };
        const answer: ConsumerGroupHeartbeatResponse = await client.request(ConsumerGroupHeartbeat, 1, heartbeat);
        const { errorCode, memberEpoch, assignment } = answer;
        if (errorCode !== 0) throw new Error(`heartbeat: error ${errorCode}`);
        epoch = memberEpoch;
        owned = assignment?.topicPartitions ?? owned;
        await sleep(500);
      }
      await client.request(ConsumerGroupHeartbeat, 1, { ...common, memberEpoch: LEAVE_EPOCH });
    });
  }

  /**
   * Transactions with offset commits by short-lived producers with three transactional ids. One in four transactions is
   * aborted.
   */
  #transactions(): void {
    let producers = 0;
    this.#every(1_000, 'transactional producers', async () => {
      const transactionalId = `soak ${producers++ % 3}`;
      const producer = this.#kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
      await producer.connect();
      for (let i = 0; i < 4; i++) {
        const transaction = await producer.transaction();
        const messages = Array.from({ length: 10 }, (_, n) => ({ key: `${n}`, value: 'x'.repeat(200) }));
        await transaction.send({ topic: PLAIN_TOPIC, messages });
        const partitions = [{ partition: 0, offset: String(this.#random.below(1_000)) }];
        await transaction.sendOffsets({
          consumerGroupId: 'soak transactions',
          topics: [{ topic: PLAIN_TOPIC, partitions }],
        });
        await (i === 3 ? transaction.abort() : transaction.commit());
      }
      await producer.disconnect();
    });
  }

  #idempotentProducers(): void {
    this.#every(1_000, 'idempotent producers', async () => {
      const producer = this.#kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
      await producer.connect();
      for (let i = 0; i < 10; i++) {
        const messages = Array.from({ length: 20 }, (_, n) => ({ key: `${n}`, value: 'x'.repeat(200) }));
        await producer.send({ topic: PLAIN_TOPIC, messages, compression: i % 2 });
      }
      await producer.disconnect();
    });
  }

  #admin(): void {
    this.#every(2_000, 'admin calls', async () => {
      const admin = this.#kafka.admin();
      await admin.connect();
      try {
        const { groups } = await admin.listGroups();
        await admin.describeGroups(groups.map(({ groupId }) => groupId));
        await admin.fetchTopicMetadata({ topics: [PLAIN_TOPIC, 'table'] });
        await admin.fetchTopicOffsets(PLAIN_TOPIC);
        await admin.fetchTopicOffsetsByTimestamp(PLAIN_TOPIC, Date.now() - 10_000);
        const type = kafkajs.ConfigResourceTypes.TOPIC;
        await admin.describeConfigs({ includeSynonyms: true, resources: [{ type, name: 'table' }] });
        const configEntries = [
          { name: 'retention.bytes', value: '4194304' },
          { name: 'segment.bytes', value: '1048576' },
          { name: 'retention.ms', value: String(600_000 + this.#random.below(1_000)) },
        ];
        await admin.alterConfigs({ validateOnly: false, resources: [{ type, name: PLAIN_TOPIC, configEntries }] });
      } finally {
        await admin.disconnect();
      }
    });
  }
}
