import type { Logger, LoggerLevel } from '../../base/index.ts';
import { readNodeSettings, type Broker, type NodeSettings, type RegistryListener } from '../../broker/index.ts';
import { clusterProperties, mergeProperties, type Properties } from '../../config/index.ts';
import { principalText, THIS_BROKER } from '../../metadata/index.ts';
import { readImitation } from '../../server/index.ts';
import type { TestSecurity } from '../api/index.ts';

/** The nodes of a test broker or cluster. */
export interface Topology {
  readonly brokers: readonly NodeSettings[];
  /** Undefined for a single node, which is its own controller. */
  readonly controller?: NodeSettings | undefined;
  /** The address of a cluster's schema registry, which leads to the registry of a running broker. */
  readonly sharedRegistry?: RegistryListener | undefined;
}

export interface KitSettings extends Topology {
  readonly isInMemory: boolean;
  readonly logger: Logger;
  readonly logLevel?: LoggerLevel | undefined;
  readonly newClusterId?: string | undefined;
  readonly security?: TestSecurity | undefined;
  /** Changes the running nodes at the first start, before they get their contents. */
  readonly prepare?: (broker: Broker) => Promise<void>;
}

export const hasMemoryStore = ({ brokers }: Topology): boolean => brokers[0]?.remoteStorage?.location.kind === 'memory';

export interface NodeFolders {
  readonly controller: string;
  readonly brokers: readonly { readonly nodeId: number; readonly folder: string }[];
}

/** Far above the node ids of brokers. */
export const CONTROLLER_ID = 3000;
/** The controller opens no port: only `NodeNetwork` knows this address. */
export const CONTROLLER_ADDRESS = { host: 'controller.invalid', port: 9093 } as const;
export const CONTROLLER_LISTENER = 'CONTROLLER';

/** Short delays, because tests wait until the cluster has reacted. */
const SHORT_DELAYS: Properties = new Map([
  ['broker.heartbeat.interval.ms', '250'],
  ['broker.session.timeout.ms', '1500'],
  ['replica.fetch.backoff.ms', '20'],
  ['replica.fetch.wait.max.ms', '100'],
]);

/** Enough to make every broker of a small cluster a coordinator. */
const FEW_PARTITIONS: Properties = new Map([
  ['offsets.topic.num.partitions', '5'],
  ['transaction.state.log.num.partitions', '5'],
]);

/** Configs of a single node that have no meaning for the nodes of a cluster. */
const OF_SINGLE_NODE = ['broker.id', 'log.dir', 'metadata.log.dir', 'controller.quorum.bootstrap.servers'];

/**
 * Derives the nodes of a cluster from the configs of its first broker. The other brokers get the following ports. Throws
 * UnusableConfigError.
 * @param http replaces the HTTP interfaces of `given`
 */
export function clusterTopology(
  given: Properties,
  folders: NodeFolders,
  http?: Pick<NodeSettings, 'metrics' | 'schemaRegistry'>,
): Topology {
  const shared = mergeProperties(clusterDefaults(given, folders.brokers.length), given);
  for (const name of OF_SINGLE_NODE) shared.delete(name);
  shared.set('controller.listener.names', CONTROLLER_LISTENER);
  shared.set('controller.quorum.voters', `${CONTROLLER_ID}@${CONTROLLER_ADDRESS.host}:${CONTROLLER_ADDRESS.port}`);
  const protocols = (shared.get('listener.security.protocol.map') ?? DEFAULT_PROTOCOLS).split(',');
  const ofClients = protocols.filter((entry) => !entry.trim().startsWith(`${CONTROLLER_LISTENER}:`));
  shared.set('listener.security.protocol.map', [...ofClients, `${CONTROLLER_LISTENER}:PLAINTEXT`].join());
  const brokers = folders.brokers.map(({ nodeId, folder }, index) =>
    withPorts({ ...settingsOf(shared, 'broker', nodeId, folder), ...http }, (port) => port && port + index),
  );
  return {
    brokers: brokers.map(({ schemaRegistry, ...settings }) => ({
      ...settings,
      schemaRegistry: schemaRegistry && { ...schemaRegistry, host: '127.0.0.1', port: 0, isOnlyWriter: true },
    })),
    controller: settingsOf(controllerProperties(shared), 'controller', CONTROLLER_ID, folders.controller),
    sharedRegistry: brokers[0]?.schemaRegistry,
  };
}

const DEFAULT_PROTOCOLS = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL';

function clusterDefaults(given: Properties, count: number): Properties {
  const { settings } = readImitation(given);
  return mergeProperties(clusterProperties(count), SHORT_DELAYS, settings.isStrict ? new Map() : FEW_PARTITIONS);
}

function controllerProperties(shared: Properties): Properties {
  const own = new Map(shared);
  for (const name of ['advertised.listeners', 'inter.broker.listener.name']) own.delete(name);
  own.set('listeners', `${CONTROLLER_LISTENER}://${CONTROLLER_ADDRESS.host}:${CONTROLLER_ADDRESS.port}`);
  // Brokers forward the requests of the test's helpers with this principal. That of a client always has the type User.
  own.set('super.users', [own.get('super.users') ?? [], principalText(THIS_BROKER)].flat().join(';'));
  return own;
}

function settingsOf(shared: Properties, role: string, nodeId: number, folder: string): NodeSettings {
  const own = new Map(shared).set('process.roles', role).set('node.id', String(nodeId)).set('log.dirs', folder);
  return readNodeSettings(own, { wildcardHost: 'localhost' });
}

function withPorts(settings: NodeSettings, change: (port: number) => number): NodeSettings {
  const { listeners, metrics, schemaRegistry } = settings;
  const moved = <T extends { readonly port: number }>(address: T): T => ({ ...address, port: change(address.port) });
  return {
    ...settings,
    listeners: listeners.map((each) => ({ ...moved(each), advertised: each.advertised && moved(each.advertised) })),
    metrics: { ...metrics, listener: metrics.listener && moved(metrics.listener) },
    schemaRegistry: schemaRegistry && moved(schemaRegistry),
  };
}

/** The settings of a fork: in memory and on free ports. */
export const forkSettings = (settings: KitSettings): KitSettings => ({
  ...settings,
  isInMemory: true,
  brokers: settings.brokers.map((broker) => withPorts(broker, () => 0)),
  sharedRegistry: settings.sharedRegistry && { ...settings.sharedRegistry, port: 0 },
});

/** The settings with which a broker opens the same ports again. */
export function withPortsOf(
  { openPorts, metricsPort, schemaRegistryPort }: Broker,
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

/** All static configs, including those that Apache Kafka does not have. */
export const staticProperties = ({ config }: NodeSettings): Properties =>
  new Map(config.layers.flatMap(({ properties }) => [...properties]));
