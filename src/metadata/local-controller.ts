import { dirname } from 'node:path';
import {
  type Clock,
  type DiskSteps,
  type FileSystem,
  type Logger,
  type Random,
  runSteps,
  runStepsLater,
} from '../base/index.ts';
import { BrokerConfig } from '../config/index.ts';
import { NotCoordinatorError, Shard } from '../coordinator/index.ts';
import { diskNameRule } from '../storage/index.ts';
import {
  bootstrapRecords,
  formattedRecords,
  hasBootstrapFile,
  repeatedBootstrapRecords,
  writeBootstrapFiles,
} from './bootstrap.ts';
import type { Quorum } from './cluster.ts';
import {
  controllerMachine,
  type ControllerApi,
  type ControllerApis,
  type ControllerInput,
  type ControllerMemory,
  type ControllerReply,
  type ControllerRequest,
  type ControllerState,
} from './controller/index.ts';
import { featuresIn, METADATA_VERSION } from './features.ts';
import type { ImagePublisher } from './image-publisher.ts';
import { LogServer } from './log-server.ts';
import { MetadataStore } from './metadata-store.ts';
import { readQuorumState, writingQuorumState } from './quorum-state.ts';
import { checkOnlyVoter } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { featureRecords } from './snapshot-records.ts';
import { untilBrokersKnow } from './until-brokers-know.ts';
import { refuseOtherControllers } from './voter-folder.ts';
import { WaitingCandidates } from './waiting-candidates.ts';

export interface LocalControllerOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The folder of the log itself: `<metadata log dir>/__cluster_metadata-0`. */
  readonly directory: string;
  readonly nodeId: number;
  readonly clusterId: string;
  /** The broker in this process, if there is one. */
  readonly ownBrokerId: number | undefined;
  /** The node's static configs by name: the defaults of topics and brokers. */
  readonly config: ReadonlyMap<string, string>;
  /** The highest levels with which features start in a new cluster. */
  readonly featureLimits?: ReadonlyMap<string, number> | undefined;
  /** Whether the node's previous run ended with a clean stop. If so, the log must be valid to its end. */
  readonly wasStoppedCleanly: boolean;
  /** See ControllerOptions. */
  readonly isPreloaded?: boolean | undefined;
  /** Called if a write to the metadata log fails or the log has lost records, after which the node must stop. */
  readonly onFailed?: (error: Error) => void;
}

/** Keeps a batch of users far below the largest that the log takes. */
const MAX_RECORDS_PER_BATCH = 1000;

export type ControllerShard = Shard<
  ControllerState,
  ControllerMemory,
  ControllerInput,
  ControllerReply,
  MetadataRecord,
  string
>;

/** The controller on this node: the only voter of the quorum, and so always its leader. */
export class LocalController {
  readonly waitingCandidates: WaitingCandidates;
  readonly #options: LocalControllerOptions;
  readonly #store: MetadataStore;
  readonly #epoch: number;
  /** See LogReaders. Only a node that serves its log stores it. */
  readonly #unreadFrom: number;
  #storedUnreadFrom: number | undefined;
  #shard: ControllerShard | undefined;
  #server: LogServer | undefined;
  /** Rejects `open` while the controller starts. */
  #startFailed: ((error: Error) => void) | undefined;

  /**
   * Loads the snapshot and the log, or formats a new log, and starts a leader epoch. Resolves when all written records
   * are committed. Rejects with FileError, MetadataLogError, WireError or CorruptRecordError if the log cannot be read
   * or written.
   */
  static async open(options: LocalControllerOptions): Promise<LocalController> {
    const controller = new LocalController(options);
    try {
      await controller.#start();
    } catch (error) {
      controller.close();
      throw error;
    }
    return controller;
  }

  private constructor(options: LocalControllerOptions) {
    this.#options = options;
    this.waitingCandidates = new WaitingCandidates(options.clock);
    const { fs, clock, logger, directory, nodeId } = options;
    refuseOtherControllers(fs, dirname(directory), nodeId);
    const { config } = BrokerConfig.from(options.config);
    const store = new MetadataStore({
      ...options,
      config,
      committedBy: 'sync',
      onFailed: (error) => this.#failed(error),
    });
    this.#store = store;
    try {
      const { log, publisher } = store;
      checkOnlyVoter(directory, log.voters, nodeId);
      const stored = readQuorumState(fs, directory, logger);
      this.#unreadFrom = Math.min(stored.unreadFrom ?? Infinity, log.endOffset);
      this.#epoch = Math.max(stored.leaderEpoch, log.latestEpoch) + 1;
      const isNew = !publisher.image.features.has(METADATA_VERSION);
      const formatted = isNew ? formattedRecords(fs, dirname(directory), clock.now(), options.featureLimits) : [];
      const mayLackBootstrap = !isNew && (log.endOffset === 0 || !hasBootstrapFile(fs, dirname(directory)));
      store.checkFeatures(featuresIn(formatted));
      runSteps(this.#writingQuorumState(stored.unreadFrom));
      const { isWithinTransaction } = publisher;
      store.beginEpoch(nodeId, this.#epoch);
      if (isWithinTransaction) this.#append([{ type: 'AbortTransactionRecord', value: { reason: null } }]);
      if (isNew) this.#append(bootstrapRecords(config.get('min.insync.replicas'), formatted));
      const repeated = mayLackBootstrap ? repeatedBootstrapRecords(publisher.image, config) : [];
      for (let at = 0; at < repeated.length; at += MAX_RECORDS_PER_BATCH)
        this.#append(repeated.slice(at, at + MAX_RECORDS_PER_BATCH));
    } catch (error) {
      store.close();
      throw error;
    }
  }

  async #start(): Promise<void> {
    const { fs, directory, random, clock, logger, config } = this.#options;
    const store = this.#store;
    await new Promise<void>((resolve, reject) => {
      const end = store.log.endOffset;
      this.#startFailed = reject;
      const stop = store.onCommitted((committed) => {
        if (committed < end) return;
        stop();
        resolve();
      });
    });
    this.#startFailed = undefined;
    // Tells later starts that the log has the bootstrap records.
    if (!hasBootstrapFile(fs, dirname(directory))) {
      const records = featureRecords(store.publisher.image.features);
      writeBootstrapFiles(fs, dirname(directory), { records, voters: [], now: clock.now() });
    }
    this.#shard = await Shard.load({
      machine: controllerMachine({
        image: store.publisher.image,
        leaderEpoch: this.#epoch,
        config: BrokerConfig.from(config).config,
        random,
        ownBrokerId: this.#options.ownBrokerId,
        diskNameRule: diskNameRule(fs, directory),
        isPreloaded: this.#options.isPreloaded,
      }),
      // The state machine starts from the current image instead of reading all records again.
      log: {
        endOffset: () => store.log.endOffset,
        committedOffset: () => store.log.committedOffset,
        append: (records) => {
          this.#append(records);
          return store.log.endOffset;
        },
        read: () => [],
        onCommitted: (listener) => store.onCommitted(listener),
      },
      clock,
      logger,
      name: 'the controller',
      onFailed: (error) => store.fail(error),
      onEvent: (event) => logger.info(event),
    });
  }

  get isActive(): boolean {
    return this.#shard?.isActive === true;
  }

  get publisher(): ImagePublisher {
    return this.#store.publisher;
  }

  /** Serves the metadata log to other nodes. */
  serveLog(): LogServer {
    if (this.#server !== undefined) return this.#server;
    if (this.#storedUnreadFrom !== this.#unreadFrom) runSteps(this.#writingQuorumState(this.#unreadFrom));
    return (this.#server = new LogServer({
      ...this.#options,
      store: this.#store,
      leaderEpoch: this.#epoch,
      unreadFrom: this.#unreadFrom,
      onFirst: () => runStepsLater(this.#writingQuorumState(undefined), () => this.isActive),
      onLost: (error) => this.#failed(error),
    }));
  }

  /** See `untilBrokersKnow`. */
  async untilBrokersKnow(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    const progress = () => ({
      isActive: this.isActive,
      image: this.publisher.image,
      committedOffset: this.committedOffset,
      observers: server.observers,
    });
    await untilBrokersKnow(progress, { ...this.#options, config: BrokerConfig.from(this.#options.config).config });
  }

  /** All records below this offset are committed. */
  get committedOffset(): number {
    return this.#store.log.committedOffset;
  }

  quorum(): Quorum {
    const { log } = this.#store;
    return {
      ...log.voters,
      leaderId: this.#options.nodeId,
      leaderEpoch: this.#epoch,
      highWatermark: log.committedOffset,
      logEndOffset: log.endOffset,
      standbys: this.waitingCandidates.replicas,
      observers: this.#server?.observers ?? [],
    };
  }

  /** Resolves when the outcome is committed. Rejects with NotCoordinatorError if the controller has stopped. */
  async request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']> {
    if (this.#shard === undefined) throw new NotCoordinatorError('the controller is not available');
    // The controller returns the response of the request's API, but its type is the union of all responses.
    const typed = { api, request } as ControllerRequest;
    const response = await this.#shard.request(typed);
    // The next request is authorized by the published image, which waits for the broker of this node.
    if (api === 'createAcls' || api === 'deleteAcls') await this.publisher.published(this.committedOffset);
    return response;
  }

  close(): void {
    this.#server?.close();
    this.#shard?.close();
    this.#store.close();
  }

  *#writingQuorumState(unreadFrom: number | undefined): DiskSteps {
    const { fs, directory, nodeId: leaderId } = this.#options;
    yield* writingQuorumState(fs, directory, {
      leaderId,
      leaderEpoch: this.#epoch,
      ...this.#store.log.voters,
      unreadFrom,
    });
    this.#storedUnreadFrom = unreadFrom;
  }

  #append(records: readonly MetadataRecord[]): void {
    this.#store.append(records, this.#epoch);
  }

  #failed(error: Error): void {
    if (this.#startFailed !== undefined) return this.#startFailed(error);
    this.#shard?.close();
    this.#options.onFailed?.(error);
  }
}
