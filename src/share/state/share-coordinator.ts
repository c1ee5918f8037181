import { every, mapInSlices, TurnLimit, type Clock, type Logger } from '../../base/index.ts';
import {
  CommitTimeoutError,
  CoordinatorLoadInProgressError,
  NotCoordinatorError,
  ShardSet,
  syncCommitted,
} from '../../coordinator/index.ts';
import type { PartitionLeader } from '../../replication/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CompressionType } from '../../wire/records/index.ts';
import { failure, isFailed } from '../failure.ts';
import { joinTopics, keyText, type ShareKey } from '../share-key.ts';
import {
  stateMachine,
  stateSerializer,
  type PartitionRequest,
  type StateMachineOptions,
  type StateRequest,
} from './state-machine.ts';
import { failedResult, type StateApi, type StateArguments, type StateResult } from './state-requests.ts';

/** A request to a shard takes 50 to 150 µs. */
const REQUESTS_PER_TURN = 64;

export interface CoordinatorSettings extends Pick<StateMachineOptions, 'updatesPerSnapshot'> {
  readonly compressionType: CompressionType;
  readonly writeTimeoutMs: number;
  readonly pruneIntervalMs: number;
  readonly coldSnapshotIntervalMs: number;
}

/** `__share_group_state` */
export interface StateTopic {
  readonly topic: string;
  partitionOf(key: string): number;
}

export interface ShareCoordinatorOptions extends Pick<StateMachineOptions, 'partitionCount'> {
  readonly stateTopic: StateTopic;
  readonly settings: CoordinatorSettings;
  /** Whether this broker leads the partition in the metadata that `partitionCount` reads. */
  readonly isElected: (partition: number) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A request of one of the five APIs of the share coordinator. */
export interface StateApiRequest<A extends StateApi> {
  readonly groupId: string;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly (StateArguments[A] & { readonly partition: number })[];
  }[];
}

export interface StateApiResponse {
  readonly results: readonly {
    readonly topicId: string;
    readonly partitions: readonly (StateResult & { readonly partition: number })[];
  }[];
}

/** The shards of the share coordinator on this broker, and the pruning of their logs (Kafka's ShareCoordinatorService). */
export class ShareCoordinator {
  readonly #stateTopic: StateTopic;
  readonly #clock: Clock;
  readonly #shards;
  /** One heartbeat or fetch can cause a request for each of thousands of partitions. */
  readonly #turns: TurnLimit;
  readonly #leaders = new Map<number, PartitionLeader>();
  readonly #isElected: (partition: number) => boolean;
  readonly #stops: readonly (() => void)[];

  constructor({ stateTopic, settings, partitionCount, isElected, clock, logger }: ShareCoordinatorOptions) {
    this.#stateTopic = stateTopic;
    this.#isElected = isElected;
    this.#clock = clock;
    this.#turns = new TurnLimit(clock, REQUESTS_PER_TURN);
    this.#shards = new ShardSet({
      topic: stateTopic.topic,
      machine: () => stateMachine({ updatesPerSnapshot: settings.updatesPerSnapshot, partitionCount }),
      serializer: stateSerializer,
      compressionType: settings.compressionType,
      commitTimeoutMs: settings.writeTimeoutMs,
      clock,
      logger,
    });
    const olderThanMs = settings.coldSnapshotIntervalMs;
    this.#stops = [
      every(clock, olderThanMs, () => {
        // A topic can be deleted while a shard has no leader or is loading.
        this.#requestFromAll({ api: 'forgetTopics' });
        this.#requestFromAll({ api: 'snapshotCold', olderThanMs });
      }),
      every(clock, settings.pruneIntervalMs, () => {
        for (const [partition, leader] of this.#leaders) void this.#prune(partition, leader);
      }),
    ];
  }

  elected(partition: number, leader: PartitionLeader): void {
    this.#leaders.set(partition, leader);
    this.#shards.elected(partition, leader);
  }

  resigned(partition: number): void {
    this.#leaders.delete(partition);
    this.#shards.resigned(partition);
  }

  /** Resolves when the shard is no longer loading. Undefined if it is not loading. */
  loading(partition: number): Promise<void> | undefined {
    return this.#shards.loading(partition);
  }

  /** Answers a request of another broker. As in Apache Kafka, one with an empty id or list gets an empty response. */
  async answer<A extends StateApi>(api: A, { groupId, topics }: StateApiRequest<A>): Promise<StateApiResponse> {
    if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] };
    const answerPartition = async (topicId: string, given: StateArguments[A] & { readonly partition: number }) => {
      const { partition } = given;
      return { ...(await this.request(api, { groupId, topicId, partition }, given)), partition };
    };
    const results = joinTopics(topics, ({ topicId }) => topicId).map(async ({ topicId, partitions }) => ({
      topicId,
      partitions: await Promise.all(
        new Map(partitions.map((each) => [each.partition, answerPartition(topicId, each)])).values(),
      ),
    }));
    return { results: await Promise.all(results) };
  }

  request<A extends StateApi>(api: A, key: ShareKey, given: StateArguments[A]): Promise<StateResult> {
    const partition = this.#stateTopic.partitionOf(keyText(key));
    return this.#turns.run(() => this.#request(partition, { api, key, arguments: given } as PartitionRequest));
  }

  forgetTopics(topicIds: ReadonlySet<string>): void {
    this.#requestFromAll({ api: 'forgetTopics', topicIds });
  }

  close(): void {
    for (const stop of this.#stops) stop();
    this.#shards.close();
    this.#leaders.clear();
  }

  async #request(partition: number, request: StateRequest): Promise<StateResult> {
    // A shard can load before the update with its election ends. Until then, it would take new topics for deleted ones.
    if (!this.#isElected(partition)) return failedResult(failure(ErrorCode.NOT_COORDINATOR));
    const isWriting = request.api !== 'summary';
    if (isWriting && !this.#shards.canCommit(partition))
      return failedResult(failure(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    try {
      const result = await this.#shards.request(partition, request);
      // A group initializes or deletes a state only once, so a power loss must not undo that. Without its first start offset, it
      // would look up `latest` again, and skip the records in between.
      const needsSync = request.api === 'initialize' || request.api === 'delete' || result.isFirstWrite === true;
      if (!needsSync || isFailed(result) || (await this.#sync(partition))) return result;
      return failedResult(failure(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    } catch (error) {
      const isExpected =
        error instanceof NotCoordinatorError ||
        error instanceof CoordinatorLoadInProgressError ||
        error instanceof CommitTimeoutError;
      if (!isExpected) throw error;
      return failedResult(failure(error.code));
    }
  }

  async #sync(partition: number): Promise<boolean> {
    const leader = this.#leaders.get(partition);
    return leader !== undefined && syncCommitted(leader);
  }

  #requestFromAll(request: StateRequest): void {
    void mapInSlices(this.#clock, this.#shards.partitions, (partition) => this.#request(partition, request));
  }

  /** The topic is not compacted, because updates with the same key add to each other. */
  async #prune(partition: number, leader: PartitionLeader): Promise<void> {
    const result = await this.#request(partition, { api: 'firstNeededOffset' });
    if (isFailed(result) || result.startOffset <= leader.logStartOffset) return;
    // Otherwise a power loss could keep the new start of the log, but not the snapshots after it.
    if ((await this.#sync(partition)) && this.#leaders.get(partition) === leader)
      leader.log.deleteRecordsBefore(result.startOffset);
  }
}
