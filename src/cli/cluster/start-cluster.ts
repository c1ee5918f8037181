import { resolve } from 'node:path';
import { diskFileSystem, MemoryFileSystem, systemClock, systemRandom } from '../../base/index.ts';
import {
  openSecurity,
  startClusterRegistry,
  startController,
  UnusableConfigError,
  type ClusterRegistry,
  type Controller,
} from '../../broker/index.ts';
import type { Properties } from '../../config/index.ts';
import { ownTarget } from '../../console/index.ts';
import type { LogOptions, OpenedLog } from '../log-options.ts';
import { updateMinIsr } from '../min-insync-replicas.ts';
import { clusterReadyMessage } from '../ready-message.ts';
import { describeSecure } from '../secure-start.ts';
import { startConsole } from '../start-console.ts';
import { DEFAULT_DATA_DIR, type StartOptions } from '../start-settings.ts';
import type { Stopping } from '../stopping.ts';
import { brokerArguments } from './broker-arguments.ts';
import { BrokerProcess } from './broker-process.ts';
import { controllerSettings, readClusterSettings } from './cluster-settings.ts';
import { ClusterStartError } from './cluster-start-error.ts';
import { startControlledCluster } from './controlled-cluster.ts';
import { fillCluster } from './fill-cluster.ts';
import {
  brokersIn,
  clusterFolders,
  CONTROLLER_ID,
  isSingleNode,
  refuseFile,
  refuseSeparateMetadata,
  type ClusterFolders,
} from './folders.ts';
import { refuseLostMetadata } from './lost-metadata.ts';
import type { BrokerStartedMessage } from './messages.ts';
import { refuseBusyPorts } from './refusals.ts';
import { writeSecretsFile } from './secrets-file.ts';

export type ClusterOptions = StartOptions & LogOptions & { readonly brokers: number };

/**
 * Runs a cluster on this machine: the controller in this process, and each broker in its own process. Resolves when clients can
 * connect to all brokers. Rejects with an error whose message is meant for the user.
 */
export async function startCluster(
  options: ClusterOptions,
  { logger, forBroker }: OpenedLog,
  stopping: Stopping,
): Promise<void> {
  const settings = await readClusterSettings(options);
  const { given, shared, layout, clusterId, secure, firstBroker, notes } = settings;
  await refuseBusyPorts(layout.listeners, options.brokers);
  for (const note of notes) logger.warn(note);
  const named = options.memory === true ? undefined : dataFolder(options, given);
  if (named !== undefined) refuseFile(diskFileSystem, named);
  const folder = named && resolve(named);
  const adopts = folder !== undefined && isSingleNode(diskFileSystem, folder);
  if (adopts) refuseSeparateMetadata(diskFileSystem, folder, given.get('metadata.log.dir'));
  const folders =
    folder === undefined ? inMemory(options.brokers) : clusterFolders(diskFileSystem, folder, options.brokers);
  if (adopts)
    logger.warn(
      `${folder} held the data of a single node; they now belong to the first broker of the cluster, so later starts need --brokers`,
    );
  if (folder !== undefined) refuseLostMetadata(diskFileSystem, folder);
  const existing = folder === undefined ? 0 : brokersIn(diskFileSystem, folder);
  if (existing > options.brokers)
    logger.warn(
      `${folder} has the data of ${existing} brokers, but only ${options.brokers} will start: use --brokers ${existing} to start all`,
    );
  const where = folder === undefined ? 'in memory' : `in ${folder}`;
  const { control } = options;
  if (control !== undefined)
    return startControlledCluster(
      { ...options, control },
      { settings, folders, previousSize: existing, where, log: forBroker, stopping },
    );
  const fs = folder === undefined ? new MemoryFileSystem() : diskFileSystem;
  const nodeSettings = controllerSettings(settings, folders.controller);
  const environment = { fs, clock: systemClock, random: systemRandom, ...forBroker };
  const controller = await startController(nodeSettings.config, nodeSettings.controllerListeners, environment, {
    newClusterId: folders.clusterId ?? clusterId,
  });
  // If this process was killed before, the metadata still lists its brokers as running. The first broker is reported last, so
  // that it becomes the last leader of all partitions that it has.
  for (const id of [...controller.image().brokers.keys()].sort((a, b) => b - a)) await controller.brokerEnded(id);
  const before = controller.image();
  const secrets = writeSecretsFile(shared);
  const brokers = folders.brokers.map(
    ({ nodeId, folder: own }, index) =>
      new BrokerProcess({
        nodeId,
        clusterId: controller.clusterId,
        program: process.argv[1] ?? '',
        clock: systemClock,
        logger,
        onDied: () => controller.brokerEnded(nodeId),
        args: (ready) =>
          brokerArguments(
            options,
            {
              nodeId,
              index,
              folder: folder && own,
              controller: `${CONTROLLER_ID}@${layout.controller.host}:${controller.port}`,
              layout,
              shared,
              secrets,
              given,
            },
            ready,
          ),
      }),
  );
  process.once('exit', () => brokers.forEach((broker) => broker.kill()));
  let registry: ClusterRegistry | undefined;
  let filling: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    // The next start would take half of the contents for complete.
    await filling?.catch(() => {});
    await registry?.close();
    await stopAll(brokers, controller);
  };
  stopping.started({ failed: controller.failed, close });
  const ready = await Promise.all(brokers.map((broker) => broker.start()));
  const started = ready.filter((each): each is BrokerStartedMessage => each !== undefined);
  if (started.length < brokers.length) {
    await stopAll(brokers, controller);
    throw new ClusterStartError(brokers.filter((_, index) => ready[index] === undefined).map(({ nodeId }) => nodeId));
  }
  await updateMinIsr(controller, { image: before, size: before.brokers.size }, options, nodeSettings.config, logger);
  try {
    registry = await startClusterRegistry(controller, firstBroker, environment);
    await (filling =
      options.contents && fillCluster(options.contents, { controller, registry, firstBroker, environment }));
  } catch (error) {
    await close();
    throw error;
  }
  const registryPort = registry?.port;
  const activity = async () =>
    (await Promise.all(brokers.map((each) => each.activity()))).flatMap((each) => each ?? []);
  const children = () => brokers.flatMap(({ forConsole }) => forConsole ?? []);
  const services = { ...environment, image: () => controller.image() };
  const ofConsole = await startConsole(options, {
    settings: firstBroker,
    target: () => ownTarget({ settings: firstBroker, brokers: started, registryPort, activity, children }),
    security: async (endpoint) =>
      (await openSecurity(firstBroker.config, firstBroker.listeners, services)).http(endpoint),
    logger,
    close,
  });
  const ofSecure = secure === undefined ? '' : describeSecure(secure, firstBroker, started, registryPort);
  process.stdout.write(
    clusterReadyMessage(started, registryPort, firstBroker, where, systemClock.elapsed()) + ofConsole + ofSecure,
  );
}

/** The brokers stop first: a controlled shutdown needs the controller. */
async function stopAll(brokers: readonly BrokerProcess[], controller: Controller): Promise<void> {
  await Promise.all(brokers.map((broker) => broker.stop()));
  await controller.close();
}

/** If a properties file names the folder of a single node, it becomes the folder of the cluster. */
function dataFolder({ dataDir }: ClusterOptions, given: Properties): string {
  if (dataDir !== undefined) return dataDir;
  const configured = given.get('log.dirs') ?? given.get('log.dir') ?? DEFAULT_DATA_DIR;
  const [folder = '', ...others] = configured.split(',').map((each) => each.trim());
  if (others.length === 0) return folder;
  const message = `log.dirs names ${others.length + 1} folders, but a cluster on this machine uses only one: choose it with --data-dir`;
  throw new UnusableConfigError([{ name: 'log.dirs', message }]);
}

const inMemory = (count: number): ClusterFolders => ({
  clusterId: undefined,
  controller: '/controller',
  brokers: Array.from({ length: count }, (_, index) => ({ nodeId: index + 1, folder: '/memory' })),
});
