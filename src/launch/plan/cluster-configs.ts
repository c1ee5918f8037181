import { UnusableConfigError } from '../../broker/index.ts';
import {
  clusterProperties,
  endpointText,
  mergeProperties,
  REMOTE_STORAGE,
  type Properties,
} from '../../config/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import {
  chooseRegistryListener,
  DEFAULT_DATA_DIR,
  gatherConfigs,
  MEMORY_FOLDER,
  metricsListener,
  refuseContradictions,
  refuseRemoteStorage,
  wordsOf,
  ZOOKEEPER,
  type StartOptions,
  type StartSettings,
} from '../../settings/index.ts';
import { clusterLayout, type ClusterLayout } from './layout.ts';
import { brokerOfCluster } from './plan.ts';
import { BY_NODE, refuseForCluster } from './refusals.ts';
import { refuseUndoneSecurity, secureFolder, type SecureFolder } from './secure-folder.ts';
import type { PlanInput } from './plan-input.ts';

/** The valid configs of `--brokers`. */
export interface ClusterConfigs {
  /** Those from files, environment variables and flags. */
  readonly given: Properties;
  /** Those of all nodes, with the ports of the first broker. */
  readonly common: Properties;
  /** Those that a broker in a child process does not find in the properties file. */
  readonly forChildren: Properties;
  readonly layout: ClusterLayout;
  /** The folder for all data; undefined for data in memory. */
  readonly path: string | undefined;
  readonly secure: SecureFolder | undefined;
  /** Without its folder, which is prepared only for valid configs. */
  readonly firstBroker: StartSettings;
}

/** Rejects with UnusableConfigError. */
export async function readClusterConfigs(
  options: StartOptions & { readonly brokers: number },
  input: PlanInput,
): Promise<ClusterConfigs> {
  const { variables, security } = input;
  const { given: ofUser, clusterId, notes } = gatherConfigs(options, variables);
  refuseContradictions(options);
  const secure = await secureFolder(options, input);
  const ofSecurity = (secure ?? security)?.properties;
  const defaults = mergeProperties(clusterProperties(options.brokers), ofSecurity ?? new Map());
  const given = mergeProperties(defaults, ofUser);
  const layout = clusterLayout(options, given, secure?.properties);
  refuseForCluster(options, given, layout.listeners, options.brokers);
  const common = mergeProperties(given, layout.configs, addressConfigs(options, given, layout));
  common.delete(ZOOKEEPER);
  const isOptional = chooseRegistryListener(common, options);
  const first = brokerOfCluster(common, { nodeId: 1, folder: MEMORY_FOLDER }, layout.controller);
  const path = options.memory === true ? undefined : (options.dataDir ?? configuredFolder(given, options));
  // In a test, all brokers are in this process and can share a store in memory.
  const inMemory = options.mode === 'server' ? [] : undefined;
  refuseRemoteStorage(first.remoteStorage, path === undefined ? inMemory : [path], wordsOf(options));
  if (ofSecurity !== undefined) refuseUndoneSecurity(first, options);

  const unset = [...defaults].filter(([name]) => !ofUser.has(name) && !BY_NODE.includes(name));
  const forChildren = new Map([
    ...unset,
    ...outsideOfArguments(options, variables),
    ...(options.config ?? []),
    ...layout.configs,
  ]);
  if (options.remoteStorage !== undefined) forChildren.set(REMOTE_STORAGE, options.remoteStorage);
  // The command that restarts a broker may run in another folder.
  if (first.remoteStorage?.location.kind === 'folder' && given.get(REMOTE_STORAGE)?.trim())
    forChildren.set(REMOTE_STORAGE, first.remoteStorage.location.path);
  // Brokers in child processes log their warnings themselves.
  const ofBrokers = options.mode === 'server' ? [] : first.notes;
  const firstBroker = {
    ...first,
    clusterId,
    voter: undefined,
    candidate: undefined,
    schemaRegistry: first.schemaRegistry && { ...first.schemaRegistry, isOptional },
    notes: [...notes, ...quorumNotes(ofUser, variables, wordsOf(options)('--brokers')), ...layout.notes, ...ofBrokers],
  };
  return { given, common, forChildren, layout, path, secure, firstBroker };
}

/** If a properties file names the folder of a single node, it becomes the folder of the cluster. */
function configuredFolder(given: Properties, options: StartOptions): string {
  const configured = given.get('log.dirs') ?? given.get('log.dir') ?? DEFAULT_DATA_DIR;
  const [folder = '', ...others] = configured.split(',').map((each) => each.trim());
  if (others.length === 0) return folder;
  const message = `log.dirs names ${others.length + 1} folders, but a cluster on this machine uses only one: choose it with ${wordsOf(options)('--data-dir')}`;
  throw new UnusableConfigError([{ name: 'log.dirs', message }]);
}

/** The addresses of the first broker. */
function addressConfigs(options: StartOptions, given: Properties, { listeners }: ClusterLayout): Properties {
  return new Map([
    ['listeners', listeners.map(endpointText).join(',')],
    ['advertised.listeners', listeners.map((each) => endpointText({ ...each, host: each.advertisedHost })).join(',')],
    [metricsConfigs.listener, metricsListener(given, options).trim()],
  ]);
}

/** The configs of a single node name itself as the only voter, and are not worth a warning unless a variable has them. */
function quorumNotes(ofUser: Properties, variables: NodeJS.ProcessEnv, flag: string): string[] {
  return ['voters', 'bootstrap.servers'].flatMap((end) => {
    const name = `controller.quorum.${end}`;
    const suffix = name.toUpperCase().replaceAll('.', '_');
    const variable = [`KAFKA_CFG_${suffix}`, `KAFKA_${suffix}`].find((each) => variables[each]?.trim());
    if (variable === undefined && ofUser.get(name)?.includes(',') !== true) return [];
    return [
      `${variable ?? name} has no effect with ${flag}, which starts a cluster with a controller of its own: ` +
        `leave out ${flag} to join other nodes`,
    ];
  });
}

/**
 * The configs of environment variables and of `--secrets`. Brokers get them as arguments, because the command that restarts one
 * runs in another shell, where it would start without an authorizer, for example.
 */
function outsideOfArguments({ secrets }: StartOptions, variables: NodeJS.ProcessEnv): [string, string][] {
  const { given } = gatherConfigs(secrets === undefined ? {} : { secrets }, variables);
  return [...given].filter(([name]) => !BY_NODE.includes(name) && name !== registryConfigs.listener);
}
