import { Sequence, systemRandom, type Clock } from '../../base/index.ts';
import type { CandidateNode, Controller, Environment, NodeSettings } from '../../broker/index.ts';
import type { ClusterController } from '../api/index.ts';
import { NodeDisk } from './node-disk.ts';
import type { NodeNetwork } from './node-network.ts';
import { NodeProcess } from './node-process.ts';
import type { KitSettings } from './settings.ts';

export interface ControllerNodeOptions {
  readonly kit: KitSettings;
  readonly time: Pick<Clock, 'now'>;
  readonly network: NodeNetwork;
  readonly open: (environment: Environment, process: NodeProcess) => Promise<Controller | CandidateNode>;
  /** Called when the state of the controller has changed. */
  readonly onChanged: () => void;
}

/** A controller of a test cluster. It keeps its disk from one start to the next. */
export class ControllerNode {
  readonly nodeId: number;
  readonly disk: NodeDisk;
  readonly #options: ControllerNodeOptions;
  readonly #steps = new Sequence();
  #process: NodeProcess | undefined;
  #controller: Controller | CandidateNode | undefined;

  constructor(settings: Pick<NodeSettings, 'config'>, options: ControllerNodeOptions) {
    this.nodeId = settings.config.get('node.id');
    this.disk = new NodeDisk(settings, options.kit, options.time);
    this.#options = options;
  }

  /** Also defined during a pause. */
  get controller(): Controller | undefined {
    return this.#controller;
  }

  /** Defined from the beginning of a start. */
  get process(): NodeProcess | undefined {
    return this.#process;
  }

  get state(): ClusterController['state'] {
    if (this.#controller === undefined) return 'stopped';
    return this.#process?.isPaused === true ? 'paused' : 'running';
  }

  /** The epoch in which it takes itself for the leader; 0 for the only controller. */
  get activeEpoch(): number | undefined {
    const controller = this.#controller;
    return controller && ('activeEpoch' in controller ? controller.activeEpoch : 0);
  }

  pause(): void {
    if (this.#controller !== undefined) this.#process?.pause();
    this.#options.onChanged();
  }

  resume(): void {
    this.#process?.resume();
    this.#options.onChanged();
  }

  /** Does nothing if the controller runs. */
  start(): Promise<void> {
    return this.#steps.run(async () => {
      if (this.#controller !== undefined) return;
      const process = (this.#process = new NodeProcess(this.nodeId, 0));
      try {
        this.#controller = process.server = await this.#options.open(this.#environmentOf(process), process);
      } catch (error) {
        this.#end(process);
        throw error;
      }
      this.#options.onChanged();
    });
  }

  stop(): Promise<void> {
    this.resume();
    return this.#steps.run(async () => {
      const controller = this.#controller;
      const process = this.#process;
      if (controller === undefined || process === undefined) return;
      this.#controller = undefined;
      await controller.close();
      this.#end(process);
      process.cancelTimers();
    });
  }

  async kill(): Promise<void> {
    // A start or stop in progress ends first.
    if (this.#controller === undefined) await this.#steps.idle();
    const controller = this.#controller;
    const process = this.#process;
    if (controller === undefined || process === undefined) return;
    this.#end(process);
    this.disk.detach();
    process.resume();
    const closed = Promise.allSettled([controller.close()]);
    await this.#steps.run(() => closed.then(() => process.cancelTimers()));
  }

  #end(process: NodeProcess): void {
    process.hasEnded = true;
    this.#process = this.#controller = undefined;
    this.#options.onChanged();
  }

  #environmentOf(process: NodeProcess): Environment {
    const { kit, time, network } = this.#options;
    const { logger, logLevel } = kit;
    const real = process.networkClock;
    // Only dates follow the advances of the test. The sessions of brokers follow real time, as their heartbeats do.
    const clock: Clock = {
      now: () => time.now(),
      elapsed: () => real.elapsed(),
      after: (delayMs, then) => real.after(delayMs, then),
      endOfTurn: (then) => real.endOfTurn(then),
    };
    const connect = network.connectFrom(process);
    return { fs: this.disk.files, clock, connect, random: systemRandom, logger, ...(logLevel && { logLevel }) };
  }
}
