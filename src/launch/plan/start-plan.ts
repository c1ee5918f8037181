/** The planner of every start. A front end only translates its spelling into `StartOptions`. */
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import {
  copyTree,
  diskFileSystem,
  MemoryFileSystem,
  systemClock,
  type FileSystem,
  type Logger,
} from '../../base/index.ts';
import { UnusableConfigError, type NodeSettings } from '../../broker/index.ts';
import { mergeProperties } from '../../config/index.ts';
import { canonicalHostName } from '../../adapters/network/index.ts';
import type { Composition } from '../../containers/compose/index.ts';
import { clusterFolderNotes, type ImageStart } from '../../containers/image/index.ts';
import { readClusterConfigs, type ClusterConfigs } from './cluster-configs.ts';
import {
  isAccessible,
  newClusterFolders,
  readStartSettings,
  refuseDynamicQuorum,
  refuseUnusableFolders,
  wordsOf,
  type ComposeOptions,
  type StartOptions,
  type ListedNodes,
  type StartSettings,
} from '../../settings/index.ts';
import { prepareClusterFolder, readClusterFolder } from './cluster-folder.ts';
import { clusterNodes, singleNode, type Plan } from './plan.ts';
import { checkPreloadedFolder } from './preloaded-folder.ts';
import { refuseBusyPorts } from './refusals.ts';
import { refuseUndoneSecurity, secureFolder, type SecureFolder } from './secure-folder.ts';
import { listedNodes, testClusterNodes, testDefaults, withBrokerPorts } from './test-nodes.ts';
import { withOptionsOfRun } from './test-brokers.ts';
import { withImpliedOptions, type PlanInput } from './plan-input.ts';
import type { Contents } from '../../contents-format/index.ts';
import { applyUpgrade } from './upgrade.ts';

export interface StartPlan extends Plan {
  /** The console, the control API and the contents are as the flags say. */
  readonly options: StartOptions;
  /** Those of the only node, or of a cluster's first broker. */
  readonly settings: StartSettings;
  /** Undefined without `--brokers`. */
  readonly cluster?: ClusterConfigs;
  /** Undefined unless this node is the program of a container. */
  readonly container?: ImageStart | undefined;
  readonly compose?: ComposeStart;
  /** The code that loads them empties the list, so that their records do not stay in memory. */
  readonly contents?: Contents[] | undefined;
  readonly secure: SecureFolder | undefined;
  readonly fs: FileSystem;
  /** The folders that did not exist before this start. */
  readonly newFolders: readonly string[];
}

export interface ComposeStart {
  readonly options: ComposeOptions;
  readonly composition: Composition;
  /** The plans of the clusters after the first. */
  readonly others: readonly StartPlan[];
}

type Planned = Omit<StartPlan, 'options' | 'fs' | 'isInMemory'>;

export interface StartInput extends PlanInput {
  readonly container?: ImageStart | undefined;
}

/** Adds what a surrounding run and the contents imply. */
export const completeOptions = <Options extends StartOptions>(given: Options, input: PlanInput): Options =>
  withImpliedOptions(withOptionsOfRun(given), input);

/** Logs the warnings, and changes nothing. Rejects with an error whose message is meant for the user. */
export async function readStartPlan(given: StartOptions, input: StartInput): Promise<StartPlan> {
  const options = completeOptions(given, input);
  applyUpgrade(options, input.contents ?? [], input.logger);
  const plan = await planNodes(options, input);
  const { users = {} } = plan.secure?.signIn ?? {};
  if (Object.keys(users).length === 0) return { ...plan, contents: input.contents };
  const { contents = [] } = input;
  contents.push({ users });
  return { ...plan, contents };
}

/** Writes what the nodes need before they start: the keys of `--secure`, and the folder of `--brokers`. Throws as the planner does. */
export function prepareStart({ secure, options, folders: [folder], fs, isInMemory }: StartPlan, logger: Logger): void {
  secure?.write();
  const { brokers: count } = options;
  if (count !== undefined && folder !== undefined && !isInMemory)
    prepareClusterFolder(fs, folder, { count, logger, flag: wordsOf(options)('--brokers') });
}

async function planNodes(options: StartOptions, input: StartInput): Promise<StartPlan> {
  const { memory: isInMemory = false } = options;
  if (options.from !== undefined) return planPreloaded(options.from, options, input);
  const fs = isInMemory ? new MemoryFileSystem() : diskFileSystem;
  if (options.mode === 'compose' && options.nodes !== undefined)
    return { ...planListed(options.nodes, input), options, fs, isInMemory };
  const planned = await (options.brokers === undefined
    ? planNode(options, input, fs)
    : planCluster({ ...options, brokers: options.brokers }, input, fs));
  return { ...planned, options, fs, isInMemory };
}

/** Plans for the folder on the disk, which changes nothing in a complete one, and then replaces the disk. */
async function planPreloaded(
  path: string,
  { from: _from, memory: _memory, ...options }: StartOptions,
  input: StartInput,
): Promise<StartPlan> {
  const say = wordsOf(options);
  const refuse = (problem: string): never => {
    throw new UnusableConfigError([{ name: '--from', message: `${say('--from')} ${problem}` }]);
  };
  if (options.dataDir !== undefined) refuse(`keeps all data in memory: remove ${say('--data-dir')}`);
  if (options.brokers !== undefined && options.mode === 'server') refuse('with --brokers needs --control');
  const dataDir = resolve(path);
  checkPreloadedFolder(diskFileSystem, dataDir, options.brokers);
  const plan = await planNodes({ ...options, dataDir }, input);
  const fs = new MemoryFileSystem();
  // The test kit copies the folder of each node itself.
  if (options.mode === 'server') copyTree({ files: diskFileSystem, path: dataDir }, { files: fs, path: dataDir });
  return { ...plan, fs, isInMemory: true, isPreloaded: true };
}

async function planNode(options: StartOptions, input: StartInput, fs: FileSystem): Promise<Planned> {
  const { container, logger, variables } = input;
  const secure = await secureFolder(options, input);
  const ofSecurity = (secure ?? input.security)?.properties;
  const ofTest = options.mode === 'server' ? new Map() : testDefaults(options);
  const defaults = mergeProperties(ofTest, ofSecurity ?? new Map());
  await container?.chooseStore(defaults, () => secure?.write());
  const read = (machine: string): StartSettings =>
    container?.readSettings(defaults, machine) ?? readStartSettings(options, variables, defaults, machine);
  let settings = read(hostname());
  // The certificate of --secure has the plain name.
  if (secure === undefined && settings.listeners.some(({ advertised }) => advertised?.host === hostname()))
    settings = read(await canonicalHostName(systemClock));
  const { config } = settings;
  if (ofSecurity !== undefined) refuseUndoneSecurity(settings, options);
  for (const note of settings.notes) logger.warn(note);
  refuseUnusableFolders(fs, config);
  refuseDynamicQuorum(fs, config, logger);
  await container?.check(fs, settings);
  const isBroker = config.get('process.roles').includes('broker');
  const nodes = isBroker ? singleNode(settings) : { brokers: [], controller: settings, schemaRegistry: undefined };
  const paths = isBroker ? config.get('log.dirs') : [config.get('metadata.log.dir')];
  const folders = paths.map((path) => resolve(path));
  const newFolders = options.memory === true ? [] : folders.filter((path) => !isAccessible(path));
  return { ...nodes, newClusterId: settings.clusterId, settings, container, secure, folders, newFolders };
}

function planListed(listed: ListedNodes, { logger }: PlanInput): Planned {
  const nodes = listedNodes(listed);
  const [first] = nodes.brokers as readonly [NodeSettings];
  for (const note of first.notes) logger.warn(note);
  const settings = {
    ...first,
    schemaRegistry: nodes.schemaRegistry,
    clusterId: undefined,
    voter: undefined,
    candidate: undefined,
  };
  return { ...nodes, settings, secure: undefined, folders: [], newFolders: [] };
}

async function planCluster(
  options: StartOptions & { readonly brokers: number },
  input: PlanInput,
  fs: FileSystem,
): Promise<Planned> {
  const { logger, variables } = input;
  const cluster = await readClusterConfigs(options, input);
  const { given, common, path, layout, secure, firstBroker: settings } = cluster;
  if (options.check !== true) await refuseBusyPorts(layout.listeners, options.brokers);
  for (const note of settings.notes) logger.warn(note);
  if (options.image !== undefined && path !== undefined)
    for (const note of clusterFolderNotes(resolve(path), options, variables)) logger.warn(note);
  const newFolders = path === undefined || isAccessible(path) ? [] : [resolve(path)];
  const folders =
    path === undefined
      ? newClusterFolders(undefined, options.brokers, options.idsFromZero === true ? 0 : 1)
      : readClusterFolder(
          fs,
          path,
          { count: options.brokers, logger, flag: wordsOf(options)('--brokers') },
          settings,
          given.get('metadata.log.dir'),
        );
  return {
    ...(options.mode === 'server'
      ? clusterNodes(common, folders, layout.controller)
      : withBrokerPorts(testClusterNodes(common, folders, options.controllers), options.brokerPort)),
    schemaRegistry: settings.schemaRegistry,
    newClusterId: folders.clusterId ?? settings.clusterId,
    settings,
    cluster,
    secure,
    folders: path === undefined ? [] : [resolve(path)],
    newFolders,
  };
}

/** The folders on the disk of all nodes, also those of the further clusters of a compose file. */
export function nodeFoldersOf(plan: StartPlan): string[] {
  if (plan.isInMemory) return [];
  const nodes = [plan, ...(plan.compose?.others ?? [])].flatMap((each) =>
    [...each.brokers, each.controller ?? []].flat(),
  );
  const folders = nodes.flatMap(({ config }) =>
    [...config.get('log.dirs'), config.get('metadata.log.dir') || []].flat(),
  );
  return [...new Set(folders.map((path) => resolve(path)))];
}
