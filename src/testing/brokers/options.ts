/** Turns the options of `startBroker` and `startCluster` into the settings of nodes. */
import { resolve } from 'node:path';
import { diskFileSystem, silentLogger } from '../../base/index.ts';
import { readNodeSettings } from '../../broker/index.ts';
import { controllerStoreConfigs, mergeProperties, REMOTE_STORAGE, type Properties } from '../../config/index.ts';
import {
  checkPreloadedFolder,
  CONFIGS_OF_ONE_NODE,
  logDirsOf,
  MAX_BROKERS,
  MAX_CONTROLLERS,
  MEMORY_FOLDER,
  METADATA_PARTITIONS,
  newClusterFolders,
  setChoices,
  singleNode,
  testClusterNodes,
  testDefaults,
  type PlannedNodes,
} from '../../launch/index.ts';
import { registryConfigs } from '../../services/registry/index.ts';
import type { Contents, TestBrokerOptions, TestClusterOptions } from '../api/index.ts';
import { checkContents, contentsProperties, readAllContents, usersOf } from '../../tools/contents/index.ts';
import { checkSpelling, checkValues, propertiesOf, warn, type PropertyTypes } from '../../services/input/index.ts';
import { addImpliedConfigs } from './implied-configs.ts';
import { secure } from '../nodes/security.ts';
import { hasMemoryStore, type KitSettings } from '../nodes/settings.ts';
import { seedOf } from '../turbulence/turbulence.ts';

const OPTIONS: PropertyTypes<keyof TestBrokerOptions> = {
  ...contentsProperties,
  as: ['string'],
  strict: ['boolean'],
  config: ['object'],
  port: ['number', 'string'],
  dataDir: ['string'],
  from: ['string'],
  remoteStorage: ['boolean', 'string'],
  schemaRegistry: ['boolean'],
  proxy: ['boolean'],
  control: ['boolean'],
  security: ['boolean'],
  files: ['array'],
  stampRecords: ['boolean'],
  turbulence: ['object'],
  logger: ['object'],
};

/** Programs for earlier releases may have options that resemble these, which must still be ignored. */
const EXACT = ['proxy', 'control'];

interface ReadOptions {
  readonly settings: KitSettings;
  readonly contents: readonly Contents[];
}

export function brokerSettings(options: TestBrokerOptions): Promise<ReadOptions> {
  const ignored = checkSpelling('a test broker', options, OPTIONS, EXACT);
  const { logger = silentLogger } = options;
  const dataDir = folderOf(options, undefined) ?? MEMORY_FOLDER;
  for (const name of ignored) warn(logger, `startBroker ignores the option ${name}`);
  warnOfReplaced(
    options,
    ['log.dirs', 'log.dir'].filter((name) => options.config?.[name] !== dataDir),
    'use the option dataDir',
  );
  return settingsOf(options, (given) => {
    const configs = mergeProperties(testDefaults(options), given).set('log.dirs', logDirsOf(dataDir));
    return singleNode(readNodeSettings(configs, { wildcardHost: 'localhost' }));
  });
}

export function clusterSettings(options: TestClusterOptions): Promise<ReadOptions> {
  const types: PropertyTypes = { ...OPTIONS, brokers: ['number'], controllers: ['number'] };
  const ignored = checkSpelling('a test cluster', options, types, EXACT);
  const { brokers: count = 3, controllers = 1, dataDir, logger = silentLogger } = options;
  if (!Number.isInteger(count) || count < 1 || count > MAX_BROKERS)
    throw new Error(`a cluster has 1 to ${MAX_BROKERS} brokers, not ${count}`);
  if (!Number.isInteger(controllers) || controllers < 1 || controllers > MAX_CONTROLLERS)
    throw new Error(`a cluster has 1 to ${MAX_CONTROLLERS} controllers, not ${controllers}`);
  if (controllers > 1 && dataDir !== undefined)
    throw new Error(
      'several controllers share a store in memory, which would not last as dataDir does: leave out one of the options',
    );
  if (controllers > 1 && options.from !== undefined)
    throw new Error('the option from starts one controller: leave out controllers');
  for (const name of ignored) warn(logger, `startCluster ignores the option ${name}`);
  warnOfReplaced(options, CONFIGS_OF_ONE_NODE.folders, 'use the option dataDir');
  warnOfReplaced(options, CONFIGS_OF_ONE_NODE.role, 'a test cluster chooses it for each node');
  const folder = folderOf(options, count);
  return settingsOf(options, (given) => testClusterNodes(given, newClusterFolders(folder, count), controllers));
}

/** @param brokers undefined for a single node */
function folderOf({ dataDir, from }: TestBrokerOptions, brokers: number | undefined): string | undefined {
  if (from === undefined) return dataDir;
  if (dataDir !== undefined) throw new Error('the option from keeps all data in memory: remove dataDir');
  checkPreloadedFolder(diskFileSystem, resolve(from), brokers);
  return resolve(from);
}

function warnOfReplaced(
  { config, logger = silentLogger }: TestBrokerOptions,
  names: readonly string[],
  advice: string,
): void {
  for (const name of names)
    if (config?.[name] !== undefined) warn(logger, `the config ${name} has no effect: ${advice}`);
}

async function settingsOf(
  options: TestBrokerOptions,
  nodesOf: (given: Properties) => PlannedNodes,
): Promise<ReadOptions> {
  const { config, port = 0, dataDir, files = [], logger = silentLogger } = options;
  checkValues('files', files, ['string']);
  checkContents(options);
  const contents: Contents[] = await readAllContents([...files, options]);
  warnOfReplaced(options, [controllerStoreConfigs.store], 'use startCluster with the option controllers');
  const given = propertiesOf(config);
  const security = options.security === true ? await secure(given, { port, users: usersOf(contents) }) : undefined;
  if (security !== undefined) contents.push({ users: { [security.username]: security.password } });
  addImpliedConfigs(given, contents, security);
  if (Number(port) !== 0 && config?.['listeners'] !== undefined && !String(config['listeners']).includes(`:${port}`))
    warn(logger, 'the option port has no effect, because the config listeners has the ports');
  if (!given.has('listeners')) given.set('listeners', `PLAINTEXT://127.0.0.1:${port}`);
  if (options.stampRecords === true) given.set('log.message.timestamp.type', 'LogAppendTime');
  if (options.schemaRegistry === true) given.set(registryConfigs.listener, '127.0.0.1:0');
  const remoteStorage = options.remoteStorage === true ? 'memory' : options.remoteStorage;
  setChoices(given, { ...options, remoteStorage: remoteStorage === false ? undefined : remoteStorage });
  if (given.has(REMOTE_STORAGE) && options.strict !== true && !given.has(METADATA_PARTITIONS))
    given.set(METADATA_PARTITIONS, '1');
  const nodes = nodesOf(given);
  if (hasMemoryStore(nodes) && dataDir !== undefined)
    throw new Error('remote storage in memory would lose records of dataDir: give remoteStorage a folder');
  for (const note of nodes.brokers[0]?.notes ?? []) warn(logger, note);
  const turbulenceSeed = options.turbulence && seedOf(options.turbulence);
  // Jest and Vitest do not tell a broker that a test has failed, and without the seed nobody could repeat it.
  if (turbulenceSeed !== options.turbulence?.seed) warn(logger, `turbulence has the random seed ${turbulenceSeed}`);
  return {
    settings: {
      ...nodes,
      isInMemory: dataDir === undefined,
      isPreloaded: options.from !== undefined,
      logger,
      security,
      turbulenceSeed,
      proxy: options.proxy === true ? { host: '127.0.0.1', port: 0 } : undefined,
    },
    contents,
  };
}
