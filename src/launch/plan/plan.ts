/** The settings of all nodes of a start, for the command and for tests. */
import {
  readNodeSettings,
  type Broker,
  type CandidateSettings,
  type NodeSettings,
  type RegistryListener,
} from '../../broker/index.ts';
import { endpointText, oneFolder, type Properties } from '../../config/index.ts';
import { CONFIGS_OF_ONE_NODE, CONTROLLER_ID, type ClusterFolders } from '../../settings/index.ts';

export interface PlannedNodes {
  readonly brokers: readonly NodeSettings[];
  /** Undefined for a single broker, which is its own controller or joins others. */
  readonly controller?: NodeSettings | undefined;
  /** Set if a test cluster has several controllers, which share a store in memory. `controller` is then the first of them. */
  readonly candidates?: readonly CandidateSettings[] | undefined;
  /** The address of the schema registry for clients. A cluster has one for all brokers. */
  readonly schemaRegistry: RegistryListener | undefined;
}

export interface Plan extends PlannedNodes {
  readonly isInMemory: boolean;
  /** The absolute paths of the data. */
  readonly folders: readonly string[];
  /** Whether the memory begins with a copy of the folders that have the same paths on the disk. */
  readonly isPreloaded?: boolean;
  /** The cluster id of new data folders; random if undefined. */
  readonly newClusterId?: string | undefined;
}

export const foldersOnDisk = ({ isInMemory, folders }: Plan): readonly string[] => (isInMemory ? [] : folders);

/** The listener of a cluster's controller. Without a port, it takes a free one, which the runner gives to the brokers. */
export interface ControllerAddress {
  readonly name: string;
  readonly host: string;
  readonly port?: number;
}

export const singleNode = (settings: NodeSettings): PlannedNodes => ({
  brokers: [settings],
  schemaRegistry: settings.schemaRegistry,
});

/**
 * Derives the nodes of a cluster. Throws UnusableConfigError.
 * @param common the configs of all nodes, with the ports of the first broker; the other brokers get the following ones
 * @param ofController configs that only the controller has
 * @param ofBrokers configs that replace those of the brokers
 */
export function clusterNodes(
  common: Properties,
  folders: ClusterFolders,
  address: ControllerAddress,
  ofController: Properties = new Map(),
  ofBrokers: Properties = new Map(),
): PlannedNodes & { readonly controller: NodeSettings } {
  const brokers = folders.brokers.map((node, index) =>
    withPorts(brokerOfCluster(common, node, address, ofBrokers), (port) => port && port + index),
  );
  const own = nodeConfigs(common, 'controller', { nodeId: CONTROLLER_ID, folder: folders.controller }, address);
  for (const name of ['advertised.listeners', 'inter.broker.listener.name']) own.delete(name);
  own.set('listeners', endpointText({ port: 0, ...address }));
  if (address.port !== undefined) own.set('controller.quorum.voters', voterAt(address));
  const controller = read(new Map([...own, ...ofController]));
  return { brokers, controller, schemaRegistry: brokers[0]?.schemaRegistry };
}

type NodeFolder = ClusterFolders['brokers'][number];

/** A broker with the ports of the first one. Throws UnusableConfigError. */
export const brokerOfCluster = (
  common: Properties,
  node: NodeFolder,
  address: ControllerAddress,
  own: Properties = new Map(),
): NodeSettings =>
  read(
    new Map([...nodeConfigs(common, 'broker', node, address), ['controller.quorum.voters', voterAt(address)], ...own]),
  );

/** The value of `controller.quorum.voters`. A broker is not valid without a port, but nothing connects to port 1. */
export const voterAt = ({ host, port = 1 }: ControllerAddress): string => `${CONTROLLER_ID}@${host}:${port}`;

function nodeConfigs(
  common: Properties,
  role: 'broker' | 'controller',
  { nodeId, folder }: NodeFolder,
  controller: ControllerAddress,
): Map<string, string> {
  const own = new Map(common);
  for (const name of Object.values(CONFIGS_OF_ONE_NODE).flat()) own.delete(name);
  return own
    .set('controller.listener.names', controller.name)
    .set('process.roles', role)
    .set('node.id', String(nodeId))
    .set('log.dirs', oneFolder(folder));
}

const read = (configs: Properties): NodeSettings => readNodeSettings(configs, { wildcardHost: 'localhost' });

export function withPorts(settings: NodeSettings, change: (port: number) => number): NodeSettings {
  const { listeners, metrics, schemaRegistry } = settings;
  const moved = <T extends { readonly port: number }>(address: T): T => ({ ...address, port: change(address.port) });
  return {
    ...settings,
    listeners: listeners.map((each) => ({ ...moved(each), advertised: each.advertised && moved(each.advertised) })),
    metrics: { ...metrics, listener: metrics.listener && moved(metrics.listener) },
    schemaRegistry: schemaRegistry && moved(schemaRegistry),
  };
}

/** The settings with which a broker opens the same ports again. */
export function withPortsOf(
  { openPorts, metricsPort, schemaRegistryPort }: Pick<Broker, 'openPorts' | 'metricsPort' | 'schemaRegistryPort'>,
  settings: NodeSettings,
): NodeSettings {
  const { listeners, metrics, schemaRegistry } = settings;
  const { listener } = metrics;
  return {
    ...settings,
    listeners: listeners.map((each) => ({ ...each, port: openPorts.get(each.name) ?? each.port })),
    metrics: { ...metrics, listener: listener && { ...listener, port: metricsPort ?? listener.port } },
    schemaRegistry: schemaRegistry && { ...schemaRegistry, port: schemaRegistryPort ?? schemaRegistry.port },
  };
}
