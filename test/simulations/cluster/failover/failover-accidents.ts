/** Accidents of the voters and of their store. Unlike those of the brokers, several of them overlap. */
import assert from 'node:assert/strict';
import { executeRebuild, planRebuild } from '../../../../src/metadata/rebuild/index.ts';
import { SimulatedClient } from '../client.ts';
import { DISKS, simulateOn, type Machine } from '../cluster.ts';
import { Workload } from '../workload.ts';
import { FailoverCluster, type FailoverOptions } from './failover-cluster.ts';
import { MetadataLoad } from './metadata-load.ts';

/** Longer than a standby waits, and than a leader tries to write, ms. */
const MAX_FAULT_MS = 14_000;
const ROUNDS = 4;
const [FOLDER] = DISKS;

/** Ends a fault. */
type Repair = () => void | Promise<void>;

/** Runs accidents while clients change the metadata, and then checks it. With `hasRecords`, the same for records. */
export function underLoad(
  options: FailoverOptions & { readonly hasRecords?: boolean },
  scenario: (accidents: FailoverAccidents) => Promise<void>,
): Promise<void> {
  return simulateOn(new FailoverCluster(options), options.seed, async (cluster) => {
    const workload = options.hasRecords === true ? new Workload(cluster) : undefined;
    const load = new MetadataLoad(cluster);
    await (workload?.start() ?? new SimulatedClient(cluster).createTopic([[1, 2, 3]]));
    load.start();
    try {
      await scenario(new FailoverAccidents(cluster, load));
      await cluster.untilInSync();
      await load.verify();
      await workload?.verify();
    } finally {
      // These are the cause, if the cluster is stuck too.
      load.verifySafety();
    }
    assert.deepEqual(
      cluster.nodes.flatMap(({ failure }) => failure?.message ?? []),
      [],
      'no node has failed',
    );
  });
}

/** Runs the accidents of a seed. Odd seeds have combined nodes, two of three have frequent snapshots, half have slow disks, and every fifth has producers and consumers. */
export function runSeed(seed: number, { ignoresCondition = false } = {}): Promise<void> {
  const configs = seed % 3 === 0 ? {} : { 'metadata.log.max.record.bytes.between.snapshots': '2000' };
  return underLoad(
    {
      seed,
      configs,
      isCombined: seed % 2 === 1,
      hasRecords: seed % 5 === 0,
      hasSlowDisks: seed % 4 < 2,
      interrupts: seed % 5 !== 0,
      ignoresCondition,
    },
    async (accidents) => {
      for (let left = ROUNDS; left > 0; left--) await accidents.any();
    },
  );
}

export class FailoverAccidents {
  readonly cluster: FailoverCluster;
  readonly load: MetadataLoad;

  constructor(cluster: FailoverCluster, load: MetadataLoad) {
    this.cluster = cluster;
    this.load = load;
  }

  async any(): Promise<void> {
    const { cluster } = this;
    const { random } = cluster;
    await this.load.untilProgress();
    await cluster.untilInSync();
    await this.#pause(1_500);
    const kind = random.below(100);
    if (kind < 8)
      await this.lostStore(random.pick(['emptied', 'restored'] as const), { wipesVoter: random.chance(50) });
    else if (kind < 16) await this.#wipe(this.#victim());
    else if (kind < 22) await this.#killAll();
    else await this.#overlappingFaults();
    this.load.verifySafety();
  }

  /** No node may lead until the operator has rebuilt the metadata, even one that knows nothing. */
  async lostStore(how: 'emptied' | 'restored', { wipesVoter }: { readonly wipesVoter: boolean }): Promise<void> {
    const { cluster } = this;
    const { quorum, time, random, voters } = cluster;
    cluster.note(`ACCIDENT the store is ${how}`);
    const backup = quorum.backup();
    await this.load.untilProgress();
    // Lets a second node copy the last change, which a wiped leader would otherwise take with it.
    await time.sleep(1_000);
    quorum.isAbsent = true;
    await time.sleep(1_000);
    if (how === 'emptied') quorum.empty();
    else quorum.restore(backup);
    quorum.isAbsent = false;
    const head = quorum.peek('head');
    const wiped = wipesVoter ? voters.find((voter) => voter !== cluster.leader?.machine) : undefined;
    const started = wiped && this.#wipe(wiped);
    await time.sleep(MAX_FAULT_MS);
    assert.equal(cluster.leader?.machine.host, undefined, 'no node leads');
    assert.deepEqual(quorum.peek('head'), head, 'no node has written');
    const target = random.pick(voters.filter((voter) => voter !== wiped));
    await cluster.down(target);
    const sources = cluster.nodes
      .filter((node) => node !== target && node !== wiped)
      .map(({ fs }) => ({ fs, path: FOLDER }));
    const without = wiped === undefined ? [] : [wiped.nodeId];
    const plan = planRebuild({ target: { fs: target.fs, path: FOLDER }, nodeId: target.nodeId, sources, without });
    executeRebuild(plan, { clock: time.clock, random });
    quorum.empty();
    await Promise.all([cluster.up(target), started]);
  }

  async #wipe(voter: Machine): Promise<void> {
    const { cluster } = this;
    cluster.note(`ACCIDENT ${voter.host} is wiped`);
    cluster.kill(voter);
    voter.fs.removeTree(FOLDER);
    await this.#pause(4_000);
    await cluster.up(voter);
  }

  async #killAll(): Promise<void> {
    const { cluster } = this;
    cluster.note('ACCIDENT all voters are killed');
    // Brokers do not sync records, so a power loss of all of them loses some by design.
    for (const voter of cluster.voters) cluster.kill(voter, { powerLoss: !cluster.brokers.includes(voter) });
    await Promise.all(cluster.voters.map((voter) => this.#pause().then(() => cluster.up(voter))));
  }

  async #overlappingFaults(): Promise<void> {
    const { cluster } = this;
    const { random } = cluster;
    const repairs: Repair[] = [];
    const hit = new Set<Machine>();
    for (let left = 1 + random.below(3); left > 0; left--) {
      if (random.chance(15)) {
        this.load.startLargeChange();
        await this.#pause(10);
      }
      const voter = this.#victim();
      const faults = Object.entries({
        ...this.#faultsOfStore(),
        ...(hit.has(voter) ? {} : this.#faultsOf(voter, hit.size === 0)),
      });
      const [name, begin] = random.pick(faults);
      hit.add(voter);
      cluster.note(`ACCIDENT ${name}`);
      repairs.push(await begin());
      await this.#pause(MAX_FAULT_MS / 2);
    }
    await Promise.all(repairs.map((repair) => this.#pause(MAX_FAULT_MS / 2).then(repair)));
  }

  /** @param isFirst only one broker may lose records */
  #faultsOf(voter: Machine, isFirst: boolean): Record<string, () => Repair | Promise<Repair>> {
    const { cluster } = this;
    const { network, quorum, random } = cluster;
    const { host, nodeId, running } = voter;
    const restart: Repair = () => cluster.up(voter);
    const kill = (powerLoss: boolean): Repair => {
      cluster.kill(voter, { powerLoss });
      return restart;
    };
    const cut = (others: readonly Machine[], fromStore: boolean): Repair => {
      network.separate(
        host,
        others.filter((other) => other !== voter).map((other) => other.host),
      );
      if (fromStore) quorum.cutOff.add(nodeId);
      return () => {
        network.heal();
        quorum.cutOff.delete(nodeId);
      };
    };
    return {
      [`${host} is killed`]: () => kill(false),
      [`${host} loses power`]: () => kill(isFirst || !cluster.brokers.includes(voter)),
      [`${host} stops`]: () => {
        const stopped = cluster.down(voter);
        return () => stopped.then(restart);
      },
      [`${host} is paused`]: () => {
        running?.process.clock.pause();
        return () => running?.process.clock.resume();
      },
      [`${host} is cut off from the store`]: () => cut([], true),
      [`${host} is cut off from everything`]: () => cut(cluster.nodes, true),
      [`${host} is cut off from some nodes`]: () =>
        cut(
          cluster.nodes.filter(() => random.chance(60)),
          false,
        ),
    };
  }

  #faultsOfStore(): Record<string, () => Repair> {
    const { quorum, random } = this.cluster;
    const withFault = (fault: typeof quorum.fault): Repair => {
      quorum.fault = fault;
      return () => void (quorum.fault = undefined);
    };
    return {
      'the store is absent': () => {
        quorum.isAbsent = true;
        return () => void (quorum.isAbsent = false);
      },
      'the store is slow': () => {
        const maxMs = random.pick([300, 1_500, 4_000]);
        return withFault(() => ({ requestDelayMs: random.below(maxMs), responseDelayMs: random.below(maxMs) }));
      },
      'writes have unknown outcomes': () =>
        withFault(({ name }) =>
          name === 'write' && random.chance(60)
            ? random.pick([
                { loses: 'request' },
                { loses: 'response' },
                { requestDelayMs: random.below(2 * MAX_FAULT_MS) },
              ] as const)
            : undefined,
        ),
    };
  }

  /** Mostly the leader. */
  #victim(): Machine {
    const { leader, random, voters } = this.cluster;
    return leader !== undefined && random.chance(70) ? leader.machine : random.pick(voters);
  }

  #pause(maxMs = MAX_FAULT_MS): Promise<void> {
    return this.cluster.time.sleep(this.cluster.random.below(maxMs));
  }
}
