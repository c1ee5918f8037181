import { every, type Clock } from '../base/index.ts';
import { readListeners, topicConfig } from '../config/index.ts';
import { ConfigResourceType, type Cluster } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import { IsrChanges, Replicas, type ReplicationThrottles, type UnsyncedWrites } from '../replication/index.ts';
import { producerIdSource, type BufferPool, type ProducerIdSource } from '../server/index.ts';
import type { LogDirectories } from '../storage/index.ts';
import type { BrokerControls, Environment } from './broker.ts';
import type { BrokerContext } from './context.ts';
import { Coordinators } from './coordinators.ts';
import { DirectoryAssignments } from './directory-assignments.ts';
import { logConfig, needsUncappedMinIsr, tieredLogConfig, topicOverrides } from './effective-configs.ts';
import { LOGGERS } from './loggers.ts';
import { peersOf } from './peers.ts';
import { followingSettings, replicationThrottles } from './replication-settings.ts';

/** The partitions of a broker, and the coordinators on those of the internal topics. */
export interface OpenedPartitions {
  readonly replicas: Replicas;
  readonly coordinators: Coordinators;
  readonly producerIds: ProducerIdSource;
  readonly throttles: ReplicationThrottles;
}

export interface PartitionsOptions {
  readonly directories: LogDirectories;
  readonly cluster: Cluster;
  /** Opens connections to other brokers. */
  readonly connect: Connect;
  /** The clock for replication. */
  readonly clusterClock: Clock;
  readonly pool: BufferPool;
  readonly hasRemoteStorage: boolean;
  readonly isTestBroker: boolean;
  readonly isInMemory: boolean;
  readonly unsynced: UnsyncedWrites | undefined;
  readonly openFileLimit: Environment['openFileLimit'];
  readonly controls: Pick<BrokerControls, 'onGroupEvent' | 'usedProducerIds'> | undefined;
}

/** Creates the replicas and coordinators. They open and close logs when they get the metadata (`follow-metadata.ts`). */
export function openPartitions(
  context: BrokerContext,
  {
    directories,
    cluster,
    connect,
    clusterClock,
    pool,
    hasRemoteStorage,
    isTestBroker,
    isInMemory,
    unsynced,
    openFileLimit,
    controls,
  }: PartitionsOptions,
): OpenedPartitions {
  const { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups } = context;
  const config = () => current.value;
  const brokerEpoch = (): number => cluster.brokerEpoch;
  const isrChanges = new IsrChanges({
    nodeId,
    brokerEpoch,
    alterPartition: (request) => cluster.request('alterPartition', request),
    clock,
    logger: levels.logger(LOGGERS.storage),
  });
  cleanups.add(() => isrChanges.close());
  const directoryAssignments = new DirectoryAssignments({
    nodeId,
    cluster,
    clock,
    logger: levels.logger(LOGGERS.storage),
  });
  cleanups.add(() => directoryAssignments.close());
  const throttles = replicationThrottles(nodeId, config, clock);
  const replicas = new Replicas({
    nodeId,
    brokerEpoch,
    isrChanges,
    maxLagMs: () => staticConfig.get('replica.lag.time.max.ms'),
    directories,
    clock: clusterClock,
    logger: levels.logger(LOGGERS.storage),
    assign: (assignments) => directoryAssignments.report(assignments),
    moveBytesPerSecond: () => config().get('replica.alter.log.dirs.io.max.bytes.per.second') ?? undefined,
    maxMoves: config().get('num.replica.alter.log.dirs.threads'),
    logConfig: (topic, image) => {
      const overrides = topicOverrides(topic, image);
      const own = hasRemoteStorage ? tieredLogConfig(topic, config(), overrides) : logConfig(config(), overrides);
      return needsUncappedMinIsr(topic, config()) ? { ...own, needsUncappedMinIsr: true } : own;
    },
    allowsUncleanElection: (topic, { configs }) =>
      topicConfig(config(), configs.of(ConfigResourceType.topic, topic)).get('unclean.leader.election.enable'),
    isTestBroker,
    isInMemory,
    unsynced,
    openFileLimit,
    following: followingSettings(config, connect, cluster),
    throttles,
  });
  const producerIds = producerIdSource({
    cluster,
    nodeId,
    brokerEpoch,
    clock: networkClock,
    used: controls?.usedProducerIds,
    logger: levels.logger(LOGGERS.broker),
  });
  const coordinators = new Coordinators({
    nodeId,
    cluster,
    replicas,
    producerIds,
    peersFor: peersOf({
      cluster,
      interBrokerListener: readListeners(staticConfig).listeners.interBrokerName,
      connect,
      clock: networkClock,
    }),
    config,
    pool,
    clock,
    networkClock,
    random,
    onGroupEvent: controls?.onGroupEvent,
    loggers: { groups: levels.logger(LOGGERS.groups), transactions: levels.logger(LOGGERS.transactions) },
  });
  cleanups.add(() => coordinators.close());
  cleanups.add(() => replicas.close());
  cleanups.add(every(clock, staticConfig.get('replica.lag.time.max.ms') / 2, () => replicas.removeLagging()));
  const checkpointMs = staticConfig.get('replica.high.watermark.checkpoint.interval.ms');
  cleanups.add(every(clock, checkpointMs, () => replicas.checkpointHighWatermarks()));
  cleanups.add(every(clock, checkpointMs, () => replicas.compareSaved()));
  return { replicas, coordinators, producerIds, throttles };
}
