/** A follower's Fetch request: the follower has all records before `offset`. */
export interface FollowerFetch {
  readonly brokerId: number;
  /** -1 if the request has none. */
  readonly brokerEpoch: number;
  readonly offset: number;
  readonly logStartOffset: number;
  /** Arrival of the request on the monotonic clock. */
  readonly atMs: number;
}

const UNKNOWN_OFFSET = -1;
const NEVER = -Infinity;

/**
 * A follower's fetch session (KIP-227). A request that leaves out a partition means that the follower's position is unchanged.
 */
export interface FollowerSession {
  /** Arrival of the latest request on the monotonic clock. */
  readonly lastUsedMs: number;
}

/** State of one follower at the leader, derived from the follower's Fetch requests (Kafka's Replica). */
export class FollowerState {
  readonly brokerId: number;
  /** -1 before the first fetch. */
  endOffset = UNKNOWN_OFFSET;
  logStartOffset = UNKNOWN_OFFSET;
  /** Undefined before the first fetch. */
  brokerEpoch: number | undefined;
  #lastCaughtUpMs = NEVER;
  #lastFetchMs = NEVER;
  #leaderEndAtLastFetch = UNKNOWN_OFFSET;
  /** Set while the follower has all records. Each request of the session then counts as a fetch of this partition. */
  #session: FollowerSession | undefined;
  /** The fetch offset of the last responses with records, and their number. */
  #sentOffset = UNKNOWN_OFFSET;
  #sends = 0;

  constructor(brokerId: number) {
    this.brokerId = brokerId;
  }

  /** The last time at which the follower had all records of the leader. */
  get lastCaughtUpMs(): number {
    return this.#session?.lastUsedMs ?? this.#lastCaughtUpMs;
  }

  /** Must be called when the follower has all records. Its session then leaves out the partition until there are new ones. */
  setCaughtUp(session: FollowerSession): void {
    this.#session = session;
  }

  /** Must be called when the leader's log has grown. */
  endCaughtUp(): void {
    if (this.#session === undefined) return;
    this.#lastCaughtUpMs = this.#lastFetchMs = this.#session.lastUsedMs;
    this.#session = undefined;
  }

  /**
   * While many small batches arrive, a follower never reaches the log end. It counts as caught up at the time of its previous
   * fetch if it now has all records that the leader had then.
   */
  fetched({ brokerEpoch, offset, logStartOffset, atMs }: FollowerFetch, leaderEndOffset: number): void {
    this.endCaughtUp();
    if (offset >= leaderEndOffset) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, atMs);
    else if (offset >= this.#leaderEndAtLastFetch)
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs);
    this.endOffset = offset;
    this.logStartOffset = logStartOffset;
    this.brokerEpoch = brokerEpoch;
    this.#leaderEndAtLastFetch = Math.max(this.#leaderEndAtLastFetch, leaderEndOffset);
    this.#lastFetchMs = atMs;
  }

  /** Counts a response with records from `offset` on. Returns how many of them the follower has got in a row. */
  countSend(offset: number): number {
    this.#sends = offset === this.#sentOffset ? this.#sends + 1 : 1;
    this.#sentOffset = offset;
    return this.#sends;
  }

  /** Called when this broker becomes leader. */
  elected(isInSync: boolean, nowMs: number): void {
    this.endOffset = this.logStartOffset = this.#leaderEndAtLastFetch = UNKNOWN_OFFSET;
    this.brokerEpoch = this.#session = undefined;
    this.#lastFetchMs = NEVER;
    this.#lastCaughtUpMs = isInSync ? nowMs : NEVER;
  }

  /** Called when this broker stays leader in a higher epoch, which starts at `leaderEndOffset`. */
  reelected(isInSync: boolean, nowMs: number, leaderEndOffset: number): void {
    this.#session = undefined;
    this.#leaderEndAtLastFetch = leaderEndOffset;
    this.#lastFetchMs = this.#lastCaughtUpMs = isInSync ? nowMs : NEVER;
  }

  isCaughtUp(leaderEndOffset: number, nowMs: number, maxLagMs: number): boolean {
    return this.endOffset === leaderEndOffset || nowMs - this.lastCaughtUpMs <= maxLagMs;
  }
}
