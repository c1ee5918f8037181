/** Moves of replicas between log directories. Each simulation also fails if a sync blocks the event loop. */
import { describe, expect, test } from '@jest/globals';
import { FileError } from '../../../src/base/index.ts';
import {
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  AssignReplicasToDirs,
  DeleteRecords,
  InitProducerId,
  ListOffsets,
  Produce,
} from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { batchOf } from '../../support/requests.ts';
import { SimulatedClient, TOPIC, type ReadRecord } from './client.ts';
import { DISKS, simulate, type Machine, type SimulatedCluster } from './cluster.ts';
import { logOf } from './remote-store.ts';
import { deleteTopic } from './tiered-load.ts';
import { Workload } from './workload.ts';

const SEEDS = Array.from({ length: Number(process.env['OTTLA_CLUSTER_SEEDS'] ?? 2) }, (_, index) => index + 1);
const SYNC_MS = 20;
/** The duration of the sync at which a scenario acts. */
const LONG_SYNC_MS = 600;
const FOLDER = `${TOPIC}-0`;

const moveTo = (path: string, name = TOPIC, partition = 0) => ({
  dirs: [{ path, topics: [{ name, partitions: [partition] }] }],
});

const failing =
  (disk: string): Machine['fs']['fault'] =>
  (operation, path) => {
    if (path.startsWith(disk)) throw new FileError('EIO', operation, path);
  };

const countMoves = ({ log }: SimulatedCluster): number => log.filter((line) => line.includes('moved a replica')).length;

test.each(SEEDS)('replicas that keep moving, with elections and restarts, have all records (seed %i)', (seed) =>
  simulate({ seed, hasSlowDisks: true, interrupts: true }, async (cluster) => {
    const { random, time, brokers } = cluster;
    const [admin, workload] = [new SimulatedClient(cluster), new Workload(cluster)];
    await workload.start(seed % 2 === 0 ? { 'flush.messages': '1' } : {});
    while (countMoves(cluster) < 25) {
      const broker = random.pick(brokers);
      const request = moveTo(random.pick(DISKS), random.pick([TOPIC, '__transaction_state']), random.below(2));
      await admin.send(broker.nodeId, AlterReplicaLogDirs, request);
      await time.sleep(random.below(500));
      if (random.chance(10)) await admin.moveLeadersTo(admin.anyBroker());
      if (random.chance(95)) continue;
      await cluster.untilInSync();
      if (random.chance(30)) await cluster.down(broker);
      else cluster.kill(broker, { powerLoss: random.chance(50) });
      await cluster.up(broker);
    }
    await cluster.untilInSync();
    await time.until('all moves have ended', () =>
      brokers.every(({ fs }) => DISKS.every((disk) => !fs.list(disk).join().includes('-future'))),
    );
    await workload.verify();
  }),
);

test('a follower can get its first batch after a crash at each sync of a move', async () => {
  for (let [count, hasMore] = [1, true]; hasMore; count++)
    await simulate({ seed: 1, configs: { 'min.insync.replicas': '1' } }, async (cluster) => {
      const [client, [broker]] = [new SimulatedClient(cluster), cluster.brokers];
      await client.createTopic([[2, 1]]);
      await client.produce(0, 'first');
      cluster.kill(broker);
      await cluster.up(broker);
      await cluster.time.sleep(2_000);
      const produced: Promise<unknown>[] = [];
      const noteSync = broker.fs.slowSync;
      let syncs = 0;
      broker.fs.slowSync = (path, isBlocking) => {
        if (isBlocking) return noteSync?.(path, isBlocking);
        if (path.startsWith('/b') && ++syncs === count) produced.push(client.produce(0, 'second'));
        return cluster.time.sleep(SYNC_MS);
      };
      await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
      await cluster.time.until('the log has moved', () => countMoves(cluster) === 1);
      hasMore = produced.length > 0;
      if (hasMore) expect(await produced[0]).toMatchObject({ errorCode: 0, baseOffset: 1 });
    });
});

test('a move ends although its partition gets new records during each read', () =>
  simulate({ seed: 1 }, async (cluster) => {
    const [client, [broker]] = [new SimulatedClient(cluster), cluster.brokers];
    await client.createTopic([[1]]);
    await client.produce(0, 'first');
    broker.fs.slowRead = () => cluster.time.sleep(40);
    await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
    let records = 1;
    for (; countMoves(cluster) === 0 && records < 1_000; records++)
      expect(await client.produce(0, 'next')).toMatchObject({ errorCode: 0, baseOffset: records });
    expect(countMoves(cluster)).toBe(1);
    expect(await client.read(1, 0, 0)).toHaveLength(records);
  }));

test('a log that starts within a batch moves without a sync on the event loop', () =>
  simulate({ seed: 1, hasSlowDisks: true }, async (cluster) => {
    const client = new SimulatedClient(cluster);
    await client.createTopic([[1]]);
    await client.produce(0, 'first');
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records: batchOf(['deleted', 'kept']) }] }];
    await client.send(1, Produce, { acks: -1, timeoutMs: 1_000, topicData }, 12);
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2 }] }];
    await client.send(1, DeleteRecords, { topics, timeoutMs: 1_000 });
    await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
    await cluster.time.until('the log has moved', () => countMoves(cluster) === 1);
    expect(await client.read(1, 0, 2)).toContainEqual({ offset: 2, value: 'kept' });
  }));

test.each(['deleted', 'reassigned'])(
  'a %s replica on a failed disk leaves no copy for a later one of its name',
  (how) =>
    simulate({ seed: 1, configs: { 'replica.alter.log.dirs.io.max.bytes.per.second': '1' } }, async (cluster) => {
      const [client, [broker], { time }] = [new SimulatedClient(cluster), cluster.brokers, cluster];
      const hasCopy = (): boolean => broker.fs.list('/a').some((name) => name.endsWith('-future'));
      await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
      await client.createTopic([[2, 3, 1]]);
      await client.produce(0, 'copied');
      await client.send(1, AlterReplicaLogDirs, moveTo('/a'));
      broker.fs.fault = failing('/b');
      await client.produce(0, 'meets the failure');
      expect(hasCopy()).toBe(true);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }];
      if (how === 'deleted') await deleteTopic(cluster);
      else await client.send(2, AlterPartitionReassignments, { topics, timeoutMs: 1_000 });
      await time.until('the copy is deleted', () => !hasCopy());
    }),
);

/** The only replica of a partition, in /a, with `flush.messages=1`. A producer writes to it during its move to /b. */
class MovingReplica {
  readonly cluster: SimulatedCluster;
  readonly broker: Machine;
  readonly admin: SimulatedClient;
  readonly #acknowledged: ReadRecord[] = [];
  #startOffset = 0;
  #isProducing = true;

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    [this.broker] = cluster.brokers;
    this.admin = new SimulatedClient(cluster);
  }

  /** Runs the move until its sync number `count` has begun, or until its end. Resolves to whether it had so many. */
  async moveUntilSync(count: number): Promise<boolean> {
    const { cluster, broker, admin } = this;
    await admin.createTopic([[broker.nodeId]], { 'flush.messages': '1', 'min.insync.replicas': '1' });
    void this.#produce();
    await cluster.time.until('the log has records', () => this.#acknowledged.length > 2);
    await this.deleteFirstRecord();
    const noteSync = broker.fs.slowSync;
    return new Promise((resolve) => {
      let syncs = 0;
      broker.fs.slowSync = (path, isBlocking) => {
        if (isBlocking) return noteSync?.(path, isBlocking);
        if (countMoves(cluster) > 0 && path.startsWith(`/b/${FOLDER}/`) && path.endsWith('.log')) resolve(false);
        const isOfMove = countMoves(cluster) > 0 || path.includes('-future');
        const isChosen = isOfMove && ++syncs === count;
        if (isChosen) resolve(true);
        return cluster.time.sleep(isChosen ? LONG_SYNC_MS : SYNC_MS);
      };
      void admin.send(broker.nodeId, AlterReplicaLogDirs, moveTo('/b'));
    });
  }

  async #produce(): Promise<void> {
    const client = new SimulatedClient(this.cluster);
    for (let count = 0; this.#isProducing; count++) {
      const response = await client.produceAttempt(0, `record ${count}`, {})(this.broker.nodeId);
      if (response?.errorCode === 0) this.#acknowledged.push({ offset: response.baseOffset, value: `record ${count}` });
      else await this.cluster.time.sleep(200);
    }
  }

  stopProducer(): void {
    this.#isProducing = false;
  }

  async deleteFirstRecord(): Promise<void> {
    const offset = this.#startOffset + 1;
    const request = { topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset }] }], timeoutMs: 1_000 };
    const response = await this.admin.send(this.broker.nodeId, DeleteRecords, request);
    expect(response?.topics[0]?.partitions).toMatchObject([{ errorCode: 0 }]);
    this.#startOffset = offset;
    this.#acknowledged.shift();
  }

  /** The partition's folders, except deleted ones. */
  get folders(): string[] {
    const all = DISKS.flatMap((disk) => this.broker.fs.list(disk).map((name) => `${disk}/${name}`));
    return all.filter((path) => path.includes(FOLDER) && !path.endsWith('-delete'));
  }

  untilOnlyIn(disk: string): Promise<void> {
    return this.cluster.time.until(`only ${disk} has the log`, () => this.folders.join() === `${disk}/${FOLDER}`);
  }

  async losePower(): Promise<void> {
    this.cluster.kill(this.broker, { powerLoss: true });
    await this.cluster.up(this.broker);
  }

  async expectAllRecords(): Promise<void> {
    const before = [...this.#acknowledged];
    await this.cluster.time.until('the producer advances', () => this.#acknowledged.length > before.length + 1);
    expect(await this.admin.read(this.broker.nodeId, 0, this.#startOffset)).toEqual(expect.arrayContaining(before));
    expect(logOf(this.broker)?.logStartOffset).toBe(this.#startOffset);
  }
}

/** Runs a scenario once at each sync of a move, and once after the last. */
async function atEachSync(scenario: (replica: MovingReplica) => Promise<void>): Promise<void> {
  let count = 0;
  for (let hasMore = true; hasMore;)
    await simulate({ seed: ++count, configs: { 'metadata.log.dir': '/metadata' } }, async (cluster) => {
      const replica = new MovingReplica(cluster);
      hasMore = await replica.moveUntilSync(count);
      await scenario(replica).finally(() => replica.stopProducer());
    });
  expect(count).toBeGreaterThan(5);
}

describe('at each sync of a move', () => {
  test('a power loss keeps the acknowledged records', () =>
    atEachSync(async (replica) => {
      await replica.losePower();
      await replica.expectAllRecords();
    }));

  test('records can be deleted, and stay deleted after a power loss', () =>
    atEachSync(async (replica) => {
      await replica.deleteFirstRecord();
      await replica.losePower();
      await replica.expectAllRecords();
    }));

  test('records can be deleted, and stay deleted if the broker is killed right after the rename', () =>
    atEachSync(async (replica) => {
      const { cluster, broker } = replica;
      await replica.deleteFirstRecord();
      await cluster.time.until('the log is replaced', () => countMoves(cluster) > 0);
      cluster.kill(broker);
      await cluster.up(broker);
      await replica.expectAllRecords();
    }));

  test('the broker can stop, and finishes the move after its start', () =>
    atEachSync(async (replica) => {
      await replica.cluster.down(replica.broker);
      await replica.cluster.up(replica.broker);
      await replica.untilOnlyIn('/b');
      await replica.expectAllRecords();
    }));

  test('the replica can be moved back', () =>
    atEachSync(async (replica) => {
      await replica.admin.send(replica.broker.nodeId, AlterReplicaLogDirs, moveTo('/a'));
      await replica.untilOnlyIn('/a');
      await replica.losePower();
      await replica.expectAllRecords();
    }));

  test('the topic can be deleted, and leaves no folder', () =>
    atEachSync(async (replica) => {
      await deleteTopic(replica.cluster);
      await replica.cluster.time.sleep(1_000);
      expect(replica.folders).toEqual([]);
    }));

  test('a client can search by time', () =>
    atEachSync(async ({ cluster, admin, broker }) => {
      await cluster.time.sleep(5 * SYNC_MS);
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: 1 }] }];
      const response = await admin.send(broker.nodeId, ListOffsets, { replicaId: -1, topics });
      expect(response?.topics[0]?.partitions).toMatchObject([{ errorCode: 0, offset: 1 }]);
    }));

  test('a transaction can begin', () =>
    atEachSync(async ({ admin, broker }) => {
      const transactionalId = 'billing';
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      const { producerId, producerEpoch } = await admin.retry(async () =>
        admin.send(await admin.coordinatorOf(transactionalId), InitProducerId, request, 4),
      );
      const sendTo = admin.produceAttempt(0, 'first', { transactionalId, producerId, producerEpoch, baseSequence: 0 });
      expect(await sendTo(broker.nodeId)).toMatchObject({ errorCode: 0 });
    }));

  test('the broker can lose power and start without the source disk, and all records are back with it', () =>
    atEachSync(async (replica) => {
      const { cluster, broker } = replica;
      cluster.kill(broker, { powerLoss: true });
      broker.fs.fault = failing('/a');
      await cluster.up(broker);
      await cluster.time.sleep(1_000);
      await cluster.down(broker);
      broker.fs.fault = undefined;
      await cluster.up(broker);
      await replica.expectAllRecords();
    }));

  test('the source disk can be lost, and the copied records are not deleted', () =>
    atEachSync(async (replica) => {
      const { cluster, broker } = replica;
      const sizeOf = (folder: string): number => broker.fs.info(`${folder}/${'1'.padStart(20, '0')}.log`)?.size ?? 0;
      await cluster.time.until('the copy has records', () => replica.folders.some((folder) => sizeOf(folder) > 0));
      cluster.kill(broker);
      broker.fs.removeTree('/a');
      await cluster.up(broker);
      await cluster.time.sleep(1_000);
      expect(replica.folders.filter((folder) => sizeOf(folder) > 0)).toHaveLength(1);
      expect(replica.folders).toContain(`/b/${FOLDER}`);
    }));

  test('the target disk can fail, and all records are back with it', () =>
    atEachSync(async (replica) => {
      const { cluster, broker } = replica;
      broker.fs.fault = failing('/b');
      await cluster.time.sleep(1_000);
      await cluster.down(broker);
      broker.fs = broker.fs.afterPowerLoss(cluster.random);
      await cluster.up(broker);
      await replica.expectAllRecords();
    }));
});

describe('a key that is deleted during a move stays deleted', () => {
  const RATE = 'replica.alter.log.dirs.io.max.bytes.per.second';

  test.each(['without a restart', 'if the target disk is away meanwhile'])('%s', (when) =>
    simulate({ seed: 1, configs: { 'log.cleaner.backoff.ms': '200', [RATE]: '10' } }, async (cluster) => {
      const [broker] = cluster.brokers;
      const client = new SimulatedClient(cluster);
      const write = (key: string, value: Buffer | null) => {
        const record = { timestampMs: cluster.time.clock.now(), key: Buffer.from(key), value };
        const partitionData = [{ index: 0, records: buildBatch({ baseOffset: 0, records: [record] }) }];
        const request = { acks: 1, timeoutMs: 1_000, topicData: [{ name: TOPIC, partitionData }] };
        return client.retry(
          async () => (await client.send(1, Produce, request, 12))?.responses[0]?.partitionResponses[0],
        );
      };
      const restart = async (fault: Machine['fs']['fault']): Promise<void> => {
        if (when === 'without a restart') return;
        await cluster.down(broker);
        broker.fs.fault = fault;
        await cluster.up(broker);
      };
      const eager = { 'segment.index.bytes': '12', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '1' };
      await client.createTopic([[1]], { 'cleanup.policy': 'compact', ...eager });
      await write('key', Buffer.from('deleted'));
      await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
      await cluster.time.sleep(100);
      await restart(failing('/b'));
      await write('key', null);
      for (const key of ['a', 'b', 'c']) await write(key, Buffer.from(key)).then(() => cluster.time.sleep(1_000));
      await restart(undefined);
      await cluster.time.until('the log is replaced', () => countMoves(cluster) > 0);
      await cluster.time.sleep(1_000);
      const values = (await client.read(1, 0)).map(({ value }) => value);
      expect(values.filter((value) => value !== 'null')).toEqual(['a', 'b', 'c']);
    }),
  );
});

test.each(['stop', 'power loss'])('a moved log knows a producer without remaining batches after a %s', (end) =>
  simulate({ seed: 1 }, async (cluster) => {
    const { time, brokers } = cluster;
    const [broker] = brokers;
    const admin = new SimulatedClient(cluster);
    await admin.createTopic([[broker.nodeId]], { 'min.insync.replicas': '1' });
    const produce = async (): Promise<number | undefined> => {
      // The controller knows the leader before the broker has opened the log.
      await time.until('the broker has the log', () => logOf(broker) !== undefined);
      const record = { timestampMs: time.clock.now(), key: null, value: Buffer.from('once') };
      const records = buildBatch({
        baseOffset: 0,
        records: [record],
        producerId: 7,
        producerEpoch: 0,
        baseSequence: 0,
      });
      const topicData = [
        { name: TOPIC, topicId: logOf(broker)?.topicId ?? '', partitionData: [{ index: 0, records }] },
      ];
      const response = await admin.send(broker.nodeId, Produce, { acks: -1, timeoutMs: 5000, topicData });
      return response?.responses[0]?.partitionResponses[0]?.baseOffset;
    };
    expect(await produce()).toBe(0);
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 1 }] }];
    await admin.send(broker.nodeId, DeleteRecords, { topics, timeoutMs: 5000 });
    await admin.send(broker.nodeId, AlterReplicaLogDirs, moveTo('/b'));
    await time.until('the replica has moved', () => countMoves(cluster) === 1);
    await time.sleep(1000);
    if (end === 'stop') await cluster.down(broker);
    else cluster.kill(broker, { powerLoss: true });
    await cluster.up(broker);
    await cluster.untilInSync();
    expect(await produce()).toBe(0);
  }),
);

test('another replica leads if the source disk fails after the controller has learned of the target', () =>
  simulate({ seed: 1, configs: { 'metadata.log.dir': '/metadata' } }, async (cluster) => {
    const [broker] = cluster.brokers;
    const client = new SimulatedClient(cluster);
    const partition = () => cluster.image.topics.partition(TOPIC, 0);
    await client.createTopic([[1, 2, 3]]);
    await client.produce(0, 'first');
    await cluster.time.sleep(1_000);
    const source = partition()?.directories[0];
    broker.fs.slowSync = () => cluster.time.sleep(LONG_SYNC_MS);
    await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
    await cluster.time.until('the target is assigned', () => partition()?.directories[0] !== source);
    logOf(broker)?.fail(new FileError('ENOSPC', 'write', '/a'));
    await cluster.time.until('another replica leads', () => partition()?.leader === 2);
    expect(await client.produce(0, 'second')).toMatchObject({ errorCode: 0, baseOffset: 1 });
  }));

test('a move that is cancelled after a change of role takes back its earlier assignment', () =>
  simulate({ seed: 1 }, async (cluster) => {
    const { time, network } = cluster;
    const client = new SimulatedClient(cluster);
    await client.createTopic([[1, 2]]);
    await time.sleep(2_000);
    const assigned = (): unknown => cluster.image.topics.partition(TOPIC, 0)?.directories.toSorted();
    const before = assigned();
    network.delayOf = (apiKey) => (apiKey === AssignReplicasToDirs.request.apiKey ? 2_000 : 0);
    await client.send(1, AlterReplicaLogDirs, moveTo('/b'));
    await time.sleep(500);
    // The next move is cancelled before its own assignment.
    cluster.brokers[0].fs.slowSync = (path) => (path.startsWith('/b') ? time.sleep(5_000) : undefined);
    await client.produce(0, 'first');
    await client.moveLeadersTo(2);
    await time.sleep(500);
    await client.send(1, AlterReplicaLogDirs, moveTo('/a'));
    await time.sleep(20_000);
    expect(assigned()).toEqual(before);
  }));
