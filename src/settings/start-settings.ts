import { hostname } from 'node:os';
import { addressText, diskFileSystem, isFileError } from '../base/index.ts';
import {
  controllerStoreConfigs,
  listenerProtocol,
  mergeProperties,
  splitList,
  moveListener,
  ottlaEnvironment,
  readEnvironment,
  readPropertiesFile,
  REMOTE_STORAGE,
  withCurrentNames,
  withVoterRoles,
  type ConfigProblem,
  type Properties,
} from '../config/index.ts';
import { withPort } from '../adapters/http/index.ts';
import { metricsConfigs } from '../metrics/index.ts';
import { registryConfigs } from '../schemas/registry/index.ts';
import { imitationConfigs } from '../server/index.ts';
import {
  readSettingsOfAnyNode,
  UNGUARDED,
  UnusableConfigError,
  type RegistryListener,
  type SettingsOfAnyNode,
} from '../broker/index.ts';
import { adviceOn } from '../process/index.ts';
import { defaultHost, defaultListeners } from './default-listeners.ts';
import { isAccessible, logDirsOf, MEMORY_FOLDER } from './folders.ts';
import { CONFIGS_OF_ONE_NODE } from './one-node-configs.ts';
import { refuseRemoteStorage } from './remote-storage.ts';
import {
  DEFAULT_DATA_DIR,
  DEFAULT_METRICS_PORT,
  DEFAULT_REGISTRY_PORT,
  wordsOf,
  type ConfigFlags,
  type StartOptions,
} from './start-options.ts';

export const ZOOKEEPER = 'zookeeper.connect';
const OWN_CONFIGS = [metricsConfigs, registryConfigs, imitationConfigs, controllerStoreConfigs].flatMap((each) =>
  Object.values<string>(each),
);

export interface StartSettings extends SettingsOfAnyNode {
  /** The cluster id of a new data directory; random if undefined. */
  readonly clusterId: string | undefined;
  readonly schemaRegistry: RegistryListener | undefined;
}

/**
 * Merges the properties file, environment variables and flags; later sources take precedence. Throws
 * UnusableConfigError.
 * @param environment process.env
 * @param defaults configs that all other sources override
 * @param machine the name of this machine
 * @param advertisesMachine whether a listener on all interfaces advertises that name by default, instead of localhost
 */
export function readStartSettings(
  options: StartOptions,
  environment: Readonly<Record<string, string | undefined>>,
  defaults: Properties = new Map(),
  machine = hostname(),
  advertisesMachine = false,
): StartSettings {
  refuseContradictions(options);
  const { given, clusterId, notes } = gatherConfigs(options, environment, defaults);
  given.set(metricsConfigs.listener, metricsListener(given, options));
  const isRegistryOptional = chooseRegistryListener(given, options);
  chooseListeners(given, options, given.get('listeners') ?? defaultListeners(given, options));
  if (options.memory === true) given.set('log.dirs', MEMORY_FOLDER);
  else if (options.dataDir !== undefined || !(given.has('log.dirs') || given.has('log.dir')))
    given.set('log.dirs', logDirsOf(options.dataDir ?? DEFAULT_DATA_DIR));
  const completed = new Map(withVoterRoles(given));
  completed.delete(ZOOKEEPER);
  const wildcardHost = advertisesMachine || options.properties !== undefined ? machine : 'localhost';
  const nodeSettings = readSettingsOfAnyNode(completed, { wildcardHost });
  const say = wordsOf(options);
  const isVoter = nodeSettings.voter !== undefined || nodeSettings.candidate !== undefined;
  if (options.mode !== 'server' && isVoter) {
    const message = `${say('--control')} is for a single node: controller.quorum.voters must not name others, and it has no ottla.controller.store`;
    throw new UnusableConfigError([{ name: 'controller.quorum.voters', message }]);
  }
  if (options.secure !== undefined && isVoter) {
    const message =
      '--secure makes keys that the other nodes of controller.quorum.voters do not trust: set the configs for TLS and SASL ' +
      'instead (docs/operating/security.md), or use --brokers';
    throw new UnusableConfigError([{ name: 'controller.quorum.voters', message }]);
  }
  if (options.memory === true && nodeSettings.candidate?.controllerStore?.kind === 'managed') {
    const name = controllerStoreConfigs.store;
    throw new UnusableConfigError([
      { name, message: `${name} is managed, and etcd needs a disk: leave out ${say('--memory')}` },
    ]);
  }
  const { config } = nodeSettings;
  refuseRemoteStorage(nodeSettings.remoteStorage, options.memory === true ? undefined : config.get('log.dirs'), say);
  if (options.mode !== 'server' && config.isSet('process.roles') && config.get('process.roles').length === 1) {
    const message = `${say('--control')} is for a single node: process.roles must be broker,controller`;
    throw new UnusableConfigError([{ name: 'process.roles', message }]);
  }
  if ((options.contents ?? options.topics) !== undefined && !config.get('process.roles').includes('broker'))
    throw new UnusableConfigError([
      {
        name: 'process.roles',
        message: `--${options.contents ? 'contents' : 'topics'} is for a broker, not a controller`,
      },
    ]);
  return {
    ...nodeSettings,
    schemaRegistry: nodeSettings.schemaRegistry && { ...nodeSettings.schemaRegistry, isOptional: isRegistryOptional },
    clusterId,
    notes: [...notes, ...zooKeeperNotes(given, environment), ...clientAuthNotes(nodeSettings), ...nodeSettings.notes],
  };
}

const CLIENT_AUTH = 'ssl.client.auth';
const SECURE_CLIENT_AUTH = `listener.name.sasl_ssl.${CLIENT_AUTH}`;

/** Apache Kafka warns too (ChannelBuilders). */
const clientAuthNotes = ({ config, listeners }: SettingsOfAnyNode): string[] =>
  listeners
    .filter(({ name }) => config.get(CLIENT_AUTH) !== 'none' && listenerProtocol(config, name) === 'SASL_SSL')
    .filter(({ name }) => config.ownOfListener(name, CLIENT_AUTH) === undefined)
    .map(
      ({ name }) =>
        `${CLIENT_AUTH} does not apply to ${name}, which has SASL: set listener.name.${name.toLowerCase()}.${CLIENT_AUTH}`,
    );

/** Without ZooKeeper, brokers that share only its address know nothing of each other. */
function zooKeeperNotes(given: Properties, environment: Readonly<Record<string, string | undefined>>): string[] {
  if (!given.has(ZOOKEEPER)) return [];
  const variable = ['KAFKA_CFG_ZOOKEEPER_CONNECT', 'KAFKA_ZOOKEEPER_CONNECT'].find((name) => environment[name]);
  const note = `${variable ?? ZOOKEEPER} is not needed: as in Apache Kafka since 4.0, there is no ZooKeeper`;
  if (given.has('controller.quorum.voters')) return [note];
  const voters = variable?.replace('ZOOKEEPER_CONNECT', 'CONTROLLER_QUORUM_VOTERS') ?? 'controller.quorum.voters';
  return [
    `${note}. This broker is a cluster of its own. To make several brokers one cluster, give each the same ` +
      `${voters}, with their ids, their hosts and an unused port: 1@kafka1:9190,2@kafka2:9190`,
  ];
}

/** Merges the configs from files, environment variables and flags. Throws UnusableConfigError for an unreadable file. */
export function gatherConfigs(
  options: ConfigFlags & Partial<Pick<StartOptions, 'mode'>>,
  environment: Readonly<Record<string, string | undefined>>,
  defaults: Properties = new Map(),
): { readonly given: Map<string, string>; readonly clusterId: string | undefined; readonly notes: readonly string[] } {
  const { properties: path, config: flags = new Map(), secrets } = options;
  const file = path === undefined ? { properties: new Map(), notes: [] } : readConfigFile(path, '--properties');
  const variables = readEnvironment(environment);
  const ofOttla = ottlaEnvironment([...OWN_CONFIGS, REMOTE_STORAGE, UNGUARDED], environment);
  const ofSecrets = secrets === undefined ? [] : [readConfigFile(secrets, '--secrets').properties];
  const merged = mergeProperties(defaults, file.properties, variables.properties, ofOttla, ...ofSecrets, flags);
  const given = withCurrentNames(merged);
  // The user has not written the listener of `--secure`, and cannot know that it needs a prefix.
  const clientAuth = defaults.get('listeners')?.startsWith('SASL_SSL:') ? given.get(CLIENT_AUTH) : undefined;
  if (clientAuth !== undefined && !given.has(SECURE_CLIENT_AUTH)) given.set(SECURE_CLIENT_AUTH, clientAuth);
  setChoices(given, options);
  dropEmptyEntries(given, given.get(imitationConfigs.release));
  return { given, clusterId: variables.clusterId, notes: [...file.notes, ...variables.notes] };
}

/** Apache Kafka ignores an empty entry of these lists, until 4.2 refuses it (KIP-1161). */
export function dropEmptyEntries(given: Map<string, string>, release: string | undefined): void {
  for (const name of Number(release) < 4.2
    ? ['listeners', 'advertised.listeners', 'controller.listener.names', 'log.dirs']
    : []) {
    const entries = splitList(given.get(name) ?? '');
    if (entries.includes('')) given.set(name, entries.filter(Boolean).join());
  }
}

/** Apache Kafka's 50 would make the start and the reset of a test slower. */
const METADATA_PARTITIONS = 'rlmm.config.remote.log.metadata.topic.num.partitions';

/** Sets the configs that options stand for. */
function setChoices(given: Map<string, string>, options: Parameters<typeof gatherConfigs>[0]): void {
  const { strict, remoteStorage, mode = 'server' } = options;
  const release = options.as ?? given.get(imitationConfigs.release) ?? options.defaultAs;
  if (release !== undefined) given.set(imitationConfigs.release, release);
  if (remoteStorage !== undefined) given.set(REMOTE_STORAGE, remoteStorage);
  if (strict === true) given.set(imitationConfigs.strict, 'true');
  else if (
    (remoteStorage === 'memory' || (mode !== 'server' && given.has(REMOTE_STORAGE))) &&
    !given.has(METADATA_PARTITIONS)
  )
    given.set(METADATA_PARTITIONS, '1');
}

/** By default, metrics are available only on this machine; with `--metrics-port`, on the addresses of the broker. */
export function metricsListener(given: Properties, options: StartOptions): string {
  const { host = defaultHost(given, options), metricsPort, metrics } = options;
  const configured = given.get(metricsConfigs.listener);
  if (metricsPort !== undefined) return withPort(configured || addressText({ host, port: 0 }), metricsPort);
  return metrics ? (configured ?? `localhost:${options.port === 0 ? 0 : DEFAULT_METRICS_PORT}`) : '';
}

/** Returns whether a broker may go on without the registry, because nobody has asked for it. */
export function chooseRegistryListener(
  given: Map<string, string>,
  { port, schemaRegistryPort, schemaRegistry, needsRegistry }: StartOptions,
): boolean {
  const { listener } = registryConfigs;
  if (schemaRegistryPort !== undefined) given.set(listener, withPort(given.get(listener), schemaRegistryPort));
  else if (!schemaRegistry) given.set(listener, '');
  else if (!given.has(listener)) {
    given.set(listener, `localhost:${port === 0 ? 0 : DEFAULT_REGISTRY_PORT}`);
    return needsRegistry !== true;
  }
  return false;
}

/** `--host` and `--port` change the first client listener only. */
function chooseListeners(given: Map<string, string>, { host, port, config }: StartOptions, before: string): void {
  const advertised = given.get('advertised.listeners');
  const controllers = given.get('controller.listener.names') ?? 'CONTROLLER';
  const moved = moveListener({ listeners: before, controllers, advertised }, { host, port });
  given.set('listeners', moved.listeners);
  // advertised.listeners in --config takes precedence.
  if (moved.advertised !== undefined && config?.has('advertised.listeners') !== true)
    given.set('advertised.listeners', moved.advertised);
}

/** Flags have no order of precedence, so two flags for the same setting are refused. Throws UnusableConfigError. */
export function refuseContradictions(options: StartOptions): void {
  const { host, port, dataDir, memory, metricsPort, metrics, schemaRegistryPort, schemaRegistry, config } = options;
  const { remoteStorage } = options;
  const say = wordsOf(options);
  const twice = (value: unknown, flag: string, name: string, what: string): ConfigProblem[] =>
    value !== undefined && value !== false && config?.has(name) === true
      ? [{ name, message: `${say(flag)} and ${say('--config')} ${name} both set ${what}: use only one of them` }]
      : [];
  const folderFlag = dataDir === undefined ? '--memory' : '--data-dir';
  const registry = registryConfigs.listener;
  const problems = [
    ...twice(port, '--port', 'listeners', 'the listener address'),
    ...twice(host, '--host', 'listeners', 'the listener address'),
    ...twice(metricsPort, '--metrics-port', metricsConfigs.listener, 'the address for metrics'),
    ...twice(!metrics, '--no-metrics', metricsConfigs.listener, 'whether metrics are available'),
    ...(metrics || metricsPort === undefined ? [] : contradiction('metrics')),
    ...twice(schemaRegistryPort, '--schema-registry-port', registry, 'the address for the schema registry'),
    ...twice(!schemaRegistry, '--no-schema-registry', registry, 'whether the schema registry is available'),
    ...(schemaRegistry || schemaRegistryPort === undefined ? [] : contradiction('schema-registry')),
    ...twice(remoteStorage, '--remote-storage', REMOTE_STORAGE, 'the remote storage'),
    ...(remoteStorage?.trim() === ''
      ? [
          {
            name: REMOTE_STORAGE,
            message: `${say('--remote-storage')} is empty: give it s3://bucket/prefix or a folder`,
          },
        ]
      : []),
    ...['log.dirs', 'log.dir'].flatMap((name) => twice(dataDir ?? memory, folderFlag, name, 'the data folder')),
  ];
  if (problems.length > 0) throw new UnusableConfigError(problems);
}

const contradiction = (what: string): ConfigProblem[] => [
  { name: `--no-${what}`, message: `--no-${what} and --${what}-port contradict each other: use only one of them` },
];

const FOLDERS: readonly string[] = CONFIGS_OF_ONE_NODE.folders;

export function readConfigFile(
  path: string,
  flag: string,
): { readonly properties: Properties; readonly notes: readonly string[] } {
  const file = readPropertiesFile(readBytes(path, flag));
  if (file === undefined) {
    const message = `${flag} ${path} is not a text file: save it as UTF-8`;
    throw new UnusableConfigError([{ name: flag, message }]);
  }
  const properties = new Map(file.properties);
  const notes = file.ambiguous.map(({ number, name, latin1 }) => {
    const isFromKafka = FOLDERS.includes(name) && isOnDisk(latin1) && !isOnDisk(properties.get(name) ?? '');
    if (isFromKafka) properties.set(name, latin1);
    const read = isFromKafka ? 'as Latin-1, since that folder exists' : 'as UTF-8, but Apache Kafka reads Latin-1';
    return `${path}, line ${number}: ${name} has letters outside ASCII; they are read ${read}. Write them as \\uXXXX (é is \\u00e9) to be clear`;
  });
  return { properties, notes };
}

/** Whether one of these comma-separated directories exists. */
const isOnDisk = (folders: string): boolean => folders.split(',').some((folder) => isAccessible(folder.trim()));

function readBytes(path: string, flag: string): Buffer {
  try {
    return diskFileSystem.readFile(path);
  } catch (error) {
    if (!isFileError(error)) throw error;
    const message = `${flag} ${path} cannot be read: ${adviceOn(error) ?? error.code}`;
    throw new UnusableConfigError([{ name: flag, message }]);
  }
}
