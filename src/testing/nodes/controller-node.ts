import { systemRandom, type Clock } from '../../base/index.ts';
import { startController, UnusableConfigError, type Controller, type NodeSettings } from '../../broker/index.ts';
import { CONTROLLER_ID, fenceEarlierBrokers } from '../../launch/index.ts';
import { allPartitions } from './logs.ts';
import { NodeDisk } from './node-disk.ts';
import { NodeProcess } from './node-process.ts';
import type { KitSettings } from './settings.ts';

/** The controller of a test cluster. */
export class ControllerNode {
  readonly nodeId = CONTROLLER_ID;
  readonly disk: NodeDisk;
  readonly #settings: NodeSettings;
  readonly #kit: KitSettings;
  readonly #time: Pick<Clock, 'now'>;
  #previousSize = 0;
  #running: { readonly controller: Controller; readonly process: NodeProcess } | undefined;

  constructor(settings: NodeSettings, kit: KitSettings, time: Pick<Clock, 'now'>) {
    this.disk = new NodeDisk(settings, kit.isInMemory, time);
    this.#settings = settings;
    this.#kit = kit;
    this.#time = time;
  }

  get controller(): Controller | undefined {
    return this.#running?.controller;
  }

  get process(): NodeProcess | undefined {
    return this.#running?.process;
  }

  async start(): Promise<void> {
    const { logger, logLevel, newClusterId } = this.#kit;
    const process = new NodeProcess(this.nodeId, 0);
    const real = process.networkClock;
    // Only dates follow the advances of the test. The sessions of brokers follow real time, as their heartbeats do.
    const clock: Clock = {
      now: () => this.#time.now(),
      elapsed: () => real.elapsed(),
      after: (delayMs, then) => real.after(delayMs, then),
      endOfTurn: (then) => real.endOfTurn(then),
    };
    const environment = { fs: this.disk.files, clock, random: systemRandom, logger, ...(logLevel && { logLevel }) };
    const controller = await startController(this.#settings.config, [], environment, { newClusterId });
    process.server = controller;
    this.#running = { controller, process };
    this.#checkBrokers(controller);
    this.#previousSize = await fenceEarlierBrokers(controller);
  }

  async prepare(): Promise<void> {
    if (this.#running !== undefined) await this.#kit.prepare?.(this.#running.controller, this.#previousSize);
  }

  async stop(): Promise<void> {
    if (this.#running === undefined) return;
    const { controller, process } = this.#running;
    this.#running = undefined;
    process.hasEnded = true;
    await controller.close();
    process.cancelTimers();
  }

  /** A start and a reset wait for all replicas, so every broker that has one must be part of the test. */
  #checkBrokers(controller: Controller): void {
    const missing = new Set(allPartitions(controller.image()).flatMap(({ state }) => state.replicas));
    for (const { config } of this.#kit.brokers) missing.delete(config.get('node.id'));
    if (missing.size === 0) return;
    const message = `the data folder has replicas on broker ${[...missing].join(', ')}: start the cluster with all of its brokers`;
    throw new UnusableConfigError([{ name: 'brokers', message }]);
  }
}
