import { readNodeSettings, type NodeSettings } from '../../broker/index.ts';
import {
  clusterProperties,
  endpointText,
  mergeProperties,
  REMOTE_STORAGE,
  type Properties,
} from '../../config/index.ts';
import { registryConfigs } from '../../registry/index.ts';
import { refuseRemoteStorage } from '../remote-storage.ts';
import type { SecureFolder } from '../secure-folder.ts';
import { refusePlainListeners, secureFolder } from '../secure-start.ts';
import {
  DEFAULT_DATA_DIR,
  gatherConfigs,
  readStartSettings,
  refuseContradictions,
  type StartOptions,
  type StartSettings,
} from '../start-settings.ts';
import { brokerConfigs, type BrokerOfCluster } from './broker-arguments.ts';
import { CONTROLLER_ID } from './folders.ts';
import { clusterLayout } from './layout.ts';
import { BY_NODE, refuseForCluster } from './refusals.ts';

/** Valid settings to start a cluster on this machine with. */
export interface ClusterSettings extends Pick<BrokerOfCluster, 'given' | 'shared' | 'layout'> {
  /** The cluster id of a new data folder; random if undefined. */
  readonly clusterId: string | undefined;
  readonly secure: SecureFolder | undefined;
  /** The listeners and HTTP interfaces of the other brokers differ only in their ports. */
  readonly firstBroker: StartSettings;
  readonly notes: readonly string[];
}

/** Rejects with UnusableConfigError. */
export async function readClusterSettings(
  options: StartOptions & { readonly brokers: number },
): Promise<ClusterSettings> {
  const { given: ofUser, clusterId, notes } = gatherConfigs(options, process.env);
  refuseContradictions(options);
  const secure = await secureFolder(options);
  const defaults = mergeProperties(clusterProperties(options.brokers), secure?.properties ?? new Map());
  const given = mergeProperties(defaults, ofUser);
  const layout = clusterLayout(options, given, secure?.properties);
  refuseForCluster(options, given, layout.listeners, options.brokers);
  const unset = [...defaults].filter(([name]) => !ofUser.has(name) && !BY_NODE.includes(name));
  const shared = new Map([...unset, ...outsideOfArguments(options), ...(options.config ?? []), ...layout.configs]);
  if (options.remoteStorage !== undefined) shared.set(REMOTE_STORAGE, options.remoteStorage);
  const firstBroker = firstBrokerSettings(options, { given, shared, layout });
  const { remoteStorage } = firstBroker;
  refuseRemoteStorage(
    remoteStorage,
    options.memory === true
      ? []
      : [options.dataDir ?? given.get('log.dirs') ?? given.get('log.dir') ?? DEFAULT_DATA_DIR],
  );
  // The command that restarts a broker may run in another folder.
  if (remoteStorage?.location.kind === 'folder' && given.get(REMOTE_STORAGE)?.trim())
    shared.set(REMOTE_STORAGE, remoteStorage.location.path);
  if (secure !== undefined) refusePlainListeners(firstBroker);
  return {
    given,
    shared,
    layout,
    clusterId,
    secure,
    firstBroker,
    notes: [...notes, ...quorumNotes(ofUser), ...layout.notes],
  };
}

/** The configs of a single node name itself as the only voter, and are not worth a warning unless a variable has them. */
function quorumNotes(ofUser: Properties): string[] {
  return ['voters', 'bootstrap.servers'].flatMap((end) => {
    const name = `controller.quorum.${end}`;
    const suffix = name.toUpperCase().replaceAll('.', '_');
    const variable = [`KAFKA_CFG_${suffix}`, `KAFKA_${suffix}`].find((each) => process.env[each]?.trim());
    if (variable === undefined && ofUser.get(name)?.includes(',') !== true) return [];
    return [
      `${variable ?? name} has no effect with --brokers, which starts a cluster with a controller of its own: ` +
        'leave out --brokers to join other nodes',
    ];
  });
}

/**
 * The configs of environment variables and of `--secrets`. Brokers get them as arguments, because the command that restarts one
 * runs in another shell, where it would start without an authorizer, for example.
 */
function outsideOfArguments({ metrics, schemaRegistry, secrets }: StartOptions): [string, string][] {
  const { given } = gatherConfigs({ metrics, schemaRegistry, ...(secrets !== undefined && { secrets }) }, process.env);
  return [...given].filter(([name]) => !BY_NODE.includes(name) && name !== registryConfigs.listener);
}

function firstBrokerSettings(
  options: StartOptions,
  cluster: Pick<BrokerOfCluster, 'given' | 'shared' | 'layout'>,
): StartSettings {
  const { schemaRegistry, schemaRegistryPort } = options;
  // The controller has no port yet; nothing connects to this one.
  const broker = { ...cluster, nodeId: 1, index: 0, folder: undefined, controller: `${CONTROLLER_ID}@127.0.0.1:1` };
  const config = brokerConfigs(options, broker, undefined);
  const flags = {
    config,
    memory: true as const,
    metrics: true,
    schemaRegistry,
    ...(schemaRegistryPort !== undefined && { schemaRegistryPort }),
  };
  return readStartSettings(flags, {}, cluster.given);
}

/** Throws UnusableConfigError. */
export function controllerSettings({ given, layout }: ClusterSettings, folder: string): NodeSettings {
  const common = mergeProperties(given, layout.configs);
  for (const name of [...BY_NODE, 'advertised.listeners', 'inter.broker.listener.name']) common.delete(name);
  const own: Properties = new Map([
    ['process.roles', 'controller'],
    ['node.id', String(CONTROLLER_ID)],
    ['listeners', endpointText({ ...layout.controller, port: 0 })],
    ['controller.listener.names', layout.controller.name],
    ['log.dirs', folder],
  ]);
  return readNodeSettings(mergeProperties(common, own), { wildcardHost: 'localhost' });
}
