/** The plan of `--compose`. The test kit runs its nodes, so that they need none of the file's links between containers. */
import { join, resolve } from 'node:path';
import { diskFileSystem, isError, MemoryFileSystem, type Logger } from '../base/index.ts';
import { formatAddress } from '../adapters/http/index.ts';
import { listenerForHttp, readSettingsOfAnyNode, UnusableConfigError } from '../broker/index.ts';
import { clusterProperties, listenerProtocol, mergeProperties, oneFolder, type Properties } from '../config/index.ts';
import { metricsConfigs } from '../services/metrics/index.ts';
import { registryConfigs } from '../services/registry/index.ts';
import type { ComposeCluster } from './compose/read-compose.ts';
import { refuse } from './container/variables.ts';
import {
  brokersIn,
  isAccessible,
  isSingleNode,
  MEMORY_FOLDER,
  refuseFile,
  serviceFolder,
  serviceFoldersIn,
} from './plan/folders.ts';
import { CONFIGS_OF_ONE_NODE, singleNode, type PlannedNodes } from './plan/plan.ts';
import type { LaunchOptions } from './plan/start-options.ts';
import { testClusterNodes, testDefaults } from './plan/test-nodes.ts';
import { exitWith, isUserError } from './process/print-error.ts';
import type { Stopping } from './process/stopping.ts';
import type { StartPlan } from './start-plan.ts';

/** Apache Kafka's defaults, which the file expects instead of those of `--brokers`. */
const AS_IN_KAFKA: Properties = new Map([
  ['default.replication.factor', '1'],
  ['min.insync.replicas', '1'],
]);

/** Logs the warnings, and starts the services of `--with-services`. Rejects with an error whose message is meant for the user. */
export async function readComposePlan(
  files: readonly string[],
  options: LaunchOptions,
  logger: Logger,
  stopping: Pick<Stopping, 'atEnd'>,
): Promise<StartPlan> {
  const fixed = Object.values(CONFIGS_OF_ONE_NODE)
    .flat()
    .find((name) => options.config?.has(name));
  if (fixed !== undefined)
    refuse(`--config ${fixed}`, 'cannot be used with --compose: the file names the nodes, and --data-dir their folder');
  const { readCompose, startServices } = await import('./compose/read-compose.ts');
  const { clusters, others: services, lines, warnings } = readCompose(files, options, process.env);
  // Brokers would read the JAAS file that it names.
  delete process.env['KAFKA_OPTS'];
  const { host, dataDir, memory, strict, logLevel } = options;
  const folderOf = ({ volumeFolder }: ComposeCluster): string | undefined =>
    dataDir ?? (memory === true ? undefined : volumeFolder);
  for (const folder of new Set(clusters.map(folderOf)))
    if (folder !== undefined) refuseOtherData(folder, clusters, logger);
  const [first, ...others] = clusters;
  const plan = planCluster(first, options, folderOf(first));
  // The flags for further ports and for contents apply to the first cluster.
  const ofOthers = { ...(host && { host }), ...(strict && { strict }), logLevel };
  const otherPlans = others.map((each) =>
    planCluster(each, { ...ofOthers, metrics: false, schemaRegistry: options.schemaRegistry }, folderOf(each)),
  );
  const notes = [plan, ...otherPlans].flatMap((each) => [...each.settings.notes, ...proxyNotes(each)]);
  for (const warning of new Set([...warnings, ...notes])) logger.warn(warning);
  if (options.withServices === true && services.names.length > 0)
    await startServices(services, memory === true, (takeDown) => stopping.atEnd(takeDown));
  const ofAll = (key: 'folders' | 'newFolders'): string[] => [
    ...new Set([plan, ...otherPlans].flatMap((each) => each[key])),
  ];
  return { ...plan, folders: ofAll('folders'), newFolders: ofAll('newFolders'), others: otherPlans, leftOut: lines };
}

/** `ottla compose-override`. */
export async function printOverrideFile(files: readonly string[], image: string): Promise<void> {
  const { overrideFile } = await import('./compose/read-compose.ts');
  try {
    const { text, warnings } = overrideFile(files, image, process.env);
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

function refuseOtherData(folder: string, clusters: readonly ComposeCluster[], logger: Logger): void {
  refuseFile(diskFileSystem, folder);
  if (isSingleNode(diskFileSystem, folder) || brokersIn(diskFileSystem, folder) > 0)
    refuse(folder, 'holds the data of a start without --compose: choose another folder');
  const names = clusters.flatMap(({ brokers }) => brokers.flatMap(({ service }) => [service, `${service}.controller`]));
  const unused = serviceFoldersIn(diskFileSystem, folder).filter((each) => !names.map(serviceFolder).includes(each));
  if (unused.length > 0)
    logger.warn(
      `${folder} has the data of services that the file does not have, which stay unused: ${unused.join(', ')}`,
    );
}

function planCluster(cluster: ComposeCluster, given: LaunchOptions, dataDir: string | undefined): StartPlan {
  const { host = 'localhost', proxyPort = cluster.proxyPort } = given;
  const options: LaunchOptions = {
    control: { host: '127.0.0.1', port: 0 },
    proxyHost: host,
    ...given,
    ...(dataDir !== undefined && { dataDir }),
    ...(proxyPort !== undefined && { proxyPort }),
  };
  const path = dataDir && resolve(dataDir);
  try {
    const nodes = planNodes(cluster, options, (name) => (path ? join(path, serviceFolder(name)) : MEMORY_FOLDER));
    const [first] = nodes.brokers as readonly [PlannedNodes['brokers'][number]];
    const { clusterId, topics, users, compatibility } = cluster;
    return {
      ...nodes,
      options,
      settings: { ...first, schemaRegistry: nodes.schemaRegistry, clusterId, voter: undefined, candidate: undefined },
      newClusterId: clusterId,
      async fillFromCompose(target, { testKit, logger }) {
        await testKit.loadContents(target, { sources: [], topics, users, compatibility, isOfCluster: false }, logger);
        return cluster.initialize(
          (name, args) => testKit.runScript(target, name, args),
          (name) => [...target.image().topics].some((topic) => topic.name === name),
        );
      },
      secure: undefined,
      isInMemory: !path,
      fs: path ? diskFileSystem : new MemoryFileSystem(),
      folders: path ? [path] : [],
      newFolders: path && !isAccessible(path) ? [path] : [],
    };
  } catch (error) {
    if (!isError<UnusableConfigError>(error, 'UnusableConfigError')) throw error;
    const services = cluster.brokers.map(({ service }) => service).join(', ');
    throw new UnusableConfigError(
      error.problems.map(({ name, message }) => ({ name, message: `${services}: ${message}` })),
    );
  }
}

function planNodes(
  { brokers, registryPort }: ComposeCluster,
  options: LaunchOptions,
  folderOf: (name: string) => string,
): PlannedNodes {
  const { host = 'localhost', metricsPort, schemaRegistry, schemaRegistryPort = registryPort } = options;
  const address = (port: number | undefined): string =>
    port === undefined ? '' : `http://${formatAddress({ host, port })}`;
  const each = brokers.map(({ service, nodeId, configs }, at) => {
    const folder = folderOf(service);
    // The containers of the registry and the proxy need no password of a broker.
    const ofHttp = new Map([
      [registryConfigs.listener, address(schemaRegistry ? schemaRegistryPort : undefined)],
      [registryConfigs.authentication, 'none'],
      [metricsConfigs.listener, address(metricsPort && metricsPort + at)],
    ]);
    if (brokers.length === 1) {
      const own = new Map([
        ['node.id', `${nodeId}`],
        ['log.dirs', oneFolder(folder)],
      ]);
      return singleNode(
        readSettingsOfAnyNode(mergeProperties(testDefaults(options), ofHttp, configs, own), {
          wildcardHost: 'localhost',
        }),
      );
    }
    const folders = {
      clusterId: undefined,
      controller: folderOf(`${service}.controller`),
      brokers: [{ nodeId, folder }],
    };
    return testClusterNodes(mergeProperties(clusterProperties(brokers.length), AS_IN_KAFKA, ofHttp, configs), folders);
  });
  return { ...(each[0] as PlannedNodes), brokers: each.flatMap((nodes) => nodes.brokers) };
}
