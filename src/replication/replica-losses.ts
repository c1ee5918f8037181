import type { WaitingWork } from '../base/index.ts';
import { directoryOf, NO_LEADER, type MetadataImage, type Partition, type Topic } from '../metadata/index.ts';
import { PartitionLog } from '../storage/index.ts';
import { preparingTruncation } from './current-log.ts';
import { PartitionFollower } from './following/follower.ts';
import { lossOfDirectory } from './former-directory.ts';
import { WithheldReplicas, type WithheldReplicasOptions } from './withheld-replicas.ts';

export interface ReplicaLossesOptions extends WithheldReplicasOptions {
  /** A test broker marks no loss: tests lose records on purpose, and cannot remove a folder in memory. */
  readonly isTestBroker?: boolean;
  /** A broker in memory has a new log directory at each start, so a missing directory gets no mark. */
  readonly isInMemory?: boolean;
}

/** The part of `ReplicaLogs` that this class needs. */
interface Logs {
  readonly withheld: WithheldReplicas;
  readonly isStarting: boolean;
}

type Replica = Pick<PartitionLog, 'topic' | 'topicId' | 'partition'>;

/**
 * The rule for a replica that has lost records. It follows a leader from its first lost offset on, and so copies them again. If it
 * must lead instead, because no replica is complete, it marks the partition as damaged until the operator accepts the loss.
 */
export class ReplicaLosses {
  /** The tiered logs that had lost records at the start, and have not led since. */
  readonly incompleteTiered = new WeakSet<PartitionLog>();
  readonly #options: ReplicaLossesOptions;
  readonly #logs: Logs;
  readonly #syncs: Promise<void>[] = [];
  /** For logs that had lost committed records at the start: their former high watermark, and the leader epoch at the start. */
  readonly #lostEnds = new WeakMap<PartitionLog, { readonly offset: number; readonly leaderEpoch: number }>();

  constructor(options: ReplicaLossesOptions, logs: Logs) {
    this.#options = options;
    this.#logs = logs;
  }

  /** Must be called before the only replica of a partition is opened. */
  checkFormerDirectory({ name, id }: Topic, partition: Partition, image: MetadataImage): void {
    const { nodeId, directories, isInMemory } = this.#options;
    if (!this.#logs.isStarting || isInMemory === true || partition.addingReplicas.includes(nodeId)) return;
    const replica = { topic: name, topicId: id, partition: partition.index };
    const lost = lossOfDirectory(directories, replica, directoryOf(partition, nodeId));
    if (lost !== undefined) this.#markLoss(replica, `an only replica has lost ${lost}`, image);
  }

  /** Must be called when a log gets a role. */
  checkOpened(log: PartitionLog, partition: Partition, image: MetadataImage): void {
    const { isStarting, withheld } = this.#logs;
    // The log of an only replica may be opened after the start.
    if ((isStarting || partition.replicas.length === 1) && this.#isMarked(log))
      this.#reportDamage(log, 'a stray folder marks a loss');
    if (!isStarting) return;
    for (const { incomplete } of this.#options.directories.online) {
      const offset = incomplete.takeCommittedEnd(log.topic, log.partition);
      if (offset !== undefined) this.#lostEnds.set(log, { offset, leaderEpoch: partition.leaderEpoch });
    }
    withheld.check(log, partition, image);
    if (log.config.tiering !== undefined && withheld.knownLoss(log, partition) !== undefined)
      this.incompleteTiered.add(log);
  }

  /** Must be called before a log leads. */
  checkElected(log: PartitionLog, { replicas, addingReplicas }: Partition, image: MetadataImage): void {
    const { nodeId, directories, logger } = this.#options;
    const { topic, partition } = log;
    // The replicas that a reassignment adds have only what they have copied.
    const others = replicas.filter((id) => id !== nodeId && !addingReplicas.includes(id));
    const affected = directories.online.filter(({ incomplete }) => incomplete.wasDestroyed(topic, partition));
    // A folder that is missing in another directory was moved here, unless this log is a new one.
    const wasDestroyed = affected.some((each) => each === directories.directoryOf(log) || log.logEndOffset === 0);
    const lostFrom = this.#lostFrom(log) ?? Infinity;
    const note = lostOffsets(log, lostFrom, this.#lostEnds.get(log)?.offset);
    this.#lostEnds.delete(log);
    if (others.length === 0 || lostFrom < firstBaseOffset(log) || lostFrom >= log.logEndOffset) {
      if (wasDestroyed)
        this.#markLoss(log, `${others.length === 0 ? 'an only replica' : 'a leader'} has lost records`, image, note);
      return;
    }
    const fields = { topic, partition, lostFrom, brokers: others.join() };
    logger.warn('consumers skip lost records that other replicas may have: copy the folders on these brokers', fields);
    this.#markLoss(log, 'a log leads with a gap', image, note);
  }

  /**
   * Must be called when the metadata of a follower change. In the ISR, it has all that its leader had at the election. The leader may
   * not know that it lacks committed records, because each broker stores its high watermarks at its own time.
   */
  checkCopied(log: PartitionLog, { leader, isr }: Partition, image: MetadataImage): void {
    const lost = this.#lostEnds.get(log);
    if (lost === undefined || leader === NO_LEADER || !isr.includes(this.#options.nodeId)) return;
    this.#lostEnds.delete(log);
    const isReplaced = lost.offset > log.logStartOffset && log.epochOf(lost.offset - 1) > lost.leaderEpoch;
    if (isReplaced || log.logEndOffset < lost.offset)
      this.#markLoss(
        log,
        'a replica has lost records that its leader lacks too',
        image,
        `the last records before offset ${lost.offset}`,
      );
  }

  #lostFrom(log: PartitionLog): number | undefined {
    const offset = this.#options.directories.directoryOf(log)?.incomplete.offsetOf(log.topic, log.partition);
    if (offset === undefined || offset >= log.logEndOffset || !log.config.cleanupPolicy.compact) return offset;
    // Compaction may have merged the segments around the loss.
    return log.segmentSizes.findLast(([baseOffset]) => baseOffset <= offset)?.[0] ?? offset;
  }

  /** Whether followers would delete records that this log has lost, because they are before its start. */
  hasLostStart(log: PartitionLog): boolean {
    return (this.#lostFrom(log) ?? Infinity) < firstBaseOffset(log);
  }

  /** Must precede `truncateAtLoss` while clients are served. */
  preparingTruncationAtLoss({ log }: Pick<PartitionFollower, 'log'>): WaitingWork {
    return preparingTruncation(() => log, this.#lostFrom(log) ?? Infinity);
  }

  /**
   * Truncates a follower at its first lost record, if there is a leader to copy from: fetches do not fill a gap. It saves the removed
   * records, because no Fetch response shows whether the leader has a gap too.
   */
  truncateAtLoss(follower: PartitionFollower): void {
    const { log, isLeaderless } = follower;
    const offset = this.#lostFrom(log);
    // A log that starts within a segment has deleted the earlier records on purpose.
    const deletedEnd = log.logStartOffset > firstBaseOffset(log) ? log.logStartOffset : 0;
    follower.lostFrom = isLeaderless && offset !== undefined ? Math.max(offset, deletedEnd) : undefined;
    if (offset === undefined || isLeaderless) return;
    follower.truncateTo(offset, 'as a copy', ({ topic, partition, logStartOffset }, error) => {
      const fields = { topic, partition, error };
      this.#options.logger.warn('copying a whole log again, because an earlier segment is damaged too', fields);
      follower.restartAt(logStartOffset, 'as a copy');
    });
    const synced = log.syncTruncation();
    if (this.#logs.isStarting) log.flush();
    else this.#syncs.push(synced);
  }

  acceptsLoss(topic: string, image: MetadataImage): boolean {
    return this.#options.isTestBroker === true || this.#options.allowsUncleanElection(topic, image);
  }

  /** Whether consumers cannot get all records of the partition. */
  isDamaged(log: PartitionLog): boolean {
    return log.isDamaged || this.#isMarked(log);
  }

  #isMarked(log: PartitionLog): boolean {
    return this.#options.directories.online.some(({ strays }) => strays.hasLoss(log));
  }

  #markLoss(replica: Replica, problem: string, image: MetadataImage, note?: string): void {
    if (this.acceptsLoss(replica.topic, image)) return;
    this.#reportDamage(replica, problem);
    const { directories } = this.#options;
    const log = directories.log(replica.topic, replica.partition);
    // An unused directory may be the mount point of a missing disk, whose return would cover the mark.
    const lasting = directories.online.find(({ wasUsed }) => wasUsed) ?? directories.online[0];
    const directory = log === undefined ? lasting : directories.directoryOf(log);
    if (directory !== undefined) this.#syncs.push(directory.markLoss(replica, this.#logs.isStarting, note));
  }

  #reportDamage({ topic, partition }: Replica, problem: string): void {
    this.#options.logger.error(`${problem}: health checks fail, run \`ottla cluster damage\``, { topic, partition });
  }

  /** The syncs of this update, which must end before `forgetResolved`. */
  takeSyncs(): Promise<void>[] {
    return this.#syncs.splice(0);
  }

  /** A loss is resolved when the replica leads, was truncated to follow a leader, or is no longer on this broker. */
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
        return partition.leader !== NO_LEADER && directories.log(topic, index) !== undefined;
      });
      if (!directory.incomplete.hasChanged) continue;
      if (this.#logs.isStarting) directory.checkpoint();
      else writes.push(directory.checkpointLater());
    }
    return writes;
  }
}

/**
 * What is known of the lost offsets, for the operator. Only the first gap is known, and its segment may still have some records.
 * @param formerEnd the stored high watermark, if the log ends before it
 */
function lostOffsets({ segmentSizes, logEndOffset }: PartitionLog, lostFrom: number, formerEnd = -1): string {
  const [next] = segmentSizes.find(([baseOffset]) => baseOffset > lostFrom) ?? [];
  const gap =
    next === undefined ? [] : [`some or all of the offsets ${lostFrom} to ${next - 1} (later gaps are not listed)`];
  if (formerEnd > logEndOffset) return [...gap, `the offsets ${logEndOffset} to at least ${formerEnd - 1}`].join('; ');
  return gap[0] ?? (lostFrom === Infinity ? '' : `records at or after offset ${lostFrom}`);
}

const firstBaseOffset = (log: PartitionLog): number => log.segmentSizes[0]?.[0] ?? 0;
