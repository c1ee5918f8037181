import { asError, Backoff, sleep, type Clock, type Logger } from '../../base/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { NodeClient, NodeUnavailableError, type Address, type Connect } from '../../adapters/network/index.ts';
import { ErrorCode, errorName, type Infer } from '../../wire/index.ts';
import { Fetch, FetchSnapshot } from '../../wire/messages/index.ts';
import type { MetadataStore } from '../metadata-store.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../topic-name.ts';
import type { ActiveController, QuorumLeader } from './quorum-leader.ts';

type FetchedPartition = Infer<typeof Fetch.response>['responses'][number]['partitions'][number];
type SnapshotId = FetchedPartition['snapshotId'];

/** Maximum time that the leader waits for new records before it responds, ms. */
const MAX_WAIT_MS = 500;
/** Time without a response after which an error is logged, ms. An election takes less. */
const LOG_AFTER_MS = 5_000;
/** The pause after a failure grows up to this multiple of the configured one. */
const MAX_PAUSE_FACTOR = 16;

const HAS_LOST_METADATA =
  'has lost metadata that this broker has and keeps: put its current folder back, or run `ottla controller rebuild`';

export interface ObserverOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  /** Uuid of the directory with the metadata log. */
  readonly directoryId: string;
  readonly store: Pick<MetadataStore, 'log' | 'appendFetched' | 'truncateToCommon' | 'replaceBySnapshot'>;
  readonly leader: QuorumLeader;
  /** Addresses of controllers from the configs, one of which knows the leader. */
  readonly bootstrap: readonly Address[];
  readonly connect: Connect;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: {
    readonly requestTimeoutMs: number;
    readonly retryBackoffMs: number;
    readonly fetchMaxBytes: number;
    readonly snapshotMaxBytes: number;
  };
  /** Called once if the log cannot be continued, after which the node must stop. */
  readonly onFailed: (error: Error) => void;
}

/**
 * Copies the metadata log from the leader of the quorum without a vote in it (the observer of Kafka's KafkaRaftClient).
 * Looks for a new leader whenever the current one does not respond.
 */
export class Observer {
  readonly #options: ObserverOptions;
  #client: NodeClient | undefined;
  #isClosed = false;
  /**
   * Whether the known leader did not respond to the last request. The next request then goes to another controller,
   * which may know the new leader.
   */
  #isLeaderLost = false;
  #isFollowing = false;
  /** Whether the last request has reached its usual time limit. The next gets twice the time, so that busy nodes get through. */
  #wasSlow = false;
  /** Why the last request got no response. */
  #connectionProblem: string | undefined;
  #nextBootstrap = 0;
  #lastFailed: Address | undefined;
  readonly #backoff: Backoff;
  /** Time of the leader's last response, or of the start, by the monotonic clock. */
  #lastAnswerAt: number;
  /** The problem that was logged last, so that each problem is logged once. */
  #problem: { readonly errorCode: number; readonly message: string } | undefined;

  constructor(options: ObserverOptions) {
    this.#options = options;
    const { retryBackoffMs } = options.limits;
    this.#backoff = new Backoff(retryBackoffMs, retryBackoffMs * MAX_PAUSE_FACTOR);
    this.#lastAnswerAt = options.clock.elapsed();
  }

  /** The reason why no controller sends the metadata; undefined if one does, or if no reason is known yet. */
  get problem(): string | undefined {
    return this.#problem?.message ?? this.#connectionProblem;
  }

  /** Why the last fetch brought no metadata; undefined if it succeeded. */
  get currentProblem(): string | undefined {
    return this.#isFollowing ? undefined : (this.problem ?? 'the controllers have no leader');
  }

  /** Why no controller has sent metadata for longer than an election takes; undefined if one has. */
  get lastingProblem(): string | undefined {
    return this.#options.clock.elapsed() - this.#lastAnswerAt < LOG_AFTER_MS ? undefined : this.currentProblem;
  }

  /** Whether the last fetch succeeded, which shows that the active controller has all metadata of this broker. */
  get isFollowing(): boolean {
    return this.#isFollowing;
  }

  start(): void {
    void this.#run().catch((error: unknown) => {
      if (!this.#isClosed) this.#options.onFailed(asError(error));
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#client?.close();
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      if (await this.#fetch()) continue;
      await sleep(this.#options.clock, this.#backoff.nextMs());
    }
  }

  /** Sends one request. Resolves to false if the next one must wait. */
  async #fetch(): Promise<boolean> {
    const { leader, clock, limits } = this.#options;
    const knownLeader = this.#isLeaderLost ? undefined : leader.current;
    const to = knownLeader ?? this.#nextAddress();
    if (to === undefined) return false;
    let response: Infer<typeof Fetch.response>;
    const slowFromMs = clock.elapsed() + limits.requestTimeoutMs;
    try {
      const timeoutMs = limits.requestTimeoutMs * (this.#wasSlow ? 2 : 1);
      response = await this.#clientOf(to).send(Fetch, this.#request(), { timeoutMs });
      this.#wasSlow = clock.elapsed() >= slowFromMs;
    } catch (error) {
      if (!(error instanceof NodeUnavailableError)) throw error;
      this.#wasSlow = error.reason === 'timed out';
      this.#failedAt(to);
      this.#connectionProblem = error.message;
      if (clock.elapsed() - this.#lastAnswerAt >= LOG_AFTER_MS) this.#reportNoResponse(error);
      return false;
    }
    this.#connectionProblem = undefined;
    const partition = response.responses[0]?.partitions[0];
    if (response.errorCode !== ErrorCode.NONE || partition === undefined) {
      this.#failedAt(to);
      this.#reportError(response.errorCode, to);
      return false;
    }
    if (this.#lacksCommitted(partition)) {
      this.#failedAt(to);
      this.#report(ErrorCode.OFFSET_OUT_OF_RANGE, `the controller at ${formatAddress(to)} ${HAS_LOST_METADATA}`);
      return false;
    }
    const { current: before, epoch } = leader;
    const isCurrent = leader.update(partition.currentLeader, response.nodeEndpoints);
    const isAnswer = isCurrent && leader.epoch === epoch && partition.errorCode === ErrorCode.NONE;
    this.#isFollowing = isAnswer;
    if (isAnswer) leader.answeredAt(to);
    const now = leader.current;
    if (now !== undefined && (now.nodeId !== before?.nodeId || (isAnswer && this.#problem !== undefined)))
      this.#found(now);
    if (isAnswer) {
      this.#isLeaderLost = false;
      this.#backoff.reset();
      this.#lastAnswerAt = clock.elapsed();
      await this.#take(partition);
      return true;
    }
    // The response only names the leader. If that leader is already known, another controller may know a newer one.
    this.#isLeaderLost =
      now === undefined || now.nodeId === knownLeader?.nodeId || partition.currentLeader.leaderId < 0 || !isCurrent;
    return !this.#isLeaderLost;
  }

  /** Skips the address that has failed last, because a frozen controller would cost another timeout. */
  #nextAddress(): Address | undefined {
    const { bootstrap } = this.#options;
    const next = (): Address | undefined => bootstrap[this.#nextBootstrap++ % bootstrap.length];
    const address = next();
    const hasFailed = address?.host === this.#lastFailed?.host && address?.port === this.#lastFailed?.port;
    this.#lastFailed = undefined;
    return hasFailed ? next() : address;
  }

  #failedAt(address: Address): void {
    this.#lastFailed = address;
    this.#isLeaderLost = true;
    this.#isFollowing = false;
    this.#options.leader.failedAt(address);
  }

  /** Whether the response would remove metadata that no election can have removed. */
  #lacksCommitted({ divergingEpoch, snapshotId, currentLeader }: FetchedPartition): boolean {
    const { log } = this.#options.store;
    if (snapshotId.endOffset >= 0) return snapshotId.endOffset < log.committedOffset;
    if (divergingEpoch.epoch < 0) return false;
    // A leader never removes records of its own epoch.
    return log.latestEpoch === currentLeader.leaderEpoch || log.commonEnd(divergingEpoch) < log.committedOffset;
  }

  #found({ nodeId, host, port }: ActiveController): void {
    const { leader, logger } = this.#options;
    this.#problem = undefined;
    logger.info(`the active controller is node ${nodeId} at ${formatAddress({ host, port })}`, { epoch: leader.epoch });
  }

  /** Applies the leader's response to the log. */
  async #take({ divergingEpoch, snapshotId, records, highWatermark }: FetchedPartition): Promise<void> {
    const { store, leader, logger } = this.#options;
    if (divergingEpoch.epoch >= 0) {
      store.truncateToCommon(divergingEpoch);
      logger.info('removed metadata that were never committed', { endOffset: store.log.endOffset });
    } else if (snapshotId.endOffset >= 0 && snapshotId.epoch >= 0) {
      await this.#fetchSnapshot(snapshotId);
    } else {
      if (records !== null && records.length > 0) await store.appendFetched(records, leader.epoch);
      if (highWatermark >= 0 && !this.#isClosed) store.log.commitTo(highWatermark);
    }
  }

  /**
   * Replaces the log by a snapshot, because the leader has deleted the next records. Returns early if the leader or its
   * snapshot is gone.
   */
  async #fetchSnapshot(snapshotId: SnapshotId): Promise<void> {
    const { nodeId, clusterId, directoryId, store, leader, logger, limits } = this.#options;
    const pieces: Buffer[] = [];
    let position = 0;
    for (;;) {
      const to = leader.current;
      if (to === undefined || this.#isClosed) return;
      const partition = {
        partition: 0,
        currentLeaderEpoch: leader.epoch,
        snapshotId,
        position,
        replicaDirectoryId: directoryId,
      };
      const request = {
        clusterId,
        replicaId: nodeId,
        maxBytes: limits.snapshotMaxBytes,
        topics: [{ name: METADATA_TOPIC, partitions: [partition] }],
      };
      let response: Infer<typeof FetchSnapshot.response>;
      try {
        response = await this.#clientOf(to).send(FetchSnapshot, request, { timeoutMs: limits.requestTimeoutMs });
      } catch (error) {
        if (!(error instanceof NodeUnavailableError)) throw error;
        this.#failedAt(to);
        return;
      }
      const piece = response.topics[0]?.partitions[0];
      if (piece === undefined || piece.errorCode !== ErrorCode.NONE) {
        if (piece !== undefined && piece.currentLeader.leaderEpoch > leader.epoch)
          leader.update(piece.currentLeader, response.nodeEndpoints);
        return;
      }
      if (piece.position !== position || piece.unalignedRecords.length === 0) return;
      pieces.push(piece.unalignedRecords);
      position += piece.unalignedRecords.length;
      if (position < piece.size) continue;
      await store.replaceBySnapshot(snapshotId, Buffer.concat(pieces));
      logger.info('continued from a metadata snapshot of the active controller', { ...snapshotId, bytes: position });
      return;
    }
  }

  #request() {
    const { nodeId, clusterId, directoryId, store, leader, limits } = this.#options;
    const { log } = store;
    const partition = {
      partition: 0,
      currentLeaderEpoch: leader.epoch,
      fetchOffset: log.endOffset,
      lastFetchedEpoch: log.latestEpoch,
      partitionMaxBytes: 0,
      replicaDirectoryId: directoryId,
      highWatermark: log.committedOffset > 0 ? log.committedOffset : -1,
    };
    return {
      clusterId,
      replicaState: { replicaId: nodeId, replicaEpoch: -1 },
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 0,
      maxBytes: limits.fetchMaxBytes,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }],
      forgottenTopicsData: [],
    };
  }

  #clientOf(to: Address): NodeClient {
    const { nodeId, connect, clock } = this.#options;
    const { host, port } = to;
    const known = this.#client;
    if (known?.address.host === host && known.address.port === port) return known;
    known?.close();
    this.#client = new NodeClient({ host, port, clientId: `raft-client-${nodeId}`, connect, clock });
    return this.#client;
  }

  #reportNoResponse({ message }: NodeUnavailableError): void {
    const addresses = this.#options.bootstrap.map(({ host, port }) => `${host}:${port}`).join(', ');
    this.#report(
      ErrorCode.NETWORK_EXCEPTION,
      `no active controller can be reached; this broker keeps trying. The configs name the controllers at ${addresses}: ` +
        `are they running, and reachable from here? (${message})`,
    );
  }

  #reportError(errorCode: number, { host, port }: Address): void {
    const { clusterId } = this.#options;
    this.#report(
      errorCode,
      errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID
        ? `the controller at ${host}:${port} belongs to another cluster: the data folder of this broker has the cluster id ${clusterId}. ` +
            `Correct the addresses of the controllers, or use the data folder of that cluster. If both are right, the controller ${HAS_LOST_METADATA}`
        : `the controller at ${host}:${port} refuses to send the metadata: ${errorName(errorCode)}`,
    );
  }

  #report(errorCode: number, message: string): void {
    if (this.#problem?.errorCode === errorCode) return;
    this.#problem = { errorCode, message };
    this.#options.logger.error(message);
  }
}
