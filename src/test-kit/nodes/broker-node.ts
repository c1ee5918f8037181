import {
  assert,
  KeptPorts,
  Sequence,
  sleep,
  systemClock,
  systemRandom,
  type Clock,
  type FaultHook,
} from '../../base/index.ts';
import { startBroker, type Broker, type BrokerControls, type NodeSettings } from '../../broker/index.ts';
import { withPortsOf } from '../../launch/index.ts';
import type { ObjectStore, StoreFault, StoreOperation } from '../../adapters/object-store/index.ts';
import type { HighestIds } from '../../schemas/registry/index.ts';
import { ListenError, type Interceptor } from '../../server/index.ts';
import type { ClusterBroker } from '../api/index.ts';
import { NodeDisk } from './node-disk.ts';
import type { NodeNetwork } from './node-network.ts';
import { NodeProcess } from './node-process.ts';
import type { KitSettings } from './settings.ts';

/** The hooks through which a test observes and disturbs its brokers. */
export interface BrokerHooks extends Pick<BrokerControls, 'onGroupEvent' | 'usedProducerIds'> {
  interceptorOf(nodeId: number): Interceptor;
  watchOf(nodeId: number): BrokerControls['watch'];
  diskFaultOf(nodeId: number): FaultHook;
  storeFaultOf(operation: StoreOperation): StoreFault | undefined;
}

export interface BrokerNodeOptions {
  readonly kit: KitSettings;
  readonly hooks: BrokerHooks;
  readonly time: Pick<Clock, 'now'> & { readonly aheadMs: number };
  /** Undefined for a single node. */
  readonly network: NodeNetwork | undefined;
  /** Remote storage in memory, which all brokers share. */
  readonly objectStore: ObjectStore | undefined;
  /** Undefined for a single node. */
  readonly schemaIds: HighestIds | undefined;
  readonly onStarted: (broker: Broker) => void;
  /** Tells the controller that no process of the broker runs, which ends its session. Resolves to false without a controller. */
  readonly reportEnded: (nodeId: number) => Promise<boolean>;
  /** Called when the state of the broker has changed. */
  readonly onChanged: () => void;
}

/** While the broker is stopped, another process can use its port for a moment. */
const PORT = { tries: 50, pauseMs: 100 } as const;
const CONTROLLER_CHECK_MS = 10;

/** A broker of a test. It keeps its ports and its disk from one start to the next. */
export class BrokerNode {
  readonly nodeId: number;
  readonly disk: NodeDisk;
  readonly #options: BrokerNodeOptions;
  readonly #steps = new Sequence();
  readonly #ports = new KeptPorts();
  /** Called when the process is paused or has ended. */
  readonly #onHalted = new Set<() => void>();
  #settings: NodeSettings;
  #process: NodeProcess | undefined;
  #broker: Broker | undefined;
  /** The broker whose stop is in progress. */
  #stopping: Broker | undefined;
  /** A kill ends the starts that were queued before it and wait for a controller. */
  #kills = 0;
  #identity: BrokerIdentity | undefined;

  constructor(settings: NodeSettings, options: BrokerNodeOptions) {
    this.nodeId = settings.config.get('node.id');
    this.disk = new NodeDisk(settings, options.kit, options.time);
    this.#settings = settings;
    this.#options = options;
  }

  get settings(): NodeSettings {
    return this.#settings;
  }

  /** For the next start. */
  set settings(settings: NodeSettings) {
    this.#settings = settings;
  }

  /** The cluster id and the addresses at the last start. */
  get identity(): BrokerIdentity {
    assert(this.#identity !== undefined, 'the broker has started once');
    return this.#identity;
  }

  /** Defined from the beginning of a start. */
  get process(): NodeProcess | undefined {
    return this.#process;
  }

  /** Also defined during a pause. */
  get broker(): Broker | undefined {
    return this.#broker;
  }

  get state(): ClusterBroker['state'] {
    if (this.#broker === undefined) return 'stopped';
    return this.#process?.isPaused === true ? 'paused' : 'running';
  }

  /** Whether a start or a stop is in progress or queued. */
  get isChanging(): boolean {
    return !this.#steps.isIdle;
  }

  pause(): void {
    if (this.#broker !== undefined) this.#process?.pause();
    for (const halted of this.#onHalted) halted();
    this.#options.onChanged();
  }

  resume(): void {
    this.#process?.resume();
    this.#options.onChanged();
  }

  /** Starts work if the broker runs. Also resolves when the broker is paused or ends, which stops that work. */
  async whileRunning(work: (broker: Broker, process: NodeProcess) => Promise<void>): Promise<void> {
    const broker = this.#broker;
    const process = this.#process;
    if (broker === undefined || process === undefined || process.isPaused) return;
    let halted!: () => void;
    const halting = new Promise<void>((done) => this.#onHalted.add((halted = done)));
    await Promise.race([work(broker, process), halting]).finally(() => this.#onHalted.delete(halted));
  }

  /** Resolves when the starts and stops so far have ended. Cancels a handover, which can wait minutes for other nodes. */
  async finishChanges(): Promise<void> {
    await Promise.allSettled([this.#stopping?.close({ handsOver: false }), this.#steps.idle()]);
  }

  /** Does nothing if the broker runs. */
  start(): Promise<void> {
    const kills = this.#kills;
    return this.#steps.run(async () => {
      for (let tries = 1; this.#broker === undefined; tries++) {
        if (!(await this.#endSession(() => this.#kills > kills))) return;
        try {
          await this.#start();
        } catch (error) {
          const isPortTaken = error instanceof ListenError && error.code === 'EADDRINUSE';
          if (!isPortTaken || this.#identity === undefined || tries === PORT.tries) throw error;
          await sleep(systemClock, PORT.pauseMs);
        }
      }
    });
  }

  /**
   * @param options.handsOver whether other brokers take over the partitions first
   * @param options.keepsPorts whether new connections wait for the next start instead of being refused
   */
  stop({ handsOver = false, keepsPorts = false } = {}): Promise<void> {
    this.resume();
    return this.#steps.run(async () => {
      const broker = this.#broker;
      const process = this.#process;
      this.#broker = undefined;
      this.#stopping = broker;
      await broker?.close({ handsOver }).finally(() => (this.#stopping = undefined));
      this.#end();
      process?.cancelTimers();
      if (!keepsPorts) await this.#ports.close();
    });
  }

  async kill(): Promise<void> {
    this.#kills++;
    if (this.#broker === undefined) await this.finishChanges();
    const broker = this.#broker;
    const process = this.#process;
    if (process === undefined) return void (await this.#options.reportEnded(this.nodeId));
    if (broker === undefined) return;
    this.#end();
    this.disk.detach();
    process.resume();
    const closed = Promise.allSettled([this.#ports.close(), broker.close({ handsOver: false, isKilled: true })]);
    await this.#steps.run(async () => {
      await this.#options.reportEnded(this.nodeId);
      await closed;
      process.cancelTimers();
    });
  }

  /**
   * A failed start, a stop without a handover and a kill without a controller each leave a session, which blocks a registration.
   * Resolves to false if the wait for a controller is cancelled.
   */
  async #endSession(isCancelled: () => boolean): Promise<boolean> {
    const timeoutMs = this.#settings.config.get('initial.broker.registration.timeout.ms');
    const endMs = systemClock.elapsed() + timeoutMs;
    while (!(await this.#options.reportEnded(this.nodeId))) {
      if (isCancelled()) return false;
      if (systemClock.elapsed() >= endMs)
        throw new Error(
          `broker ${this.nodeId} could not join the cluster within ${timeoutMs} ms: no controller is active`,
        );
      await sleep(systemClock, CONTROLLER_CHECK_MS);
    }
    return true;
  }

  #end(): void {
    if (this.#process !== undefined) this.#process.hasEnded = true;
    this.#process = this.#broker = undefined;
    for (const halted of this.#onHalted) halted();
    this.#options.onChanged();
  }

  async #start(): Promise<void> {
    const { time, network, onStarted, onChanged } = this.#options;
    const process = (this.#process = new NodeProcess(this.nodeId, time.aheadMs));
    const broker = await this.#open(process).catch(async (error: unknown) => {
      this.#end();
      process.cancelTimers();
      await this.#ports.close();
      throw error;
    });
    const { clusterId, addresses, openPorts, metricsPort, schemaRegistryPort } = broker;
    this.#identity = { clusterId, addresses, openPorts, metricsPort, schemaRegistryPort };
    this.#settings = withPortsOf(broker, this.#settings);
    this.#broker = process.server = broker;
    // In a cluster, a broker without a disk ends, so that others take over. A single node keeps returning errors.
    if (network !== undefined) void broker.failed.then(() => (this.#broker === broker ? this.kill() : undefined));
    onStarted(broker);
    onChanged();
  }

  #open(process: NodeProcess): Promise<Broker> {
    const { kit, hooks, network } = this.#options;
    const { config, listeners, metrics, schemaRegistry, remoteStorage } = this.#settings;
    if (this.disk.memory !== undefined) this.disk.memory.fault = hooks.diskFaultOf(this.nodeId);
    const environment = {
      fs: this.disk.files,
      clock: process.clock,
      random: systemRandom,
      logger: kit.logger,
      isPreloaded: kit.isPreloaded,
      isForTests: true,
      ...(kit.logLevel && { logLevel: kit.logLevel }),
      ...(network && { connect: network.connectFrom(process) }),
    };
    return startBroker(config, listeners, environment, metrics, {
      // The brokers of a cluster get the id from the controller.
      newClusterId: network === undefined ? kit.newClusterId : undefined,
      schemaRegistry: schemaRegistry && { ...schemaRegistry, highestIds: this.#options.schemaIds },
      remoteStorage,
      objectStore: this.#options.objectStore,
      controls: {
        interceptor: process.gate(hooks.interceptorOf(this.nodeId)),
        watch: hooks.watchOf(this.nodeId),
        onGroupEvent: hooks.onGroupEvent,
        usedProducerIds: hooks.usedProducerIds,
        keptPorts: this.#ports,
        networkClock: process.networkClock,
      },
    });
  }
}

export type BrokerIdentity = Pick<
  Broker,
  'clusterId' | 'addresses' | 'openPorts' | 'metricsPort' | 'schemaRegistryPort'
>;
