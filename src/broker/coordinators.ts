import { TurnLimit, within, type Clock, type Logger, type Random } from '../base/index.ts';
import { topicConfig, validateTopicConfigs, type BrokerConfig, type ConfigProblem } from '../config/index.ts';
import { ShardSet, syncCommitted } from '../coordinator/index.ts';
import { ErrorCode } from '../wire/index.ts';
import {
  groupsConfig,
  logConfig,
  membershipConfig,
  offsetsCompression,
  transactionsConfig,
} from './effective-configs.ts';
import { groupRecordSerializer, groupsMachine, logGroupEvent, type GroupEvent } from '../groups/index.ts';
import {
  ConfigResourceType,
  NO_LEADER,
  TRANSACTION_VERSION,
  type Cluster,
  type MetadataDelta,
  type MetadataImage,
} from '../metadata/index.ts';
import type { Peers } from '../adapters/network/index.ts';
import type { Replicas } from '../replication/index.ts';
import {
  configPrefixOf,
  groupCoordinator,
  GROUPS_TOPIC,
  localMarkers,
  SHARE_STATE_TOPIC,
  topicToCreate,
  transactionCoordinator,
  transactionMembership,
  TRANSACTIONS_TOPIC,
  type BufferPool,
  type CoordinatorTopicOptions,
  type ListingOptions,
  type MetadataFollower,
  type ProducerIdSource,
} from '../server/index.ts';
import {
  MarkersByLeader,
  OpenTransactions,
  RemoteCoordinators,
  transactionRecordSerializer,
  transactionsMachine,
  writeMarkers,
} from '../transactions/index.ts';
import { isCompressionReady, prepareCompression } from '../wire/records/index.ts';
import type { CreatePeers } from './peers.ts';
import { positionOf, recoverTransactions, transactionalProducers } from './recover-transactions.ts';
import { LazyShare } from './share.ts';

const TOPICS = [GROUPS_TOPIC, TRANSACTIONS_TOPIC];
/** Number of transactions whose markers start in one turn of the event loop. */
const ENDINGS_PER_TURN = 64;
/**
 * The response to an abort waits this long for its markers if any of them is synced. The next transaction would otherwise get
 * CONCURRENT_TRANSACTIONS, after which KafkaJS pauses for about 300 ms.
 */
const MARKER_WAIT_MS = 500;

export interface CoordinatorsOptions {
  readonly cluster: Cluster;
  readonly replicas: Replicas;
  readonly producerIds: ProducerIdSource;
  readonly nodeId: number;
  readonly peersFor: CreatePeers;
  readonly config: () => BrokerConfig;
  readonly pool: BufferPool;
  readonly clock: Clock;
  readonly networkClock: Clock;
  readonly random: Random;
  readonly loggers: Readonly<Record<'groups' | 'transactions', Logger>>;
  readonly onGroupEvent?: ((event: GroupEvent) => void) | undefined;
}

/** The coordinators of groups and transactions, each with its internal topic, state machine and record format. */
export class Coordinators {
  readonly groups;
  readonly transactions;
  readonly share: LazyShare;
  /** Writes markers for other nodes to the partitions that this broker leads. */
  readonly markers;
  readonly membership;
  readonly groupShards;
  readonly transactionShards;
  readonly #options: CoordinatorsOptions;
  readonly #markersByLeader: MarkersByLeader;
  readonly #peers: readonly Peers[];
  readonly #followers: readonly MetadataFollower[];
  #recovery: Promise<void> | undefined;
  #openAfterCrash: OpenTransactions | undefined;
  #newestTopicAt: number;
  #maxRecordBytes: ReturnType<typeof maxRecordBytes>;

  constructor(options: CoordinatorsOptions) {
    const { nodeId, cluster, replicas, producerIds, peersFor, config, clock } = options;
    this.#options = options;
    this.#newestTopicAt = cluster.image().position.offset;
    this.#maxRecordBytes = maxRecordBytes(config(), cluster.image());
    this.groupShards = this.#newGroupShards();
    this.transactionShards = this.#newTransactionShards();

    const topic = (name: string): CoordinatorTopicOptions & ListingOptions => ({
      current: () => cluster.image().topics.byName(name),
      partitionsWhenCreated: () => topicToCreate(name, config()).numPartitions,
      hasOfflineLog: () =>
        (cluster.image().topics.byName(name)?.partitions ?? []).some(
          ({ index, leader }) => leader === nodeId && replicas.leader(name, index) === ErrorCode.KAFKA_STORAGE_ERROR,
        ),
    });
    this.groups = groupCoordinator(this.groupShards, {
      ...topic(GROUPS_TOPIC),
      isElected: (partition) => cluster.image().topics.partition(GROUPS_TOPIC, partition)?.leader === nodeId,
    });
    this.transactions = transactionCoordinator(
      this.transactionShards,
      {
        ...topic(TRANSACTIONS_TOPIC),
        paused: () => this.#transactionsPaused,
        makeDurable: (partition, producerId) => this.#makeDurable(partition, producerId),
      },
      producerIds,
    );
    const requestTimeoutMs = (): number => config().get('request.timeout.ms');
    const local = { replicas, groups: this.groups, clock };
    this.markers = localMarkers({ ...local, timeoutMs: requestTimeoutMs });
    const markerPeers = peersFor(`broker-${nodeId}-txn-marker-sender`);
    const coordinatorPeers = peersFor(`AddPartitionsManager-client-${nodeId}`);
    this.#peers = [markerPeers, coordinatorPeers];
    this.#markersByLeader = new MarkersByLeader({
      nodeId,
      image: () => cluster.image(),
      local: localMarkers(local),
      peers: markerPeers,
      requestTimeoutMs,
    });
    const remote = new RemoteCoordinators({ peers: coordinatorPeers, requestTimeoutMs });
    this.membership = transactionMembership({
      transactions: this.transactions,
      others: {
        brokerOf: (transactionalId) => this.#otherCoordinatorOf(transactionalId),
        addOrVerify: (brokerId, partitions) => remote.addOrVerify(brokerId, partitions),
      },
      clock,
      config: () => membershipConfig(config()),
    });
    this.share = new LazyShare({ ...options, logger: options.loggers.groups });
    this.#followers = [{ follow: (_, image) => this.#markersByLeader.follow(image) }, this.groups, this.share];
    const byTopic = new Map([this.groupShards, this.transactionShards].map((shards) => [shards.topic, shards]));
    replicas.onLeadership({
      elected: (name, partition, leader) => {
        // The recovery loads these shards itself, when it knows which transactions to look for.
        const isRecoveryPending = this.#recovery !== undefined && this.#openAfterCrash === undefined;
        if (name !== TRANSACTIONS_TOPIC || !isRecoveryPending) byTopic.get(name)?.elected(partition, leader);
      },
      resigned: (name, partition) => byTopic.get(name)?.resigned(partition),
    });
  }

  /**
   * Loads the codecs for the `compression.type` of the coordinators' topics, because coordinators append synchronously.
   * Returns undefined if all are loaded. Must be awaited before the logs get their configs.
   */
  prepareCodecs({ configs }: MetadataImage): Promise<void> | undefined {
    const missing = [...TOPICS, SHARE_STATE_TOPIC].flatMap((topic) => {
      const type = logConfig(this.#options.config(), configs.of(ConfigResourceType.topic, topic)).compressionType;
      return type === 'producer' || type === 'uncompressed' || isCompressionReady(type) ? [] : [type];
    });
    if (missing.length === 0) return undefined;
    return Promise.all(missing.map((type) => prepareCompression(type))).then(
      () => undefined,
      (error: unknown) =>
        this.#options.loggers.groups.error('the compression type of a coordinator cannot be used', { error }),
    );
  }

  /** Applies a metadata change. The broker config must already be that of `image`. */
  follow(delta: MetadataDelta, image: MetadataImage): void {
    const { changed } = delta.topics;
    if (delta.configs.changed.length > 0) this.#maxRecordBytes = maxRecordBytes(this.#options.config(), image);
    if (changed.some(({ before }) => before === undefined)) this.#newestTopicAt = image.position.offset;
    for (const follower of this.#followers) follower.follow(delta, image);
  }

  /**
   * Pauses the transaction coordinators, which must not have begun to load. The returned function runs `recoverTransactions`, and
   * needs the leaders to be started.
   */
  prepareRecovery(hasRebootedSince: (timeMs: number) => boolean): () => void {
    const { cluster, replicas, clock, loggers } = this.#options;
    const { groupShards, transactionShards, markers } = this;
    const logger = loggers.transactions;
    const partitionOf = (transactionalId: string): number => this.transactions.partitionOf(transactionalId);
    const parts = { replicas, groupShards, transactionShards, partitionOf, markers, clock, logger };
    let start!: () => void;
    this.#recovery = new Promise<void>((resolve) => (start = resolve))
      .then(() => {
        const open = (this.#openAfterCrash = new OpenTransactions(transactionalProducers(replicas)));
        return recoverTransactions({ ...parts, open, hasRebootedSince, image: cluster.image() });
      })
      .catch((error: unknown) =>
        logger.warn('cannot check for transactions that a crash has left open: run `kafka-transactions find-hanging`', {
          error,
        }),
      )
      .finally(() => (this.#recovery = this.#openAfterCrash = undefined));
    return start;
  }

  /** See `ShardSet.idle`. */
  async idle(): Promise<void> {
    await this.#transactionsPaused;
    await this.transactionShards.idle();
    await this.groupShards.idle();
  }

  close(): void {
    this.share.close();
    this.transactionShards.close();
    this.groupShards.close();
    for (const peers of this.#peers) peers.close();
  }

  /** Clients and marker writers wait while this is defined. The records of transactions need positions from the deferred logs. */
  get #transactionsPaused(): Promise<void> | undefined {
    return this.#recovery ?? this.#options.replicas.opening;
  }

  /** Brokers of a larger cluster do not recover transactions, and rely on replicas. */
  get #isOnlyBroker(): boolean {
    return this.#options.cluster.image().brokers.size === 1;
  }

  async #makeDurable(partition: number, producerId: number): Promise<boolean> {
    const { cluster, replicas, networkClock } = this.#options;
    const hasOneReplica = (topic: string, index: number): boolean =>
      cluster.image().topics.partition(topic, index)?.replicas.length === 1;
    if (hasOneReplica(TRANSACTIONS_TOPIC, partition)) {
      const leader = replicas.leader(TRANSACTIONS_TOPIC, partition);
      if (typeof leader === 'number' || !(await syncCommitted(leader))) return false;
    }
    await within(networkClock, MARKER_WAIT_MS, this.#markersByLeader.attempted(producerId, hasOneReplica), undefined);
    return true;
  }

  #newGroupShards() {
    const { cluster, config, clock, networkClock, random, loggers, onGroupEvent } = this.#options;
    const image = (): MetadataImage => cluster.image();
    return new ShardSet({
      topic: GROUPS_TOPIC,
      machine: () =>
        groupsMachine(
          groupsConfig(config(), {
            config,
            ofGroup: (groupId) => image().configs.of(ConfigResourceType.group, groupId),
            maxRecordBytes: () => this.#maxRecordBytes.groups,
          }),
          { random, image, newestTopicAt: () => this.#newestTopicAt },
        ),
      serializer: groupRecordSerializer,
      compressionType: offsetsCompression(config()),
      commitTimeoutMs: config().get('offsets.commit.timeout.ms'),
      clock,
      queueClock: networkClock,
      logger: loggers.groups,
      onEvent: (event) => {
        logGroupEvent(loggers.groups, event);
        onGroupEvent?.(event);
      },
    });
  }

  #newTransactionShards() {
    const { cluster, config, producerIds, clock, loggers } = this.#options;
    const transactionVersion = (): number => cluster.image().features.get(TRANSACTION_VERSION) ?? 0;
    const turns = new TurnLimit(clock, ENDINGS_PER_TURN);
    const shards = new ShardSet({
      topic: TRANSACTIONS_TOPIC,
      machine: () =>
        transactionsMachine(
          () =>
            transactionsConfig(config(), {
              transactionVersion: transactionVersion(),
              maxRecordBytes: this.#maxRecordBytes.transactions,
            }),
          (record) => this.#openAfterCrash?.replay(record),
        ),
      serializer: transactionRecordSerializer(transactionVersion, (transaction, topic, partition) =>
        this.#isOnlyBroker ? positionOf(this.#options, transaction, topic, partition) : undefined,
      ),
      compressionType: 'none',
      clock,
      logger: loggers.transactions,
      onLoaded: (partition, leader) => {
        void writeMarkers({
          shard: (request) =>
            this.#transactionsPaused?.then(() => shards.request(partition, request)) ??
            shards.request(partition, request),
          channel: this.#markersByLeader,
          coordinatorEpoch: () => leader.leaderEpoch,
          newProducerId: () => producerIds.next(),
          turns,
          clock,
          logger: loggers.transactions,
        });
      },
    });
    return shards;
  }

  /** The broker that coordinates this transactional id; undefined if it is this one, or if there is none. */
  #otherCoordinatorOf(transactionalId: string): number | undefined {
    const { cluster, nodeId } = this.#options;
    const partition = this.transactions.partitionOf(transactionalId);
    const leader = cluster.image().topics.partition(TRANSACTIONS_TOPIC, partition)?.leader ?? NO_LEADER;
    return leader === nodeId || leader === NO_LEADER ? undefined : leader;
  }
}

function maxRecordBytes(config: BrokerConfig, { configs }: MetadataImage) {
  const of = (topic: string): number =>
    topicConfig(config, configs.of(ConfigResourceType.topic, topic)).get('max.message.bytes');
  return { groups: of(GROUPS_TOPIC), transactions: of(TRANSACTIONS_TOPIC) };
}

/** The coordinators' topics that do not exist yet, with the configs by which they will be created. */
const missingTopics = (config: BrokerConfig, { topics }: MetadataImage) =>
  TOPICS.filter((name) => topics.byName(name) === undefined).map((topic) => ({
    topic,
    prefix: configPrefixOf(topic) ?? '',
    ...topicToCreate(topic, config),
  }));

/**
 * Config problems that would prevent the later creation of the coordinators' topics. They are checked at the start,
 * because clients would only get retriable errors.
 */
export function coordinatorTopicProblems(config: BrokerConfig, image: MetadataImage): ConfigProblem[] {
  return missingTopics(config, image).flatMap(({ topic, prefix, configs }) =>
    validateTopicConfigs(new Map(configs.map(({ name, value }) => [name, value ?? ''])), config).map(({ message }) => ({
      name: prefix,
      message: `${topic} cannot be created by the configs ${prefix}.*: ${message}`,
    })),
  );
}

/** The replication factors of the coordinators' topics that exceed the number of brokers. */
export function missingBrokers(config: BrokerConfig, image: MetadataImage): ConfigProblem[] {
  const count = image.brokers.size;
  return missingTopics(config, image)
    .filter(({ replicationFactor }) => replicationFactor > count)
    .map(({ topic, prefix, replicationFactor }) => {
      const name = `${prefix}.replication.factor`;
      const message = `${name} is ${replicationFactor}, but the cluster has ${count} broker${count === 1 ? '' : 's'}: ${topic} cannot be created`;
      return { name, message };
    });
}
