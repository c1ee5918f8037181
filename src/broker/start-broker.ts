import { holdProcess, LogLevels } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { noMetrics, type MetricsSettings } from '../metrics/index.ts';
import { answerFrame, ownRequests } from '../server/index.ts';
import type { Broker, BrokerExtras, Environment } from './broker.ts';
import { Cleanups } from './cleanups.ts';
import { consoleAccess } from './console-access.ts';
import { CurrentConfig, type BrokerContext } from './context.ts';
import { Handover } from './handover.ts';
import { joinCluster } from './join-cluster.ts';
import { loadPartitions } from './load-partitions.ts';
import { scheduleLogWork, startCleaner } from './log-maintenance.ts';
import { LOGGERS } from './loggers.ts';
import { BrokerMetrics } from './metrics.ts';
import { startSchemaRegistry } from './schema-registry.ts';
import { serveRequests } from './serve-requests.ts';
import type { ListenerPlan } from './settings.ts';
import { startSnapshots } from './tiered.ts';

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
  const { clock, random } = environment;
  const networkClock = extras.controls?.networkClock ?? clock;
  const levels = new LogLevels(environment.logger, Object.values(LOGGERS), environment.logLevel, networkClock);
  const nodeId = config.get('node.id');
  const current = new CurrentConfig(config, nodeId);
  const cleanups = new Cleanups();
  cleanups.add(() => levels.flush());
  const context = { nodeId, staticConfig: config, current, clock, networkClock, random, levels, cleanups };
  // While a new broker waits for its controllers, it may have no open socket that would keep the process running.
  return cleanups.runIfRejected(holdProcess(start(context, listeners, environment, metrics, extras)));
}

/**
 * Each step adds its cleanups, which run in reverse order. So a broker that stops hands its partitions over, closes the schema
 * registry, the connections and the logs, leaves the cluster, and unlocks its directories. `/health` reports that until the end.
 */
async function start(
  context: BrokerContext,
  plans: readonly ListenerPlan[],
  environment: Environment,
  shown: MetricsSettings,
  extras: BrokerExtras,
): Promise<Broker> {
  const { nodeId, staticConfig, clock, networkClock, cleanups } = context;
  const { schemaRegistry, candidate } = extras;
  const keptPorts = extras.controls?.keptPorts;
  if (candidate !== undefined) {
    cleanups.add(() => candidate.close());
    await candidate.ready();
  }
  const metrics = new BrokerMetrics(shown, context);
  cleanups.add(() => metrics.close());

  const fs = metrics.measured(environment.fs);
  const joined = await joinCluster(context, plans, { ...environment, fs }, extras, shown.listener);
  metrics.follow(joined.cluster);
  const loaded = await loadPartitions(context, joined, environment, extras);
  const serving = await serveRequests(context, loaded, metrics.requests, extras);
  const { cluster, storage, security, endpoints, replicas, tiers, access, pipeline } = serving;
  const { directories } = storage;
  const image = (): MetadataImage => cluster.image();
  const tiered = tiers?.tiered;

  scheduleLogWork(directories, context);
  const cleaner = startCleaner(directories, context);
  const registry =
    schemaRegistry &&
    (await startSchemaRegistry(context, schemaRegistry, {
      advertisedHost: endpoints[0]?.host ?? 'localhost',
      cluster,
      access,
      security: security.http(schemaRegistry),
      keptPorts,
      httpRequest: security.httpRequest,
      topicRights: serving.topicRights,
      replicas,
      clusterId: directories.clusterId,
    }));

  const handover = new Handover(staticConfig.get('controlled.shutdown.enable') ? serving.leave : undefined);
  const snapshots = tiers && (await startSnapshots(context, tiers, { cluster, access }));
  cleanups.add(async () => {
    await snapshots?.close();
    // Only a separate controller allows a delay: one in the process of a broker may stop before the handover.
    if (handover.isWanted && !image().brokers.has(serving.controllerId() ?? nodeId)) await snapshots?.beforeHandover();
    await handover.run();
    if (handover.isWanted) await snapshots?.afterHandover();
  });

  let closing: Promise<void> | undefined;
  const isShuttingDown = (): boolean => closing !== undefined;
  const metricsPort = await metrics.show(serving, { candidate, cleaner, snapshots, isShuttingDown }, keptPorts);
  // The last log directory can fail while its logs are opened, for example at the limit of open files.
  const failure = storage.failure();
  if (failure !== undefined) throw failure;
  return {
    nodeId,
    clusterId: directories.clusterId,
    addresses: endpoints.map(({ listener, host, port }) => ({ listener, host, port })),
    openPorts: serving.openPorts,
    image,
    // Test helpers decode responses at once. Otherwise a test could delete records between two fetches of one read.
    request: ownRequests(pipeline, {
      listener: endpoints[0]?.listener ?? '',
      clock: networkClock,
      maxBytesAtOnce: Infinity,
    }),
    access,
    forConsole: consoleAccess(context, serving),
    replicas,
    tiered,
    hasDeadLetters: () => serving.coordinators.share.hasDeadLetters,
    postponeTimeouts: (memberIds, byMs) => serving.coordinators.groups.postponeTimeouts(memberIds, byMs),
    coordinatorsIdle: () => serving.coordinators.idle(),
    async cleanLogs() {
      const enforceRetention = async (): Promise<void> => {
        await directories.enforceRetention(clock.now());
        await directories.enforceLocalRetention(clock.now());
      };
      if (replicas.opening !== undefined) await replicas.opening;
      if (tiered !== undefined) {
        // Local retention may roll a segment, which can then be copied and deleted.
        await tiered.runOnce();
        await enforceRetention();
        await tiered.runOnce();
      }
      await enforceRetention();
      cleaner?.start();
      await cleaner?.idle();
    },
    answerFrame: (frame, client) => answerFrame(pipeline, frame, client, networkClock),
    failed: storage.failed,
    metricsPort,
    schemaRegistryPort: registry?.port,
    schemaRegistry: registry?.answer,
    validator: serving.validator,
    prepareClusterStop: async () => snapshots?.close({ endsCluster: true }),
    close(options = {}) {
      if (options.handsOver === false) handover.cancel();
      if (options.isKilled === true) snapshots?.abandon();
      return (closing ??= cleanups.run());
    },
  };
}
