import { within, ZERO_UUID, type Clock } from '../base/index.ts';
import { ErrorCode, type Input } from '../wire/index.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from '../wire/messages/index.ts';
import type { QuorumReplica } from './cluster.ts';
import { LogReaders, type LogReadersOptions } from './log-readers.ts';
import type { MetadataLogEnd } from './metadata-log.ts';
import type { MetadataStore } from './metadata-store.ts';
import { endsInSkippedOffsets } from './skipped-offsets.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from './topic-name.ts';

type FetchAnswer = Input<typeof FetchResponse>;
type SnapshotAnswer = Input<typeof FetchSnapshotResponse>;
type RequestedPartition = FetchRequest['topics'][number]['partitions'][number];
type PartitionAnswer = NonNullable<NonNullable<FetchAnswer['responses']>[number]['partitions']>[number];

/** The address at which replicas reach this node. */
export interface LeaderAddress {
  readonly host: string;
  readonly port: number;
}

export interface LogServerOptions extends LogReadersOptions {
  readonly store: MetadataStore;
  readonly nodeId: number;
  readonly clusterId: string;
  readonly leaderEpoch: number;
  readonly clock: Clock;
}

const FIRST_BY_TOPIC_ID = 13;
const FIRST_WITH_ENDPOINTS = 17;
const FIRST_SNAPSHOT_WITH_ENDPOINTS = 1;
/** Time without a fetch after which a replica is no longer listed as an observer, ms (LeaderState in Kafka). */
const REPLICA_EXPIRY_MS = 300_000;
const NO_RECORDS = Buffer.alloc(0);
/** With this response, a broker of any release keeps its copy of the log, learns no leader, and tries again. */
const OTHER_CLUSTER: FetchAnswer = { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, responses: [] };

/**
 * Serves the metadata log to brokers, as the leader of the quorum (KafkaRaftClient in Kafka). Returns committed records
 * only, because no other voter has to replicate them first. So each response contains records together with a high
 * watermark that covers them.
 */
export class LogServer {
  readonly #options: LogServerOptions;
  readonly #replicas = new Map<string, QuorumReplica & { readonly leaderEndOffset: number }>();
  readonly #readers: LogReaders;
  #isClosed = false;
  /** Requests that wait for a commit. */
  readonly #waiting = new Set<() => void>();
  readonly #unfollow: () => void;

  constructor(options: LogServerOptions) {
    this.#options = options;
    this.#readers = new LogReaders(options);
    this.#unfollow = options.store.onCommitted(() => this.#wakeAll());
  }

  /** The replicas that read the log and have no vote. */
  get observers(): readonly QuorumReplica[] {
    const oldest = this.#options.clock.now() - REPLICA_EXPIRY_MS;
    for (const [key, { lastFetchMs }] of this.#replicas) if (lastFetchMs < oldest) this.#replicas.delete(key);
    return [...this.#replicas.values()];
  }

  /** Responds when a batch is committed that the replica does not have, or after `maxWaitMs`. */
  async fetch(request: FetchRequest, version: number, address: LeaderAddress | undefined): Promise<FetchAnswer> {
    const { clusterId, topics, maxWaitMs, maxBytes } = request;
    if (clusterId !== null && clusterId !== this.#options.clusterId) {
      this.#options.logger.warn(
        `broker ${brokerIdOf(request)} belongs to another cluster: if this controller has lost its folder, stop it and run \`ottla controller rebuild\``,
      );
      return OTHER_CLUSTER;
    }
    const [topic] = topics;
    const [wanted] = topic?.partitions ?? [];
    const isMetadata =
      version < FIRST_BY_TOPIC_ID ? topic?.topic === METADATA_TOPIC : topic?.topicId === METADATA_TOPIC_ID;
    if (topics.length !== 1 || topic?.partitions.length !== 1 || wanted?.partition !== 0 || !isMetadata)
      return { errorCode: ErrorCode.INVALID_REQUEST, responses: [] };
    const isValid =
      maxWaitMs >= 0 &&
      wanted.fetchOffset >= 0 &&
      wanted.lastFetchedEpoch >= 0 &&
      wanted.lastFetchedEpoch <= wanted.currentLeaderEpoch;
    if (isValid && !this.#isClosed && !this.#admits(request, wanted)) return OTHER_CLUSTER;
    const { log } = this.#options.store;
    if (isValid && wanted.fetchOffset < log.committedOffset) await log.loadCommitted(wanted.fetchOffset, maxBytes);
    const storing = this.#readers.untilStored();
    if (storing !== undefined) await storing;
    // A candidate commits a batch before its own disk has it. After an empty response, the broker would fetch in a busy loop.
    const writing = log.untilReadable(wanted.fetchOffset);
    if (writing !== undefined) await within(this.#options.clock, maxWaitMs, writing, undefined);
    const answer = (): PartitionAnswer =>
      isValid ? this.#read(wanted, maxBytes) : this.#failed(ErrorCode.INVALID_REQUEST);
    let partition = answer();
    this.#fetched(request, wanted, partition);
    if (!mustAnswerNow(partition, wanted) && maxWaitMs > 0) {
      await this.#nextCommit(maxWaitMs);
      partition = answer();
      this.#fetched(request, wanted, partition);
    }
    return {
      errorCode: ErrorCode.NONE,
      responses: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }],
      ...(version >= FIRST_WITH_ENDPOINTS && { nodeEndpoints: this.#endpoints(address) }),
    };
  }

  /** Returns a piece of a snapshot. */
  async fetchSnapshot(
    request: FetchSnapshotRequest,
    version: number,
    address: LeaderAddress | undefined,
  ): Promise<SnapshotAnswer> {
    const { clusterId, topics, maxBytes } = request;
    if (clusterId !== null && clusterId !== this.#options.clusterId)
      return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, topics: [] };
    const [topic] = topics;
    const [wanted] = topic?.partitions ?? [];
    if (topic === undefined || wanted === undefined || topics.length !== 1 || topic.partitions.length !== 1)
      return { errorCode: ErrorCode.INVALID_REQUEST, topics: [] };
    const { snapshotId, position } = wanted;
    const answer = (errorCode: number, size = 0, unalignedRecords: Buffer = NO_RECORDS): SnapshotAnswer => ({
      errorCode: ErrorCode.NONE,
      topics: [
        {
          name: topic.name,
          partitions: [
            {
              index: wanted.partition,
              errorCode,
              snapshotId,
              currentLeader: this.#currentLeader,
              size,
              position,
              unalignedRecords,
            },
          ],
        },
      ],
      ...(version >= FIRST_SNAPSHOT_WITH_ENDPOINTS && { nodeEndpoints: this.#endpoints(address) }),
    });
    if (topic.name !== METADATA_TOPIC || wanted.partition !== 0) return answer(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const problem = this.#epochProblem(wanted.currentLeaderEpoch);
    if (problem !== undefined) return answer(problem);
    const piece = await this.#options.store.readSnapshot(snapshotId, position, maxBytes);
    if (piece === undefined) return answer(ErrorCode.SNAPSHOT_NOT_FOUND);
    if (piece.bytes.length === 0) return answer(ErrorCode.POSITION_OUT_OF_RANGE);
    return answer(ErrorCode.NONE, piece.size, piece.bytes);
  }

  /** Responds to all waiting requests. */
  close(): void {
    this.#isClosed = true;
    this.#unfollow();
    this.#wakeAll();
  }

  get #currentLeader(): { readonly leaderId: number; readonly leaderEpoch: number } {
    return { leaderId: this.#options.nodeId, leaderEpoch: this.#options.leaderEpoch };
  }

  #endpoints(address: LeaderAddress | undefined) {
    return address === undefined ? [] : [{ nodeId: this.#options.nodeId, host: address.host, port: address.port }];
  }

  #epochProblem(known: number): number | undefined {
    const { leaderEpoch } = this.#options;
    if (this.#isClosed) return ErrorCode.BROKER_NOT_AVAILABLE;
    if (known < leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
    return known > leaderEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : undefined;
  }

  #failed(errorCode: number): PartitionAnswer {
    return {
      partitionIndex: 0,
      errorCode,
      highWatermark: -1,
      currentLeader: this.#currentLeader,
      abortedTransactions: null,
      records: NO_RECORDS,
    };
  }

  #admits(request: FetchRequest, wanted: RequestedPartition): boolean {
    const { fetchOffset: endOffset, replicaDirectoryId } = wanted;
    // Tools name no log directory, and have no copy that could be lost.
    if (request.clusterId === null || replicaDirectoryId === '' || replicaDirectoryId === ZERO_UUID) {
      this.#readers.add(-1);
      return true;
    }
    const diverges = (): boolean => this.#snapshotFor(wanted) === undefined && this.#divergence(wanted) !== undefined;
    const isLeftOut = (): boolean => endsInSkippedOffsets(this.#options.store.publisher.image, endOffset);
    return this.#readers.admit(brokerIdOf(request), { endOffset, diverges, isLeftOut });
  }

  #read(wanted: RequestedPartition, maxBytes: number): PartitionAnswer {
    const problem = this.#epochProblem(wanted.currentLeaderEpoch);
    if (problem !== undefined) return this.#failed(problem);
    const { log } = this.#options.store;
    const answer: PartitionAnswer = {
      ...this.#failed(ErrorCode.NONE),
      highWatermark: log.committedOffset,
      logStartOffset: log.startOffset,
    };
    const snapshotId = this.#snapshotFor(wanted);
    if (snapshotId !== undefined) return { ...answer, snapshotId };
    const divergingEpoch = this.#divergence(wanted);
    if (divergingEpoch !== undefined) return { ...answer, divergingEpoch };
    return { ...answer, records: log.readCommitted(wanted.fetchOffset, maxBytes) };
  }

  /** The snapshot that a replica needs first. The log starts at its end or earlier, so it covers all deleted records. */
  #snapshotFor({ fetchOffset, lastFetchedEpoch }: RequestedPartition): MetadataLogEnd | undefined {
    const { log, latestSnapshot } = this.#options.store;
    if (latestSnapshot === undefined) return undefined;
    const isEpochDeleted = log.startOffset > 0 && lastFetchedEpoch < latestSnapshot.epoch;
    return fetchOffset === 0 || fetchOffset < log.startOffset || isEpochDeleted ? latestSnapshot : undefined;
  }

  /** The end of the replica's last epoch in this log, if the replica has records beyond it. */
  #divergence({ fetchOffset, lastFetchedEpoch }: RequestedPartition): MetadataLogEnd | undefined {
    if (fetchOffset === 0 && lastFetchedEpoch === 0) return undefined;
    const end = this.#options.store.log.endOfEpoch(lastFetchedEpoch);
    return end.epoch !== lastFetchedEpoch || end.endOffset < fetchOffset ? end : undefined;
  }

  /**
   * Updates the log end offset of a replica, and the time at which it last had the whole log (Kafka's ReplicaState).
   */
  #fetched(
    request: FetchRequest,
    { fetchOffset, replicaDirectoryId }: RequestedPartition,
    { errorCode, divergingEpoch, snapshotId }: PartitionAnswer,
  ): void {
    if (errorCode !== ErrorCode.NONE || divergingEpoch !== undefined || snapshotId !== undefined) return;
    const id = brokerIdOf(request);
    if (id < 0) return;
    const now = this.#options.clock.now();
    const { endOffset } = this.#options.store.log;
    const directoryId = replicaDirectoryId === '' ? ZERO_UUID : replicaDirectoryId;
    const key = `${id} ${directoryId}`;
    const before = this.#replicas.get(key);
    let lastCaughtUpMs = before?.lastCaughtUpMs ?? -1;
    if (fetchOffset >= endOffset) lastCaughtUpMs = now;
    else if (before !== undefined && fetchOffset >= before.leaderEndOffset) lastCaughtUpMs = before.lastFetchMs;
    this.#replicas.set(key, {
      id,
      directoryId,
      logEndOffset: fetchOffset,
      lastFetchMs: now,
      lastCaughtUpMs,
      leaderEndOffset: endOffset,
    });
  }

  /** Resolves at the next commit, or after `maxWaitMs`. */
  #nextCommit(maxWaitMs: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel();
        this.#waiting.delete(done);
        resolve();
      };
      const timer = this.#options.clock.after(maxWaitMs, done);
      this.#waiting.add(done);
    });
  }

  #wakeAll(): void {
    for (const wake of [...this.#waiting]) wake();
  }
}

const brokerIdOf = ({ replicaId, replicaState }: FetchRequest): number => Math.max(replicaId, replicaState.replicaId);

/** Whether the response must be sent at once instead of waiting for new records. */
function mustAnswerNow(answer: PartitionAnswer, { highWatermark }: RequestedPartition): boolean {
  return (
    answer.errorCode !== ErrorCode.NONE ||
    (answer.records?.length ?? 0) > 0 ||
    answer.divergingEpoch !== undefined ||
    answer.snapshotId !== undefined ||
    highWatermark < answer.highWatermark
  );
}
