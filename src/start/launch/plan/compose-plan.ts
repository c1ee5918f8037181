/** Translates a compose file into the options of one start for each of its clusters. */
import { resolve } from 'node:path';
import { diskFileSystem, isLoopback } from '../../../base/index.ts';
import { formatAddress } from '../../../adapters/http/index.ts';
import { listenerForHttp, UnusableConfigError } from '../../../broker/index.ts';
import { listenerProtocol, mergeProperties } from '../../../config/index.ts';
import { metricsConfigs } from '../../../metrics/index.ts';
import { registryConfigs } from '../../../schemas/registry/index.ts';
import type { ComposeCluster } from '../../compose/index.ts';
import { refuse } from '../../image/index.ts';
import {
  brokersIn,
  CONFIGS_OF_ONE_NODE,
  isAccessible,
  isSingleNode,
  LOCAL_CONTROL,
  MEMORY_FOLDER,
  refuseFile,
  serviceFolder,
  serviceFoldersIn,
  type ComposeOptions,
} from '../../settings/index.ts';
import type { PlanInput } from './plan-input.ts';
import { exitWith, isUserError } from '../../process/index.ts';
import { completeOptions, readStartPlan, type StartPlan } from './start-plan.ts';

/** Starts and changes nothing. Rejects with an error whose message is meant for the user. */
export async function readComposePlan(given: ComposeOptions, input: PlanInput): Promise<StartPlan> {
  const options = completeOptions(given, { ...input, variables: {} });
  const fixed = Object.values(CONFIGS_OF_ONE_NODE)
    .flat()
    .find((name) => options.config?.has(name));
  if (fixed !== undefined)
    refuse(`--config ${fixed}`, 'cannot be used with --compose: the file names the nodes, and --data-dir their folder');
  const { readCompose, nodeFolders } = await import('../../compose/index.ts');
  const composition = await readCompose(options, input.variables);
  const { clusters } = composition;
  const { mode, compose, keepsData, removesServices, host, dataDir, memory, strict, logLevel, schemaRegistry } =
    options;
  const warnings = new Set([...composition.warnings, ...(dataDir === undefined ? [] : checkFolder(dataDir, clusters))]);
  const logger = { ...input.logger, warn: (text: string) => void warnings.add(text) };
  const plans: StartPlan[] = [];
  for (const [at, cluster] of clusters.entries()) {
    const root = memory === true ? undefined : resolve(dataDir ?? cluster.volumeFolder);
    const folders = root === undefined ? [] : nodeFolders(root, cluster.brokers, dataDir !== undefined);
    // The flags for further ports and for contents apply to the first cluster.
    const flags =
      at === 0
        ? options
        : {
            ...{ mode, compose, keepsData, removesServices },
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
    if (options.fromFile?.includes('compose') === true && host === undefined) refuseBeyondProject(plan);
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
  if (reachesBeyond(plan)) refuse('the container', 'has a remote storage, or a port beyond loopback');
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
    ...{ control: LOCAL_CONTROL, proxyHost: host, ...others, metrics: true, schemaRegistry: true },
    ...(proxyPort !== undefined && { proxyPort }),
    ...(proxyOrigin !== undefined && { proxyOrigin }),
    ...(only !== undefined && !hasController
      ? { config: new Map(only.config).set('node.id', `${only.nodeId}`), dataDir: folders[0] }
      : { nodes: { brokers, controller: folders.at(-1) ?? MEMORY_FOLDER } }),
  };
}

function reachesBeyond({ brokers, schemaRegistry }: StartPlan): boolean {
  const open = [schemaRegistry, ...brokers.flatMap(({ listeners, metrics }) => [...listeners, metrics.listener])];
  const hasStorage = brokers.some(({ remoteStorage }) => (remoteStorage?.location.kind ?? 'memory') !== 'memory');
  return open.some((each) => each !== undefined && !isLoopback(each.host)) || hasStorage;
}

/** A contents file has named the compose file, so the limits of `cluster` hold for its variables too. */
function refuseBeyondProject(plan: StartPlan): void {
  if (reachesBeyond(plan))
    refuse(
      'cluster.compose',
      'names a file with a remote storage, or with a port beyond loopback: start it with --compose',
    );
}

/** `ottla compose-override`. */
export async function printOverrideFile(files: readonly string[], image: string): Promise<void> {
  const { overrideFile } = await import('../../compose/index.ts');
  try {
    const { text, warnings } = await overrideFile(files, image, process.env);
    for (const warning of warnings) process.stderr.write(`ottla: ${warning}\n`);
    process.stdout.write(text);
  } catch (error) {
    if (!isUserError(error)) throw error;
    exitWith(error);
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
