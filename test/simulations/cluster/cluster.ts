import assert from 'node:assert/strict';
import { MemoryFileSystem, SeededRandom, type LogFields, type Logger } from '../../../src/base/index.ts';
import {
  readNodeSettings,
  startBroker,
  startController,
  type Broker,
  type Controller,
} from '../../../src/broker/index.ts';
import { directoryOf, isOnline, type MetadataImage, type Partition } from '../../../src/metadata/index.ts';
import { MemoryStore } from '../../../src/adapters/object-store/index.ts';
import { lostSegments } from '../../../src/storage/directories/segment-inventory.ts';
import { Disks } from './disks.ts';
import { SimulatedNetwork } from './network.ts';
import { Process } from './process.ts';
import { storeFor } from './remote-store.ts';
import { serve } from './serve.ts';
import { SimulatedTime } from './time.ts';

const CONTROLLER_ID = 3000;
/** The log directories of each broker. The first has the metadata, also on the controller. */
export const DISKS = ['/a', '/b'] as const;

export const CONFIGS = {
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': `${CONTROLLER_ID}@controller:9093`,
  'min.insync.replicas': '2',
  'transaction.state.log.num.partitions': '2',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '750',
  'metadata.max.idle.interval.ms': '5000',
  'replica.lag.time.max.ms': '3000',
  'replica.high.watermark.checkpoint.interval.ms': '1000',
  'replica.socket.timeout.ms': '5000',
  'request.timeout.ms': '5000',
} as const;

export interface ClusterOptions {
  readonly seed: number;
  readonly configs?: Readonly<Record<string, string>>;
  /** The identity of the files on the disks, by which a broker tells a copied folder. */
  readonly filesId?: string;
  /** Whether syncs and writes take time. */
  readonly hasSlowDisks?: boolean;
  /** Whether sliced computations pause, so that other events come between their steps. */
  readonly interrupts?: boolean;
}

export interface Machine {
  readonly nodeId: number;
  readonly host: string;
  fs: MemoryFileSystem;
  reboots?: number;
  /** Set for a broker with another location than the cluster's. */
  store?: MemoryStore;
  running?: { readonly process: Process; readonly node: Broker | Controller } | undefined;
  /** The reason why its last process stopped by itself. */
  failure?: Error | undefined;
}

/** Runs a scenario on a new cluster. A failure shows the seed and the end of the nodes' logs. */
export function simulate(
  options: ClusterOptions,
  scenario: (cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  return simulateOn(new SimulatedCluster(options), options.seed, scenario);
}

export async function simulateOn<C extends SimulatedCluster>(
  cluster: C,
  seed: number,
  scenario: (cluster: C) => Promise<void>,
): Promise<void> {
  try {
    await cluster.time.drive(cluster.start().then(() => scenario(cluster)));
    cluster.disks.assertNoBlockingCall();
  } catch (cause) {
    const lines = cluster.log.slice(-Number(process.env['OTTLA_CLUSTER_LOG_LINES'] ?? 20));
    throw new Error([`seed ${seed}: ${String(cause)}`, ...lines].join('\n'), { cause });
  } finally {
    await cluster.time.drive(cluster.end());
  }
}

const missingSegments = (fs: MemoryFileSystem): unknown[] =>
  DISKS.flatMap((disk) => (fs.info(disk) === undefined ? [] : lostSegments(fs, disk, undefined)));

function withFilesId(fs: MemoryFileSystem, identity: string | undefined): MemoryFileSystem {
  if (identity === undefined) return fs;
  return Object.assign(fs, {
    info(path: string) {
      const info = MemoryFileSystem.prototype.info.call(fs, path);
      return info && { ...info, identity };
    },
  });
}

/** Three brokers and their controller in one process, with simulated time, network and disks. The seed determines all events. */
export class SimulatedCluster {
  readonly time: SimulatedTime;
  /** Used if the configs set `ottla.remote.storage`. */
  readonly store: MemoryStore;
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly disks: Disks;
  readonly controller: Machine;
  readonly brokers: [Machine, Machine, Machine];
  /** The messages of all nodes, and the steps of the scenario. */
  readonly log: string[];
  readonly #options: ClusterOptions;
  readonly #machines: Machine[] = [];
  readonly #neighbours: SimulatedCluster[] = [];
  /** Killed nodes whose sockets are still closing. */
  readonly #ending: Promise<unknown>[] = [];

  /** @param beside a cluster on another network, with which this one shares time, store and log, and ends */
  constructor(options: ClusterOptions, beside?: SimulatedCluster) {
    this.#options = options;
    this.time = beside?.time ?? new SimulatedTime();
    this.store = beside?.store ?? new MemoryStore(this.time.clock);
    this.log = beside?.log ?? [];
    if (beside !== undefined) beside.#neighbours.push(this);
    this.random = new SeededRandom(options.seed);
    this.disks = beside?.disks ?? new Disks(options.hasSlowDisks === true ? options.seed : undefined);
    this.network = new SimulatedNetwork(this.time.clock, this.random);
    this.controller = this.newMachine(CONTROLLER_ID);
    this.brokers = [this.newMachine(1), this.newMachine(2), this.newMachine(3)];
  }

  /** A machine with empty disks. */
  newMachine(nodeId: number): Machine {
    const host = nodeId === CONTROLLER_ID ? 'controller' : `broker${nodeId}-${this.#machines.length}`;
    const machine = { nodeId, host, fs: new MemoryFileSystem({ simulateCrashes: true, clock: this.time.clock }) };
    this.#machines.push(machine);
    return machine;
  }

  async start(): Promise<void> {
    await this.up(this.controller);
    await Promise.all(this.brokers.map((broker) => this.up(broker)));
  }

  async end(): Promise<void> {
    for (const machine of this.#machines) this.kill(machine);
    await Promise.all([...this.#ending, ...this.#neighbours.map((each) => each.end())]);
  }

  /** The metadata of the controller. */
  get image(): MetadataImage {
    assert(this.controller.running !== undefined, `the controller runs: ${String(this.controller.failure)}`);
    return this.controller.running.node.image();
  }

  /** Waits until all replicas are in sync and can be elected. */
  untilInSync(): Promise<void> {
    const isInSync = (partition: Partition): boolean =>
      partition.replicas.every((id) => {
        const broker = this.image.brokers.get(id);
        return (
          partition.leader >= 0 &&
          partition.isr.includes(id) &&
          broker !== undefined &&
          isOnline(broker, directoryOf(partition, id))
        );
      });
    return this.time.until('all replicas are in sync', () =>
      [...this.image.topics].every(({ partitions }) => partitions.every(isInSync)),
    );
  }

  /** Starts a node on its disks. */
  async up(machine: Machine): Promise<void> {
    const { nodeId, host } = machine;
    const fs = withFilesId(machine.fs, this.#options.filesId);
    const isBroker = machine !== this.controller;
    const listener = isBroker ? 'PLAINTEXT' : 'CONTROLLER';
    const given = {
      ...CONFIGS,
      'process.roles': isBroker ? 'broker' : 'controller',
      'node.id': String(nodeId),
      listeners: `${listener}://127.0.0.1:0`,
      'advertised.listeners': `${listener}://${host}:9093`,
      'log.dirs': isBroker ? DISKS.join() : DISKS[0],
      ...this.#options.configs,
    };
    const { config, listeners, controllerListeners, remoteStorage } = readNodeSettings(new Map(Object.entries(given)), {
      wildcardHost: host,
    });
    const process = this.newProcess(machine);
    const connect = this.network.connectFrom(process);
    const [logger, bootId] = [this.loggerOf(process), () => String(machine.reboots ?? 0)];
    const environment = { fs, clock: process.clock, connect, random: this.random, logger, bootId };
    const node = await (isBroker
      ? startBroker(config, listeners, environment, undefined, {
          remoteStorage,
          objectStore: storeFor(process, machine.store ?? this.store),
        })
      : startController(config, controllerListeners, environment));
    machine.running = { process, node };
    machine.failure = undefined;
    this.network.listen(
      process,
      serve(listener, (frame, client) => node.answerFrame(frame, client)),
    );
    void node.failed.then(async (error) => {
      if (process.hasEnded) return;
      this.note(`${host} cannot go on: ${error.message}`);
      machine.failure = error;
      await this.down(machine);
    });
  }

  protected newProcess(machine: Machine): Process {
    const process = new Process(machine.host, this.time.clock);
    if (this.#options.interrupts === true) process.interruptSlices(this.random);
    // A voter without metadata is still starting.
    const isServing = (): boolean =>
      machine.running?.process === process && !process.isStopping && machine.running.node.image().features.size > 0;
    this.disks.watch(machine.fs, process, isServing);
    return process;
  }

  /** Ends a process at once. Its disks keep all data written, or with `powerLoss` only synced data. */
  kill(machine: Machine, { powerLoss = false } = {}): void {
    const { running, fs } = machine;
    if (running === undefined) return;
    this.note(`${machine.host} is killed`);
    machine.running = undefined;
    machine.fs = powerLoss ? fs.afterPowerLoss(this.random) : fs.copy();
    if (powerLoss) machine.reboots = (machine.reboots ?? 0) + 1;
    if (powerLoss)
      assert.deepEqual(
        missingSegments(machine.fs),
        missingSegments(fs.copy()),
        'a power loss removes no listed segment',
      );
    this.network.disconnect(running.process);
    running.process.clock.resume();
    // Closes the sockets of the process. Later writes go to its old copy of the disks.
    this.#ending.push(running.node.close({ handsOver: false }).catch(() => undefined));
  }

  /** Stops a node with a controlled shutdown. */
  async down(machine: Machine): Promise<void> {
    const { running } = machine;
    if (running === undefined) return;
    running.process.isStopping = true;
    await running.node.close();
    this.network.disconnect(running.process);
    if (machine.running === running) machine.running = undefined;
  }

  note(text: string): void {
    this.log.push(`${this.time.clock.elapsed()} ${text}`);
  }

  protected loggerOf(process: Process): Logger {
    const write = (message: string, fields: LogFields = {}): void => {
      const values = Object.entries(fields).map(([name, value]) => ` ${name}=${String(value)}`);
      if (!process.hasEnded) this.note(`${process.host}: ${message}${values.join('')}`);
    };
    return { debug: () => {}, info: write, warn: write, error: write };
  }
}
