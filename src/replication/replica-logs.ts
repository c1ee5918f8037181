import { isFileError, nextTurn, type Clock, type WaitingWork } from '../base/index.ts';
import {
  directoryOf,
  LOST,
  MIGRATING,
  NO_LEADER,
  UNASSIGNED,
  type MetadataImage,
  type Partition,
  type Topic,
} from '../metadata/index.ts';
import {
  CorruptSegmentError,
  DuplicateLogError,
  isSameTopicId,
  TopicIdMismatchError,
  type LogConfig,
  type LogDirectory,
  type PartitionLog,
} from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { ReplicaLosses, type ReplicaLossesOptions } from './replica-losses.ts';
import type { Assignment } from './replica-moves.ts';
import { knowsDirectories, WithheldReplicas, type WithheldReplica } from './withheld-replicas.ts';

export interface ReplicaLogsOptions extends ReplicaLossesOptions {
  /** The effective log config of a topic: its own configs, with the broker's as defaults. */
  readonly logConfig: (topic: string, image: MetadataImage) => LogConfig;
  /** Reports assignments to the controller; resolves when it has confirmed them. */
  readonly assign: (assignments: readonly Assignment[]) => Promise<void>;
  readonly clock: Clock;
}

/** Limit of the directories that are remembered for replicas that do not exist; the oldest is forgotten first. */
const MAX_PREFERRED = 100_000;

/** Opens, configures and deletes the logs of this broker's replicas, according to the metadata. */
export class ReplicaLogs {
  readonly withheld: WithheldReplicas;
  readonly losses: ReplicaLosses;
  readonly #options: ReplicaLogsOptions;
  /** Replicas that are in another directory than the controller has recorded. */
  readonly #misplaced: Assignment[] = [];
  /** The directories that AlterReplicaLogDirs chose for replicas before they existed, by partition. */
  readonly #preferred = new Map<string, LogDirectory>();
  /** Cached while metadata are applied, because consecutive partitions usually belong to the same topic. */
  #lastConfig: { readonly topic: string; readonly image: MetadataImage; readonly config: LogConfig } | undefined;
  #reportedAtStart: Promise<void> | undefined;
  /** The damaged logs that stay closed because their partitions had no leader, by topic id and partition. */
  readonly #awaitingLeader = new Set<string>();
  /** Number of reports and releases that the controller has not confirmed yet. */
  #unconfirmed = 0;
  #isStarting = true;
  #isClosed = false;

  constructor(options: ReplicaLogsOptions) {
    this.#options = options;
    this.withheld = new WithheldReplicas(options);
    this.losses = new ReplicaLosses(options, this);
  }

  /** Resolves when the controller knows the directories of the replicas in the first metadata; undefined if it knew them before. */
  get reportedAtStart(): Promise<void> | undefined {
    return this.#reportedAtStart;
  }

  /** Whether the first metadata are being applied. */
  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** Whether the logs are closed or about to be, so that none may be opened or deleted. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Ends a deletion in progress. The owner of the logs closes them. */
  close(): void {
    this.#isClosed = true;
  }

  /** Chooses the directory for a replica that this broker gets later, unless it restarts before. */
  prefer(topic: string, partition: number, directory: LogDirectory): void {
    this.#preferred.set(`${topic}-${partition}`, directory);
    const [oldest = ''] = this.#preferred.keys();
    if (this.#preferred.size > MAX_PREFERRED) this.#preferred.delete(oldest);
  }

  #takePreferred(topic: string, partition: number): string | undefined {
    const directory = this.#preferred.get(`${topic}-${partition}`);
    this.#preferred.delete(`${topic}-${partition}`);
    return directory?.isOffline === false ? directory.directoryId : undefined;
  }

  /** Opens the partition's log; returns an error code if that fails. */
  open(topic: Topic, partition: Partition, image: MetadataImage): PartitionLog | number {
    const { directories, logger } = this.#options;
    const where = { topic: topic.name, partition: partition.index };
    const former = directories.log(where.topic, where.partition);
    if (former !== undefined && former.topicId !== topic.id) {
      logger.warn('removing the log of a deleted topic of the same name', { ...where, topicId: former.topicId });
      directories.deleteLog(former);
    }
    const directoryId = this.#assignedTo(partition);
    const config = this.#configOf(topic.name, image);
    const onlyCopy = this.#onlyCopy(topic, partition, image);
    // The new folder would hide the loss from the next start, so the mark comes first.
    if (onlyCopy === 'certain') this.losses.checkFormerDirectory(topic, partition, image);
    try {
      const log = directories.openLog({
        topic: topic.name,
        partition: partition.index,
        topicId: topic.id,
        config,
        onlyCopy,
        isReplicated: partition.replicas.length > 1,
        directoryId: directoryId === UNASSIGNED ? this.#takePreferred(topic.name, partition.index) : directoryId,
      });
      if (log?.isOffline === true) return ErrorCode.KAFKA_STORAGE_ERROR;
      if (log !== undefined) {
        // The log may have been open without a role, in which it gets no changes of its config.
        log.config = config;
        return log;
      }
      logger.warn('a partition may be in an offline log directory', { ...where, directoryId });
      // After an interrupted move, the assigned directory can be online although the log's directory is not.
      if (directoryId === MIGRATING || directories.directoryIds.includes(directoryId))
        this.#reportOffline(topic, partition, image);
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    } catch (error) {
      if (!isOfOneLog(error)) throw error;
      const isDamaged = error instanceof CorruptSegmentError;
      const advice = isDamaged ? ': stop the broker and run `ottla log repair`' : '';
      logger.error(`cannot open a partition${advice}`, { ...where, error });
      const damagedEnd = isDamaged ? error.logEnd : undefined;
      if (isDamaged && onlyCopy === 'possible') this.#awaitingLeader.add(`${topic.id}-${partition.index}`);
      if (damagedEnd !== undefined && this.withheld.mustWait(topic.name, partition, image))
        this.withheld.add({ ...where, topicId: topic.id, damagedEnd });
      if (partition.replicas.length > 1 && directoryId !== LOST) this.#reportOffline(topic, partition, image);
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
  }

  /** Sets the folder of a damaged log aside as soon as there is a leader to copy from. Returns whether a new log can be opened now. */
  *settingDamageAside(
    { id, name }: Topic,
    { index, leader, replicas, isr }: Partition,
  ): Generator<Promise<void>, boolean, undefined> {
    const { directories, nodeId } = this.#options;
    if (leader === NO_LEADER || !replicas.includes(nodeId) || isr.includes(nodeId)) return false;
    if (!this.#awaitingLeader.delete(`${id}-${index}`)) return false;
    const directory = directories.online.find(({ unopened }) => unopened.get(name, index) !== undefined);
    // The copy of an interrupted move needs a recovery, which only a start may do.
    if (directory === undefined || directories.futureDirectoryOf(name, index) !== undefined) return false;
    yield directory.setDamagedAside({ topic: name, partition: index });
    return !directory.isOffline;
  }

  /** `certain` for the only replica; `possible` while there is no leader to copy from, unless the topic accepts a loss. */
  #onlyCopy({ name }: Topic, partition: Partition, image: MetadataImage): 'certain' | 'possible' | undefined {
    const { replicas, addingReplicas, leader } = partition;
    if (replicas.length - addingReplicas.length === 1) return 'certain';
    return leader === NO_LEADER && this.withheld.comparesLogs(name, image) ? 'possible' : undefined;
  }

  /** Without this report, the controller would elect a replica that accepts nothing. */
  #reportOffline({ id: topicId }: Topic, { index }: Partition, image: MetadataImage): void {
    if (knowsDirectories(image, this.#options.nodeId))
      this.#misplaced.push({ topicId, partition: index, directoryId: LOST });
  }

  /** Like `#reportOffline`, between two metadata updates. */
  reportFailed({ topicId, partition }: PartitionLog, image: MetadataImage): void {
    if (knowsDirectories(image, this.#options.nodeId)) void this.#report([{ topicId, partition, directoryId: LOST }]);
  }

  #configOf(topic: string, image: MetadataImage): LogConfig {
    const last = this.#lastConfig;
    if (last?.topic === topic && last.image === image) return last.config;
    const config = this.#options.logConfig(topic, image);
    this.#lastConfig = { topic, image, config };
    return config;
  }

  /**
   * Whether nothing in the log can change what the controller must know before it unfences this broker: the broker leads the only
   * replica, in its only directory, which was closed cleanly. Coordinators load internal topics at the start.
   */
  needsNoCheck({ name }: Topic, partition: Partition): boolean {
    const { directories, nodeId } = this.#options;
    const [directory, other] = directories.online;
    return (
      partition.leader === nodeId &&
      partition.replicas.length === 1 &&
      !name.startsWith('__') &&
      other === undefined &&
      !directories.hasOffline &&
      directory?.wasCleanShutdown === true &&
      !directory.incomplete.wasDestroyed(name, partition.index) &&
      directory.directoryId === this.#assignedTo(partition)
    );
  }

  #assignedTo(partition: Partition): string {
    return directoryOf(partition, this.#options.nodeId);
  }

  /** Compares the directory of an opened log with the one in the metadata. `finishUpdate` reports the difference. */
  checkDirectory(log: PartitionLog, partition: Partition, image: MetadataImage): void {
    this.losses.checkOpened(log, partition, image);
    const directoryId = this.withheld.has(log) ? LOST : this.#options.directories.directoryOf(log)?.directoryId;
    if (directoryId !== undefined && directoryId !== this.#assignedTo(partition))
      this.#misplaced.push({ topicId: log.topicId, partition: partition.index, directoryId });
  }

  /** Must be called after each metadata update. Reports misplaced replicas to the controller. */
  *finishUpdate(image: MetadataImage): Generator<Promise<void>, void, undefined> {
    yield* this.losses.takeSyncs();
    if (this.#isClosed) return;
    this.#lastConfig = undefined;
    for (const replica of this.withheld.all()) {
      const partition = image.topics.byId(replica.topicId)?.partitions[replica.partition];
      if (partition === undefined || !this.withheld.mustWait(replica.topic, partition, image)) this.release(replica);
    }
    const stored = this.losses.forgetResolved(image);
    if (this.#isStarting) this.#options.unsynced?.noteStart();
    const reported = this.#misplaced.length === 0 ? undefined : this.#report(this.#misplaced.splice(0));
    if (this.#isStarting && knowsDirectories(image, this.#options.nodeId)) this.#reportedAtStart = reported;
    this.#isStarting = false;
    yield* stored;
  }

  /** Lets a withheld replica take part in elections again. */
  release(replica: WithheldReplica): void {
    const assignments = this.withheld.release(replica);
    this.#unconfirmed++;
    // Twice, because Apache Kafka's controller elects by the directories from before a request.
    void this.#report(assignments)
      .then(() => (this.withheld.has(replica) ? undefined : this.#report(assignments)))
      .then(() => this.#unconfirmed--);
  }

  /** Releases a withheld replica because the operator has chosen it as the leader. Returns a Kafka error code. */
  releaseOnRequest(log: PartitionLog): number {
    if (this.losses.hasLostStart(log)) return ErrorCode.INELIGIBLE_REPLICA;
    const { topic, partition } = log;
    if (!this.withheld.has(log)) return ErrorCode.NONE;
    this.#options.logger.warn('`ottla cluster recover` lets a replica lead that may lack records', {
      topic,
      partition,
    });
    this.release(log);
    return ErrorCode.NONE;
  }

  /** An outstanding report of directories could overwrite the one of a move. */
  delaysMove(log: PartitionLog): boolean {
    return this.#unconfirmed > 0 || this.#misplaced.length > 0 || this.withheld.has(log);
  }

  async #report(assignments: readonly Assignment[]): Promise<void> {
    const { clock, logger, assign } = this.#options;
    this.#unconfirmed++;
    await nextTurn(clock);
    await assign(assignments).catch((error: unknown) =>
      logger.warn('cannot report the log directories of replicas to the controller', {
        count: assignments.length,
        error,
      }),
    );
    this.#unconfirmed--;
  }

  /** Applies the topic's current config to the logs of its replicas. */
  configure(topic: string, image: MetadataImage, replicas: Iterable<{ readonly log: PartitionLog }>): void {
    const config = this.#options.logConfig(topic, image);
    for (const { log } of replicas) log.config = config;
  }

  /** Deletes logs, one per step. */
  *delete(logs: readonly PartitionLog[]): WaitingWork {
    if (logs.length === 0) return;
    for (const step of this.#options.directories.deleteLogs(logs)) {
      yield step;
      if (this.#isClosed) return;
    }
  }

  /**
   * Renames the folders of partitions that are not assigned to this broker, as Apache Kafka does: they were deleted or moved while
   * it was offline, or the metadata are lost.
   */
  setStraysAside(image: MetadataImage): void {
    const { directories, nodeId, logger } = this.#options;
    directories.setStraysAside((found) => {
      const { topic, partition, topicId } = found;
      const known = image.topics.byName(topic);
      if (
        known !== undefined &&
        (topicId === undefined || isSameTopicId(topicId, known.id)) &&
        known.partitions[partition]?.replicas.includes(nodeId) === true
      )
        return false;
      logger.warn(
        'renaming the folder of a partition that is not assigned to this broker: it ends in -stray now, and nothing removes it',
        { topic, partition, topicId },
      );
      return true;
    });
  }
}

/** Whether an error concerns one log only, not its whole directory. */
function isOfOneLog(error: unknown): error is Error {
  return (
    isFileError(error) ||
    error instanceof CorruptSegmentError ||
    error instanceof DuplicateLogError ||
    error instanceof TopicIdMismatchError
  );
}
