import type { Clock } from '../base/index.ts';
import type { HttpEndpoint } from '../adapters/http/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import type { BrokerExtras, Environment } from './broker.ts';
import { clusterIdToJoin, hasRemoteController, openCluster, type OpenedCluster } from './cluster.ts';
import type { BrokerContext } from './context.ts';
import { DynamicListeners } from './dynamic-listeners.ts';
import { removeExpiredTokens } from './expired-tokens.ts';
import { failWhenReplaced } from './follow-metadata.ts';
import { keepGuards, storeFormerGuards } from './guarded-folder.ts';
import { LOGGERS } from './loggers.ts';
import { openDirectories, type OpenedDirectories } from './open-directories.ts';
import { openListeners, type OpenedListeners } from './open-listeners.ts';
import { openSecurity, type Security } from './security.ts';
import type { ListenerPlan } from './settings.ts';
import { restoreTopicIds } from './torn-topic-ids.ts';

/** A broker that is registered and has the metadata. It is still fenced, and has opened no partition. */
export interface JoinedBroker extends OpenedCluster, OpenedListeners {
  readonly security: Security;
  readonly storage: OpenedDirectories;
  readonly dynamicListeners: DynamicListeners;
  /** Opens connections to other brokers. */
  readonly connect: Connect;
  /** The clock for sessions and replication. */
  readonly clusterClock: Clock;
}

/** Reads the keys, locks the log directories, and registers with the controller. */
export async function joinCluster(
  context: BrokerContext,
  plans: readonly ListenerPlan[],
  { fs, connect, isPreloaded, isForTests = false }: Environment,
  { newClusterId, controls, schemaRegistry, candidate }: BrokerExtras,
  metricsListener: HttpEndpoint | undefined,
): Promise<JoinedBroker> {
  const { nodeId, staticConfig: config, current, clock, networkClock, random, levels, cleanups } = context;
  const image = (): MetadataImage => cluster.image();
  const forSecurity = {
    clock: networkClock,
    random,
    logger: levels.logger(LOGGERS.network),
    levels,
    image,
    connect,
    isForTests,
  };
  const httpEndpoints = [metricsListener, schemaRegistry].filter((endpoint) => endpoint !== undefined);
  const security = await openSecurity(config, plans, forSecurity, httpEndpoints);
  const { brokers: toBrokers, controllers: toControllers } = security.connect;
  // A test that advances the clock must not end broker sessions or make followers lag.
  const clusterClock = hasRemoteController(config) ? networkClock : clock;
  const logger = levels.logger(LOGGERS.metadata);
  const forCluster = { fs, config, connect: connect ?? toControllers, clock: clusterClock, logger };
  const storage = openDirectories(context, fs, newClusterId ?? (await clusterIdToJoin(forCluster)));
  const { directories } = storage;
  restoreTopicIds(fs, directories, nodeId);
  const hasReadMetadata = storeFormerGuards(fs, directories.metadataPath);
  void candidate?.failed.then(storage.metadataFailed);
  const listeners = await openListeners(context, plans, security.listeners, fs, controls?.keptPorts);
  const { listening, openPorts, endpoints } = listeners;
  const opened = await openCluster({
    ...forCluster,
    random,
    directory: `${directories.metadataPath}/__cluster_metadata-0`,
    directoryId: directories.metadataDirectoryId,
    nodeId,
    clusterId: directories.clusterId,
    logDirectoryIds: directories.directoryIds,
    cordonedDirectoryIds: directories.cordonedIds,
    previousBrokerEpoch: directories.previousBrokerEpoch,
    endpoints,
    voter: candidate,
    isPreloaded,
    onFailed: storage.metadataFailed,
  });
  const { cluster, controller } = opened;
  cleanups.add(() => cluster.close({ fence: config.get('controlled.shutdown.enable') }));
  if (controller !== undefined) cleanups.add(removeExpiredTokens(cluster, { image, config, clock }));
  storage.registeredWith(cluster);
  keepGuards(fs, directories.metadataPath, { config, listeners: plans }, cluster.image(), hasReadMetadata);
  failWhenReplaced(context, cluster, storage.metadataFailed);
  current.update(cluster.image());
  const dynamicListeners = new DynamicListeners(context, {
    listening,
    plans,
    security,
    securityOf: (changed, listener) => openSecurity(changed, [listener], forSecurity),
    openPorts,
    image,
  });
  return { ...opened, ...listeners, security, storage, dynamicListeners, clusterClock, connect: connect ?? toBrokers };
}
