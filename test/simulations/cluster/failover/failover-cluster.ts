import assert from 'node:assert/strict';
import {
  readSettingsOfAnyNode,
  startBroker,
  startCandidate,
  startController,
  type CandidateNode,
  type Environment,
} from '../../../../src/broker/index.ts';
import type { MetadataImage } from '../../../../src/metadata/index.ts';
import { MemoryQuorum, type QuorumStore } from '../../../../src/adapters/quorum-store/index.ts';
import { storeOfProcess } from '../../../../src/test-kit/nodes/node-store.ts';
import { CONFIGS, DISKS, SimulatedCluster, type ClusterOptions, type Machine } from '../cluster.ts';
import { Process } from '../process.ts';
import { serve } from '../serve.ts';

const STORE = 'ottla.controller.store';
const VOTERS = 'controller.quorum.voters';
const PORTS = { broker: 9092, controller: 9093 } as const;

export interface FailoverOptions extends ClusterOptions {
  /** Whether the three brokers are the voters. Otherwise the voters are three further nodes. */
  readonly isCombined: boolean;
  /** Makes the store accept every write, to show that the simulation notices. */
  readonly ignoresCondition?: boolean;
  /** Whether the store stands for the voters' own etcd. */
  readonly needsVoters?: boolean;
  /** Whether the scenario starts the nodes. */
  readonly startsNothing?: boolean;
}

export interface Voter {
  readonly machine: Machine;
  readonly process: Process;
  readonly candidate: CandidateNode;
}

/** Three brokers and three candidates on a store in memory. */
export class FailoverCluster extends SimulatedCluster {
  readonly quorum = new MemoryQuorum(this.time.clock);
  /** A change applies to the nodes that start after it. */
  voters: readonly Machine[];
  readonly #options: FailoverOptions;
  readonly #candidates = new Map<Machine, Voter>();

  constructor(options: FailoverOptions) {
    super(options);
    this.#options = options;
    this.voters = options.isCombined ? [...this.brokers] : [11, 12, 13].map((id) => this.newMachine(id));
  }

  get nodes(): readonly Machine[] {
    return [...new Set([...this.voters, ...this.brokers])];
  }

  /** Including those that are paused, and those whose broker still starts. */
  get candidates(): readonly Voter[] {
    return [...this.#candidates.values()].filter(({ process }) => !process.hasEnded);
  }

  /** Of those that take themselves for the leader, the one with the highest epoch. */
  get leader(): Voter | undefined {
    const active = this.candidates.filter(({ candidate }) => candidate.activeEpoch !== undefined);
    return active.sort((one, other) => Number(other.candidate.activeEpoch) - Number(one.candidate.activeEpoch))[0];
  }

  override get image(): MetadataImage {
    const images = this.candidates.map(({ candidate }) => candidate.image());
    const [newest] = images.sort((one, other) => other.position.offset - one.position.offset);
    assert(newest !== undefined, 'a candidate runs');
    return newest;
  }

  override async start(): Promise<void> {
    if (this.#options.startsNothing !== true) await Promise.all(this.nodes.map((node) => this.up(node)));
  }

  override async end(): Promise<void> {
    const starting = this.candidates.filter(({ machine }) => machine.running === undefined);
    for (const { process } of starting) this.network.disconnect(process);
    await Promise.all([super.end(), ...starting.map(({ candidate }) => candidate.close())]);
  }

  /** A voter with a broker waits for an active controller. */
  override async up(machine: Machine): Promise<void> {
    const { nodeId, host, fs } = machine;
    const settings = readSettingsOfAnyNode(this.#configsOf(machine), { wildcardHost: host });
    const process = this.newProcess(machine);
    const environment = this.#environmentOf(process, fs);
    const candidate =
      settings.candidate &&
      (await startCandidate(settings.candidate, environment, { store: this.#storeOf(nodeId, process) }));
    if (candidate !== undefined) {
      this.#candidates.set(machine, { machine, process, candidate });
      this.network.listen(
        process,
        serve('CONTROLLER', (frame, client) => candidate.answerFrame(frame, client)),
        PORTS.controller,
      );
    }
    const broker = this.brokers.includes(machine)
      ? await startBroker(settings.config, settings.listeners, environment, undefined, { candidate })
      : undefined;
    if (broker !== undefined)
      this.network.listen(
        process,
        serve('PLAINTEXT', (frame, client) => broker.answerFrame(frame, client)),
        PORTS.broker,
      );
    const node = broker ?? candidate;
    assert(node !== undefined, 'a node has a role');
    machine.running = { process, node };
    void node.failed.then((error) => {
      if (process.hasEnded) return;
      this.note(`${host} cannot go on: ${error.message}`);
      machine.failure = error;
    });
  }

  /** Starts a voter without a broker as the only controller, without a store. */
  async upAlone(machine: Machine): Promise<void> {
    const { nodeId, host, fs } = machine;
    const configs = this.#configsOf(machine).set(STORE, 'none').set(VOTERS, `${nodeId}@${host}:${PORTS.controller}`);
    const { config, controllerListeners } = readSettingsOfAnyNode(configs, { wildcardHost: host });
    const process = new Process(host, this.time.clock);
    const node = await startController(config, controllerListeners, this.#environmentOf(process, fs));
    this.network.listen(
      process,
      serve('CONTROLLER', (frame, client) => node.answerFrame(frame, client)),
      PORTS.controller,
    );
    machine.running = { process, node };
  }

  #environmentOf(process: Process, fs: Machine['fs']): Environment {
    const connect = this.network.connectFrom(process);
    return { fs, clock: process.clock, connect, random: this.random, logger: this.loggerOf(process) };
  }

  #configsOf(machine: Machine): Map<string, string> {
    const isBroker = this.brokers.includes(machine);
    const isVoter = this.voters.includes(machine);
    const ofRoles = (broker: string, controller: string): string =>
      [...(isBroker ? [broker] : []), ...(isVoter ? [controller] : [])].join();
    return new Map(
      Object.entries({
        ...CONFIGS,
        // ACLs are stored as data here, without an authorizer.
        'ottla.unguarded': 'true',
        [STORE]: 'etcd://store.invalid:2379/simulation',
        [VOTERS]: this.voters.map(({ nodeId, host }) => `${nodeId}@${host}:${PORTS.controller}`).join(),
        'process.roles': ofRoles('broker', 'controller'),
        'node.id': String(machine.nodeId),
        listeners: ofRoles('PLAINTEXT://127.0.0.1:0', 'CONTROLLER://127.0.0.1:0'),
        'advertised.listeners': ofRoles(
          `PLAINTEXT://${machine.host}:${PORTS.broker}`,
          `CONTROLLER://${machine.host}:${PORTS.controller}`,
        ),
        'log.dirs': DISKS[0],
        'offsets.topic.replication.factor': '3',
        'transaction.state.log.replication.factor': '3',
        'transaction.state.log.min.isr': '2',
        'initial.broker.registration.timeout.ms': '600000',
        ...this.#options.configs,
      }),
    );
  }

  #storeOf(nodeId: number, process: Process): QuorumStore {
    const { needsVoters = false } = this.#options;
    const store = { ...storeOfProcess(this.quorum, nodeId, process, process.clock), needsVoters };
    if (this.#options.ignoresCondition !== true) return store;
    return {
      ...store,
      write: (write, timeoutMs) => store.write({ ...write, key: 'absent', expected: undefined }, timeoutMs),
    };
  }
}
