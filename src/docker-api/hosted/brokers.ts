/** Turns the containers of Kafka and Redpanda into brokers, and finds the cluster of each. */
import { SharedFolder, silentLogger, systemClock } from '../../base/index.ts';
import { clusterProperties, mergeProperties, parseEndpoint, splitList, type Properties } from '../../config/index.ts';
import { PATCH_RELEASES } from '../../server/index.ts';
import {
  clusterKey,
  dataMount,
  hostsIn,
  NO_TRACE,
  readCluster,
  readNodes,
  type BrokerNode,
  type ContainerSpec,
  type Notes,
  type PlannedCluster,
  type PublishedPort,
} from '../../containers/container/index.ts';
import { refuse, releaseText } from '../../containers/image/index.ts';
import { completeOptions, readContainerPlan, startProxy, withCellOfRun, type TestKit } from '../../launch/index.ts';
import { openLog } from '../../process/index.ts';
import { ZOOKEEPER, type ComposeOptions, type ScriptResult } from '../../settings/index.ts';
import { Cluster } from './cluster.ts';
import { CONTROL_LABEL, type HostedContainer } from './container.ts';
import { openRedpandaAdmin } from './redpanda-admin.ts';
import { forwardPorts, openPlaceholder } from './small-servers.ts';
import type { Summary } from './summary.ts';

export interface BrokersOptions extends Pick<ComposeOptions, 'startedBy' | 'evidence' | 'as' | 'strict'> {
  readonly testKit: TestKit;
}

/** What is needed to restart a broker with other advertised listeners. */
interface Started {
  readonly service: ContainerSpec;
  /** The index in `container.servers` of the first server that this start has opened. */
  readonly firstServer: number;
}

const GRACE_MS = 10_000;
const QUORUM = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers', ZOOKEEPER];
/** These could read or write files of the host, or open its ports. */
const OF_HOST = /^(config\.providers$|ottla\.(?!(as|strict)$))/;
const REMOTE_STORAGE = 'remote.log.storage.system.enable=true';
/** Apache Kafka's defaults for its own topics, which a broker that starts first must not lower. */
const OF_CLUSTER = new Map([...clusterProperties(3)].filter(([name]) => /^(offsets|transaction|share)\./.test(name)));

/** Its methods throw errors whose message is meant for the user. */
export class Brokers {
  readonly #options: BrokersOptions;
  readonly #summary: Summary;
  #completed: ComposeOptions | undefined;
  /** By their voters or their ZooKeeper. */
  readonly #clusters = new Map<string, Cluster>();
  /** Only for brokers that are configured for ZooKeeper. */
  readonly #started = new WeakMap<HostedContainer['life'], Started>();
  /** The id of the container that has had its data in a volume or a folder of the host. */
  readonly volumes = new Map<string, string>();

  constructor(options: BrokersOptions, summary: Summary) {
    this.#options = options;
    this.#summary = summary;
  }

  /** With the options and the cell of a surrounding run, which gets a note about an axis that a container cannot have. */
  get #flags(): ComposeOptions {
    const { startedBy, as, strict } = this.#options;
    const flags: ComposeOptions = {
      mode: 'compose',
      compose: [],
      keepsData: false,
      removesServices: false,
      memory: true,
      metrics: false,
      schemaRegistry: true,
      ...(startedBy && { startedBy }),
      ...(as && { as }),
      ...(strict && { strict }),
    };
    return (this.#completed ??= completeOptions(withCellOfRun(flags, {}) as ComposeOptions, {
      logger: silentLogger,
      variables: {},
    }));
  }

  clusterOf(container: HostedContainer | undefined): Cluster | undefined {
    return container && this.#clusters.values().find(({ members }) => members.has(container));
  }

  /** The running brokers in the cluster of a container. */
  count(container: HostedContainer | undefined): number {
    return this.clusterOf(container)?.nodes?.brokers().length ?? 0;
  }

  evidenceFolderOf({ service }: HostedContainer): SharedFolder | undefined {
    const { evidence } = this.#options;
    return evidence === undefined ? undefined : new SharedFolder(evidence).folder('containers').folder(service.name);
  }

  /** Runs a script of Apache Kafka with all rights. */
  async runScript(
    container: HostedContainer,
    [name = '', ...args]: readonly string[],
    input?: Buffer,
  ): Promise<ScriptResult> {
    const broker = this.clusterOf(container)?.nodes?.brokers()[0];
    if (broker === undefined) return { status: 1, stdout: '', stderr: `no broker runs in ${container.service.name}\n` };
    return this.#options.testKit.runScript(broker, name, [...args, '--bootstrap-server', 'ottla:9092'], input);
  }

  read(service: ContainerSpec): BrokerNode {
    // Without its command, it cannot be taken for an init container.
    const [node] = readNodes([{ ...service, program: [] }], this.#flags, {}, true) as [BrokerNode];
    const [name] =
      node.given
        .entries()
        .find(([each, value]) =>
          OF_HOST.test(each) ? node.redpanda === undefined : `${each}=${value}` === REMOTE_STORAGE,
        ) ?? [];
    return name === undefined ? node : refuse(name, 'would reach the host, so Ottla does not take it from a container');
  }

  /** @param queued scripts that run before clients learn of the broker */
  async start(
    container: HostedContainer,
    service: ContainerSpec,
    queued: readonly (readonly string[])[],
  ): Promise<void> {
    const named = service.ports.filter(({ target }) => container.namesPort(target));
    const withAll = this.read(service);
    // Beside a listener for the host, the image's own port is that of the inner listener.
    const isInner = (each: PublishedPort): boolean => withAll.innerPorts.includes(each.target) && !named.includes(each);
    const hasOuter = named.some(({ target }) => withAll.listeners.some((each) => each.target === target));
    const node =
      hasOuter && service.ports.some(isInner)
        ? this.read({ ...service, ports: service.ports.filter((each) => !isInner(each)) })
        : withAll;
    const { given } = node;
    this.#checkVolume(container, given);
    const cluster = this.#join(container, node);
    const notes: Notes = new Map();
    if (given.has(ZOOKEEPER)) this.#started.set(container.life, { service, firstServer: container.servers.length });
    const configs = mergeProperties(cluster.canGrow ? OF_CLUSTER : new Map(), node.configs);
    const read = readCluster([{ ...node, configs }], [], new Set(), notes, {
      schemaRegistry: true,
      needsRegistry: false,
      hasOtherPorts: true,
    });
    // ZooKeeper gives each broker without an id the next one.
    const offset = given.has('node.id') ? 0 : [...cluster.members.keys()].indexOf(container);
    const planned = { ...read, brokers: read.brokers.map((each) => ({ ...each, nodeId: each.nodeId + offset })) };
    const nodeId = planned.brokers[0]?.nodeId ?? 0;
    const roles = splitList(given.get('process.roles') ?? 'broker');
    if (roles.includes('controller')) await this.#openController(container, given, cluster, nodeId);
    if (roles.includes('broker')) await this.#openBroker(container, node, planned, notes, queued);
    const jmxPort = Number(service.environment['KAFKA_JMX_PORT'] ?? service.environment['JMX_PORT']);
    if (jmxPort > 0)
      await openPlaceholder(container, jmxPort, () => this.#summary.refused(container, 'Ottla has no JMX'));
    await forwardPorts(container);
    const closed = named.map(({ target }) => target).filter((target) => !container.openPorts.has(target));
    for (const text of notes.keys()) this.#summary.note(container, text);
    if (closed.length > 0) this.#summary.note(container, `nothing listens on these ports: ${closed.join(', ')}`);
    this.#summary.hosted(container, releaseText(service, planned.release));
    const addresses = splitList(given.get('listeners') ?? '').flatMap((each) => parseEndpoint(each) ?? []);
    container.printStart({
      id: nodeId,
      listener: (addresses.length > 0 ? addresses : node.innerPorts.map((port) => ({ host: '', port }))).map(
        ({ host, port }) => `${host || '0.0.0.0'}:${port}.`,
      ),
      version: PATCH_RELEASES.get(this.#flags.as ?? planned.release),
      ms: Math.floor(systemClock.now()),
      clusterId: cluster.running?.clusterId,
      // Testcontainers modules wait for these lines before they change `advertised.listeners`.
      ...(given.has(ZOOKEEPER) && { zooKeeperLog: 'log.1', withZooKeeper: '' }),
    });
  }

  /** With ZooKeeper, `advertised.listeners` is a dynamic config. */
  canAdvertise(container: HostedContainer): boolean {
    return this.#started.has(container.life) && this.count(container) > 0;
  }

  /** Starts the broker again with these listeners, on the same data and ports. */
  async advertise(container: HostedContainer, listeners: string): Promise<void> {
    const { service, firstServer } = this.#started.get(container.life) as Started;
    const { trace = NO_TRACE } = service;
    const args = [...(trace.server?.args ?? []), '--override', `advertised.listeners=${listeners}`];
    const changed = { ...service, trace: { ...trace, server: trace.server && { ...trace.server, args } } };
    this.read(changed);
    for (const server of container.servers.splice(firstServer).reverse()) await server.stop(GRACE_MS);
    this.#summary.retract(container);
    await this.start(container, changed, []);
  }

  /** Deletes the data of its broker. */
  async remove(container: HostedContainer): Promise<void> {
    const [key = '', cluster] = this.#clusters.entries().find(([, { members }]) => members.has(container)) ?? [];
    cluster?.members.delete(container);
    if (cluster?.members.size !== 0) return;
    this.#clusters.delete(key);
    await cluster.close();
  }

  /** The cluster of the containers that its quorum names, or else of those with the same quorum on its network. */
  #join(container: HostedContainer, node: BrokerNode): Cluster {
    if (node.redpanda?.hasSeeds === true) refuse('Redpanda', 'has seeds, but Ottla makes no cluster of its containers');
    const quorum = QUORUM.map((name) => node.given.get(name)).find(Boolean) ?? '';
    const named = hostsIn(quorum).flatMap((host) => container.at(host) ?? []);
    const network = container.networks.keys().find((name) => name !== 'bridge');
    const key = clusterKey(node, [node]);
    const canGrow = network !== undefined && key !== node.service.name;
    const create = (): Cluster => new Cluster(node.given, canGrow, this.evidenceFolderOf(container));
    const cluster =
      [container, ...named].map((each) => this.clusterOf(each)).find(Boolean) ??
      this.#clusters.getOrInsertComputed(canGrow ? `${network} ${key}` : container.id, create);
    if (!cluster.canGrow && cluster.members.size > 0 && !cluster.members.has(container))
      refuse(quorum, 'leads to a broker that names localhost as its quorum, which no other can join here');
    cluster.members.getOrInsert(container, undefined);
    return cluster;
  }

  #checkVolume(container: HostedContainer, given: Properties): void {
    const mount = container.service.mounts.get(dataMount(container.service, given) ?? '');
    if (mount === undefined || 'content' in mount) return;
    const source = 'path' in mount ? mount.path : mount.volume;
    if (this.volumes.getOrInsert(source, container.id) !== container.id)
      refuse(source, 'does not have the data of the earlier container, because Ottla keeps that in memory');
    this.#summary.note(container, `the data is in memory, and not in ${source}`);
  }

  async #openController(container: HostedContainer, given: Properties, cluster: Cluster, id: number): Promise<void> {
    cluster.setVoter(id, true);
    container.servers.push({
      stop: () => Promise.resolve(cluster.setVoter(id, false)),
      setPaused: (isPaused) => cluster.setVoter(id, !isPaused),
    });
    const names = splitList(given.get('controller.listener.names')?.toUpperCase() ?? '');
    const refused = (): void =>
      this.#summary.refused(container, 'Ottla serves no client on the listener of a controller');
    for (const endpoint of splitList(given.get('listeners') ?? '').map((each) => parseEndpoint(each)))
      if (endpoint !== undefined && names.includes(endpoint.name))
        await openPlaceholder(container, endpoint.port, refused);
  }

  async #openBroker(
    container: HostedContainer,
    { listeners, redpanda }: BrokerNode,
    planned: PlannedCluster,
    notes: Notes,
    queued: readonly (readonly string[])[],
  ): Promise<void> {
    const { testKit } = this.#options;
    const { topics, users, registryPort, proxyPort } = planned;
    const cluster = this.clusterOf(container) as Cluster;
    const log = openLog({ logFormat: 'text' }, {}, (text) => {
      for (const member of cluster.members.keys()) member.print(text);
    });
    const warn = (text: string): void => void notes.set(text, new Set());
    const plan = await readContainerPlan(planned, this.#flags, { ...log.logger, warn }, cluster.canGrow);
    const { broker } = await cluster.start(container, plan, log, testKit);
    const { running } = cluster;
    if (broker === undefined || running === undefined) refuse('the container', 'was stopped during its start');
    await testKit.loadContents(broker, { sources: [], topics, users, isOfCluster: cluster.canGrow }, log.logger);
    for (const words of queued) {
      const { status, stderr } = await this.runScript(container, words);
      if (status !== 0) refuse(`${words[0]}`, `has failed: ${stderr}`);
    }
    if (proxyPort !== undefined) {
      const proxy = await startProxy({ host: 'localhost', port: proxyPort }, plan.settings, running, log.logger);
      container.servers.push({ stop: () => proxy.close() });
    }
    if (redpanda !== undefined) await openRedpandaAdmin(container, redpanda.admin, running, this.#summary);
    for (const { name, target } of listeners) container.openPorts.set(target, broker.openPorts.get(name));
    for (const { target, port } of container.service.ports)
      if (port === registryPort || port === proxyPort) container.openPorts.set(target, port);
    for (const target of registryPort === undefined ? [] : (redpanda?.registryPorts ?? []))
      container.openPorts.set(target, registryPort);
    container.labels[CONTROL_LABEL] = `http://127.0.0.1:${running.controlPort}`;
  }
}
