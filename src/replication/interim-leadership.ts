import type { Logger } from '../base/index.ts';
import type { PartitionLog } from '../storage/index.ts';

/**
 * A log with a gap leads only until a follower with records of that gap can take over. Consumers would skip the gap, and a shorter
 * follower would copy it without a trace, so only the follower with the longest log may read. Followers truncate at their own losses
 * before they fetch, so their fetch offsets tell what they have. Writes are refused, because a follower can join the ISR without the
 * records above the high watermark.
 */
export class InterimLeadership {
  /** The followers on registered brokers; undefined until the metadata of the election are applied. */
  followers: readonly number[] | undefined;
  readonly lostFrom: number;
  readonly #log: PartitionLog;
  readonly #logger: Logger;
  /** The other replicas at the election, which a reassignment can remove. */
  readonly #otherReplicas: readonly number[];
  /** Only the first gap is known, so others can reach up to this offset. */
  readonly #endAtElection: number;
  readonly #fetchOffsets = new Map<number, number>();
  #isLossAccepted = false;
  #hasAdmitted = false;

  constructor(log: PartitionLog, lostFrom: number, otherReplicas: readonly number[], logger: Logger) {
    this.#otherReplicas = otherReplicas;
    this.#logger = logger;
    this.#log = log;
    this.lostFrom = lostFrom;
    this.#endAtElection = log.logEndOffset;
  }

  /** False if no records will come back, so that the log leads like any other. */
  get isWaiting(): boolean {
    return !this.#isLossAccepted && this.#log.logStartOffset < this.#endAtElection;
  }

  /** The brokers that may have records of the gap that are not deleted. */
  get holders(): number[] {
    const from = Math.max(this.lostFrom, this.#log.logStartOffset);
    return this.#otherReplicas.filter(
      (id) => Math.min(this.#fetchOffsets.get(id) ?? Infinity, this.#endAtElection) > from,
    );
  }

  acceptLoss(): void {
    this.#isLossAccepted = true;
  }

  /** Notes the position of a follower whose log does not diverge. Returns whether it may read. */
  admit(brokerId: number, fetchOffset: number): boolean {
    if (!this.isWaiting) return true;
    this.#fetchOffsets.set(brokerId, fetchOffset);
    if (this.followers === undefined) return false;
    const longest = Math.max(...this.followers.map((id) => this.#fetchOffsets.get(id) ?? Infinity));
    if (longest <= this.lostFrom) this.acceptLoss();
    if (fetchOffset < longest) return false;
    if (!this.#hasAdmitted)
      this.#logger.warn(
        "a follower copies a log with a gap: lost records from the follower's end on do not come back",
        {
          topic: this.#log.topic,
          partition: this.#log.partition,
          follower: brokerId,
          lostFrom: this.lostFrom,
          followerEndOffset: fetchOffset,
        },
      );
    this.#hasAdmitted = true;
    return true;
  }
}
