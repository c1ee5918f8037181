import type { Clock, Logger } from '../base/index.ts';
import type { Broker, Partition } from '../metadata/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import { FollowerState, type FollowerFetch, type FollowerSession } from './follower-state.ts';
import type { IsrChange, IsrChanged, IsrChanges } from './isr-changes.ts';

/** State that all partition leaders of a broker share. */
export interface LeaderContext {
  readonly nodeId: number;
  /** The epoch of this process's registration. The metadata may have that of another process with the same id. */
  readonly brokerEpoch: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A registered broker in the latest metadata. */
  readonly broker: (id: number) => Broker | undefined;
  readonly isrChanges: Pick<IsrChanges, 'submit'>;
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: () => number;
}

interface LeaderHooks {
  /** The leader's log, which changes when it moves to another directory. */
  readonly log: () => PartitionLog;
  /** Called when the high watermark may advance without a new record or fetch. */
  readonly onChanged: () => void;
}

/** A change that the controller has not confirmed. */
interface PendingChange {
  readonly change: IsrChange;
  /** The members before and after the change: the high watermark waits for all of them (KIP-497). */
  readonly maximalIsr: readonly number[];
}

const RETRY_MS = 50;

/** Errors after which the next change can use the same partition epoch, because the controller has not applied this one. */
const NOT_APPLIED: ReadonlySet<number> = new Set([ErrorCode.OPERATION_NOT_ATTEMPTED, ErrorCode.INELIGIBLE_REPLICA]);

/**
 * Errors after which the leader waits for newer metadata, because the change may have been applied or this broker no longer
 * leads.
 */
const WAITS_FOR_METADATA: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

/**
 * The followers of a partition that this broker leads, and the in-sync replicas (ISR) among them. Removes lagging followers from the
 * ISR and adds those that have caught up, as Apache Kafka's Partition does.
 */
export class InSyncReplicas {
  readonly #context: LeaderContext;
  readonly #log: () => PartitionLog;
  readonly #onChanged: () => void;
  readonly #followers = new Map<number, FollowerState>();
  #leaderEpoch: number;
  #partitionEpoch: number;
  /** The log end offset at the start of the leader epoch. */
  #epochStartOffset: number;
  /** The ISR that the controller has confirmed. */
  #isr: readonly number[];
  #pending: PendingChange | undefined;

  constructor(context: LeaderContext, partition: Partition, epochStartOffset: number, hooks: LeaderHooks) {
    this.#context = context;
    this.#log = hooks.log;
    this.#onChanged = hooks.onChanged;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#partitionEpoch = partition.partitionEpoch;
    this.#epochStartOffset = epochStartOffset;
    this.#isr = partition.isr;
    this.#setFollowers(partition.replicas);
    const now = context.clock.elapsed();
    for (const follower of this.#followers.values()) follower.elected(this.#isr.includes(follower.brokerId), now);
  }

  get isr(): readonly number[] {
    return this.#isr;
  }

  hasFollower(brokerId: number): boolean {
    return this.#followers.has(brokerId);
  }

  /** The ISR with the members that a pending change removes or adds. */
  get maximalIsr(): readonly number[] {
    return this.#pending?.maximalIsr ?? this.#isr;
  }

  /** `min.insync.replicas`, but not more than there are replicas. */
  get minIsrSize(): number {
    return Math.min(this.#log().config.minInSyncReplicas, this.#followers.size + 1);
  }

  #setFollowers(replicas: readonly number[]): void {
    for (const id of replicas)
      if (id !== this.#context.nodeId && !this.#followers.has(id)) this.#followers.set(id, new FollowerState(id));
    for (const id of this.#followers.keys()) if (!replicas.includes(id)) this.#followers.delete(id);
  }

  /** Takes over metadata in which this broker is still the leader. Newer metadata replace a pending change. */
  update(partition: Partition, epochStartOffset: number): void {
    // The controller's answer to a change may arrive before older metadata.
    if (partition.partitionEpoch < this.#partitionEpoch) return;
    this.#setFollowers(partition.replicas);
    // These metadata are the result of this leader's previous change. The pending one remains, because the controller may have
    // applied it.
    if (partition.partitionEpoch === this.#partitionEpoch) return;
    this.#partitionEpoch = partition.partitionEpoch;
    this.#isr = partition.isr;
    this.#pending = undefined;
    if (partition.leaderEpoch <= this.#leaderEpoch) return;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#epochStartOffset = epochStartOffset;
    const now = this.#context.clock.elapsed();
    for (const follower of this.#followers.values())
      follower.reelected(this.#isr.includes(follower.brokerId), now, epochStartOffset);
  }

  /**
   * Records a follower's position. Returns a Kafka error code: NOT_LEADER_OR_FOLLOWER for a request from before the follower's
   * latest registration.
   */
  fetched(fetch: FollowerFetch): number {
    const follower = this.#followers.get(fetch.brokerId);
    if (follower === undefined) return ErrorCode.UNKNOWN_LEADER_EPOCH;
    const registered = this.#context.broker(fetch.brokerId);
    if (fetch.brokerEpoch !== -1 && registered?.fenced === false && registered.epoch > fetch.brokerEpoch)
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    follower.fetched(fetch, this.#log().writtenEndOffset);
    this.#expand(follower);
    return ErrorCode.NONE;
  }

  /** The fetch offset of the follower's request that arrived last; -1 without one. */
  endOffsetOf(brokerId: number): number {
    return this.#followers.get(brokerId)?.endOffset ?? -1;
  }

  /** See `FollowerState.countSend`. */
  countSend(brokerId: number, offset: number): number {
    return this.#followers.get(brokerId)?.countSend(offset) ?? 0;
  }

  /** Must be called when an in-sync follower has all records: each request of its session then counts as a fetch of this partition. */
  setCaughtUp(brokerId: number, session: FollowerSession): void {
    this.#followers.get(brokerId)?.setCaughtUp(session);
  }

  /** Must be called when the leader's log has grown. */
  appended(): void {
    for (const follower of this.#followers.values()) follower.endCaughtUp();
  }

  /** The in-sync followers that have the record at `offset`, most caught up first. */
  inSyncWith(offset: number): readonly number[] {
    return [...this.#followers.values()]
      .filter(
        ({ brokerId, endOffset, logStartOffset }) =>
          this.#isr.includes(brokerId) && endOffset >= offset && logStartOffset <= offset,
      )
      .sort(
        (one, other) =>
          other.endOffset - one.endOffset || other.lastCaughtUpMs - one.lastCaughtUpMs || other.brokerId - one.brokerId,
      )
      .map(({ brokerId }) => brokerId);
  }

  /**
   * The end of the records that all in-sync replicas have; undefined while the ISR is smaller than `min.insync.replicas`. Also waits
   * for followers that are about to join: otherwise they would never reach the high watermark of a busy partition.
   */
  committableOffset(leaderEndOffset: number): number | undefined {
    if (this.#isr.length < this.minIsrSize) return undefined;
    const { maximalIsr } = this;
    let offset = leaderEndOffset;
    for (const follower of this.#followers.values()) {
      if (follower.endOffset >= offset) continue;
      if (maximalIsr.includes(follower.brokerId) || this.#isAboutToJoin(follower, leaderEndOffset))
        offset = follower.endOffset;
    }
    return offset;
  }

  #isAboutToJoin(follower: FollowerState, leaderEndOffset: number): boolean {
    const { clock, maxLagMs } = this.#context;
    return follower.isCaughtUp(leaderEndOffset, clock.elapsed(), maxLagMs()) && this.#isEligible(follower);
  }

  /** Whether the controller would accept the follower into the ISR (KIP-903). */
  #isEligible({ brokerId, brokerEpoch }: FollowerState): boolean {
    const broker = this.#context.broker(brokerId);
    return (
      broker !== undefined &&
      !broker.fenced &&
      !broker.inControlledShutdown &&
      (brokerEpoch === -1 || brokerEpoch === broker.epoch)
    );
  }

  /**
   * Adds a follower that has reached the high watermark and the start of this leader epoch: before that, it may lack records that
   * an earlier leader has committed.
   */
  #expand(follower: FollowerState): void {
    const { endOffset, brokerId } = follower;
    if (this.#pending !== undefined || this.#isr.includes(brokerId)) return;
    if (endOffset < this.#log().highWatermark || endOffset < this.#epochStartOffset || !this.#isEligible(follower))
      return;
    const isr = [...this.#isr, brokerId];
    this.#propose(isr, isr);
  }

  /** Must be called when this broker no longer leads, so that a pending change is not sent again. */
  resign(): void {
    this.#pending = undefined;
  }

  /** Removes the followers that have not been caught up for `replica.lag.time.max.ms`. */
  removeLagging(): void {
    if (this.#pending !== undefined) return;
    const isr = this.#isr.filter((id) => id === this.#context.nodeId || this.#isInSync(id));
    if (isr.length === this.#isr.length) return;
    const { topic, partition } = this.#log();
    this.#context.logger.info('removing lagging followers from the in-sync replicas', {
      topic,
      partition,
      from: this.#isr.join(),
      to: isr.join(),
    });
    this.#propose(isr, this.#isr);
  }

  #isInSync(id: number): boolean {
    const { clock, maxLagMs } = this.#context;
    const follower = this.#followers.get(id);
    return follower?.isCaughtUp(this.#log().writtenEndOffset, clock.elapsed(), maxLagMs()) === true;
  }

  #propose(isr: readonly number[], maximalIsr: readonly number[]): void {
    const { topicId, partition } = this.#log();
    const change: IsrChange = {
      topicId,
      partition,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: this.#epochOf(brokerId) })),
    };
    this.#pending = { change, maximalIsr };
    this.#submit(this.#pending);
  }

  #epochOf(brokerId: number): number {
    const { nodeId, brokerEpoch } = this.#context;
    return (brokerId === nodeId ? brokerEpoch() : this.#followers.get(brokerId)?.brokerEpoch) ?? -1;
  }

  #submit(pending: PendingChange): void {
    this.#context.isrChanges.submit(pending.change, (answer) => {
      // Newer metadata or a new leader epoch have replaced the change.
      if (this.#pending !== pending) return;
      if (typeof answer === 'number') this.#refused(pending, answer);
      else this.#confirmed(answer);
    });
  }

  #confirmed({ leaderEpoch, partitionEpoch, isr }: IsrChanged): void {
    if (leaderEpoch !== this.#leaderEpoch || partitionEpoch < this.#partitionEpoch) return;
    this.#isr = isr;
    this.#partitionEpoch = partitionEpoch;
    this.#pending = undefined;
    this.#onChanged();
  }

  #refused(pending: PendingChange, errorCode: number): void {
    const { clock, logger } = this.#context;
    if (NOT_APPLIED.has(errorCode)) this.#pending = undefined;
    if (NOT_APPLIED.has(errorCode) || WAITS_FOR_METADATA.has(errorCode)) return;
    const { topic, partition } = this.#log();
    const error = errorName(errorCode);
    logger.warn('the controller refused new in-sync replicas; trying again', { topic, partition, error });
    clock.after(RETRY_MS, () => {
      if (this.#pending === pending) this.#submit(pending);
    });
  }

  /** The lowest log start offset of this replica and all live followers. */
  lowWatermark(logStartOffset: number): number {
    let lowest = logStartOffset;
    for (const follower of this.#followers.values())
      if (follower.logStartOffset < lowest && this.#context.broker(follower.brokerId)?.fenced === false)
        lowest = follower.logStartOffset;
    return lowest;
  }
}
