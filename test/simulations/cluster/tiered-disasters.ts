/**
 * Accidents that take records from a tiered topic, or give its store to another cluster. After each, the cluster must serve exactly
 * the committed records that the accident leaves: none is beyond its retention. Every run ends with a restore.
 */
import assert from 'node:assert/strict';
import { RemoteSegments } from '../../../src/remote/remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../src/replication/index.ts';
import { executeRestore, planRestore, prepareTakeover, readStoreContents } from '../../../src/remote/restore/index.ts';
import { ErrorCode } from '../../../src/wire/index.ts';
import { DeleteTopics, Fetch, IncrementalAlterConfigs } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC, type ReadRecord } from './client.ts';
import { DISKS, simulate, SimulatedCluster, type Machine } from './cluster.ts';
import { PARTITIONS, SimulatedProducer } from './producers.ts';
import { logOf, TIERED_BROKER } from './remote-store.ts';

export const DISASTERS = [
  'restore',
  'copied folders',
  'return to a backup',
  'unclean election',
  'lost replicas',
  'lost metadata',
] as const;
type Disaster = (typeof DISASTERS)[number];

const BROKER = {
  ...TIERED_BROKER,
  'unclean.leader.election.interval.ms': '1000',
  // A deleted object must not be served from the cache.
  'rsm.config.fetch.chunk.cache.retention.ms': '100',
};
/** The retention is that of the brokers. Records leave the disks within seconds. */
const TOPIC_CONFIGS = {
  'remote.storage.enable': 'true',
  'local.retention.ms': '1000',
  'segment.ms': '1500',
  'min.insync.replicas': '1',
  'unclean.leader.election.enable': 'true',
};
/** As a static config, it expires all records that no other config keeps. */
const SHORT_RETENTION = { 'log.retention.ms': '1000' };
const RESOURCE = { topic: 2, broker: 4 } as const;
const MAX_WAIT_MS = 60_000;

export function runDisasters(seed: number, chosen?: readonly Disaster[]): Promise<void> {
  const isStatic = seed % 2 === 0;
  const configs = { ...BROKER, ...(isStatic ? { 'log.retention.ms': '-1' } : SHORT_RETENTION) };
  return simulate({ seed, configs, filesId: 'original' }, async (cluster) => {
    const { random } = cluster;
    const site = new Site(cluster, configs);
    if (!isStatic)
      for (const { nodeId } of cluster.brokers)
        await site.configure('broker', String(nodeId), 'log.retention.ms', '-1');
    await site.client.createTopic(
      [
        [1, 2],
        [2, 1],
      ],
      TOPIC_CONFIGS,
    );
    const disasters = new Disasters(site);
    await site.write();
    for (const disaster of [...(chosen ?? [1, 2, 3].map(() => random.pick(DISASTERS))), 'restore' as const])
      await disasters.run(disaster);
  });
}

/** A cluster, and the records that it must serve. */
class Site {
  readonly cluster: SimulatedCluster;
  readonly configs: Readonly<Record<string, string>>;
  readonly client: SimulatedClient;
  /** By partition. */
  records: readonly (readonly ReadRecord[])[];

  constructor(cluster: SimulatedCluster, configs: Site['configs'], records: Site['records'] = [[], []]) {
    this.cluster = cluster;
    this.configs = configs;
    this.client = new SimulatedClient(cluster);
    this.records = records;
  }

  get machines(): Machine[] {
    return [...this.cluster.brokers, this.cluster.controller];
  }

  /** A stopped cluster with empty disks and the same store. */
  neighbour(filesId: string, configs = this.configs): Site {
    const options = { seed: this.cluster.random.below(2 ** 30), configs, filesId };
    return new Site(new SimulatedCluster(options, this.cluster), configs, this.records);
  }

  /** A stopped cluster with a copy of the disks as they are now. */
  copy(filesId: string): Site {
    const copy = this.neighbour(filesId);
    for (const [index, machine] of copy.machines.entries()) machine.fs = (this.machines[index] as Machine).fs.copy();
    return copy;
  }

  async start(): Promise<void> {
    await this.cluster.start();
    await this.cluster.untilInSync();
  }

  async stop(): Promise<void> {
    for (const machine of this.machines) await this.cluster.down(machine);
  }

  async end(): Promise<void> {
    if (this.cluster.random.chance(50)) return this.stop();
    for (const machine of this.machines) this.cluster.kill(machine);
  }

  /** Sends records with and without a time, and transactions that commit or abort. */
  async write(): Promise<void> {
    const { random, time } = this.cluster;
    const producer = new SimulatedProducer(this.cluster, random.pick(['v1', 'v2'] as const));
    const written: (ReadRecord & { readonly partition: number })[] = [];
    for (let left = 1 + random.below(3); left > 0; left--) {
      for (const partition of PARTITIONS) {
        const value = `plain ${random.below(2 ** 30)}`;
        // As an idempotent producer, because a request may be repeated.
        const sender = { producerId: 2 ** 40 + random.below(2 ** 30), producerEpoch: 0, baseSequence: 0 };
        const timestamp = random.chance(30) && { timestampMs: -1 };
        const { errorCode, baseOffset } = await this.client.produce(partition, value, { ...sender, ...timestamp });
        assert.equal(errorCode, ErrorCode.NONE);
        written.push({ partition, offset: baseOffset, value });
      }
      if (random.chance(50)) await producer.step();
      await time.sleep(random.below(1_500));
    }
    const all = [...written, ...producer.acknowledged].sort((a, b) => a.offset - b.offset);
    this.records = this.records.map((known, index) => [
      ...known,
      ...all.filter(({ partition }) => partition === index).map(({ offset, value }) => ({ offset, value })),
    ]);
    await time.until('all transactions have ended', () =>
      this.#logs().every((log) => log.lastStableOffset === log.logEndOffset),
    );
  }

  #logs() {
    return this.cluster.brokers.flatMap((broker) => PARTITIONS.flatMap((partition) => logOf(broker, partition) ?? []));
  }

  replicasOf(partition: number): Machine[] {
    const { brokers, image } = this.cluster;
    return brokers.filter(({ nodeId }) => image.topics.partition(TOPIC, partition)?.replicas.includes(nodeId));
  }

  /** The offset before which a replica has the records only in remote storage. */
  remoteEnd(partition: number): number {
    return Math.max(...this.replicasOf(partition).map((broker) => logOf(broker, partition)?.localStartOffset ?? 0));
  }

  untilAllRemote(): Promise<void> {
    return this.cluster.time.until('all records are only remote', () =>
      this.#logs().every((log) => log.localStartOffset === log.logEndOffset),
    );
  }

  keepOnly(isKept: (record: ReadRecord, partition: number) => boolean): void {
    this.records = this.records.map((records, partition) => records.filter((each) => isKept(each, partition)));
  }

  async configure(type: keyof typeof RESOURCE, resourceName: string, name: string, value: string): Promise<void> {
    const resources = [{ resourceType: RESOURCE[type], resourceName, configs: [{ name, configOperation: 0, value }] }];
    const broker = type === 'broker' ? Number(resourceName) : this.client.anyBroker();
    const { errorCode } = await this.client.retry(
      async () =>
        (await this.client.send(broker, IncrementalAlterConfigs, { resources, validateOnly: false }))?.responses[0],
    );
    assert.equal(errorCode, ErrorCode.NONE);
  }

  async deleteTopic(name: string): Promise<void> {
    const { client, cluster } = this;
    const topicId = cluster.image.topics.byName(name)?.id ?? '';
    const request = { topics: [{ name: null, topicId }], topicNames: [], timeoutMs: 1_000 };
    while (cluster.image.topics.byId(topicId) !== undefined) {
      await client.send(client.anyBroker(), DeleteTopics, request, 6);
      await cluster.time.sleep(50);
    }
  }

  /** Each replica may need retries, but never returns other records, or an error that resets a consumer. */
  async verify(): Promise<void> {
    const { client, cluster } = this;
    for (const [partition, expected] of this.records.entries())
      for (const { nodeId } of this.replicasOf(partition))
        for (const deadline = cluster.time.clock.elapsed() + MAX_WAIT_MS; ; await cluster.time.sleep(300)) {
          const where = `partition ${partition} on broker ${nodeId}`;
          const topics = [{ topic: TOPIC, partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1 }] }];
          const first = await client.send(nodeId, Fetch, { maxWaitMs: 0, minBytes: 1, topics }, 12);
          assert.notEqual(first?.responses[0]?.partitions[0]?.errorCode, ErrorCode.OFFSET_OUT_OF_RANGE, where);
          const read = await client.read(nodeId, partition);
          assert.deepEqual(
            read,
            expected.slice(0, read.length),
            `${where} has ${JSON.stringify(read)} instead of ${JSON.stringify(expected)}`,
          );
          if (read.length === expected.length) break;
          assert(
            cluster.time.clock.elapsed() < deadline,
            `${where} serves ${read.length} of ${expected.length} records`,
          );
        }
  }
}

class Disasters {
  #site: Site;
  #copies = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  async run(disaster: Disaster): Promise<void> {
    const { cluster } = this.#site;
    const { random, store } = cluster;
    cluster.note(`DISASTER ${disaster}`);
    store.fault = () => ({
      delayMs: random.below(30),
      ...(random.chance(2) && { fail: 'unreachable', hasEffect: random.chance(50) }),
    });
    await {
      restore: () => this.#restore(),
      'copied folders': () => this.#copiedFolders(),
      'return to a backup': () => this.#returnToBackup(),
      'unclean election': () => this.#uncleanElection(),
      'lost replicas': () => this.#lostReplicas(),
      'lost metadata': () => this.#site.deleteTopic(REMOTE_METADATA_TOPIC),
    }[disaster]();
    store.fault = undefined;
    await this.#site.verify();
    await this.#site.write();
    await this.#site.untilAllRemote();
    await this.#site.cluster.untilInSync();
    await this.#site.verify();
  }

  /** The new brokers have a default retention that would expire all records. */
  async #restore(): Promise<void> {
    const old = this.#site;
    const { store, time, random } = old.cluster;
    await old.write();
    const remoteEnds = PARTITIONS.map((partition) => old.remoteEnd(partition));
    await old.end();
    // A restore refuses a store in which a late heartbeat arrives.
    await time.sleep(100);
    store.fault = undefined;
    const takeOver = await prepareTakeover(store, time.clock, () => undefined);
    const plan = planRestore(await readStoreContents(new RemoteSegments(store, time.clock)));
    const site = (this.#site = old.neighbour('original', { ...BROKER, ...SHORT_RETENTION }));
    // One file system takes the folders of all nodes.
    const { fs } = old.cluster.newMachine(0);
    const folderOf = ({ nodeId }: Machine) => ({ nodeId, folder: `/${nodeId}` });
    const [brokers, controller] = [site.cluster.brokers.map(folderOf), folderOf(site.cluster.controller)];
    await executeRestore(plan, { fs, clock: time.clock, random, brokers, controller, takeOver });
    for (const machine of site.machines) {
      machine.fs = fs.copy();
      machine.fs.rename(folderOf(machine).folder, DISKS[0]);
    }
    const partitions = plan.topics.find(({ name }) => name === TOPIC)?.partitions ?? [];
    for (const [index, end] of remoteEnds.entries())
      assert((partitions[index]?.end ?? -1) >= end, `the restore has partition ${index} up to offset ${end}`);
    site.keepOnly(({ offset }, index) => {
      const { end = 0, stored } = partitions[index] ?? {};
      return offset < end && stored?.producers.some((each) => each.currentTransactionFirstOffset === offset) !== true;
    });
    await site.start();
  }

  /** The copy writes other records and then deletes all, before or while the original runs. */
  async #copiedFolders(): Promise<void> {
    const site = this.#site;
    const { random, time } = site.cluster;
    const order = random.pick(['from a running cluster', 'original first', 'copy first', 'copy alone'] as const);
    // A snapshot of a disk on a host of the same name looks like the original, until that one runs.
    const isClone = order !== 'copy alone' && random.chance(50);
    site.cluster.note(`${isClone ? 'a clone' : 'a copy'}: ${order}`);
    if (order !== 'from a running cluster') await site.stop();
    const copy = site.copy(isClone ? 'original' : `copy ${++this.#copies}`);
    if (order === 'original first') await site.start();
    await copy.start();
    if (order === 'copy first') await site.start();
    await Promise.all([copy.write(), order === 'copy alone' || site.write()]);
    await time.sleep(5_000);
    if (random.chance(50)) await copy.deleteTopic(TOPIC);
    else await copy.configure('topic', TOPIC, 'retention.ms', '1000');
    await time.sleep(5_000);
    await copy.end();
    if (order === 'copy alone') await site.start();
  }

  /** Restarts raise the leader epochs of the undone records above those of the new ones. */
  async #returnToBackup(): Promise<void> {
    const site = this.#site;
    const { random } = site.cluster;
    const isStopped = random.chance(50);
    if (isStopped) await site.stop();
    this.#site = site.copy('original');
    if (isStopped) await site.start();
    for (let restarts = random.below(2); restarts >= 0; restarts--) {
      await site.write();
      await site.untilAllRemote();
      await site.end();
      if (restarts > 0) await site.start();
    }
    await this.#site.start();
  }

  /** The new leader may have no local record when the old one returns. */
  async #uncleanElection(): Promise<void> {
    const site = this.#site;
    const { cluster } = site;
    const [behind, ahead] = cluster.random.chance(50) ? site.replicasOf(0) : site.replicasOf(0).reverse();
    assert(behind !== undefined && ahead !== undefined);
    await site.write();
    const ends = PARTITIONS.map((partition) =>
      site.replicasOf(partition).includes(ahead) ? (logOf(behind, partition)?.logEndOffset ?? Infinity) : Infinity,
    );
    await cluster.down(behind);
    await site.write();
    if (cluster.random.chance(75)) await site.untilAllRemote();
    await cluster.down(ahead);
    await cluster.up(behind);
    await cluster.time.until('all partitions have leaders', () =>
      PARTITIONS.every((partition) => (cluster.image.topics.partition(TOPIC, partition)?.leader ?? -1) >= 0),
    );
    site.keepOnly(({ offset }, partition) => offset < (ends[partition] ?? 0));
    await cluster.time.sleep(cluster.random.below(6_000));
    await cluster.up(ahead);
    await cluster.untilInSync();
  }

  /** All replicas of a partition lose their folder. */
  async #lostReplicas(): Promise<void> {
    const site = this.#site;
    await site.untilAllRemote();
    await site.stop();
    for (const { fs } of site.cluster.brokers)
      for (const folder of DISKS.map((disk) => `${disk}/${TOPIC}-0`))
        if (fs.info(folder) !== undefined) fs.removeTree(folder);
    await site.start();
  }
}
