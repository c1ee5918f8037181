import type { Clock, Logger, Timer } from '../../base/index.ts';
import {
  directoryOf,
  LOST,
  NO_LEADER,
  type ControllerRequests,
  type MetadataImage,
  type Partition,
} from '../../metadata/index.ts';
import type { Peers } from '../../network/index.ts';
import type { LogDirectories } from '../../storage/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { electableIn, type WithheldReplica } from '../withheld-replicas.ts';
import { compareEnds, logEndsAt, logStartsAt, type LogEnd } from './log-ends.ts';

const INTERVAL_MS = 500;
const TIMEOUT_MS = 30_000;
const UNCLEAN_ELECTION = 1;

export interface LeaderRecoveryOptions {
  readonly nodeId: number;
  readonly directories: LogDirectories;
  readonly image: () => MetadataImage;
  /** The replicas on this broker that are kept out of elections. */
  readonly withheld: () => readonly WithheldReplica[];
  /** Lets the controller elect a withheld replica. */
  readonly release: (replica: WithheldReplica) => void;
  readonly controller: ControllerRequests;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Candidate extends LogEnd {
  readonly brokerId: number;
  readonly isWithheld: boolean;
  readonly startOffset: number;
}

/** Whether `other` has records that `leader` has lost at its start. A follower deletes all before the start of its leader. */
const hasLostStartOf = (other: Candidate, leader: Candidate): boolean =>
  leader.hasGap && Math.max(other.startOffset, leader.intactEndOffset) < Math.min(other.offset, leader.startOffset);

/**
 * Finds leaders for partitions with a withheld replica on this broker, if their last candidate is withheld. When the brokers of all replicas run, the
 * most complete log is elected, as in the unclean recovery of KIP-966. Uses only requests that Apache Kafka's nodes answer too.
 */
export class LeaderRecovery {
  readonly #options: LeaderRecoveryOptions;
  /** Replicas for which a failure was logged. */
  readonly #reported = new WeakSet<WithheldReplica>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: LeaderRecoveryOptions) {
    this.#options = options;
    this.#schedule();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#options.peers.close();
  }

  #schedule(): void {
    if (this.#isClosed || this.#options.withheld().length === 0) return this.close();
    this.#timer = this.#options.clock.after(INTERVAL_MS, () => void this.#recoverAll());
  }

  async #recoverAll(): Promise<void> {
    for (const replica of this.#options.withheld())
      await this.#recover(replica).catch((error: unknown) => this.#failed(replica, error));
    this.#schedule();
  }

  /** The state of the partition, if it has no leader and no other candidate for which the controller waits. */
  #withoutCandidate({ topicId, partition }: WithheldReplica): Partition | undefined {
    const state = this.#options.image().topics.byId(topicId)?.partitions[partition];
    if (this.#isClosed || state?.leader !== NO_LEADER) return undefined;
    const isWithheld = (id: number): boolean => directoryOf(state, id) === LOST;
    return electableIn(state).some(isWithheld) && [...state.isr, ...state.eligibleLeaderReplicas].every(isWithheld)
      ? state
      : undefined;
  }

  async #recover(replica: WithheldReplica): Promise<void> {
    const { nodeId, release, logger } = this.#options;
    const state = this.#withoutCandidate(replica);
    if (state === undefined) return;
    const candidates = await this.#candidates(replica, state);
    if (this.#withoutCandidate(replica)?.partitionEpoch !== state.partitionEpoch) return;
    const best = this.#best(
      replica,
      candidates.filter(({ isDamaged }) => !isDamaged),
    );
    // Another withheld replica is released by its own broker.
    if (best === undefined || (best.isWithheld && best.brokerId !== nodeId)) return;
    // A damaged log may have records that the best one lacks.
    const awaited = candidates.find((other) => other.isDamaged && (best.hasGap || compareEnds(best, other) < 0));
    if (awaited !== undefined) return this.#failed(replica, `broker ${awaited.brokerId} needs \`ottla log repair\``);
    const earlier = candidates.find((other) => hasLostStartOf(other, best));
    if (earlier !== undefined)
      return this.#failed(
        replica,
        `broker ${best.brokerId} may have lost its first records, and broker ${earlier.brokerId} would delete its copy of them: stop broker ${earlier.brokerId}, move its folder of the partition away, and start it`,
      );
    if (best.brokerId === nodeId) release(replica);
    else {
      const isFirst = best === candidates.find(({ isWithheld }) => !isWithheld);
      const errorCode = await (isFirst ? this.#electFirst(replica) : this.#elect(replica, state, best.brokerId));
      if (errorCode === ErrorCode.ELECTION_NOT_NEEDED) return;
      if (errorCode !== ErrorCode.NONE) return this.#failed(replica, errorName(errorCode));
    }
    logger.warn('no replica of a partition is known to be complete: the one with the most complete log leads', {
      topic: replica.topic,
      partition: replica.partition,
      leader: best.brokerId,
      ...(best.hasGap && { lostFrom: best.intactEndOffset }),
      logEndOffsets: candidates.map(({ brokerId, offset }) => `${brokerId}:${offset}`).join(),
    });
  }

  /** The replicas on registered brokers, in their order; none if one of them cannot be compared. */
  async #candidates({ topic, partition }: WithheldReplica, state: Partition): Promise<readonly Candidate[]> {
    const { image, peers } = this.#options;
    const brokers = state.replicas.flatMap((id) => image().brokers.get(id) ?? []);
    if (brokers.some(({ fenced, inControlledShutdown }) => fenced || inControlledShutdown)) return [];
    const clients = brokers.flatMap(({ id }) => peers.to(id) ?? []);
    if (clients.length < brokers.length) return [];
    const leaderless = { topic, partition, leaderEpoch: state.leaderEpoch };
    const ends = await logEndsAt(clients, leaderless);
    const starts = ends && (await logStartsAt(clients, leaderless));
    return brokers.flatMap(({ id }, at) => {
      const [end, startOffset] = [ends?.[at], starts?.[at]];
      return end === undefined || startOffset === undefined
        ? []
        : { ...end, startOffset, brokerId: id, isWithheld: directoryOf(state, id) === LOST };
    });
  }

  #best({ topic, partition }: WithheldReplica, candidates: readonly Candidate[]): Candidate | undefined {
    const { nodeId, directories } = this.#options;
    const sorted = candidates.toSorted(
      (one, other) =>
        compareEnds(other, one) ||
        other.intactEndOffset - one.intactEndOffset ||
        (one.hasGap ? one.startOffset - other.startOffset : 0) ||
        Number(one.isWithheld) - Number(other.isWithheld),
    );
    const [first] = sorted;
    const own = sorted.find(({ brokerId }) => brokerId === nodeId);
    const intact = sorted.find(({ isWithheld, hasGap }) => !isWithheld && !hasGap);
    const log = directories.log(topic, partition);
    if (first?.hasGap !== true || !own || compareEnds(own, first) < 0 || !intact || !log) return first;
    // Without its checkpoint, the high watermark is the log start offset.
    if (log.highWatermark === log.logStartOffset) return first;
    // A log with a gap is worse than a shorter one that has all committed records.
    const hasGap =
      (directories.directoryOf(log)?.incomplete.offsetOf(topic, partition) ?? Infinity) < log.highWatermark;
    return hasGap && intact.offset >= log.highWatermark && intact.epoch >= log.epochOf(log.highWatermark - 1)
      ? intact
      : first;
  }

  /** An unclean election takes the first available replica, so the wanted one is put first for the time of the election. */
  async #elect(replica: WithheldReplica, { replicas, removingReplicas }: Partition, brokerId: number): Promise<number> {
    // A request with the target of a reassignment in progress continues that reassignment.
    const target = replicas.filter((id) => !removingReplicas.includes(id));
    const errorCode = await this.#reorder(replica, [brokerId, ...target.filter((id) => id !== brokerId)]);
    if (errorCode !== ErrorCode.NONE) return errorCode;
    try {
      return await this.#electFirst(replica);
    } finally {
      await this.#reorder(replica, target);
    }
  }

  async #electFirst({ topic, partition }: WithheldReplica): Promise<number> {
    const { errorCode, replicaElectionResults } = await this.#options.controller.request('electLeaders', {
      electionType: UNCLEAN_ELECTION,
      topicPartitions: [{ topic, partitions: [partition] }],
      timeoutMs: TIMEOUT_MS,
    });
    return replicaElectionResults[0]?.partitionResult[0]?.errorCode ?? errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  async #reorder({ topic, partition }: WithheldReplica, replicas: number[]): Promise<number> {
    const { errorCode, responses } = await this.#options.controller.request('alterPartitionReassignments', {
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }],
      allowReplicationFactorChange: true,
      timeoutMs: TIMEOUT_MS,
    });
    return responses[0]?.partitions[0]?.errorCode ?? errorCode;
  }

  #failed(replica: WithheldReplica, error: unknown): void {
    if (this.#isClosed || this.#reported.has(replica)) return;
    this.#reported.add(replica);
    this.#options.logger.warn(
      'cannot elect the replica with the most complete log; trying again. kafka-leader-election.sh --election-type unclean elects the first running replica',
      { topic: replica.topic, partition: replica.partition, error },
    );
  }
}
