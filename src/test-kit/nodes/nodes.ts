import { assert, holdProcess, Sequence, systemClock } from '../../base/index.ts';
import type { Broker, NodeSettings } from '../../broker/index.ts';
import { inProcessTransport, type Client, type Producer } from '../../client/index.ts';
import { formatUrl } from '../../adapters/http/index.ts';
import { TEST_CONTROLLER } from '../../launch/index.ts';
import { THIS_BROKER, type MetadataImage, type Topic } from '../../metadata/index.ts';
import { MemoryStore } from '../../adapters/object-store/index.ts';
import type { HighestIds } from '../../schemas/registry/index.ts';
import { PortForwarder, type Address } from '../../adapters/network/index.ts';
import type { QuorumBackup } from '../../adapters/quorum-store/index.ts';
import { ListenError } from '../../server/index.ts';
import { helperClient, type ClusterAccess } from '../../operations/target/index.ts';
import { BrokerNode, type BrokerHooks } from './broker-node.ts';
import type { ControllerNode } from './controller-node.ts';
import { Controllers, STORE_ID } from './controllers.ts';
import { clearLogs, type LogEnd } from './logs.ts';
import type { SavedDisk } from './node-disk.ts';
import { NodeNetwork, type NodeListener } from './node-network.ts';
import { hasMemoryStore, type KitSettings } from './settings.ts';

/** The files and the time of all nodes. */
export interface SavedNodes {
  /** By node id. */
  readonly disks: ReadonlyMap<number, SavedDisk>;
  readonly aheadMs: number;
  readonly cleared: readonly LogEnd[];
  /** Of remote storage in memory. */
  readonly objects: Readonly<MemoryStore['objects']>;
  /** The store of several controllers. */
  readonly quorum: QuorumBackup | undefined;
}

/** The nodes of a test: one that is broker and controller, or any number of brokers with separate controllers. */
export class Nodes implements ClusterAccess {
  readonly settings: KitSettings;
  brokerNodes: readonly BrokerNode[];
  readonly first: BrokerNode;
  readonly client: Client = helperClient(inProcessTransport(() => this.brokers(), THIS_BROKER));
  /** Real time plus all advances. */
  readonly clock = { aheadMs: 0, now: (): number => systemClock.now() + this.clock.aheadMs };
  readonly readTopicIds = new Set<string>();
  readonly idleProducers = new WeakMap<Topic, Producer[]>();
  /** When a node or the network has last changed its state, and when the clock was last advanced; by `systemClock.elapsed`. */
  changedMs = -Infinity;
  advancedMs = -Infinity;
  readonly #controllers: Controllers | undefined;
  readonly #network = new NodeNetwork((address) => this.#listenerAt(address));
  readonly #registry = new PortForwarder(() => this.brokers()[0]?.schemaRegistryPort);
  readonly #schemaIds: HighestIds = new Map();
  readonly #store: MemoryStore | undefined;
  readonly #steps = new Sequence();
  readonly #newBroker: (settings: NodeSettings) => BrokerNode;
  #registryPort: number | undefined;
  /** The broker that serves the schema registry, for as long as it is available. */
  #preferred: Broker | undefined;
  /** The offsets of the last `clear`. Logs do not store them, so a broker gets them again at each start. */
  #cleared: readonly LogEnd[] = [];
  #stopping: Promise<void> | undefined;
  #releaseProcess = (): void => {};

  constructor(settings: KitSettings, hooks: BrokerHooks) {
    this.settings = settings;
    this.#controllers =
      settings.controller &&
      new Controllers(settings.controller, {
        kit: settings,
        time: this.clock,
        network: this.#network,
        onChanged: () => this.#changed(),
      });
    this.#store = hasMemoryStore(settings) ? new MemoryStore(systemClock) : undefined;
    if (this.#store !== undefined) this.#store.fault = (operation) => hooks.storeFaultOf(operation);
    this.#newBroker = (own) =>
      new BrokerNode(own, {
        kit: settings,
        hooks,
        time: this.clock,
        network: this.#controllers && this.#network,
        objectStore: this.#store,
        schemaIds: this.#controllers && this.#schemaIds,
        onStarted: (broker) => void clearLogs(broker, this.#cleared),
        reportEnded: async (nodeId) => this.#controllers?.brokerEnded(nodeId) ?? true,
        onChanged: () => this.#changed(),
      });
    this.brokerNodes = settings.brokers.map(this.#newBroker);
    const [first] = this.brokerNodes;
    assert(first !== undefined, 'a test has a broker');
    this.first = first;
  }

  get isCluster(): boolean {
    return this.#controllers !== undefined;
  }

  get controllerNodes(): readonly ControllerNode[] {
    return this.#controllers?.nodes ?? [];
  }

  get activeController(): ControllerNode | undefined {
    return this.#controllers?.active;
  }

  get schemaRegistryPort(): number | undefined {
    return this.isCluster ? this.#registryPort : this.first.identity.schemaRegistryPort;
  }

  get schemaRegistryUrl(): string | undefined {
    const endpoint = this.settings.schemaRegistry;
    const port = this.schemaRegistryPort;
    return port === undefined ? undefined : endpoint && formatUrl({ ...endpoint, port });
  }

  brokers(): readonly Broker[] {
    const isCut = (nodeId: number): boolean =>
      this.activeController === undefined
        ? this.isCluster && this.controllerNodes.every((each) => this.#network.isCut(nodeId, each.nodeId))
        : this.#network.isCut(nodeId, this.activeController.nodeId);
    const available = this.brokerNodes.flatMap(({ nodeId, state, broker }) =>
      state === 'running' && !isCut(nodeId) ? (broker ?? []) : [],
    );
    return available.sort((one, other) => Number(other === this.#preferred) - Number(one === this.#preferred));
  }

  /** That of the active controller, or else the newest of a broker. Undefined while the nodes start or stop. */
  get latestImage(): MetadataImage | undefined {
    const active = this.activeController?.controller;
    if (active !== undefined) return active.image();
    let latest: MetadataImage | undefined;
    for (const { broker } of this.brokerNodes) {
      const image = broker?.image();
      if (image !== undefined && image.position.offset > (latest?.position.offset ?? -Infinity)) latest = image;
    }
    return latest;
  }

  image(): MetadataImage {
    const image = this.latestImage;
    if (image === undefined) throw this.#stoppedError();
    return image;
  }

  get schemaRegistry(): Broker['schemaRegistry'] {
    return this.first.settings.schemaRegistry && this.current.schemaRegistry;
  }

  /** The available broker that serves the schema registry. Throws if there is none. */
  get current(): Broker {
    this.checkRunning();
    const [broker] = this.brokers();
    if (broker === undefined) throw new Error('no broker is running');
    return broker;
  }

  async ready(): Promise<void> {
    await this.#steps.idle();
    this.checkRunning();
  }

  /** Throws after `stop`. */
  checkRunning(): void {
    if (this.#stopping !== undefined) throw this.#stoppedError();
  }

  /** Runs a change of the whole state. Other such changes and `ready` wait for it. */
  async exclusively<T>(change: () => Promise<T>): Promise<T> {
    this.checkRunning();
    return this.#steps.run(change);
  }

  /** The caller must call `stop` if this rejects. */
  async start(saved?: SavedNodes): Promise<void> {
    // A cluster whose brokers are all killed has no socket that would keep the process running.
    void holdProcess(new Promise<void>((release) => (this.#releaseProcess = release)));
    if (saved !== undefined) this.checkFits(saved);
    await this.#startNodes(saved);
    await this.#openRegistry();
  }

  /** Adds a stopped broker with an empty disk to a cluster, in place of one with its id. */
  add(settings: NodeSettings): BrokerNode {
    const node = this.#newBroker(settings);
    this.brokerNodes = [...this.brokerNodes.filter(({ nodeId }) => nodeId !== node.nodeId), node];
    return node;
  }

  /** Runs the plan's changes of a cluster's first start. */
  async prepare(): Promise<void> {
    await this.#controllers?.prepare();
  }

  /** Resumes and starts the controllers, and resolves when one is active. */
  async bringControllersBack(): Promise<void> {
    await this.#controllers?.bringBack();
  }

  /** Copies all disks at the same instant. */
  save(): SavedNodes {
    const disks = new Map(this.#all().map(({ nodeId, disk }) => [nodeId, disk.save()]));
    return {
      disks,
      aheadMs: this.clock.aheadMs,
      cleared: this.#cleared,
      objects: new Map(this.#store?.objects),
      quorum: this.#controllers?.saveStore(),
    };
  }

  /** Throws if the state is that of other nodes. */
  checkFits({ disks }: SavedNodes): void {
    const saved = [...disks.keys()].join(', ');
    const own = this.#all()
      .map(({ nodeId }) => nodeId)
      .join(', ');
    if (saved !== own)
      throw new Error(`the snapshot has the nodes ${saved}, and cannot be restored on the nodes ${own}`);
  }

  /**
   * Closes all connections, and starts all nodes with this state.
   * @param onStopped called while no node runs
   */
  async replace(saved: SavedNodes, onStopped: () => void): Promise<void> {
    await this.#stopNodes({ keepsPorts: true });
    onStopped();
    await this.#startNodes(saved);
  }

  /** Deletes the records before these offsets on all replicas. */
  async clearLogs(ends: readonly LogEnd[]): Promise<void> {
    this.#cleared = ends;
    await Promise.all(this.brokers().map((broker) => clearLogs(broker, ends)));
  }

  advance(ms: number): void {
    this.clock.aheadMs += ms;
    this.advancedMs = systemClock.elapsed();
    for (const { process } of this.brokerNodes) process?.advance(ms);
  }

  cut(side: readonly number[], otherSide: readonly number[]): void {
    for (const one of side) for (const other of otherSide) this.#network.cut(one, other);
    for (const { nodeId } of this.controllerNodes)
      if (this.#network.isCut(nodeId, STORE_ID)) this.#controllers?.cutFromStore(nodeId);
    this.#changed();
  }

  get hasCutLinks(): boolean {
    return this.#network.hasCuts;
  }

  heal(): void {
    this.#network.heal();
    this.#controllers?.heal();
    this.#changed();
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#steps
      .run(async () => {
        this.client.close();
        await this.#registry.close();
        await this.#stopNodes({ keepsPorts: false });
      })
      .finally(this.#releaseProcess));
  }

  #all(): readonly (BrokerNode | ControllerNode)[] {
    return [...this.brokerNodes, ...this.controllerNodes];
  }

  #stoppedError(): Error {
    return new Error(`the ${this.isCluster ? 'cluster' : 'broker'} is stopped`);
  }

  #changed(): void {
    this.changedMs = systemClock.elapsed();
    [this.#preferred] = this.brokers();
    this.#network.changed();
    this.#registry.targetChanged();
  }

  async #startNodes(saved: SavedNodes | undefined): Promise<void> {
    this.clock.aheadMs = saved?.aheadMs ?? 0;
    this.#cleared = saved?.cleared ?? [];
    this.#schemaIds.clear();
    this.#store?.objects.clear();
    for (const [key, object] of saved?.objects ?? []) this.#store?.objects.set(key, object);
    for (const { nodeId, disk } of this.#all()) {
      const files = saved?.disks.get(nodeId);
      if (files !== undefined) disk.restore(files);
    }
    await this.#controllers?.start(saved?.quorum);
    await Promise.all(this.brokerNodes.map((node) => node.start()));
  }

  async #stopNodes(options: { readonly keepsPorts: boolean }): Promise<void> {
    this.heal();
    for (const node of this.#all()) node.resume();
    // A start needs the controller, and a queued handover also the other brokers.
    if (this.brokerNodes.some(({ isChanging }) => isChanging))
      await Promise.allSettled([this.bringControllersBack(), ...this.brokerNodes.map((node) => node.finishChanges())]);
    await Promise.all(this.brokers().map((broker) => broker.prepareClusterStop()));
    await Promise.all(this.brokerNodes.map((node) => node.stop(options)));
    await this.#controllers?.stop();
  }

  async #openRegistry(): Promise<void> {
    const { schemaRegistry, logger } = this.settings;
    if (schemaRegistry === undefined || !this.isCluster) return;
    try {
      this.#registryPort = await this.#registry.open(schemaRegistry);
    } catch (cause) {
      const error = new ListenError({ name: 'schema-registry', ...schemaRegistry }, cause as NodeJS.ErrnoException);
      if (schemaRegistry.isOptional !== true) throw error;
      logger.warn(`the cluster runs without the schema registry: ${error.message} (--schema-registry-port)`);
    }
  }

  #listenerAt({ host, port }: Address): NodeListener | undefined {
    const ofController = this.controllerNodes[port - TEST_CONTROLLER.port]?.process;
    if (host === TEST_CONTROLLER.host) return ofController && { process: ofController, listener: TEST_CONTROLLER.name };
    for (const { nodeId, process } of this.brokerNodes) {
      const endpoints = this.latestImage?.brokers.get(nodeId)?.endpoints;
      const endpoint = endpoints?.find((each) => each.host === host && each.port === port);
      if (endpoint !== undefined) return process && { process, listener: endpoint.listener };
    }
    return undefined;
  }
}
