/** Each accident begins with all replicas in sync, and destroys the data of one node at most: no acknowledged record may be lost. */
import { executeRebuild, planRebuild } from '../../../src/metadata/rebuild/index.ts';
import { Fetch, WriteTxnMarkers } from '../../../src/wire/messages/index.ts';
import { SimulatedClient } from './client.ts';
import { DISKS, simulate, type Machine, type SimulatedCluster } from './cluster.ts';
import { DAMAGES, inflict, isFoundAfterCrash, needsBackup, type Damage } from './damage.ts';
import type { Connection } from './network.ts';
import { Workload } from './workload.ts';

/** Longer than sessions and request timeouts, ms. */
const MAX_FAULT_MS = 7_000;
/** Longer than a fetch and the next checkpoint of the high watermarks take, ms. */
const CHECKPOINT_MS = 2_000;
/** The delay of the followers' requests before their leader freezes, ms. */
const SLOW_FETCH_MS = 500;

export const OUTAGES = [
  'the broker stops',
  'the broker is killed',
  'all brokers stop',
  'all brokers are killed',
] as const;
type Outage = (typeof OUTAGES)[number];

export const damagesAfter = (outage: Outage): Damage[] =>
  outage.endsWith('killed') ? DAMAGES.filter(isFoundAfterCrash) : DAMAGES;

interface Options {
  readonly seed: number;
  readonly minIsr: number;
  /** See Workload. */
  readonly overtakes?: boolean;
  readonly hasSlowDisks?: boolean;
  readonly interrupts?: boolean;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Runs accidents while clients produce and consume, and then checks all records. */
export function underLoad(options: Options, scenario: (accidents: Accidents) => Promise<void>): Promise<void> {
  return simulate(
    { ...options, configs: { 'min.insync.replicas': String(options.minIsr), ...options.configs } },
    async (cluster) => {
      const workload = new Workload(cluster, options);
      await workload.start();
      await scenario(new Accidents(cluster, workload, options));
      await cluster.untilInSync();
      await workload.verify();
    },
  );
}

/** Runs the accidents of a seed. */
export function runSeed(seed: number): Promise<void> {
  return underLoad(
    { seed, minIsr: seed % 4 === 0 ? 1 : 2, overtakes: true, hasSlowDisks: seed % 3 !== 0, interrupts: seed % 5 !== 0 },
    async (accidents) => {
      for (let left = 6; left > 0; left--) await accidents.any();
    },
  );
}

export class Accidents {
  readonly cluster: SimulatedCluster;
  readonly admin: SimulatedClient;
  readonly #workload: Workload;
  readonly #options: Options;

  constructor(cluster: SimulatedCluster, workload: Workload, options: Options) {
    this.cluster = cluster;
    this.admin = new SimulatedClient(cluster);
    this.#workload = workload;
    this.#options = options;
  }

  async any(): Promise<void> {
    const { cluster } = this;
    const { random, brokers, controller } = cluster;
    const [broker, node, outage] = [random.pick(brokers), random.pick([...brokers, controller]), random.pick(OUTAGES)];
    const others = Object.entries({
      restart: () => this.#restart(node),
      stall: () => this.#stall(node),
      'frozen leader': () => this.frozenLeader(broker),
      'cut off': () => this.#cutOff(broker),
      'late requests': () => this.#lateRequests(),
      'late marker': () =>
        this.lateMarker(random.pick(['the leader moves and returns', 'the connection breaks'] as const)),
      'replaced broker': () => this.replacedBrokerWakesUp(broker),
      'lost controller folder': () => this.lostControllerFolder(),
    });
    await this.#pause(1_500);
    await cluster.untilInSync();
    if (random.chance(30)) return this.lostData(broker, outage, random.pick(damagesAfter(outage)));
    const [name, accident] = random.pick(others);
    cluster.note(`ACCIDENT ${name}`);
    await accident();
  }

  /** The damaged broker is the last to stop and the first to start, which gives it the best chance to be elected. */
  async lostData(broker: Machine, outage: Outage, damage: Damage): Promise<void> {
    const { cluster } = this;
    cluster.note(`ACCIDENT ${outage}, then ${damage} on ${broker.host}`);
    const backup = needsBackup(damage) ? await this.#backUp(broker) : undefined;
    const others = outage.startsWith('all') ? this.#othersThan(broker) : [];
    if (outage.endsWith('killed')) await cluster.time.sleep(CHECKPOINT_MS);
    // Otherwise the last broker would acknowledge records that no other has.
    if (others.length > 0 && this.#options.minIsr === 1) await this.#workload.pause();
    for (const each of [...others, broker])
      if (outage.endsWith('killed')) cluster.kill(each);
      else await cluster.down(each);
    inflict(damage, cluster, broker.fs, backup);
    // A copy is synced: a later power loss does not undo the damage.
    broker.fs = broker.fs.copy();
    await cluster.up(broker);
    if (cluster.random.chance(25)) await this.#restart(broker);
    this.#workload.resume();
    await Promise.all(others.map((other) => this.#pause(2_000).then(() => cluster.up(other))));
  }

  async #backUp(broker: Machine): Promise<Machine['fs']> {
    await this.cluster.down(broker);
    const backup = broker.fs.copy();
    await this.cluster.up(broker);
    await this.cluster.untilInSync();
    await this.#workload.untilProgress();
    return backup;
  }

  /** A suspended broker is replaced by an empty machine, and wakes up before that one has copied anything. */
  async replacedBrokerWakesUp(old: Machine): Promise<void> {
    const { cluster } = this;
    const replacement = cluster.newMachine(old.nodeId);
    old.running?.process.clock.pause();
    cluster.network.separate(
      replacement.host,
      this.#othersThan(old).map(({ host }) => host),
    );
    await cluster.up(replacement);
    old.running?.process.clock.resume();
    await cluster.time.sleep(3_000);
    cluster.brokers[cluster.brokers.indexOf(old)] = replacement;
    await this.admin.moveLeadersTo(old.nodeId);
    cluster.network.heal();
    const stopped = cluster.down(old);
    await cluster.time.until('the replaced process has stopped', () => old.running === undefined);
    await stopped;
  }

  /** A leader freezes with batches that its followers have copied but not confirmed, and wakes up long after its replacement. */
  async frozenLeader(leader: Machine): Promise<void> {
    const { network, time } = this.cluster;
    await this.admin.moveLeadersTo(leader.nodeId);
    network.delayOf = (apiKey, { client, server }) =>
      apiKey === Fetch.request.apiKey && client.host !== 'client' && server.host === leader.host ? SLOW_FETCH_MS : 0;
    await time.sleep(2 * SLOW_FETCH_MS);
    await this.#pause(SLOW_FETCH_MS);
    leader.running?.process.clock.pause();
    network.heal();
    await time.sleep(MAX_FAULT_MS);
    await this.#pause();
    leader.running?.process.clock.resume();
    await this.#outlastSessions();
  }

  /** The next WriteTxnMarkers request of each coordinator arrives seconds late. */
  async lateMarker(meanwhile: 'the leader moves and returns' | 'the connection breaks'): Promise<void> {
    const { network, time, random, brokers } = this.cluster;
    const leader = random.pick(brokers);
    await this.admin.moveLeadersTo(leader.nodeId);
    const delayed = new Set<Connection>();
    network.delayOf = (apiKey, connection) => {
      if (apiKey !== WriteTxnMarkers.request.apiKey) return 0;
      delayed.add(connection);
      return MAX_FAULT_MS - random.below(3_000);
    };
    await time.sleep(2_000);
    network.heal();
    if (meanwhile === 'the connection breaks') for (const connection of delayed) connection.close();
    else await this.admin.moveLeadersTo(random.pick(this.#othersThan(leader)).nodeId);
    await time.sleep(1_000);
    await this.admin.moveLeadersTo(leader.nodeId);
    await time.sleep(MAX_FAULT_MS - 1_000);
  }

  /** The controller may first be started on its empty disk. Then its folder is rebuilt from the running brokers. */
  async lostControllerFolder(): Promise<void> {
    const { cluster } = this;
    const { controller, brokers, random, time } = cluster;
    const [path] = DISKS;
    // The loss may interrupt an election.
    const moved = this.admin.moveLeadersTo(random.pick(brokers).nodeId);
    await this.#pause(40);
    cluster.kill(controller);
    controller.fs.removeTree(path);
    if (random.chance(50)) await cluster.up(controller);
    await Promise.all([moved, this.#pause()]);
    await cluster.down(controller);
    const sources = brokers.map(({ fs }) => ({ fs, path }));
    const plan = planRebuild({ target: { fs: controller.fs, path }, nodeId: controller.nodeId, sources, without: [] });
    executeRebuild(plan, { clock: time.clock, random });
    await cluster.up(controller);
    await this.#outlastSessions();
  }

  async #restart(node: Machine): Promise<void> {
    const { cluster } = this;
    const how = cluster.random.pick(['stop', 'kill', 'power loss']);
    cluster.note(`${how} of ${node.host}`);
    if (how === 'stop') await cluster.down(node);
    else cluster.kill(node, { powerLoss: how === 'power loss' });
    await this.#pause();
    await cluster.up(node);
  }

  async #stall({ running }: Machine): Promise<void> {
    running?.process.clock.pause();
    await this.#pause();
    running?.process.clock.resume();
    await this.#outlastSessions();
  }

  async #cutOff(broker: Machine): Promise<void> {
    const { network, random, controller } = this.cluster;
    const others = [...this.#othersThan(broker), controller].filter(() => random.chance(75));
    network.separate(
      broker.host,
      others.map(({ host }) => host),
    );
    await this.#pause();
    network.heal();
    await this.#outlastSessions();
  }

  /** Requests between nodes arrive seconds late, while leaders change and connections break. */
  async #lateRequests(): Promise<void> {
    const { network, random, time, brokers } = this.cluster;
    network.delayOf = (_, { client }) =>
      client.host !== 'client' && random.chance(10) ? random.below(MAX_FAULT_MS) : 0;
    for (let left = 4; left > 0; left--) {
      await this.admin.moveLeadersTo(random.pick(brokers).nodeId);
      await this.#pause(2_000);
      for (let broken = 0; broken < 4; broken++) network.breakOne();
    }
    network.heal();
    await time.sleep(MAX_FAULT_MS);
  }

  /** With min.insync.replicas=1, the next accident must not meet an ISR that is about to shrink. */
  async #outlastSessions(): Promise<void> {
    if (this.#options.minIsr === 1) await this.cluster.time.sleep(MAX_FAULT_MS);
  }

  #pause(maxMs = MAX_FAULT_MS): Promise<void> {
    return this.cluster.time.sleep(this.cluster.random.below(maxMs));
  }

  #othersThan(broker: Machine): Machine[] {
    return this.cluster.brokers.filter((other) => other !== broker);
  }
}
