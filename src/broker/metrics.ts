import { EventLoopDelay, FileSystemFigures, measuredFileSystem, type Clock, type FileSystem } from '../base/index.ts';
import type { Logger } from '../base/index.ts';
import { brokerPage, health, MetricsListener, type MetricsSettings, type MetricsSources } from '../metrics/index.ts';
import type { SnapshotWriter } from '../restore/saving/index.ts';
import type { LogCleaner } from '../storage/index.ts';
import type { ServingBroker } from './serve-requests.ts';

interface LaterParts {
  readonly cleaner: LogCleaner | undefined;
  readonly snapshots: SnapshotWriter | undefined;
  readonly isShuttingDown: () => boolean;
}
import { RequestMetrics } from '../server/index.ts';

/** Measures a broker if a metrics listener is configured, and serves the metrics page. */
export class BrokerMetrics {
  /** Undefined if metrics are off. */
  readonly requests: RequestMetrics | undefined;
  readonly #settings: MetricsSettings;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #fileSystem = new FileSystemFigures();
  readonly #eventLoopDelay: EventLoopDelay;
  #listener: MetricsListener | undefined;

  constructor(settings: MetricsSettings, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#settings = settings;
    this.#clock = clock;
    this.#logger = logger;
    this.requests = settings.listener === undefined ? undefined : new RequestMetrics();
    this.#eventLoopDelay = new EventLoopDelay(clock);
  }

  /** The same file system, with its operations measured if metrics are on. */
  measured(fs: FileSystem): FileSystem {
    return this.requests === undefined ? fs : measuredFileSystem(fs, this.#clock, this.#fileSystem);
  }

  /** Opens the page. Resolves to its port, or undefined if metrics are off or the port is taken. */
  async show(
    nodeId: number,
    { cluster, storage, security, replicas, coordinators, tiers, access, listening, pipeline, sessions }: ServingBroker,
    { cleaner, snapshots, isShuttingDown }: LaterParts,
  ): Promise<number | undefined> {
    const { directories } = storage;
    const [{ listener }, { requests }] = [this.#settings, this];
    if (listener === undefined || requests === undefined) return undefined;
    const all: MetricsSources = {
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
      remote: () => tiers && { ...tiers.tiered.figures, snapshotSavedAt: snapshots?.savedAt },
      apis: () => requests.apis.values(),
      fileSystem: this.#fileSystem,
      eventLoopDelay: this.#eventLoopDelay,
      clock: this.#clock,
    };
    const offlineDirectories = (): string[] =>
      directories.describe().flatMap(({ directory, absolutePath }) => (directory === undefined ? [absolutePath] : []));
    this.#listener = new MetricsListener({
      listener,
      security: security.http(listener),
      page: () => {
        // Starts the measurement at the first request for the page, because its timer would wake up an idle broker.
        this.#eventLoopDelay.start();
        return brokerPage(all, this.#settings);
      },
      health: () => health({ offlineDirectories, lost: storage.failure, isShuttingDown }),
      clock: this.#clock,
      logger: this.#logger,
    });
    return this.#listener.open();
  }

  async close(): Promise<void> {
    this.#eventLoopDelay.stop();
    await this.#listener?.close();
  }
}
