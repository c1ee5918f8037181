import { every, mapInSlices, TurnLimit, within } from '../../base/index.ts';
import type { Cluster, MetadataDelta, MetadataImage } from '../../metadata/index.ts';
import { unlessUnavailable, type Peers } from '../../adapters/network/index.ts';
import type { StoreFailure } from '../../adapters/object-store/index.ts';
import {
  REMOTE_METADATA_TOPIC,
  type PartitionLeader,
  type RemoteTier,
  type Replicas,
} from '../../replication/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { SOLE_OWNER, type TieredContext } from './context.ts';
import { CopyChecks } from './copy-checks.ts';
import { Coverages, hasDiverged, readableSegments } from './coverage.ts';
import { isLocalFailure } from './failures.ts';
import { LogResumption } from './log-resumption.ts';
import { MetadataLog } from './metadata/metadata-log.ts';
import type { MetadataTopic } from './metadata/metadata-topic.ts';
import { keyOf, type CatalogPartition } from './metadata/segment-catalog.ts';
import { RemoteExpiry } from './remote-expiry.ts';
import { RemoteReads } from './remote-reads.ts';
import { SegmentCopier } from './segment-copier.ts';
import { SegmentFinder } from './segment-finder.ts';
import { noCounts, StoreStatus, type TopicCounts } from './store-status.ts';

export interface TieredStorageOptions extends Omit<TieredContext, 'metadata' | 'coverages' | 'status'> {
  readonly cluster: Pick<Cluster, 'image' | 'subscribe' | 'request' | 'brokerEpoch'>;
  readonly replicas: Pick<
    Replicas,
    'leader' | 'leaders' | 'replica' | 'logs' | 'onLeadership' | 'checkpointLogStartsLater'
  >;
  readonly peersFor: (clientId: string) => Peers;
  readonly metadataTopic: MetadataTopic;
}

/** Sizes are those of the partitions that this broker leads. */
export interface TopicFigures extends TopicCounts {
  /** Whether the metadata of all partitions are loaded. The sizes are too low otherwise. */
  readonly isLoaded: boolean;
  readonly remoteBytes: number;
  readonly remoteSegments: number;
  /** Closed segments that are not copied yet. */
  readonly lagBytes: number;
  readonly lagSegments: number;
}

export interface TieredFigures {
  readonly topics: ReadonlyMap<string, TopicFigures>;
  /** Undefined while the store works. */
  readonly failure: StoreFailure | undefined;
}

const CREATE_TIMEOUT_MS = 30_000;
/** The first copy of a log creates and opens files, in about 0.3 ms. */
const TASKS_PER_TURN = 32;
/** The start waits this long for empty logs, so that their first clients need no retry, ms. */
const RESUME_WAIT_MS = 1_000;
/** The task intervals in which only the first uploader repairs a lost segment, so that not all replicas upload it. */
const REPAIR_WAIT_INTERVALS = 10;

/** Tiered storage on one broker (KIP-405, Kafka's RemoteLogManager): schedules copies and deletions, and serves remote reads. */
export class TieredStorage {
  readonly reads: RemoteTier;
  readonly resumption: LogResumption;
  readonly #options: TieredStorageOptions;
  readonly #context: TieredContext;
  readonly #copier: SegmentCopier;
  readonly #checks: CopyChecks;
  readonly #expiry: RemoteExpiry;
  readonly #turns: TurnLimit;
  /** Tasks in progress, by kind and partition. */
  readonly #tasks = new Map<string, Promise<void>>();
  /** The leaders that know all segments of their predecessors. */
  readonly #informed = new WeakSet<PartitionLeader>();
  #image: MetadataImage;
  #stops: (() => void)[] = [];
  #creationProblem: string | undefined;
  #isClosed = false;

  constructor(options: TieredStorageOptions) {
    this.#options = options;
    this.#turns = new TurnLimit(options.clock, TASKS_PER_TURN);
    this.#image = options.cluster.image();
    const metadata = new MetadataLog({
      ...options,
      image: () => this.#image,
      onChanged: (partitions) => {
        for (const each of partitions) {
          const replica = options.replicas.replica(each.topic, each.partition);
          if (typeof replica !== 'number') this.#markCopied(replica.log);
        }
      },
    });
    const status = new StoreStatus(options.networkClock, options.logger);
    const context = (this.#context = { ...options, metadata, coverages: new Coverages(metadata.catalog), status });
    const finder = new SegmentFinder(context, (log) => {
      const leader = options.replicas.leader(log.topic, log.partition);
      return typeof leader !== 'number' && leader.log === log && this.#isLeading(leader);
    });
    this.reads = new RemoteReads(context, finder);
    this.resumption = new LogResumption(context, finder, () => options.replicas.checkpointLogStartsLater());
    this.#copier = new SegmentCopier(context);
    this.#checks = new CopyChecks(context);
    this.#expiry = new RemoteExpiry(context, {
      cluster: options.cluster,
      finder,
      copier: this.#copier,
      isClosed: () => this.#isClosed,
      isLeading: (leader) => this.#isLeading(leader),
      storeLogStarts: () => options.replicas.checkpointLogStartsLater(),
      onRemoving: (log) => this.#markCopied(log),
    });
  }

  /** Resolves after `__remote_log_metadata` was created, unless the cluster has too few brokers so far. */
  async start(): Promise<void> {
    const { cluster, clock, config } = this.#options;
    this.#stops = [
      cluster.subscribe((delta, image) => void this.#follow(delta, image)),
      every(clock, config().get('remote.log.manager.task.interval.ms'), () => void this.#round()),
    ];
    await this.#createEarly();
    await within(this.#options.networkClock, RESUME_WAIT_MS, this.resumption.settled(), undefined);
  }

  /** Waits for enough running brokers: those that are still starting would not be in the topic's in-sync replicas. */
  async #createEarly(): Promise<void> {
    const running = [...this.#image.brokers.values()].filter(({ fenced }) => !fenced);
    if (running.length >= this.#options.metadataTopic.replicationFactor)
      await this.#task('create', () => this.#createTopic());
  }

  #follow({ topics }: MetadataDelta, image: MetadataImage): void {
    this.#image = image;
    const { metadata, status } = this.#context;
    metadata.follow();
    // Not during the call of a listener, which the controller of a single node waits for.
    if (!metadata.exists) this.#options.networkClock.endOfTurn(() => void this.#createEarly());
    for (const { name } of topics.deleted) status.counts.delete(name);
    if (topics.deleted.length > 0) this.#options.networkClock.endOfTurn(() => void this.#sweepDeletedTopics());
  }

  /** Copies and deletes what is due now, after the tasks in progress. */
  async runOnce(): Promise<void> {
    await Promise.all(this.#tasks.values());
    await this.#round();
    // Retention applies to the segments that the round has copied.
    await Promise.all(this.#leaders().map((leader) => this.#expireTask(leader)));
  }

  /** Takes the outcome of the snapshot for a restore, so that an outage of the store gets one log line. */
  readonly onSnapshot = (failure: StoreFailure | undefined): void => this.#context.status.ofSnapshot(failure);

  get metadata(): MetadataLog {
    return this.#context.metadata;
  }

  get figures(): TieredFigures {
    const { coverages, status, metadata } = this.#context;
    const topics = new Map<string, { -readonly [K in keyof TopicFigures]: TopicFigures[K] }>();
    const of = (topic: string) => {
      const sizes = { isLoaded: true, remoteBytes: 0, remoteSegments: 0, lagBytes: 0, lagSegments: 0 };
      const figures = topics.get(topic) ?? { ...(status.counts.get(topic) ?? noCounts()), ...sizes };
      topics.set(topic, figures);
      return figures;
    };
    for (const topic of status.counts.keys()) of(topic);
    for (const { log } of this.#leaders()) {
      const figures = of(log.topic);
      figures.isLoaded &&= metadata.isLoaded(log);
      for (const { segment, wasCopied } of metadata.catalog.of(log)?.entries.values() ?? []) {
        if (!wasCopied) continue;
        figures.remoteBytes += segment.sizeInBytes;
        figures.remoteSegments++;
      }
      if (log.config.tiering?.isCopying !== true || !metadata.isLoaded(log)) continue;
      for (const { sizeInBytes } of log.tiers.closedSegments(coverages.copiedEndOf(log))) {
        figures.lagBytes += sizeInBytes;
        figures.lagSegments++;
      }
    }
    return {
      topics,
      failure: status.failure ?? this.#context.remote.store.hanging?.() ?? this.#checks.failure,
    };
  }

  /** Does not wait for the store: the next leader completes or removes what an interrupted task leaves. */
  close(): void {
    this.#isClosed = true;
    for (const stop of this.#stops) stop();
    this.#context.metadata.close();
    this.#context.remote.close();
  }

  /** Starts the task unless it is in progress. */
  #task(key: string, work: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    const task =
      this.#tasks.get(key) ??
      work()
        .catch((error: unknown) => {
          if (!isLocalFailure(error)) throw error;
          if (!this.#isClosed) this.#options.logger.warn(`tiered storage cannot use a local segment: ${error.message}`);
        })
        .finally(() => this.#tasks.delete(key));
    this.#tasks.set(key, task);
    return task;
  }

  async #createTopic(): Promise<void> {
    const { cluster, metadataTopic, logger } = this.#options;
    if (this.#image.topics.byName(REMOTE_METADATA_TOPIC) !== undefined) return;
    const request = { topics: [metadataTopic], timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false };
    const [answer] = (await cluster.request('createTopics', request).catch(unlessUnavailable))?.topics ?? [];
    const { errorCode = ErrorCode.NONE, errorMessage } = answer ?? {};
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    const problem = errorMessage ?? errorName(errorCode);
    // A new cluster has too few brokers until the last has started.
    if (this.#leaders().length === 0 || problem === this.#creationProblem) return;
    this.#creationProblem = problem;
    logger.warn(`nothing is copied to remote storage, because ${REMOTE_METADATA_TOPIC} cannot be created: ${problem}`);
  }

  /** The leaders of tiered partitions, and of those that still have remote segments. */
  #leaders(): PartitionLeader[] {
    const { catalog } = this.#context.metadata;
    return this.#options.replicas
      .leaders()
      .filter(({ log }) => log.config.tiering !== undefined || catalog.of(log) !== undefined);
  }

  #isLeading(leader: PartitionLeader): boolean {
    return !this.#isClosed && leader.checkEpoch(-1) === ErrorCode.NONE;
  }

  /** Tells a log which segments its local retention may delete. */
  #markCopied(log: PartitionLog): void {
    if (log.config.tiering === undefined) return;
    const { metadata, coverages, ownership } = this.#context;
    // A broker with another location than the uploading one could not read the segments back.
    log.tiers.copiedEndOffset = metadata.isLoaded(log) && ownership.isConfirmed ? coverages.copiedEndOf(log) : 0;
    // A store in memory loses nothing, and the requests would use up the faults of a test.
    if (ownership !== SOLE_OWNER) log.tiers.checkCopiesWith((end) => this.#checks.storedEnd(log, end));
  }

  async #round(): Promise<void> {
    await this.#task('create', () => this.#createTopic());
    if (this.#isClosed) return;
    const { status, metadata, ownership } = this.#context;
    const endRound = status.beginRound();
    const tasks = await mapInSlices(this.#options.clock, this.#leaders(), (leader) => [
      this.#task(`copy ${keyOf(leader.log)}`, async () => {
        if (await this.#isInformed(leader)) await this.#copier.copy(leader, () => this.#isLeading(leader));
      }),
      this.#expireTask(leader),
    ]);
    if (this.#isClosed) return;
    await Promise.all([
      ...tasks.flat(),
      this.#task('mark', () => this.#markAllCopied()),
      this.#task('repair', () => this.#surveyCopies().then(() => this.#repairCopies())),
      this.#sweepDeletedTopics(),
    ]);
    await endRound(async () => metadata.isComplete && (await ownership.check()).ok);
  }

  async #mayUseStore(): Promise<boolean> {
    return !this.#isClosed && (await this.#context.ownership.check()).ok;
  }

  async #surveyCopies(): Promise<void> {
    for (const log of this.#options.replicas.logs().filter((each) => this.#checks.needsSurvey(each))) {
      await this.#turns.pass();
      if (!(await this.#mayUseStore())) return;
      await this.#checks.survey(log);
    }
  }

  /** Checks the doubtful copies again, and uploads the lost ones. */
  async #repairCopies(): Promise<void> {
    const { replicas, nodeId, clock, config } = this.#options;
    const waitMs = REPAIR_WAIT_INTERVALS * config().get('remote.log.manager.task.interval.ms');
    const checks = this.#checks;
    checks.keepOf(replicas.logs());
    const stopped = new Set<PartitionLog>();
    for (const copy of checks.doubtful) {
      const { log, segment, sinceMs } = copy;
      const isOwn = segment.brokerId === nodeId;
      // After a copy that stays doubtful, the later ones of its log get no requests unless they are lost uploads of this broker.
      if (stopped.has(log) && !(isOwn && copy.failure.kind === 'absent')) continue;
      if (!(await this.#mayUseStore())) return;
      const failure = await checks.confirm(copy);
      if (failure === undefined) continue;
      const isDue = failure.kind === 'absent' && (isOwn || clock.elapsed() - sinceMs >= waitMs);
      if (isDue) await this.#task(`copy ${segment.id}`, () => this.#copier.copyAgain(log, segment));
      if (!isDue || !(await checks.isStored(log, segment))) stopped.add(log);
    }
  }

  async #markAllCopied(): Promise<void> {
    const { metadata, ownership } = this.#context;
    if (!ownership.isConfirmed && metadata.catalog.partitions().length > 0) await ownership.check();
    await mapInSlices(this.#options.clock, this.#options.replicas.logs(), (log) => this.#markCopied(log));
  }

  async #isInformed(leader: PartitionLeader): Promise<boolean> {
    const { metadata } = this.#context;
    const isKnown = this.#informed.has(leader) && metadata.isLoaded(leader.log);
    if (!isKnown && !(await metadata.catchUp(leader.log))) return false;
    // The tasks of thousands of partitions wait for the same metadata.
    await this.#turns.pass();
    if (!metadata.isLoaded(leader.log)) return false;
    if (!this.#informed.has(leader) && this.#isLeading(leader)) this.#reportDiverged(leader.log);
    this.#informed.add(leader);
    return true;
  }

  #reportDiverged(log: PartitionLog): void {
    const { metadata, logger } = this.#context;
    const diverged = readableSegments(metadata.catalog.of(log)).filter((segment) => hasDiverged(segment, log));
    if (diverged.length === 0) return;
    logger.warn(
      'remote storage has records that this log lost in an unclean election; they are not served, and new records take their offsets',
      { topic: log.topic, partition: log.partition, segments: diverged.length },
    );
  }

  #expireTask(leader: PartitionLeader): Promise<void> {
    return this.#task(`expire ${keyOf(leader.log)}`, async () => {
      if (await this.#isInformed(leader)) await this.#expiry.expire(leader);
    });
  }

  /** The leader of a metadata partition deletes the segments of deleted topics, also if their replicas were offline. */
  async #sweepDeletedTopics(): Promise<void> {
    const { replicas } = this.#options;
    const { metadata } = this.#context;
    const isOwn = (partition: CatalogPartition): boolean =>
      this.#image.topics.byId(partition.topicId) === undefined &&
      metadata.isLoaded(partition) &&
      typeof replicas.leader(REMOTE_METADATA_TOPIC, metadata.partitionOf(partition)) !== 'number';
    const own = metadata.catalog.partitions().filter(isOwn);
    await Promise.all(own.map((each) => this.#task(`sweep ${keyOf(each)}`, () => this.#expiry.sweep(each))));
  }
}
