import { LogLevels } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { LocalController, refuseCandidateFolder } from '../metadata/index.ts';
import { featureLimitsOf, answerFrame } from '../server/index.ts';
import { LogDirectories } from '../storage/index.ts';
import type { Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { CONTROLLER_LOGGERS as LOGGERS, controllerAccess, type Controller } from './controller.ts';
import { removeExpiredTokens } from './expired-tokens.ts';
import { replicateInternalTopics } from './internal-replicas.ts';
import type { ListenerPlan } from './settings.ts';
import { openControllerListener } from './controller-listener.ts';
import { watchFolder } from './watch-folder.ts';

/**
 * Starts a controller without a broker (`process.roles=controller`). Resolves when brokers can connect.
 * Rejects with LogDirectoryError, MetadataLogError, ListenError or FileError, each with a message for the operator.
 * @param listeners `controllerListeners` of the node settings
 */
export async function startController(
  config: BrokerConfig,
  listeners: readonly ListenerPlan[],
  environment: Environment,
  extras: { readonly newClusterId?: string | undefined } = {},
): Promise<Controller> {
  const cleanups = new Cleanups();
  return cleanups.runIfRejected(start(config, listeners, environment, extras, cleanups));
}

async function start(
  config: BrokerConfig,
  plans: readonly ListenerPlan[],
  environment: Environment,
  { newClusterId }: { readonly newClusterId?: string | undefined },
  cleanups: Cleanups,
): Promise<Controller> {
  const { fs, clock, random, connect } = environment;
  const levels = new LogLevels(environment.logger, Object.values(LOGGERS), environment.logLevel, clock);
  cleanups.add(() => levels.flush());
  const nodeId = config.get('node.id');
  const metadataPath = config.get('metadata.log.dir');
  refuseCandidateFolder(fs, metadataPath);
  let fail: (error: Error) => void = () => {};
  const directories = LogDirectories.open({
    fs,
    clock,
    random,
    logger: levels.logger(LOGGERS.storage),
    paths: [metadataPath],
    metadataPath,
    nodeId,
    newClusterId,
    producerIdExpirationMs: () => config.get('producer.id.expiration.ms'),
  });
  const failed = new Promise<Error>((resolve) => (fail = resolve));
  directories.onLost(fail);
  const { clusterId } = directories;
  // Storing the epoch at the end marks a clean shutdown, after which the metadata log must be valid to its end.
  let epoch = directories.previousBrokerEpoch;
  cleanups.add(() => directories.close({ brokerEpoch: epoch }));
  cleanups.add(watchFolder(fs, clock, metadataPath, fail));
  const properties = new Map(config.layers.flatMap((layer) => [...layer.properties]));
  const controller = await LocalController.open({
    fs,
    clock,
    random,
    logger: levels.logger(LOGGERS.metadata),
    directory: `${metadataPath}/__cluster_metadata-0`,
    nodeId,
    clusterId,
    ownBrokerId: undefined,
    config: properties,
    featureLimits: featureLimitsOf(properties),
    wasStoppedCleanly: epoch !== undefined,
    isPreloaded: environment.isPreloaded,
    onFailed: fail,
  });
  epoch = controller.quorum().leaderEpoch;
  cleanups.add(() => controller.close());
  cleanups.add(removeExpiredTokens(controller, { image: () => controller.publisher.image, config, clock }));
  const logger = levels.logger(LOGGERS.network);
  const listener = await openControllerListener({
    nodeId,
    controller,
    plans,
    config,
    clock,
    random,
    logger,
    levels,
    connect,
  });
  cleanups.add(() => listener.close());
  let closing: Promise<void> | undefined;
  const cluster = controllerAccess(controller);
  cleanups.add(replicateInternalTopics(cluster, config, levels.logger(LOGGERS.metadata)));
  return {
    ...cluster,
    nodeId,
    clusterId,
    port: listener.openPorts.get(plans[0]?.name ?? '') ?? 0,
    answerFrame: (frame, client) => answerFrame(listener.pipeline, frame, client, clock),
    failed,
    close: () => (closing ??= cleanups.run()),
  };
}
