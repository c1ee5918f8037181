import { endpointText, isSecretConfig, type Properties } from '../../config/index.ts';
import { withPort } from '../../http/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../registry/index.ts';
import type { LogOptions } from '../log-options.ts';
import { DEFAULT_METRICS_PORT, metricsListener, type StartOptions } from '../start-settings.ts';
import type { ClusterLayout } from './layout.ts';
import type { BrokerStartedMessage } from './messages.ts';

export interface BrokerOfCluster {
  readonly nodeId: number;
  /** 0 for the first broker of the cluster. */
  readonly index: number;
  /** Undefined for data in memory. */
  readonly folder: string | undefined;
  /** `id@host:port` of the controller. */
  readonly controller: string;
  readonly layout: ClusterLayout;
  /** The configs of all brokers that their properties file does not have. */
  readonly shared: Properties;
  /** The file with the secret ones of `shared`. */
  readonly secrets: string | undefined;
  /** Configs from files, environment variables and flags. */
  readonly given: Properties;
}

/** The configs of one broker that take precedence over its properties file and its environment. */
export function brokerConfigs(
  options: StartOptions,
  { nodeId, index, folder, controller, layout, shared, given }: Omit<BrokerOfCluster, 'secrets'>,
  ready: BrokerStartedMessage | undefined,
): Properties {
  /** A free port that the system chose is used again; ports that the user chose are consecutive. */
  const portFrom = (first: number, found: number | undefined): number => found ?? (first === 0 ? 0 : first + index);
  const listeners = layout.listeners.map((each, at) => ({
    ...each,
    port: portFrom(each.port, ready?.addresses[at]?.port),
  }));
  const metrics = metricsListener(given, options).trim();
  const metricsPort = portFrom(options.metricsPort ?? DEFAULT_METRICS_PORT, ready?.metricsPort);
  return new Map([
    ...shared,
    ['process.roles', 'broker'],
    ['node.id', String(nodeId)],
    ['listeners', listeners.map(endpointText).join(',')],
    ['advertised.listeners', listeners.map((each) => endpointText({ ...each, host: each.advertisedHost })).join(',')],
    [metricsConfigs.listener, metrics && withPort(metrics, metricsPort)],
    ['controller.listener.names', layout.controller.name],
    ['controller.quorum.voters', controller],
    // These would take precedence over the cluster's own controller and over the data folder of the broker.
    ...(given.has('controller.quorum.bootstrap.servers') ? [['controller.quorum.bootstrap.servers', ''] as const] : []),
    ...(given.has('metadata.log.dir') && folder !== undefined ? [['metadata.log.dir', folder] as const] : []),
  ]);
}

/** The arguments of `ottla` for one broker: the user's options for the cluster, with the broker's own ports and data folder. */
export function brokerArguments(
  options: StartOptions & LogOptions,
  broker: BrokerOfCluster,
  ready: BrokerStartedMessage | undefined,
): string[] {
  const { properties } = options;
  const { folder, secrets } = broker;
  const configs = [...brokerConfigs(options, broker, ready)].filter(
    ([name]) => !isSecretConfig(name) && name !== registryConfigs.listener,
  );
  return [
    'start',
    ...(properties === undefined ? [] : ['--properties', properties]),
    ...(folder === undefined ? ['--memory'] : ['--data-dir', folder]),
    ...(secrets === undefined ? [] : ['--secrets', secrets]),
    // The registry runs beside the controller.
    '--no-schema-registry',
    ...(options.as === undefined ? [] : ['--as', options.as]),
    ...(options.strict === true ? ['--strict'] : []),
    ...configs.flatMap(([name, value]) => ['--config', `${name}=${value}`]),
    '--log-level',
    options.logLevel,
    ...(options.logFormat === undefined ? [] : ['--log-format', options.logFormat]),
  ];
}
