import { UnsyncedWrites } from '../replication/index.ts';
import type { BrokerExtras, Environment } from './broker.ts';
import { Rebalances } from './console-access.ts';
import type { BrokerContext } from './context.ts';
import { reportCordoned, reportFailures } from './controller-reports.ts';
import { checkClusterAtStart, followMetadata, unsupportedDynamicConfigs } from './follow-metadata.ts';
import type { JoinedBroker } from './join-cluster.ts';
import { LOGGERS } from './loggers.ts';
import { openPartitions, type OpenedPartitions } from './open-partitions.ts';
import { checkTieredTopics, openTieredStorage, type OpenedTiers } from './tiered.ts';

/** A broker whose logs are open and follow the metadata. It answers no requests yet. */
export interface LoadedBroker extends JoinedBroker, OpenedPartitions {
  /** Undefined without remote storage. */
  readonly tiers: OpenedTiers | undefined;
  readonly rebalances: Rebalances;
}

/** Opens and recovers the logs. A broker with its own controller is then unfenced. */
export async function loadPartitions(
  context: BrokerContext,
  joined: JoinedBroker,
  environment: Environment,
  { remoteStorage, objectStore, controls, observer, controllerListeners = [] }: BrokerExtras,
): Promise<LoadedBroker> {
  const { cluster, storage, connect, pool } = joined;
  const { directories } = storage;
  const hasRemoteStorage = remoteStorage !== undefined;
  if (!hasRemoteStorage) checkTieredTopics(context, cluster.image());
  const rebalances = new Rebalances(context.clock, (controls ?? observer)?.onGroupEvent);
  const watched = { ...controls, onGroupEvent: rebalances.add };
  const { fs, bootId } = environment;
  const canHavePeers = joined.controller === undefined || controllerListeners.length > 0;
  const unsynced = canHavePeers && bootId ? new UnsyncedWrites(fs, directories, bootId()) : undefined;
  const partitions = openPartitions(context, {
    ...joined,
    directories,
    hasRemoteStorage,
    isTestBroker: controls !== undefined,
    isInMemory: environment.isInMemory === true,
    unsynced,
    controls: watched,
    openFileLimit: environment.openFileLimit,
  });
  const { replicas } = partitions;
  const tiers = await openTieredStorage(context, {
    remoteStorage,
    objectStore,
    cluster,
    hasController: () => joined.controllerProblem() === undefined,
    replicas,
    connect,
    pool,
    fs,
  });
  const isOnlyBroker = joined.controller !== undefined && cluster.image().brokers.size === 1;
  const hasCrashed = directories.online.some(({ wasCleanShutdown }) => !wasCleanShutdown);
  // A power loss and a kill leave the same files, but only a power loss needs a reboot.
  const hasRebootedSince = (timeMs: number): boolean => timeMs < (environment.bootTimeMs?.() ?? -Infinity);
  const startRecovery =
    isOnlyBroker && hasCrashed ? partitions.coordinators.prepareRecovery(hasRebootedSince) : undefined;
  reportFailures(cluster, directories, environment);
  await followMetadata(context, cluster, partitions, ({ isOfThisBroker }) => {
    joined.listening.limitsChanged();
    return isOfThisBroker ? joined.dynamicListeners.configsChanged() : undefined;
  });
  context.cleanups.add(reportCordoned(cluster, directories, environment));
  await storage.unlessFailed(replicas.directoriesReported());
  if (joined.controller !== undefined) {
    await joined.serve();
    await checkClusterAtStart(context, cluster, controllerListeners.length > 0);
  }
  startRecovery?.();
  // `readNodeSettings` reports the static ones.
  const unsupported = unsupportedDynamicConfigs(cluster.image()).join(', ');
  if (unsupported !== '')
    context.levels.logger(LOGGERS.broker).warn(`these configs are stored, but have no effect yet: ${unsupported}`);
  return { ...joined, ...partitions, tiers, rebalances };
}
