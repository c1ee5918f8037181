import {
  EventLoopDelay,
  FileSystemFigures,
  measuredFileSystem,
  type FileSystem,
  type KeptPorts,
} from '../base/index.ts';
import type { Cluster } from '../metadata/index.ts';
import {
  health,
  MetricsListener,
  openMetricsPage,
  readiness,
  ReplicationEvents,
  type HealthSources,
  type MetricsSettings,
  type MetricsSources,
} from '../metrics/index.ts';
import type { SnapshotWriter } from '../remote/restore/saving/index.ts';
import { RequestMetrics } from '../server/index.ts';
import type { LogCleaner } from '../storage/index.ts';
import type { BrokerExtras } from './broker.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';
import type { ServingBroker } from './serve-requests.ts';

interface LaterParts {
  readonly candidate: BrokerExtras['candidate'];
  readonly cleaner: LogCleaner | undefined;
  readonly snapshots: SnapshotWriter | undefined;
  readonly isShuttingDown: () => boolean;
}

/** Measures a broker if a metrics listener is configured, and serves the metrics page. */
export class BrokerMetrics {
  /** Undefined if metrics are off. */
  readonly requests: RequestMetrics | undefined;
  readonly #settings: MetricsSettings;
  readonly #context: BrokerContext;
  readonly #fileSystem = new FileSystemFigures();
  readonly #eventLoopDelay: EventLoopDelay;
  readonly #events: ReplicationEvents;
  #listener: MetricsListener | undefined;

  constructor(settings: MetricsSettings, context: BrokerContext) {
    this.#settings = settings;
    this.#context = context;
    this.requests = settings.listener === undefined ? undefined : new RequestMetrics();
    this.#eventLoopDelay = new EventLoopDelay(context.clock);
    this.#events = new ReplicationEvents(context.nodeId);
  }

  /** The same file system, with its operations measured if metrics are on. */
  measured(fs: FileSystem): FileSystem {
    return this.requests === undefined ? fs : measuredFileSystem(fs, this.#context.clock, this.#fileSystem);
  }

  /** Must be called before the broker is unfenced, which can cause unclean elections. */
  follow(cluster: Cluster): void {
    if (this.requests !== undefined)
      this.#context.cleanups.add(cluster.subscribe((delta, image) => void this.#events.apply(delta, image)));
  }

  /** Opens the page. Resolves to its port, or undefined if metrics are off or the port is taken. */
  async show(serving: ServingBroker, later: LaterParts, keptPorts: KeptPorts | undefined): Promise<number | undefined> {
    const { listener } = this.#settings;
    if (listener === undefined || this.requests === undefined) return undefined;
    const { nodeId, clock, levels } = this.#context;
    const ofHealth = healthSources(nodeId, serving, later);
    const sources = this.#sources(this.requests, serving, later, ofHealth);
    // The store works only after the last voter has moved in, and a rolling restart must get there.
    const standbyProblem = () => (later.candidate?.isMovingIn() === true ? undefined : ofHealth.standbyProblem());
    const reasonsNotReady = readiness(nodeId, () => health({ ...ofHealth, standbyProblem }), sources.image);
    // A deferred log may be damaged, or its directory may fail.
    const withAllLogs = async <T>(check: () => T): Promise<T> => {
      await sources.replicas.opening;
      return check();
    };
    this.#listener = new MetricsListener({
      listener,
      security: serving.security.http(listener),
      keptPorts,
      page: () => {
        // Starts the measurement at the first request for the page, because its timer would wake up an idle broker.
        this.#eventLoopDelay.start();
        return openMetricsPage(sources, this.#settings);
      },
      health: () => withAllLogs(sources.health),
      reasonsNotReady: () => withAllLogs(reasonsNotReady),
      clock,
      logger: levels.logger(LOGGERS.metrics),
    });
    return this.#listener.open();
  }

  async close(): Promise<void> {
    this.#eventLoopDelay.stop();
    await this.#listener?.close();
  }

  #sources(
    requests: RequestMetrics,
    serving: ServingBroker,
    later: LaterParts,
    ofHealth: HealthSources,
  ): MetricsSources {
    const { nodeId, clock, levels } = this.#context;
    const { cluster, storage, replicas, coordinators, throttles, tiers, access, listening, pipeline, sessions } =
      serving;
    const { candidate, cleaner, snapshots } = later;
    const { directories } = storage;
    return {
      nodeId,
      clusterId: directories.clusterId,
      image: () => cluster.image(),
      health: () => health(ofHealth),
      controller: () => {
        if (serving.controllerProblem() !== undefined) return { kind: 'none' };
        if (serving.controller !== undefined || candidate?.activeEpoch !== undefined) return { kind: 'this node' };
        return { kind: 'other node', id: serving.controllerId() };
      },
      controllerStore: () => candidate?.storeFigures(),
      events: this.#events,
      throttles,
      throttled: requests.throttled,
      audit: levels.audit.figures,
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
      remote: () => tiers && { ...tiers.tiered.figures, snapshotSavedAt: snapshots?.savedAt },
      apis: () => requests.apis.values(),
      fileSystem: this.#fileSystem,
      eventLoopDelay: this.#eventLoopDelay,
      clock,
    };
  }
}

function healthSources(
  nodeId: number,
  serving: ServingBroker,
  { candidate, isShuttingDown }: LaterParts,
): HealthSources {
  const { cluster, storage, replicas } = serving;
  return {
    offlineDirectories: () =>
      storage.directories
        .describe()
        .flatMap(({ directory, absolutePath }) => (directory === undefined ? [absolutePath] : [])),
    damagedReplicas: () => replicas.startedCounts.offline + replicas.damagedLogs,
    lost: storage.failure,
    isShuttingDown,
    isFenced: () => cluster.image().brokers.get(nodeId)?.fenced !== false,
    controllerProblem: serving.controllerProblem,
    standbyProblem: () => candidate?.problem(),
  };
}
