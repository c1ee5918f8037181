/**
 * Runs a producer and a consumer of one partition while brokers crash, lose power, are suspended or are disconnected. Only one
 * broker fails at a time, so that one in-sync replica always survives.
 */
import assert from 'node:assert/strict';
import type { NodeClient } from '../../../src/network/index.ts';
import { CreateTopics, Fetch, Metadata, Produce } from '../../../src/wire/messages/index.ts';
import { batchesOf, buildBatch, recordsOf } from '../../../src/wire/records/index.ts';
import { SimulatedCluster, type SimulatedBroker } from './cluster.ts';

const TOPIC = 'orders';
const TIMEOUT_MS = 2_000;
const PAUSE_MS = 20;
const FETCH_BYTES = 64 * 1024;

export const CONFIGS = {
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '3000',
} as const;

export class ClusterUnderChaos {
  readonly cluster: SimulatedCluster;
  /** Acknowledged values by offset. */
  readonly acknowledged = new Map<number, string>();
  /** Values that the reader received, by offset. */
  readonly read = new Map<number, string>();
  /** Number of occurrences of each fault, so that tests can check the coverage of the runs. */
  readonly faults = new Map<string, number>();
  readonly #clients = new Map<number, NodeClient>();
  #topicId = '';
  #isRunning = true;
  #values = 0;

  private constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
  }

  static async start(seed: number): Promise<ClusterUnderChaos> {
    const chaos = new ClusterUnderChaos(await SimulatedCluster.start({ seed, brokers: 3, configs: CONFIGS }));
    await chaos.cluster.until(chaos.#createTopic());
    return chaos;
  }

  /** Runs the clients during `count` faults, and then without faults until all replicas are in sync. */
  async run(count: number): Promise<void> {
    const clients = [this.#produce(), this.#consume()];
    for (let done = 0; done < count; done++) {
      await this.cluster.run(this.cluster.random.below(3_000));
      await this.#fail(this.cluster.random.pick(this.cluster.brokers));
      await this.#untilInSync();
    }
    this.#isRunning = false;
    await this.cluster.until(Promise.all(clients));
    await this.#untilInSync();
    const end = Math.max(...this.acknowledged.keys());
    await this.cluster.until(this.#readTo(end));
  }

  /** The log of the partition on the disk of each broker. */
  logs(): readonly string[] {
    return this.cluster.brokers.map(({ fs }) => {
      const folder = `/data/${TOPIC}-0`;
      const files = fs.list(folder).filter((name) => name.endsWith('.log'));
      return Buffer.concat(files.map((name) => withoutZeros(fs.readFile(`${folder}/${name}`)))).toString('base64');
    });
  }

  async #fail(broker: SimulatedBroker): Promise<void> {
    const { cluster } = this;
    const others = cluster.brokers.filter((other) => other !== broker);
    const forMs = cluster.random.below(8_000);
    const fault = cluster.random.pick(['kill', 'power loss', 'stop', 'stall', 'cut off', 'broken connections']);
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
    switch (fault) {
      case 'kill':
      case 'power loss':
        cluster.kill(broker, { powerLoss: fault === 'power loss' });
        await cluster.run(forMs);
        return cluster.up(broker);
      case 'stop':
        await cluster.down(broker);
        return cluster.up(broker);
      case 'stall':
        broker.process?.clock.pause();
        await cluster.run(forMs);
        return broker.process?.clock.resume();
      case 'cut off':
        for (const { host } of [...others, { host: 'controller' }]) cluster.network.separate(broker.host, host);
        await cluster.run(forMs);
        for (const { host } of [...others, { host: 'controller' }]) cluster.network.join(broker.host, host);
        return;
      case 'broken connections':
        for (let left = 5; left > 0; left--) cluster.network.breakOne();
    }
  }

  async #untilInSync(): Promise<void> {
    const isInSync = (): boolean => {
      const partition = this.cluster.controller.image().topics.byName(TOPIC)?.partitions[0];
      return partition?.isr.length === 3 && partition.leader >= 0;
    };
    for (let waited = 0; !isInSync(); waited += 100) {
      assert(waited < 120_000, 'all replicas are in sync within two minutes');
      await this.cluster.run(100);
    }
  }

  #client({ port }: SimulatedBroker): NodeClient {
    const known = this.#clients.get(port) ?? this.cluster.client(port);
    this.#clients.set(port, known);
    return known;
  }

  async #createTopic(): Promise<void> {
    const [broker] = this.cluster.brokers;
    assert(broker !== undefined);
    const topic = { name: TOPIC, numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] };
    const request = { topics: [topic], timeoutMs: TIMEOUT_MS, validateOnly: false };
    const { topics } = await this.#client(broker).send(CreateTopics, request, { timeoutMs: TIMEOUT_MS });
    assert.equal(topics[0]?.errorCode, 0);
    this.#topicId = topics[0].topicId;
  }

  /** The leader in the metadata of a random broker, which can be outdated. */
  async #leader(): Promise<SimulatedBroker | undefined> {
    const broker = this.cluster.random.pick(this.cluster.brokers);
    const { topics } = await this.#client(broker).send(
      Metadata,
      { topics: [{ name: TOPIC }] },
      { timeoutMs: TIMEOUT_MS },
    );
    return this.cluster.brokers.find(({ nodeId }) => nodeId === topics[0]?.partitions[0]?.leaderId);
  }

  #pause(): Promise<void> {
    return new Promise((done) => this.cluster.clock.after(PAUSE_MS, done));
  }

  /** Sends each value once. A value without a response may or may not have been appended. */
  async #produce(): Promise<void> {
    for (; this.#isRunning; await this.#pause()) {
      const leader = await this.#leader().catch(() => undefined);
      if (leader === undefined) continue;
      const value = `value ${this.#values++}`;
      const records = buildBatch({
        baseOffset: 0,
        records: [{ timestampMs: this.cluster.clock.now(), key: null, value: Buffer.from(value) }],
      });
      const topic = { name: TOPIC, topicId: this.#topicId, partitionData: [{ index: 0, records }] };
      const request = { acks: -1, timeoutMs: TIMEOUT_MS, topicData: [topic] };
      const response = await this.#client(leader)
        .send(Produce, request, { timeoutMs: TIMEOUT_MS })
        .catch(() => undefined);
      const partition = response?.responses[0]?.partitionResponses[0];
      if (partition?.errorCode === 0) this.acknowledged.set(partition.baseOffset, value);
    }
  }

  async #consume(): Promise<void> {
    for (; this.#isRunning; await this.#pause()) await this.#fetch(this.cluster.random.below(this.read.size + 1));
  }

  async #readTo(end: number): Promise<void> {
    for (let next = 0; next <= end; await this.#pause()) next = await this.#fetch(next);
  }

  /** Reads from an offset. Throws if a record differs from what was read there before. Returns the next offset. */
  async #fetch(from: number): Promise<number> {
    const leader = await this.#leader().catch(() => undefined);
    if (leader === undefined) return from;
    const partitions = [{ partition: 0, fetchOffset: from, partitionMaxBytes: FETCH_BYTES }];
    const request = { maxWaitMs: 100, minBytes: 1, topics: [{ topic: TOPIC, topicId: this.#topicId, partitions }] };
    const response = await this.#client(leader)
      .send(Fetch, request, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined);
    const { records } = response?.responses[0]?.partitions[0] ?? {};
    let next = from;
    for (const batch of Buffer.isBuffer(records) ? batchesOf(records) : [])
      for (const { offset, value } of recordsOf(batch, { maxBytes: FETCH_BYTES })) {
        const text = String(value);
        assert.equal(this.read.get(offset) ?? text, text, `the record at offset ${offset} has changed`);
        this.read.set(offset, text);
        next = offset + 1;
      }
    return next;
  }
}

/** Preallocated zeros may follow the records. */
function withoutZeros(file: Buffer): Buffer {
  let end = file.length;
  while (end > 0 && file[end - 1] === 0) end--;
  return file.subarray(0, end);
}
