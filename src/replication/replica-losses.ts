import { directoryOf, NO_LEADER, type MetadataImage, type Partition, type Topic } from '../metadata/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import { preparingTruncation } from './current-log.ts';
import type { PartitionFollower } from './following/follower.ts';
import { lossOfDirectory } from './former-directory.ts';
import { GapLeaders } from './gap-leaders.ts';
import { hasRecords, UnawaitedFollowers } from './unawaited-followers.ts';
import { awaitsComparison, type WithheldReplicas, type WithheldReplicasOptions } from './withheld-replicas.ts';

export interface ReplicaLossesOptions extends WithheldReplicasOptions {
  /** A test broker saves no truncated records: tests lose them on purpose, and cannot remove a folder in memory. */
  readonly isTestBroker?: boolean;
  /** A broker in memory has a new log directory at each start, so a missing directory gets no mark. */
  readonly isInMemory?: boolean;
}

/** The part of `ReplicaLogs` that this class needs. */
interface Logs {
  readonly withheld: WithheldReplicas;
  readonly isStarting: boolean;
  checkDirectory(log: PartitionLog, partition: Partition, image: MetadataImage): void;
}

/** Decides what a replica does if it or its leader has lost records: it copies them again, keeps them, or fails health checks. */
export class ReplicaLosses {
  readonly gapLeaders: GapLeaders;
  /** The tiered logs that had lost records at the start, and have not led since. */
  readonly incompleteTiered = new WeakSet<PartitionLog>();
  readonly #options: ReplicaLossesOptions;
  readonly #logs: Logs;
  /** Unset for a test broker. */
  readonly #unawaited: UnawaitedFollowers | undefined;
  readonly #syncs: Promise<void>[] = [];

  constructor(options: ReplicaLossesOptions, logs: Logs) {
    this.#options = options;
    this.#logs = logs;
    this.#unawaited = options.isTestBroker === true ? undefined : new UnawaitedFollowers(options, logs.withheld);
    this.gapLeaders = new GapLeaders(options, {
      withheld: logs.withheld,
      acceptsLoss: (topic, image) => this.acceptsLoss(topic, image),
      checkDirectory: (log, partition, image) => logs.checkDirectory(log, partition, image),
      markLoss: (replica) => this.#markLoss(replica),
    });
  }

  /** Must be called before the only replica of a partition is opened. */
  checkFormerDirectory({ name, id }: Topic, partition: Partition, image: MetadataImage): void {
    const { nodeId, directories, isInMemory } = this.#options;
    if (!this.#logs.isStarting || isInMemory === true || partition.addingReplicas.includes(nodeId)) return;
    const replica = { topic: name, topicId: id, partition: partition.index };
    const lost = lossOfDirectory(directories, replica, directoryOf(partition, nodeId));
    if (lost !== undefined) this.gapLeaders.reportOnlyReplica(replica, lost, image);
  }

  /** Must be called when a log gets a role. */
  checkOpened(log: PartitionLog, partition: Partition, image: MetadataImage): void {
    // The log of an only replica may be opened after the start.
    if ((this.#logs.isStarting || partition.replicas.length === 1) && this.#hasSaved(log))
      this.#options.logger.error(
        'a -stray folder still has saved records that the leader\'s log lacks, or marks a loss: health checks fail until you remove its file "loss"',
        { topic: log.topic, partition: log.partition },
      );
    if (this.#logs.isStarting) {
      this.#logs.withheld.check(log, partition, image);
      if (log.config.tiering !== undefined && this.#logs.withheld.knownLoss(log, partition) !== undefined)
        this.incompleteTiered.add(log);
    }
  }

  /** Must be called before a log leads. */
  checkElected(log: PartitionLog, partition: Partition, image: MetadataImage): void {
    if (partition.replicas.length === 1) return this.gapLeaders.checkOnlyReplica(log, image);
    const lostFrom = this.#lostFrom(log);
    const hasGap = lostFrom !== undefined && lostFrom >= firstBaseOffset(log) && lostFrom < log.logEndOffset;
    if (hasGap) this.gapLeaders.add(log, lostFrom, partition, image);
  }

  /** Must be called with each state of a partition in which a log follows. */
  checkFollowing(log: PartitionLog, partition: Partition): void {
    this.#unawaited?.checkFollowing(log, partition);
    if (awaitsComparison(partition) && hasRecords(log))
      this.#options.directories.directoryOf(log)?.compared.add(log, partition.leaderEpoch);
  }

  #lostFrom(log: PartitionLog): number | undefined {
    const offset = this.#options.directories.directoryOf(log)?.incomplete.offsetOf(log.topic, log.partition);
    if (offset === undefined || offset >= log.logEndOffset || !log.config.cleanupPolicy.compact) return offset;
    // Compaction may have merged the segments around the loss, and a truncation keeps only whole ones.
    return log.segmentSizes.findLast(([baseOffset]) => baseOffset <= offset)?.[0] ?? offset;
  }

  /** Must precede `truncateAtLoss` while clients are served. */
  *preparingTruncationAtLoss({ log }: Pick<PartitionFollower, 'log'>): Generator<Promise<void>, void, undefined> {
    if (!this.gapLeaders.has(log)) yield* preparingTruncation(() => log, this.#lostFrom(log) ?? Infinity);
  }

  /** Truncates a follower at its first lost record, if there is a leader to copy from: fetches do not fill a gap. */
  truncateAtLoss(follower: Pick<PartitionFollower, 'log' | 'leader' | 'lostFrom' | 'truncateTo' | 'restartAt'>): void {
    const { log, leader } = follower;
    const offset = this.#lostFrom(log);
    // A log that starts within a segment has deleted the earlier records on purpose.
    const deletedEnd = log.logStartOffset > firstBaseOffset(log) ? log.logStartOffset : 0;
    const mustWait = leader === NO_LEADER || this.gapLeaders.has(log);
    follower.lostFrom = mustWait && offset !== undefined ? Math.max(offset, deletedEnd) : undefined;
    if (offset === undefined || mustWait) return;
    log.keepSegmentsFrom(offset);
    follower.truncateTo(offset, ({ topic, partition, logStartOffset }, error) => {
      this.#options.logger.warn('copying a whole log again, because an earlier segment is damaged too', {
        topic,
        partition,
        error,
      });
      log.keepSegmentsFrom(0);
      follower.restartAt(logStartOffset);
    });
    const synced = log.syncTruncation();
    if (this.#logs.isStarting) log.flush();
    else this.#syncs.push(synced);
  }

  /** See `FormerSegments`. */
  removeFormerSegments(log: PartitionLog, { topics }: MetadataImage): void {
    const partition = log.formerSegments && topics.byId(log.topicId)?.partitions[log.partition];
    if (partition === undefined || partition.leader === NO_LEADER) return;
    const { directories, nodeId } = this.#options;
    const saved = directories.directoryOf(log)?.saved;
    if (saved === undefined) return;
    void log.formerSegments?.removeCopied({
      isInSync: partition.isr.includes(nodeId),
      completeSinceEpoch: partition.completeSinceEpoch,
      makeFolder: (isLoss) => saved.makeFolder(log, isLoss),
    });
  }

  acceptsLoss(topic: string, image: MetadataImage): boolean {
    return this.#options.isTestBroker === true || this.#options.allowsUncleanElection(topic, image);
  }

  /** Whether consumers cannot get all records of the partition. */
  isDamaged(log: PartitionLog): boolean {
    return log.isDamaged || this.gapLeaders.interimOf(log)?.isWaiting === true || this.#hasSaved(log);
  }

  #hasSaved(log: PartitionLog): boolean {
    return this.#options.directories.online.some(({ saved }) => saved.hasLoss(log));
  }

  /** Whether a reassigned replica may have records that its leader has lost. */
  mayBeNeeded(log: PartitionLog, { topics }: MetadataImage): boolean {
    if (log.formerSegments !== undefined) return true;
    const state = topics.byId(log.topicId)?.partitions[log.partition];
    // A broker that was cut off learns of the election and of the reassignment in one update.
    if (state !== undefined && this.#unawaited?.precedesIncompleteLeader(log, state) === true) return true;
    // The log may have moved to another directory since its comparison.
    return hasRecords(log) && this.#options.directories.online.some(({ compared }) => compared.mayBeNeeded(log));
  }

  #markLoss(replica: Pick<PartitionLog, 'topic' | 'topicId' | 'partition'>): void {
    const { directories } = this.#options;
    const log = directories.log(replica.topic, replica.partition);
    // An unused directory may be the mount point of a missing disk, whose return would cover the mark.
    const lasting = directories.online.find(({ wasUsed }) => wasUsed) ?? directories.online[0];
    const directory = log === undefined ? lasting : directories.directoryOf(log);
    const marked = directory?.markLoss(replica, this.#logs.isStarting);
    if (marked !== undefined) this.#syncs.push(marked);
  }

  /** Must be called at the start, and after logs were deleted. `forgetResolved` stores the result. */
  forgetUnassigned({ topics }: MetadataImage): void {
    const { directories, nodeId } = this.#options;
    for (const { compared } of directories.online)
      compared.keepOnly(
        (topicId, index) => topics.byId(topicId)?.partitions[index]?.replicas.includes(nodeId) === true,
      );
  }

  /** Must be called after each metadata update, before `forgetResolved` stores the result. */
  checkUpdate(image: MetadataImage): void {
    this.#unawaited?.checkUpdate(image, this.#logs.isStarting);
  }

  /** The syncs of this update, which must end before `forgetResolved`. */
  takeSyncs(): Promise<void>[] {
    return this.#syncs.splice(0);
  }

  /** A loss is resolved when the replica leads without a gap that it can copy, was truncated to follow a leader, or is no longer on this broker. */
  forgetResolved(image: MetadataImage): Promise<void>[] {
    const writes: Promise<void>[] = [];
    const { directories, nodeId } = this.#options;
    for (const directory of directories.online) {
      directory.incomplete.reportMissingFolders((topic, index) => {
        const wasMoved = (directories.log(topic, index)?.sizeInBytes ?? 0) > 0;
        return !wasMoved && image.topics.partition(topic, index)?.replicas.includes(nodeId) === true;
      });
      directory.incomplete.remove((topic, index) => {
        const partition = image.topics.partition(topic, index);
        if (partition?.replicas.includes(nodeId) !== true) return true;
        const log = directories.log(topic, index);
        if (partition.leader === NO_LEADER || log === undefined) return false;
        return !this.gapLeaders.has(log);
      });
      if (!directory.incomplete.hasChanged && !directory.compared.hasChanged) continue;
      if (this.#logs.isStarting) directory.checkpoint();
      else writes.push(directory.checkpointLater());
    }
    return writes;
  }
}

const firstBaseOffset = (log: PartitionLog): number => log.segmentSizes[0]?.[0] ?? 0;
