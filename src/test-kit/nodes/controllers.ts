import { assert, systemClock, within } from '../../base/index.ts';
import {
  startCandidate,
  startController,
  UnusableConfigError,
  type Controller,
  type NodeSettings,
} from '../../broker/index.ts';
import { fenceEarlierBrokers } from '../../launch/index.ts';
import { MemoryQuorum, type QuorumBackup } from '../../adapters/quorum-store/index.ts';
import { settle } from '../../operations/target/index.ts';
import { ControllerNode, type ControllerNodeOptions } from './controller-node.ts';
import { allPartitions } from './logs.ts';
import { storeOfProcess } from './node-store.ts';
import type { KitSettings } from './settings.ts';
import { NotCoordinatorError } from '../../coordinator/index.ts';

/** Stands for the store in a cut. */
export const STORE_ID = -1;
const ACTIVE_CHECK_MS = 50;

/** The controllers of a test cluster: the only one, or several on a store in memory. */
export class Controllers {
  readonly nodes: readonly ControllerNode[];
  readonly #kit: KitSettings;
  readonly #quorum: MemoryQuorum | undefined;
  #previousSize = 0;

  constructor(only: NodeSettings, options: Omit<ControllerNodeOptions, 'open'>) {
    const { candidates, newClusterId, isPreloaded } = (this.#kit = options.kit);
    if (candidates === undefined) {
      this.nodes = [
        new ControllerNode(only, {
          ...options,
          open: (environment) => startController(only.config, [], { ...environment, isPreloaded }, { newClusterId }),
        }),
      ];
      return;
    }
    const quorum = (this.#quorum = new MemoryQuorum(systemClock));
    this.nodes = candidates.map(
      (settings) =>
        new ControllerNode(settings, {
          ...options,
          open: (environment, process) => {
            const store = storeOfProcess(quorum, process.nodeId, process, process.networkClock);
            return startCandidate(settings, environment, { newClusterId, store });
          },
        }),
    );
  }

  /** The controller that runs, leads in the latest epoch and reaches the store. */
  get active(): ControllerNode | undefined {
    const latest = Math.max(...this.nodes.map(({ activeEpoch }) => activeEpoch ?? -1));
    return this.nodes.find(
      ({ nodeId, state, activeEpoch }) =>
        activeEpoch === latest && state === 'running' && this.#quorum?.cutOff.has(nodeId) !== true,
    );
  }

  /** Starts all with the content of the store at the time of their disks, and before the brokers. */
  async start(saved: QuorumBackup | undefined): Promise<void> {
    if (saved !== undefined) this.#quorum?.restore(saved);
    const controller = await this.bringBack();
    this.#checkBrokers(controller);
    this.#previousSize = await fenceEarlierBrokers(controller);
  }

  /** Lets all run. Resolves to the active one. */
  async bringBack(): Promise<Controller> {
    for (const node of this.nodes) node.resume();
    await Promise.all(this.nodes.map((node) => node.start()));
    await settle(() => (this.active === undefined ? 'no controller is active' : undefined));
    const controller = this.active?.controller;
    assert(controller !== undefined, 'the active controller runs');
    return controller;
  }

  async prepare(): Promise<void> {
    const controller = this.active?.controller;
    if (controller !== undefined) await this.#kit.prepare?.(controller, this.#previousSize);
  }

  /** Resolves to false if no controller has confirmed it. The next one then fences the broker when its session has expired. */
  async brokerEnded(brokerId: number): Promise<boolean> {
    const { active } = this;
    if (active?.controller === undefined) return false;
    const reporting = active.controller.brokerEnded(brokerId).then(
      () => true,
      (error: unknown) => {
        if (!(error instanceof NotCoordinatorError)) throw error;
        return false;
      },
    );
    // A controller that is paused meanwhile does not answer.
    while (this.active === active) {
      const isConfirmed = await within(systemClock, ACTIVE_CHECK_MS, reporting, undefined);
      if (isConfirmed !== undefined) return isConfirmed;
    }
    return false;
  }

  cutFromStore(nodeId: number): void {
    this.#quorum?.cutOff.add(nodeId);
  }

  heal(): void {
    this.#quorum?.cutOff.clear();
  }

  saveStore(): QuorumBackup | undefined {
    return this.#quorum?.backup();
  }

  /** The active one stops last, so that no other takes over. */
  async stop(): Promise<void> {
    const { active } = this;
    await Promise.all(this.nodes.filter((node) => node !== active).map((node) => node.stop()));
    await active?.stop();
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
