/** Translates a compose file into the options of one start for each of its clusters. */
import { dirname, relative, resolve } from 'node:path';
import { diskFileSystem, Repository, type Logger } from '../../base/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { listenerForHttp, UnusableConfigError } from '../../broker/index.ts';
import { listenerProtocol, mergeProperties } from '../../config/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import type { ComposeCluster } from '../../containers/compose/index.ts';
import { refuse } from '../../containers/image/index.ts';
import {
  brokersIn,
  CONFIGS_OF_ONE_NODE,
  configSettings,
  dataFolderSettings,
  gatherConfigs,
  isAccessible,
  isSingleNode,
  LOCAL_CONTROL,
  MEMORY_FOLDER,
  opensBeyondLoopback,
  refuseBeyondRepository,
  refuseFile,
  serviceFolder,
  serviceFoldersIn,
  type ComposeOptions,
  type RepositorySetting,
  type StartOptions,
} from '../../settings/index.ts';
import type { PlanInput } from './plan-input.ts';
import { exitOnUserError } from '../../process/index.ts';
import { completeOptions, readStartPlan, type StartPlan } from './start-plan.ts';
import { inputsOf, type Inputs } from '../../project/index.ts';

/** Starts and changes nothing. Rejects with an error whose message is meant for the user. */
export async function readComposePlan(given: ComposeOptions, input: PlanInput): Promise<StartPlan> {
  const options = completeOptions(given, { ...input, variables: {} });
  const fixed = Object.values(CONFIGS_OF_ONE_NODE)
    .flat()
    .find((name) => options.config?.has(name));
  if (fixed !== undefined)
    refuse(`--config ${fixed}`, 'cannot be used with --compose: the file names the nodes, and --data-dir their folder');
  const { readCompose, nodeFolders } = await import('../../containers/compose/index.ts');
  const composition = await readCompose(options, input.variables);
  const { clusters } = composition;
  const { mode, compose, keepsData, removesServices, host, dataDir, memory, strict, logLevel, schemaRegistry } =
    options;
  const warnings = new Set([...composition.warnings, ...(dataDir === undefined ? [] : checkFolder(dataDir, clusters))]);
  const logger = { ...input.logger, warn: (text: string) => void warnings.add(text) };
  const plans: StartPlan[] = [];
  const origin = options.origins?.get('compose');
  for (const [at, written] of clusters.entries()) {
    const cluster = origin === undefined ? written : withoutWebOrigins(written, logger);
    refuseBeyondRepository(composeSettingsOf(cluster, options, input.variables));
    const root = memory === true ? undefined : resolve(dataDir ?? cluster.volumeFolder);
    const folders = root === undefined ? [] : nodeFolders(root, cluster.brokers, dataDir !== undefined);
    // The flags for further ports and for contents apply to the first cluster.
    const flags =
      at === 0
        ? options
        : {
            mode,
            compose,
            keepsData,
            removesServices,
            ...(host && { host }),
            strict,
            countsFolder: options.countsFolder,
            logLevel,
            schemaRegistry,
            memory,
            metrics: false,
          };
    const own = { logger, variables: {}, ...(at === 0 && input.contents && { contents: input.contents }) };
    const plan = await readStartPlan(optionsOf(cluster, flags, folders), own).catch((error: unknown) => {
      if (!(error instanceof UnusableConfigError)) throw error;
      const services = cluster.brokers.map(({ service }) => service).join(', ');
      throw new UnusableConfigError(
        error.problems.map(({ name, message }) => ({ name, message: `${services}: ${message}` })),
      );
    });
    if (origin !== undefined && host === undefined && opensBeyondLoopback(plan.brokers))
      refuse('cluster.compose', 'names a file with a port beyond loopback. To allow it, use the flag --compose');
    const { clusterId } = cluster;
    plans.push({
      ...plan,
      newClusterId: clusterId,
      settings: { ...plan.settings, clusterId },
      folders: root ? [root] : [],
    });
  }
  for (const warning of new Set([...warnings, ...plans.flatMap(proxyNotes)])) input.logger.warn(warning);
  const [first, ...others] = plans as [StartPlan, ...StartPlan[]];
  const folders = [...new Set(plans.flatMap((each) => each.folders))];
  return {
    ...first,
    folders,
    newFolders: folders.filter((path) => !isAccessible(path)),
    compose: { options, composition, others },
  };
}

/**
 * Plans the broker of one container, in memory. Rejects with UnusableConfigError.
 * @param canGrow whether the brokers of further containers can join
 */
export async function readContainerPlan(
  cluster: PlannedCluster,
  flags: ComposeOptions,
  logger: PlanInput['logger'],
  canGrow: boolean,
): Promise<StartPlan> {
  const { proxyPort: _, ...options } = optionsOf(cluster, flags, [], canGrow);
  const plan = await readStartPlan(options, { logger, variables: {} });
  const hasStorage = plan.brokers.some(({ remoteStorage }) => (remoteStorage?.location.kind ?? 'memory') !== 'memory');
  if (hasStorage || opensBeyondLoopback(plan.brokers))
    refuse('the container', 'has a remote storage, or a port beyond loopback');
  return { ...plan, newClusterId: cluster.clusterId };
}

type PlannedCluster = Omit<ComposeCluster, 'volumeFolder'>;

/** @param folders those of the brokers, and then that of the controller; none for data in memory */
function optionsOf(
  cluster: PlannedCluster,
  flags: ComposeOptions,
  folders: readonly string[],
  hasController = cluster.brokers.length > 1,
): ComposeOptions {
  const {
    host = 'localhost',
    metricsPort,
    schemaRegistryPort = cluster.registryPort,
    properties: _,
    port: __,
    ...others
  } = flags;
  const { proxyPort = cluster.proxyPort, proxyOrigin = cluster.proxyOrigins } = flags;
  const address = (port: number | undefined): string =>
    port === undefined ? '' : `http://${formatAddress({ host, port })}`;
  const brokers = cluster.brokers.map(({ nodeId, configs }, at) => {
    // The containers of the registry and the proxy need no password of a broker.
    const ofHttp = new Map([
      [registryConfigs.listener, address(flags.schemaRegistry ? schemaRegistryPort : undefined)],
      [registryConfigs.authentication, 'none'],
      [metricsConfigs.listener, address(metricsPort && metricsPort + at)],
    ]);
    return { nodeId, folder: folders[at] ?? MEMORY_FOLDER, config: mergeProperties(ofHttp, configs) };
  });
  const [only] = brokers;
  return {
    control: LOCAL_CONTROL,
    proxyHost: host,
    ...others,
    metrics: true,
    schemaRegistry: true,
    ...(proxyPort !== undefined && { proxyPort }),
    ...(proxyOrigin !== undefined && { proxyOrigin }),
    ...(only !== undefined && !hasController
      ? { config: new Map(only.config).set('node.id', `${only.nodeId}`), dataDir: folders[0] }
      : { nodes: { brokers, controller: folders.at(-1) ?? MEMORY_FOLDER } }),
  };
}

/** The planner has chosen these for this machine, or has taken them from a mount. */
const PLANNED_CONFIG = /^(advertised\.)?listeners$|ssl\.(key|trust)store\.location$/;

/** The folder of the volumes, and the configs of a compose file that the user has not named. */
function* composeSettingsOf(
  cluster: ComposeCluster,
  options: ComposeOptions,
  variables: NodeJS.ProcessEnv,
): Generator<RepositorySetting> {
  const { volumeFolder, brokers } = cluster;
  const origin = options.origins?.get('compose');
  const repository = origin?.repository ?? Repository.around(dirname(options.compose[0] ?? ''));
  if (repository !== undefined && (options.dataDir ?? options.memory) === undefined)
    yield* dataFolderSettings(
      { repository, place: () => volumeFolder },
      'the data folder',
      volumeFolder,
      'the flag --data-dir',
    );
  if (origin === undefined) return;
  const { given } = gatherConfigs(
    options,
    Object.fromEntries(Object.entries(variables).filter(([name]) => name.startsWith('OTTLA_'))),
  );
  for (const { service, configs } of brokers) {
    const written = [...configs].filter(([name, value]) => !PLANNED_CONFIG.test(name) && given.get(name) !== value);
    yield* configSettings(
      new Map(written),
      {
        ...origin,
        place: () => `${options.compose.map((each) => relative('.', each)).join(', ')}, service ${service}`,
      },
      'the flag --compose',
    );
  }
}

/** Many compose files let every web page use their registry or proxy, which a repository may not do. */
function withoutWebOrigins(cluster: ComposeCluster, logger: Logger): ComposeCluster {
  const isOrigin = (name: string): boolean => name === registryConfigs.allowedOrigins;
  if (cluster.proxyOrigins === undefined && !cluster.brokers.some(({ configs }) => configs.keys().some(isOrigin)))
    return cluster;
  logger.warn(
    'web pages of other origins cannot use the schema registry and the HTTP proxy. To allow that, use the flag --compose',
  );
  const brokers = cluster.brokers.map((each) => ({
    ...each,
    configs: new Map([...each.configs].filter(([name]) => !isOrigin(name))),
  }));
  return { ...cluster, brokers, proxyOrigins: undefined };
}

/** `ottla compose-override`. */
export async function printOverrideFile(files: readonly string[], image: string): Promise<void> {
  const { overrideFile } = await import('../../containers/compose/index.ts');
  try {
    const { text, warnings } = await overrideFile(files, image, process.env);
    for (const warning of warnings) process.stderr.write(`ottla: ${warning}\n`);
    process.stdout.write(text);
  } catch (error) {
    exitOnUserError(error);
  }
}

function proxyNotes({ options, settings: { config } }: StartPlan): string[] {
  const listener = listenerForHttp(config);
  const isOpen = options.proxyPort === undefined || listenerProtocol(config, listener) === 'PLAINTEXT';
  return isOpen ? [] : [`the HTTP proxy has the TLS and the users of listener ${listener}`];
}

/** Returns the warnings about the folder of `--data-dir`. Throws if it has other data. */
function checkFolder(folder: string, clusters: readonly ComposeCluster[]): string[] {
  refuseFile(diskFileSystem, folder);
  if (isSingleNode(diskFileSystem, folder) || brokersIn(diskFileSystem, folder) > 0)
    refuse(folder, 'holds the data of a start without --compose: choose another folder');
  const names = clusters.flatMap(({ brokers }) => brokers.flatMap(({ service }) => [service, `${service}.controller`]));
  const unused = serviceFoldersIn(diskFileSystem, folder).filter((each) => !names.map(serviceFolder).includes(each));
  return unused.length === 0
    ? []
    : [`${folder} has the data of services that the file does not have, which stay unused: ${unused.join(', ')}`];
}

/** What a start with these options would depend on. Rejects as the planner does. @param folder that of the project */
export async function askedInputs(options: StartOptions, files: readonly string[], folder?: string): Promise<Inputs> {
  if (options.mode !== 'compose') return inputsOf(options, files, undefined, folder);
  const { readCompose } = await import('../../containers/compose/index.ts');
  return inputsOf(options, files, (await readCompose(options, process.env)).sources, folder);
}
