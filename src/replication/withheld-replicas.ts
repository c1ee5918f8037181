import type { Logger } from '../base/index.ts';
import {
  directoryOf,
  electableIn,
  LOST,
  MIGRATING,
  NO_LEADER,
  UNASSIGNED,
  type MetadataImage,
  type Partition,
} from '../metadata/index.ts';
import type { CorruptSegmentError, LogDirectories, PartitionLog } from '../storage/index.ts';
import type { Assignment } from './replica-moves.ts';
import type { UnsyncedWrites } from './unsynced-writes.ts';

export interface WithheldReplicasOptions {
  readonly nodeId: number;
  readonly directories: LogDirectories;
  /** `unclean.leader.election.enable` */
  readonly allowsUncleanElection: (topic: string, image: MetadataImage) => boolean;
  /** Unset for a single node, a broker in memory and a test broker. */
  readonly unsynced?: UnsyncedWrites | undefined;
  readonly logger: Logger;
}

export interface WithheldReplica extends Pick<PartitionLog, 'topic' | 'topicId' | 'partition'> {
  /** Set if the log needs a repair before it can lead. */
  readonly damagedEnd?: CorruptSegmentError['logEnd'];
  /** Set if no loss is known: see `CrashedLeaders`. */
  readonly mayBeComplete?: true;
}

/** How long a replica that may be complete waits for the others, ms. Its partition has no leader meanwhile, and an unclean election skips it. */
export const CRASHED_LEADER_WAIT_MS = 60_000;

type ReplicaId = Pick<Assignment, 'topicId' | 'partition'>;

/**
 * Keeps replicas that have lost records out of elections, because their followers would delete the same records. To register as
 * after a crash is not enough: a controller still elects the last known leader (KIP-966), or the last member of the ISR. So the
 * broker assigns such a replica to the directory LOST (KIP-858), from which no controller elects, until it is no candidate any more.
 */
export class WithheldReplicas {
  readonly #options: WithheldReplicasOptions;
  readonly #replicas = new Map<string, WithheldReplica>();

  constructor(options: WithheldReplicasOptions) {
    this.#options = options;
  }

  all(): readonly WithheldReplica[] {
    return [...this.#replicas.values()];
  }

  has(replica: ReplicaId): boolean {
    return this.#replicas.size > 0 && this.#replicas.has(keyOf(replica));
  }

  /** Withholds a replica if that is necessary. Must be called at the start, while the broker is fenced. */
  check(log: PartitionLog, state: Partition, image: MetadataImage): void {
    const { topic, topicId, partition } = log;
    // Other replicas must stay available for an unclean election.
    if (!this.mustWait(topic, state, image) || !electableIn(state).includes(this.#options.nodeId)) return;
    const reason = this.#signOfLoss(log, state);
    if (reason === undefined) return this.#checkCrashed(log, state);
    this.#replicas.set(keyOf(log), { topic, topicId, partition });
    this.#options.logger.warn(`a replica will not lead before its log is compared with the other replicas: ${reason}`, {
      topic,
      partition,
      replicas: state.replicas.join(),
    });
  }

  #checkCrashed(log: PartitionLog, { leaderEpoch }: Partition): void {
    const { unsynced } = this.#options;
    if (unsynced === undefined || !(unsynced.mayBeLostIn(log) || unsynced.wasWaiting(log, leaderEpoch))) return;
    const { topic, topicId, partition } = log;
    this.add({ topic, topicId, partition, mayBeComplete: true });
    unsynced.addWaiting(log, leaderEpoch);
  }

  /** Adds a replica whose log could not be opened, so that another one with all its records is elected. */
  add(replica: WithheldReplica): void {
    this.#replicas.set(keyOf(replica), replica);
  }

  /** The end of a log that needs a repair; undefined for other logs. */
  damagedEndOf(replica: ReplicaId): WithheldReplica['damagedEnd'] {
    return this.#replicas.get(keyOf(replica))?.damagedEnd;
  }

  /** Whether this broker could be elected before it has copied from a leader, although the topic does not accept a loss. */
  mustWait(topic: string, partition: Partition, image: MetadataImage): boolean {
    const { nodeId } = this.#options;
    const { replicas, leader, eligibleLeaderReplicas } = partition;
    if (replicas.length < 2 || !replicas.includes(nodeId)) return false;
    return (leader === NO_LEADER || eligibleLeaderReplicas.includes(nodeId)) && this.comparesLogs(topic, image);
  }

  /** Whether a partition without a complete replica gets the one with the most complete log as leader. */
  comparesLogs(topic: string, image: MetadataImage): boolean {
    const { nodeId, allowsUncleanElection } = this.#options;
    return knowsDirectories(image, nodeId) && !allowsUncleanElection(topic, image);
  }

  /** The reason why the log is known to lack records that it had. Valid only at the start. */
  knownLoss(log: PartitionLog, partition: Partition): string | undefined {
    const { nodeId, directories } = this.#options;
    const { online } = directories;
    if (online.some(({ incomplete }) => incomplete.offsetOf(log.topic, log.partition) !== undefined))
      return 'it has lost records';
    const assigned = directoryOf(partition, nodeId);
    if (assigned === LOST)
      return this.#wasWaiting(log, partition) ? undefined : 'it was incomplete at an earlier start';
    if (
      assigned !== UNASSIGNED &&
      assigned !== MIGRATING &&
      !online.some(({ directoryId }) => directoryId === assigned)
    )
      return 'its log directory was replaced or removed';
    return undefined;
  }

  #wasWaiting(log: PartitionLog, { leaderEpoch }: Partition): boolean {
    return this.#options.unsynced?.wasWaiting(log, leaderEpoch) === true;
  }

  #signOfLoss(log: PartitionLog, partition: Partition): string | undefined {
    const { nodeId, directories } = this.#options;
    const known = this.knownLoss(log, partition);
    if (known !== undefined || this.#wasWaiting(log, partition)) return known;
    // After a clean shutdown a last leader stays eligible, unless files were lost or restored, or a directory is offline.
    const hasCleanMarker = (directories.directoryOf(log)?.previousBrokerEpoch ?? -1) >= 0;
    const isEligible = partition.isr.includes(nodeId) || partition.eligibleLeaderReplicas.includes(nodeId);
    return hasCleanMarker && !isEligible && !directories.hasOffline
      ? 'the files of this broker are not those of its last shutdown'
      : undefined;
  }

  /** Ends the wait of a replica. Returns the assignment to its real directory, unless its log is deleted or offline. */
  release({ topic, topicId, partition }: WithheldReplica): Assignment[] {
    const { directories } = this.#options;
    if (!this.#replicas.delete(keyOf({ topicId, partition }))) return [];
    const log = directories.log(topic, partition);
    const directory = log?.topicId === topicId ? directories.directoryOf(log) : undefined;
    return directory === undefined ? [] : [{ topicId, partition, directoryId: directory.directoryId }];
  }
}

/** Whether the partition has no leader, and a withheld candidate. */
export const isWithheldWithoutLeader = (state: Partition): boolean =>
  state.leader === NO_LEADER && electableIn(state).some((id) => directoryOf(state, id) === LOST);

/** Whether the partition has no leader, and only withheld candidates. */
export function awaitsComparison(state: Partition): boolean {
  const isWithheld = (id: number): boolean => directoryOf(state, id) === LOST;
  return isWithheldWithoutLeader(state) && [...state.isr, ...state.eligibleLeaderReplicas].every(isWithheld);
}

/** Whether the controllers accept assignments to directories: from metadata.version 3.7 on. */
export const knowsDirectories = ({ brokers }: MetadataImage, nodeId: number): boolean =>
  (brokers.get(nodeId)?.directories.length ?? 0) > 0;

const keyOf = ({ topicId, partition }: ReplicaId): string => `${topicId}-${partition}`;
