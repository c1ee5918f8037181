/** Turns the options of `startBroker` and `startCluster` into the settings of nodes. */
import { join } from 'node:path';
import { silentLogger } from '../../base/index.ts';
import { readNodeSettings } from '../../broker/index.ts';
import { mergeProperties, REMOTE_STORAGE, testProperties, type Properties } from '../../config/index.ts';
import { registryConfigs } from '../../registry/index.ts';
import { imitationConfigs } from '../../server/index.ts';
import type { Contents, TestBrokerOptions, TestClusterOptions } from '../api/index.ts';
import { checkContents, contentsProperties, readContents } from '../contents/contents-input.ts';
import { usersOf } from '../contents/fill.ts';
import { addImpliedConfigs } from '../contents/implied-configs.ts';
import { secure } from '../nodes/security.ts';
import { clusterTopology, hasMemoryStore, type KitSettings, type Topology } from '../nodes/settings.ts';
import { checkSpelling, checkValues, type PropertyTypes } from './checks.ts';
import { propertiesOf } from './properties.ts';
import { warn } from './warnings.ts';

const MAX_BROKERS = 99;
const IN_MEMORY = '/memory';
/** Apache Kafka's 50 would make a reset slower. */
const METADATA_PARTITIONS = 'rlmm.config.remote.log.metadata.topic.num.partitions';

const OPTIONS: PropertyTypes<keyof TestBrokerOptions> = {
  ...contentsProperties,
  as: ['string'],
  strict: ['boolean'],
  config: ['object'],
  port: ['number', 'string'],
  dataDir: ['string'],
  remoteStorage: ['boolean', 'string'],
  schemaRegistry: ['boolean'],
  security: ['boolean'],
  files: ['array'],
  stampRecords: ['boolean'],
  logger: ['object'],
};

const OF_FOLDERS = ['log.dirs', 'log.dir'];
const OF_NODES = [
  'node.id',
  'broker.id',
  'process.roles',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
];

interface ReadOptions {
  readonly settings: KitSettings;
  readonly contents: readonly Contents[];
}

export function brokerSettings(options: TestBrokerOptions): Promise<ReadOptions> {
  const ignored = checkSpelling('a test broker', options, OPTIONS);
  const { strict = false, dataDir = IN_MEMORY, logger = silentLogger } = options;
  for (const name of ignored) warn(logger, `startBroker ignores the option ${name}`);
  warnOfReplaced(
    options,
    OF_FOLDERS.filter((name) => options.config?.[name] !== dataDir),
    'use the option dataDir',
  );
  return settingsOf(options, (given) => {
    const configs = mergeProperties(strict ? new Map() : testProperties, given).set('log.dirs', dataDir);
    return { brokers: [readNodeSettings(configs, { wildcardHost: 'localhost' })] };
  });
}

export function clusterSettings(options: TestClusterOptions): Promise<ReadOptions> {
  const ignored = checkSpelling('a test cluster', options, { ...OPTIONS, brokers: ['number'] });
  const { brokers: count = 3, dataDir, logger = silentLogger } = options;
  if (!Number.isInteger(count) || count < 1 || count > MAX_BROKERS)
    throw new Error(`a cluster has 1 to ${MAX_BROKERS} brokers, not ${count}`);
  for (const name of ignored) warn(logger, `startCluster ignores the option ${name}`);
  warnOfReplaced(options, [...OF_FOLDERS, 'metadata.log.dir'], 'use the option dataDir');
  warnOfReplaced(options, OF_NODES, 'a test cluster chooses it for each node');
  // The folders are those of `ottla start --brokers`.
  const folder = (name: string): string => (dataDir === undefined ? IN_MEMORY : join(dataDir, name));
  const brokers = Array.from({ length: count }, (_, index) => ({
    nodeId: index + 1,
    folder: folder(`broker${index + 1}`),
  }));
  return settingsOf(options, (given) => clusterTopology(given, { controller: folder('controller'), brokers }));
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
  topologyOf: (given: Properties) => Topology,
): Promise<ReadOptions> {
  const { config, port = 0, dataDir, files = [], logger = silentLogger } = options;
  checkValues('files', files, ['string']);
  checkContents(options);
  const contents: Contents[] = [...files.map(readContents), options];
  const given = propertiesOf(config);
  const security = options.security === true ? await secure(given, { port, users: usersOf(contents) }) : undefined;
  if (security !== undefined) contents.push({ users: { [security.username]: security.password } });
  addImpliedConfigs(given, contents, security);
  if (Number(port) !== 0 && config?.['listeners'] !== undefined && !String(config['listeners']).includes(`:${port}`))
    warn(logger, 'the option port has no effect, because the config listeners has the ports');
  if (!given.has('listeners')) given.set('listeners', `PLAINTEXT://127.0.0.1:${port}`);
  if (options.stampRecords === true) given.set('log.message.timestamp.type', 'LogAppendTime');
  if (options.schemaRegistry === true) given.set(registryConfigs.listener, '127.0.0.1:0');
  if (options.as !== undefined) given.set(imitationConfigs.release, options.as);
  if (options.strict === true) given.set(imitationConfigs.strict, 'true');
  if (options.remoteStorage !== undefined && options.remoteStorage !== false)
    given.set(REMOTE_STORAGE, options.remoteStorage === true ? 'memory' : options.remoteStorage);
  if (given.has(REMOTE_STORAGE) && options.strict !== true && !given.has(METADATA_PARTITIONS))
    given.set(METADATA_PARTITIONS, '1');
  const topology = topologyOf(given);
  if (hasMemoryStore(topology) && dataDir !== undefined)
    throw new Error('remote storage in memory would lose records of dataDir: give remoteStorage a folder');
  for (const note of topology.brokers[0]?.notes ?? []) warn(logger, note);
  return { settings: { ...topology, isInMemory: dataDir === undefined, logger, security }, contents };
}
