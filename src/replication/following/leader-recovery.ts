import type { Timer } from '../../base/index.ts';
import { directoryOf, LOST, type Partition } from '../../metadata/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { awaitsComparison, type WithheldReplica } from '../withheld-replicas.ts';
import { CrashedLeaders } from './crashed-leaders.ts';
import { electReplica } from './elect-replica.ts';
import { compareEnds, logEndsAt, logStartsAt, type LogEnd } from './log-ends.ts';
import type { LeaderRecoveryOptions } from './recovery-options.ts';

const INTERVAL_MS = 500;

/** The partition or the chosen broker has changed since the comparison. */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INELIGIBLE_REPLICA,
]);

interface Candidate extends LogEnd {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly isWithheld: boolean;
  readonly startOffset: number;
}

/** Whether `other` has records that `leader` has lost at its start. A follower deletes all before the start of its leader. */
const hasLostStartOf = (other: Candidate, leader: Candidate): boolean =>
  leader.hasGap && Math.max(other.startOffset, leader.intactEndOffset) < Math.min(other.offset, leader.startOffset);

/**
 * Finds leaders for partitions with a withheld replica on this broker, if their last candidate is withheld. When the brokers of all replicas run, the
 * most complete log is elected, as in the unclean recovery of KIP-966. Works with Apache Kafka's nodes too.
 */
export class LeaderRecovery {
  readonly #options: LeaderRecoveryOptions;
  /** Replicas for which a failure was logged. */
  readonly #reported = new WeakSet<WithheldReplica>();
  readonly #crashed: CrashedLeaders;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: LeaderRecoveryOptions) {
    this.#options = options;
    this.#crashed = new CrashedLeaders(options, () => this.#isClosed);
    this.#schedule();
  }

  /** Also true after the last replica was released. */
  get isClosed(): boolean {
    return this.#isClosed;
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
    const { withheld } = this.#options;
    await this.#crashed.recover(withheld().filter(({ mayBeComplete }) => mayBeComplete));
    for (const replica of withheld().filter(({ mayBeComplete }) => !mayBeComplete))
      await this.#recover(replica).catch((error: unknown) => this.#failed(replica, error));
    this.#schedule();
  }

  /** The state of the partition, if it has no leader and no other candidate for which the controller waits. */
  #withoutCandidate({ topicId, partition }: WithheldReplica): Partition | undefined {
    const state = this.#options.image().topics.byId(topicId)?.partitions[partition];
    return !this.#isClosed && state !== undefined && awaitsComparison(state) ? state : undefined;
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
    const fields = {
      topic: replica.topic,
      partition: replica.partition,
      leader: best.brokerId,
      ...(best.hasGap && { lostFrom: best.intactEndOffset }),
      logEndOffsets: candidates.map(({ brokerId, offset }) => `${brokerId}:${offset}`).join(),
    };
    if (best.brokerId === nodeId) release(replica);
    else {
      const isFirst = best === candidates.find(({ isWithheld }) => !isWithheld);
      const result = await electReplica(this.#options, replica, { ...best, state, isFirst });
      if (result === ErrorCode.INVALID_REPLICA_ASSIGNMENT)
        return this.#failed(replica, 'a broker is unregistered: reassign the partition to all its other replicas');
      if (typeof result === 'number')
        return OUTDATED.has(result) ? undefined : this.#failed(replica, errorName(result));
      if (result.leader !== best.brokerId)
        return logger.error(
          `the controller did not elect the most complete log: copy the folder on broker ${best.brokerId} before it follows the leader`,
          { ...fields, ...result },
        );
    }
    logger.warn('no replica of a partition is known to be complete: the one with the most complete log leads', fields);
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
    return brokers.flatMap(({ id, epoch: brokerEpoch }, at) => {
      const [end, startOffset] = [ends?.[at], starts?.[at]];
      return end === undefined || startOffset === undefined
        ? []
        : { ...end, startOffset, brokerId: id, brokerEpoch, isWithheld: directoryOf(state, id) === LOST };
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

  #failed(replica: WithheldReplica, error: unknown): void {
    if (this.#isClosed || this.#reported.has(replica)) return;
    this.#reported.add(replica);
    this.#options.logger.warn(
      'cannot elect the replica with the most complete log; trying again. `ottla cluster damage` shows the choices',
      { topic: replica.topic, partition: replica.partition, error },
    );
  }
}
