import { holdProcess, LogLevels } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { noMetrics, type MetricsSettings } from '../metrics/index.ts';
import type { Broker, BrokerExtras, Environment } from './broker.ts';
import { brokerOf, metricsSources } from './broker-views.ts';
import { Cleanups } from './cleanups.ts';
import { CurrentConfig, type BrokerContext } from './context.ts';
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
  try {
    // While a new broker waits for its controllers, it may have no open socket that would keep the process running.
    return await holdProcess(start(context, listeners, environment, metrics, extras));
  } catch (error) {
    await cleanups.run();
    throw error;
  }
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
  const { staticConfig, clock, levels, cleanups } = context;
  const { schemaRegistry, newClusterId, controls } = extras;
  const metrics = new BrokerMetrics(shown, { clock, logger: levels.logger(LOGGERS.metrics) });
  cleanups.add(() => metrics.close());

  const joined = await joinCluster(context, {
    fs: metrics.measured(environment.fs),
    connect: environment.connect,
    httpEndpoints: [shown.listener, schemaRegistry].filter((endpoint) => endpoint !== undefined),
    plans,
    newClusterId,
    controls,
  });
  const loaded = await loadPartitions(context, joined, environment, extras);
  const serving = await serveRequests(context, loaded, metrics, extras);
  const { cluster, storage, security, endpoints, replicas, tiers, access } = serving;
  const { directories } = storage;

  scheduleLogWork(directories, context);
  const cleaner = startCleaner(directories, context);
  const registry =
    schemaRegistry &&
    (await startSchemaRegistry(context, schemaRegistry, {
      advertisedHost: endpoints[0]?.host ?? 'localhost',
      cluster,
      access,
      security: security.http(schemaRegistry),
      httpRequest: security.httpRequest,
      topicRights: serving.topicRights,
      replicas,
      clusterId: directories.clusterId,
    }));

  let handsOver = true;
  cleanups.add(() => (handsOver && staticConfig.get('controlled.shutdown.enable') ? serving.leave() : undefined));
  const snapshots =
    tiers?.claimed &&
    (await startSnapshots(context, {
      store: tiers.claimed,
      image: () => cluster.image(),
      access,
      onSnapshot: tiers.tiered.onSnapshot,
    }));

  let closing: Promise<void> | undefined;
  const sources = metricsSources(context, serving, { cleaner, snapshots, isShuttingDown: () => closing !== undefined });
  return {
    ...brokerOf(context, serving, cleaner),
    metricsPort: await metrics.show(sources.page, sources.health, shown.listener && security.http(shown.listener)),
    schemaRegistryPort: registry?.port,
    schemaRegistry: registry?.answer,
    close(options = {}) {
      handsOver = options.handsOver ?? true;
      return (closing ??= cleanups.run());
    },
  };
}
