import { assert, holdProcess, LogLevels } from '../base/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import { THIS_BROKER, type MetadataImage } from '../metadata/index.ts';
import { noMetrics, type MetricsSettings } from '../metrics/index.ts';
import { ConnectionRates } from '../authorization/index.ts';
import { answerFrame, ownRequests } from '../server/index.ts';
import type { Broker, BrokerExtras, Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { clientRequests } from './client-requests.ts';
import { clusterIdToJoin, hasRemoteController, openCluster } from './cluster.ts';
import { consoleAccess, Rebalances } from './console-access.ts';
import { CurrentConfig, type BrokerContext } from './context.ts';
import { reportCordoned, reportFailures } from './controller-reports.ts';
import { DynamicListeners } from './dynamic-listeners.ts';
import { quotaWindows } from './effective-configs.ts';
import { removeExpiredTokens } from './expired-tokens.ts';
import { failWhenReplaced, followMetadata, checkClusterAtStart, unsupportedDynamicConfigs } from './follow-metadata.ts';
import { replicateInternalTopics } from './internal-replicas.ts';
import { scheduleLogWork, startCleaner } from './log-maintenance.ts';
import { LOGGERS } from './loggers.ts';
import { BrokerMetrics } from './metrics.ts';
import { openDirectories } from './open-directories.ts';
import { openListeners } from './open-listeners.ts';
import { openPartitions } from './open-partitions.ts';
import { startSchemaRegistry } from './schema-registry.ts';
import { openSecurity } from './security.ts';
import type { ListenerPlan } from './settings.ts';
import { checkTieredTopics, openTieredStorage, startSnapshots } from './tiered.ts';
import { openControllerListener } from './controller-listener.ts';

/**
 * Starts a broker with its controller. Resolves when clients can connect.
 * Rejects with UnusableConfigError, LogDirectoryError, ListenError or FileError, each with a message for the operator.
 */
export async function startBroker(
  config: BrokerConfig,
  listeners: readonly ListenerPlan[],
  environment: Environment,
  metrics: MetricsSettings = noMetrics,
  extras: BrokerExtras = {},
): Promise<Broker> {
  const cleanups = new Cleanups();
  try {
    // While a new broker waits for its controllers, it may have no open socket that would keep the process running.
    return await holdProcess(start(config, listeners, environment, metrics, extras, cleanups));
  } catch (error) {
    await cleanups.run();
    throw error;
  }
}

async function start(
  staticConfig: BrokerConfig,
  plans: readonly ListenerPlan[],
  environment: Environment,
  shown: MetricsSettings,
  { newClusterId, schemaRegistry: registryListener, controls, controllerListeners = [], ...ofRemote }: BrokerExtras,
  cleanups: Cleanups,
): Promise<Broker> {
  const { clock, random } = environment;
  const networkClock = controls?.networkClock ?? clock;
  const levels = new LogLevels(environment.logger, Object.values(LOGGERS), environment.logLevel, networkClock);
  cleanups.add(() => levels.flush());
  const nodeId = staticConfig.get('node.id');
  const current = new CurrentConfig(staticConfig, nodeId);
  const context: BrokerContext = { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups };

  const metrics = new BrokerMetrics(shown, { clock, logger: levels.logger(LOGGERS.metrics) });
  const fs = metrics.measured(environment.fs);
  // The metrics listener closes last, because `/health` reports the shutdown.
  cleanups.add(() => metrics.close());

  const ofSecurity = {
    clock: networkClock,
    random,
    logger: levels.logger(LOGGERS.network),
    image: (): MetadataImage => cluster.image(),
    connect: environment.connect,
  };
  const security = await openSecurity(
    staticConfig,
    plans,
    ofSecurity,
    [shown.listener, registryListener].filter((endpoint) => endpoint !== undefined),
  );
  const connect = environment.connect ?? security.connect.brokers;
  // A test that advances the clock must not end broker sessions or make followers lag.
  const clusterClock = hasRemoteController(staticConfig) ? networkClock : clock;
  const ofCluster = {
    fs,
    config: staticConfig,
    connect: environment.connect ?? security.connect.controllers,
    clock: clusterClock,
    logger: levels.logger(LOGGERS.metadata),
  };
  const storage = openDirectories(context, fs, newClusterId ?? (await clusterIdToJoin(ofCluster)));
  const { directories } = storage;
  const { listening, openFixedPorts, pool, openPorts, endpoints } = await openListeners(
    context,
    plans,
    security.listeners,
    controls?.keptPorts,
  );
  const { cluster, controller, serve, leave, forward } = await openCluster({
    ...ofCluster,
    random,
    directory: `${directories.metadataPath}/__cluster_metadata-0`,
    directoryId: directories.metadataDirectoryId,
    nodeId,
    clusterId: directories.clusterId,
    logDirectoryIds: directories.directoryIds,
    cordonedDirectoryIds: directories.cordonedIds,
    previousBrokerEpoch: directories.previousBrokerEpoch,
    endpoints,
    onFailed: storage.metadataFailed,
  });
  const movesLeaders = staticConfig.get('controlled.shutdown.enable');
  cleanups.add(() => cluster.close({ fence: movesLeaders }));
  if (controller !== undefined)
    cleanups.add(removeExpiredTokens(cluster, { image: () => cluster.image(), config: staticConfig, clock }));
  storage.registeredWith(cluster);
  failWhenReplaced(context, cluster, storage.metadataFailed);
  current.update(cluster.image());
  const hasRemoteStorage = ofRemote.remoteStorage !== undefined;
  if (!hasRemoteStorage) checkTieredTopics(context, cluster.image());

  const rebalances = new Rebalances(clock, controls?.onGroupEvent);
  const ofPartitions = { ...controls, onGroupEvent: rebalances.add };
  const partitions = openPartitions(context, {
    directories,
    cluster,
    connect,
    clusterClock,
    pool,
    hasRemoteStorage,
    controls: ofPartitions,
  });
  const { replicas, coordinators, producerIds, throttles } = partitions;
  const { tiered, claimed } =
    (await openTieredStorage(context, { ...ofRemote, cluster, replicas, connect, pool })) ?? {};
  reportFailures(cluster, directories, environment);
  const dynamicListeners = new DynamicListeners(context, {
    listening,
    plans,
    security,
    securityOf: (config, listener) => openSecurity(config, [listener], ofSecurity),
    openPorts,
    image: ofSecurity.image,
  });
  await followMetadata(context, cluster, partitions, ({ isOfThisBroker }) => {
    listening.limitsChanged();
    return isOfThisBroker ? dynamicListeners.configsChanged() : undefined;
  });
  cleanups.add(reportCordoned(cluster, directories, environment));
  await storage.unlessFailed(replicas.directoriesReported());
  if (controller !== undefined) {
    await serve();
    await checkClusterAtStart(context, cluster, controllerListeners.length > 0);
  }
  warnOfUnsupported(context, cluster.image());

  const { groups, transactions, markers, membership } = coordinators;
  const { pipeline, sessions, topicRights } = await clientRequests(
    {
      nodeId,
      cluster,
      forward,
      quorum: () => {
        assert(controller !== undefined, 'the controllers answer requests about their quorum');
        return controller.quorum();
      },
      replicas,
      directories,
      groups,
      transactions,
      share: coordinators.share,
      membership,
      markers,
      pool,
      leaderThrottle: throttles.leader,
      producerIds,
      clock: networkClock,
      levels,
      securityProblem: (changes) => dynamicListeners.problemOf(changes),
      config: () => current.value,
    },
    { staticConfig, clock, random, metrics: metrics.requests, interceptor: controls?.interceptor },
  );
  if (controller === undefined) await storage.unlessFailed(serve());
  await storage.unlessFailed(tiered?.start());
  await openFixedPorts();
  await dynamicListeners.start();
  const rates = new ConnectionRates(
    () => cluster.image().clientQuotas,
    () => current.acceptLimits,
    quotaWindows(staticConfig),
  );
  listening.serve(pipeline, rates);
  // A second time, because cleanups run in reverse order and connections must close before the partitions.
  cleanups.add(() => listening.close());
  if (controller !== undefined && controllerListeners.length > 0) {
    const ofController = await openControllerListener({
      nodeId,
      controller,
      plans: controllerListeners,
      config: staticConfig,
      rates,
      clock: networkClock,
      random,
      logger: levels.logger(LOGGERS.network),
      levels,
    });
    cleanups.add(() => ofController.close());
    cleanups.add(replicateInternalTopics(cluster, staticConfig, levels.logger(LOGGERS.metadata)));
    for (const [name, port] of ofController.openPorts) openPorts.set(name, port);
  }
  scheduleLogWork(directories, context);
  const cleaner = startCleaner(directories, context);

  const betweenBrokers = { listener: readListeners(staticConfig).listeners.interBrokerName, clock: networkClock };
  const access = { local: { nodeId, request: ownRequests(pipeline, betweenBrokers) }, principal: THIS_BROKER, connect };
  const request = ownRequests(pipeline, { listener: endpoints[0]?.listener ?? '', clock: networkClock });
  const registry =
    registryListener &&
    (await startSchemaRegistry(context, registryListener, {
      advertisedHost: endpoints[0]?.host ?? 'localhost',
      cluster,
      access,
      security: security.http(registryListener),
      httpRequest: security.httpRequest,
      topicRights,
      replicas,
      clusterId: directories.clusterId,
    }));

  let handsOver = true;
  cleanups.add(() => (handsOver && movesLeaders ? leave() : undefined));
  const snapshots =
    tiered &&
    claimed &&
    (await startSnapshots(context, { store: claimed, image: ofSecurity.image, access, onSnapshot: tiered.onSnapshot }));

  let closing: Promise<void> | undefined;
  const metricsPort = await metrics.show(
    {
      nodeId,
      clusterId: directories.clusterId,
      image: () => cluster.image(),
      replicas,
      directories,
      access,
      groups: coordinators.groupShards,
      transactions: coordinators.transactionShards,
      cleaner: () => cleaner?.figures,
      network: listening.metrics,
      connections: () => listening.connectionsByListener,
      unsentBytes: () => pipeline.outstandingBytes,
      fetchSessions: () => sessions.size,
      share: () => coordinators.share.figures,
      remote: () => tiered && { ...tiered.figures, snapshotSavedAt: snapshots?.savedAt },
    },
    {
      offlineDirectories: () =>
        directories
          .describe()
          .filter(({ directory }) => directory === undefined)
          .map(({ absolutePath }) => absolutePath),
      lost: storage.failure,
      isShuttingDown: () => closing !== undefined,
    },
    shown.listener && security.http(shown.listener),
  );
  return {
    nodeId,
    clusterId: directories.clusterId,
    addresses: endpoints.map(({ listener, host, port }) => ({ listener, host, port })),
    openPorts,
    image: () => cluster.image(),
    request,
    access,
    forConsole: consoleAccess(context, { pipeline, listening, security, rebalances }),
    replicas,
    tiered,
    postponeTimeouts: (memberIds, byMs) => groups.postponeTimeouts(memberIds, byMs),
    async cleanLogs() {
      if (tiered !== undefined) {
        // Local retention may roll a segment, which can then be copied and deleted.
        await tiered.runOnce();
        directories.enforceRetention(clock.now());
        await tiered.runOnce();
      }
      directories.enforceRetention(clock.now());
      cleaner?.start();
      await cleaner?.idle();
    },
    answerFrame: (frame, client) => answerFrame(pipeline, frame, client, networkClock),
    metricsPort,
    schemaRegistryPort: registry?.port,
    schemaRegistry: registry?.answer,
    failed: storage.failed,
    close(options = {}) {
      handsOver = options.handsOver ?? true;
      return (closing ??= cleanups.run());
    },
  };
}

/** Logs a warning for dynamic configs without effect; `readNodeSettings` reports the static ones. */
function warnOfUnsupported({ levels }: BrokerContext, image: MetadataImage): void {
  const names = unsupportedDynamicConfigs(image);
  if (names.length === 0) return;
  levels.logger(LOGGERS.broker).warn(`these configs are stored, but have no effect yet: ${names.join(', ')}`);
}
