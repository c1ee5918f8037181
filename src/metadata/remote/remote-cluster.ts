import { every, within, type Clock, type FileSystem, type Logger, type Random } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { NodeUnavailableError, type Connect } from '../../adapters/network/index.ts';
import { ErrorCode, type Message, type MessagePair } from '../../wire/index.ts';
import * as messages from '../../wire/messages/index.ts';
import type { Endpoint } from '../brokers.ts';
import type { Cluster } from '../cluster.ts';
import type { ControllerApi, ControllerApis } from '../controller/index.ts';
import type { MetadataListener } from '../delta.ts';
import { METADATA_VERSION } from '../features.ts';
import type { MetadataImage } from '../image.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { MetadataStore } from '../metadata-store.ts';
import { ControllerChannel } from './controller-channel.ts';
import { forward, type ForwardedClient, type NotForwarded } from './forwarding.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';
import { Observer } from './observer.ts';
import { quorumAddresses } from './quorum-addresses.ts';
import { QuorumLeader } from './quorum-leader.ts';

export interface RemoteClusterOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly connect: Connect;
  /** The folder of the metadata log: `<metadata log dir>/__cluster_metadata-0`. */
  readonly directory: string;
  /** Uuid of the metadata log dir. */
  readonly directoryId: string;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly config: BrokerConfig;
  /** Uuids of the broker's log directories. */
  readonly logDirectoryIds: readonly string[];
  readonly cordonedDirectoryIds: readonly string[];
  /** Epoch of this broker's registration when it last stopped cleanly; undefined after a crash. */
  readonly previousBrokerEpoch: number | undefined;
  /** The advertised endpoints. */
  readonly endpoints: readonly Endpoint[];
  /** The voter in this process. Its broker does not wait for an absent controller, because the last voters of a cluster that stops have none. */
  readonly voter?: { isStranded(): boolean } | undefined;
  /**
   * Called if the metadata log cannot be continued, or a failed log directory cannot be reported. The node must then
   * stop.
   */
  readonly onFailed: (error: Error) => void;
}

/** Time after which a request to the active controller is given up, ms. */
const REQUEST_TIMEOUT_MS = 60_000;

const LEAVE_CHECK_MS = 500;
/** A stop waits this long for an absent controller: enough for its restart, and less than the 30 s after which Kubernetes kills. */
const ABSENT_CONTROLLER_MS = 20_000;

const NO_METADATA_VERSION =
  `the metadata log of the cluster has no ${METADATA_VERSION}, so this broker would serve without features and SCRAM users. This happens ` +
  'if an earlier release of Ottla runs a controller whose folder Apache Kafka 4.4 has formatted: start the controller with this release, then this broker';

/** metadata.version from which a registration names the log directories (KIP-858). */
const DIRECTORIES_SINCE = 17;

/**
 * Whether a broker registered without its log directories, before an upgrade of metadata.version. The controller would
 * ignore a failure of these directories (Kafka's BrokerRegistrationTracker).
 */
export function lacksDirectories({ brokers, features }: MetadataImage, nodeId: number): boolean {
  return (features.get(METADATA_VERSION) ?? 0) >= DIRECTORIES_SINCE && brokers.get(nodeId)?.directories.length === 0;
}

const APIS: { readonly [Api in ControllerApi]: MessagePair | undefined } = {
  createTopics: messages.CreateTopics,
  deleteTopics: messages.DeleteTopics,
  createPartitions: messages.CreatePartitions,
  createAcls: messages.CreateAcls,
  deleteAcls: messages.DeleteAcls,
  incrementalAlterConfigs: messages.IncrementalAlterConfigs,
  alterConfigs: messages.AlterConfigs,
  alterClientQuotas: messages.AlterClientQuotas,
  alterUserScramCredentials: messages.AlterUserScramCredentials,
  createDelegationToken: messages.CreateDelegationToken,
  renewDelegationToken: messages.RenewDelegationToken,
  expireDelegationToken: messages.ExpireDelegationToken,
  alterPartition: messages.AlterPartition,
  electLeaders: messages.ElectLeaders,
  alterPartitionReassignments: messages.AlterPartitionReassignments,
  updateFeatures: messages.UpdateFeatures,
  unregisterBroker: messages.UnregisterBroker,
  unregisterController: messages.UnregisterController,
  registerBroker: messages.BrokerRegistration,
  assignReplicasToDirs: messages.AssignReplicasToDirs,
  brokerHeartbeat: messages.BrokerHeartbeat,
  brokerEnded: undefined,
  allocateProducerIds: messages.AllocateProducerIds,
};

/** A start goes on after this time, because the controller may have failed since its response. */
const UNFENCED_WAIT_MS = 5_000;

/** The cluster of a broker whose controllers are other nodes. */
export class RemoteCluster implements Cluster {
  readonly #store: MetadataStore;
  readonly #leader: QuorumLeader;
  readonly #observer: Observer;
  readonly #lifecycle: BrokerLifecycle;
  readonly #channels: Readonly<Record<'heartbeats' | 'requests' | 'alterPartition' | 'assignments', ControllerChannel>>;
  readonly #options: RemoteClusterOptions;
  #isClosed = false;

  /**
   * Registers this broker and reads the metadata up to the registration. Resolves when the image contains the
   * registration. Rejects with MetadataLogError if the controllers do not accept this broker in time or their log has no
   * metadata.version, and with the errors of MetadataStore.
   */
  static async open(options: RemoteClusterOptions): Promise<RemoteCluster> {
    const cluster = new RemoteCluster(options);
    try {
      await cluster.#lifecycle.join();
      if (!cluster.image().features.has(METADATA_VERSION)) throw new MetadataLogError(NO_METADATA_VERSION);
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  private constructor(options: RemoteClusterOptions) {
    const { nodeId, config, connect, clock, onFailed } = options;
    this.#options = options;
    const store = new MetadataStore({ ...options, committedBy: 'leader', wasStoppedCleanly: false });
    this.#store = store;
    const voters = quorumAddresses(config);
    const leader = new QuorumLeader(store.log.latestEpoch, voters.byId);
    this.#leader = leader;
    const channel = (giveUpAfterMs: number): ControllerChannel =>
      new ControllerChannel({
        clientId: String(nodeId),
        activeController: () => leader.current,
        // A new connection may lead to a controller that has lost metadata, and would give out epochs and ids again.
        connect: (to, events) =>
          this.#observer.isFollowing
            ? connect(to, events)
            : Promise.reject(new Error('it does not serve the metadata log to this broker')),
        clock,
        giveUpAfterMs,
        attemptTimeoutMs: config.get('controller.socket.timeout.ms'),
      });
    const heartbeatIntervalMs = config.get('broker.heartbeat.interval.ms');
    this.#channels = {
      // A busy controller gets time to respond, and a lost connection is replaced within the session.
      heartbeats: channel(Math.max(heartbeatIntervalMs, config.get('broker.session.timeout.ms') / 2)),
      requests: channel(REQUEST_TIMEOUT_MS),
      alterPartition: channel(Infinity),
      assignments: channel(REQUEST_TIMEOUT_MS),
    };
    this.#observer = new Observer({
      ...options,
      store,
      leader,
      bootstrap: voters.bootstrap,
      onFailed,
      limits: {
        requestTimeoutMs: config.get('controller.quorum.request.timeout.ms'),
        retryBackoffMs: config.get('controller.quorum.retry.backoff.ms'),
        fetchMaxBytes: config.get('controller.quorum.fetch.max.bytes'),
        snapshotMaxBytes: config.get('controller.quorum.fetch.snapshot.max.bytes'),
      },
    });
    this.#lifecycle = new BrokerLifecycle({
      ...options,
      rack: config.get('broker.rack'),
      heartbeatIntervalMs,
      registrationTimeoutMs: config.get('initial.broker.registration.timeout.ms'),
      directoryFailureTimeoutMs: config.get('log.dir.failure.timeout.ms'),
      onUnreported: onFailed,
      channel: this.#channels.heartbeats,
      registrationChannel: this.#channels.requests,
      controllerProblem: () => this.#observer.problem ?? this.#channels.requests.problem,
      metadataOffset: () => this.image().position.offset,
      features: () => this.image().features,
    });
    leader.follow(() => {
      for (const each of Object.values(this.#channels)) each.controllerChanged();
      this.#lifecycle.controllerChanged();
    });
    let wasComplete = true;
    store.publisher.subscribe((_, image) => {
      const isComplete = !lacksDirectories(image, nodeId) || image.brokers.get(nodeId)?.epoch !== this.#lifecycle.epoch;
      if (wasComplete && !isComplete) this.#lifecycle.registerAgain();
      wasComplete = isComplete;
    });
    this.#observer.start();
  }

  /** Requests to be unfenced, so that this broker can lead partitions. Resolves when it is unfenced. */
  async serve(): Promise<void> {
    await this.#lifecycle.serve();
    // Until its own metadata show that, the broker would leave itself out of its Metadata responses.
    await within(this.#options.clock, UNFENCED_WAIT_MS, this.#untilListed(), undefined);
  }

  async #untilListed(): Promise<void> {
    const { publisher } = this.#store;
    while (!this.#isClosed && publisher.image.brokers.get(this.#options.nodeId)?.fenced === true)
      await publisher.published(publisher.image.position.offset + 2);
  }

  /**
   * Moves the leadership of this broker's partitions to other brokers. Until it resolves, this broker must continue to
   * serve its clients and followers.
   */
  async leave(): Promise<void> {
    const { voter, clock, logger } = this.#options;
    const waitsUntil = clock.elapsed() + (voter === undefined ? ABSENT_CONTROLLER_MS : 0);
    const check = (): void => {
      const isAbsent = this.#observer.lastingProblem !== undefined && clock.elapsed() >= waitsUntil;
      if (!isAbsent && voter?.isStranded() !== true) return;
      logger.warn('no controller is active; stopping although this broker may still lead partitions');
      this.#lifecycle.close();
    };
    const stop = every(clock, LEAVE_CHECK_MS, check);
    await this.#lifecycle.leave();
    stop();
  }

  /** Why this broker has no active controller, also during an election; undefined if it has one. */
  get controllerProblem(): string | undefined {
    return this.#observer.currentProblem;
  }

  /** The id of the last known active controller; undefined during an election. */
  get controllerId(): number | undefined {
    return this.#leader.current?.nodeId;
  }

  get brokerEpoch(): number {
    return this.#lifecycle.epoch ?? -1;
  }

  image(): MetadataImage {
    return this.#store.publisher.image;
  }

  subscribe(listener: MetadataListener): () => void {
    return this.#store.publisher.subscribe(listener);
  }

  /** Sends a request of this broker to the active controller. Rejects with NodeUnavailableError if none answered in time. */
  async request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']> {
    // `APIS` has the messages of each API, but the compiler only infers their union.
    const pair = APIS[api] as MessagePair<Message, Message>;
    const response = await this.#channelOf(api).send(pair, request);
    if (api === 'alterPartition') await this.#untilStored(response as messages.AlterPartitionResponse);
    return response;
  }

  /**
   * Waits until this broker's copy of the metadata has the new ISRs. If a leader used a smaller ISR that no copy has, a
   * rebuilt controller could elect a replica without the acknowledged records.
   */
  async #untilStored({ topics }: messages.AlterPartitionResponse): Promise<void> {
    const { publisher } = this.#store;
    for (const { topicId, partitions } of topics)
      for (const { partitionIndex, errorCode, partitionEpoch } of partitions) {
        const storedEpoch = (): number =>
          publisher.image.topics.byId(topicId)?.partitions[partitionIndex]?.partitionEpoch ?? Infinity;
        while (errorCode === ErrorCode.NONE && storedEpoch() < partitionEpoch) {
          if (this.#isClosed) throw new NodeUnavailableError('closed', 'this broker has left the cluster');
          await publisher.published(publisher.image.position.offset + 2);
        }
      }
  }

  /** Sends a client's request to the active controller: see `forward`. */
  async forward(request: Buffer, client: ForwardedClient): Promise<Buffer | NotForwarded> {
    const answer = await forward(this.#channels.requests, request, client);
    if ('reason' in answer) {
      const { name: user } = client.principal;
      this.#options.logger.warn(`the request of a client failed: ${answer.reason}`, { address: client.address, user });
    }
    return answer;
  }

  async directoryFailed(directoryId: string): Promise<void> {
    this.#lifecycle.directoryFailed(directoryId);
  }

  async cordon(directoryIds: readonly string[]): Promise<void> {
    this.#lifecycle.cordon(directoryIds);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#lifecycle.close();
    for (const channel of Object.values(this.#channels)) channel.close();
    this.#observer.close();
    this.#store.close();
  }

  #channelOf(api: ControllerApi): ControllerChannel {
    if (api === 'alterPartition') return this.#channels.alterPartition;
    return api === 'assignReplicasToDirs' ? this.#channels.assignments : this.#channels.requests;
  }
}
