/** Moves of replicas between log directories. Each simulation also fails if a sync blocks the event loop. */
import { describe, expect, test } from '@jest/globals';
import { FileError } from '../../../src/base/index.ts';
import { AlterReplicaLogDirs, DeleteRecords } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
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

const countMoves = ({ log }: SimulatedCluster): number => log.filter((line) => line.includes('moved a replica')).length;

test.each(SEEDS)('replicas that keep moving, with elections and restarts, have all records (seed %i)', (seed) =>
  simulate({ seed, hasSlowDisks: true }, async (cluster) => {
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

/** The only replica of a partition, in /a, with `flush.messages=1`. A producer writes to it during its move to /b. */
class MovingReplica {
  readonly cluster: SimulatedCluster;
  readonly broker: Machine;
  readonly admin: SimulatedClient;
  /** The records that a consumer must get, by offset. */
  readonly #acknowledged = new Map<number, string>();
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
    await cluster.time.until('the log has records', () => this.#acknowledged.size > 2);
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
      if (response?.errorCode === 0) this.#acknowledged.set(response.baseOffset, `record ${count}`);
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
    this.#acknowledged.delete(this.#startOffset++);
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
    const before = [...this.#acknowledged].map(([offset, value]) => ({ offset, value }));
    await this.cluster.time.until('the producer advances', () => this.#acknowledged.size > before.length + 1);
    expect(await this.admin.read(this.broker.nodeId, 0, this.#startOffset)).toEqual(expect.arrayContaining(before));
    expect(logOf(this.broker)?.logStartOffset).toBe(this.#startOffset);
  }
}

/** Runs a scenario once at each sync of a move, and once after the last. */
async function atEachSync(scenario: (replica: MovingReplica) => Promise<void>): Promise<void> {
  let count = 0;
  for (let hasMore = true; hasMore;)
    await simulate({ seed: ++count }, async (cluster) => {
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

  test('the target disk can fail, and all records are back with it', () =>
    atEachSync(async (replica) => {
      const { cluster, broker } = replica;
      broker.fs.fault = (operation, path) => {
        if (path.startsWith('/b')) throw new FileError('EIO', operation, path);
      };
      await cluster.time.sleep(1_000);
      await cluster.down(broker);
      broker.fs = broker.fs.afterPowerLoss(cluster.random);
      await cluster.up(broker);
      await replica.expectAllRecords();
    }));
});
