import { setImmediate as turn } from 'node:timers/promises';
import {
  MemoryFileSystem,
  SeededRandom,
  silentLogger,
  SimulatedClock,
  type Clock,
  type Logger,
} from '../../../src/base/index.ts';
import {
  readNodeSettings,
  startBroker,
  startController,
  type Broker,
  type Controller,
  type Environment,
} from '../../../src/broker/index.ts';
import { NodeClient } from '../../../src/network/index.ts';
import { SimulatedNetwork } from './network.ts';
import { Process } from './process.ts';
import { serve, type AnswerFrame } from './serve.ts';

const CONTROLLER_ID = 3000;
const CONTROLLER = 'controller';
/** Maximum latency of a message, ms. */
const MAX_DELAY_MS = 5;
/** Turns of the event loop after which all work that needs no simulated time is done. */
const TURNS = 4;
/** Maximum step of the simulated time while waiting for a promise, ms. */
const MAX_STEP_MS = 10;

export interface ClusterOptions {
  readonly seed: number;
  readonly brokers: number;
  readonly configs?: Readonly<Record<string, string>>;
  readonly logger?: Logger;
}

export class SimulatedBroker {
  readonly nodeId: number;
  readonly host: string;
  fs: MemoryFileSystem;
  process: Process | undefined;
  broker: Broker | undefined;
  port = 0;

  constructor(nodeId: number, clock: Clock) {
    this.nodeId = nodeId;
    this.fs = new MemoryFileSystem({ simulateCrashes: true, clock });
    this.host = `broker${nodeId}`;
  }
}

/** Brokers and their controller in one process, with simulated time, network and disks. The seed determines all events. */
export class SimulatedCluster {
  readonly clock = new SimulatedClock(undefined, setImmediate);
  readonly random: SeededRandom;
  readonly network: SimulatedNetwork;
  readonly brokers: readonly SimulatedBroker[];
  readonly #options: ClusterOptions;
  #controller: Controller | undefined;
  /** Killed brokers whose sockets are still closing. */
  readonly #ending: Promise<unknown>[] = [];

  private constructor(options: ClusterOptions) {
    this.#options = options;
    this.random = new SeededRandom(options.seed);
    this.network = new SimulatedNetwork({ clock: this.clock, random: this.random, maxDelayMs: MAX_DELAY_MS });
    this.brokers = Array.from({ length: options.brokers }, (_, index) => new SimulatedBroker(index + 1, this.clock));
  }

  static async start(options: ClusterOptions): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(options);
    await cluster.#startController();
    await Promise.all(cluster.brokers.map((broker) => cluster.up(broker)));
    return cluster;
  }

  get controller(): Controller {
    if (this.#controller === undefined) throw new Error('the controller has not started');
    return this.#controller;
  }

  /** Lets simulated time pass. */
  async run(ms: number): Promise<void> {
    const end = this.clock.elapsed() + ms;
    while (this.clock.elapsed() < end) await this.#step(end - this.clock.elapsed());
  }

  /** Lets time pass until the promise settles. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    // Modules are loaded in real time, so simulated time must advance in small steps.
    while (!isSettled) await this.#step(MAX_STEP_MS);
    return promise;
  }

  async #step(maxMs: number): Promise<void> {
    for (let left = TURNS; left > 0; left--) await turn();
    this.clock.advance(Math.min(this.clock.untilNext() ?? maxMs, maxMs));
  }

  /** Starts a broker on its disk. */
  async up(machine: SimulatedBroker): Promise<void> {
    const { nodeId, host } = machine;
    const process = new Process(machine.fs, this.clock, this.network.connectFrom(host));
    machine.process = process;
    const { config, listeners } = readNodeSettings(
      new Map(
        Object.entries({
          'process.roles': 'broker',
          'node.id': String(nodeId),
          listeners: 'PLAINTEXT://127.0.0.1:0',
          'controller.listener.names': 'CONTROLLER',
          'controller.quorum.voters': `${CONTROLLER_ID}@127.0.0.1:${this.#controller?.port}`,
          'log.dirs': '/data',
          ...this.#options.configs,
        }),
      ),
      { wildcardHost: 'localhost' },
    );
    const broker = await this.until(startBroker(config, listeners, this.#environmentOf(process)));
    machine.port = broker.addresses[0]?.port ?? 0;
    machine.broker = broker;
    this.network.listen(
      host,
      machine.port,
      serve('PLAINTEXT', (frame, client) => broker.answerFrame(frame, client)),
    );
  }

  /** Ends the broker's process at once. Its disk keeps all data written, or with `powerLoss` only synced data. */
  kill(machine: SimulatedBroker, { powerLoss = false } = {}): void {
    const { process, broker, host, fs } = machine;
    if (process === undefined || broker === undefined) return;
    process.disconnect();
    process.clock.resume();
    this.network.stop(host);
    machine.process = machine.broker = undefined;
    machine.fs = powerLoss ? fs.afterPowerLoss(this.random, this.clock) : fs.copy(this.clock);
    // Closes the sockets of the process. Later writes go to its old copy of the disk.
    this.#ending.push(broker.close({ handsOver: false }).catch(() => undefined));
  }

  /** Stops a broker with a controlled shutdown. */
  async down(machine: SimulatedBroker): Promise<void> {
    if (machine.broker === undefined) return;
    await this.until(machine.broker.close());
    this.network.stop(machine.host);
    machine.process = machine.broker = undefined;
  }

  client(port: number, name = 'client'): NodeClient {
    const connect = this.network.connectFrom(name);
    return new NodeClient({ host: '127.0.0.1', port, clientId: name, connect, clock: this.clock });
  }

  async stop(): Promise<void> {
    await this.until(Promise.all(this.#ending));
    for (const machine of this.brokers) if (machine.broker !== undefined) await this.until(machine.broker.close());
    if (this.#controller !== undefined) await this.until(this.#controller.close());
  }

  async #startController(): Promise<void> {
    const { config, controllerListeners } = readNodeSettings(
      new Map(
        Object.entries({
          'process.roles': 'controller',
          'node.id': String(CONTROLLER_ID),
          listeners: 'CONTROLLER://127.0.0.1:0',
          'controller.listener.names': 'CONTROLLER',
          'log.dirs': '/data',
          ...this.#options.configs,
        }),
      ),
      { wildcardHost: 'localhost' },
    );
    const process = new Process(new MemoryFileSystem(), this.clock, this.network.connectFrom(CONTROLLER));
    const controller = await this.until(startController(config, controllerListeners, this.#environmentOf(process)));
    this.#controller = controller;
    const answer: AnswerFrame = (frame, client) => controller.answerFrame(frame, client);
    this.network.listen(CONTROLLER, controller.port, serve('CONTROLLER', answer));
  }

  #environmentOf({ fs, clock, connect }: Process): Environment {
    return { fs, clock, connect, random: this.random, logger: this.#options.logger ?? silentLogger };
  }
}
