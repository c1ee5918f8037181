import type { Brokers } from '../brokers.ts';

/** Number of checks for expired sessions in one session timeout. */
const CHECKS_PER_TIMEOUT = 8;

interface Session {
  readonly epoch: number;
  /** Time of the last heartbeat, by the monotonic clock. Undefined if the broker is fenced and has sent none. */
  contactMs: number | undefined;
  /** The last offset of the metadata log that the broker has applied. */
  metadataOffset: number;
  /** During a controlled shutdown, the offset at which the metadata contain new leaders for the broker's partitions. */
  shutdownOffset: number | undefined;
}

export interface BrokerSessionsOptions {
  /** `broker.session.timeout.ms` */
  readonly timeoutMs: number;
  /** The broker in the process of this controller. It has no session, because it runs as long as the controller. */
  readonly ownBrokerId: number | undefined;
  /** By node id: for how long a voter has not answered when this controller takes over, ms. Its broker gets that much less time. */
  readonly silentMs?: ReadonlyMap<number, number> | undefined;
  /** Whether the store takes no writes. Responses to heartbeats then wait too, so the sessions begin anew. */
  readonly isStalled?: (() => boolean) | undefined;
}

/** The sessions of registered brokers, in the memory of the active controller (Kafka's BrokerHeartbeatManager). */
export class BrokerSessions {
  readonly #options: BrokerSessionsOptions;
  readonly #sessions = new Map<number, Session>();
  #lastCheckMs: number;

  /** Gives each unfenced broker a whole timeout to report to a new controller. */
  constructor(brokers: Brokers, elapsedMs: number, options: BrokerSessionsOptions) {
    this.#options = options;
    this.#lastCheckMs = elapsedMs;
    // A broker that is alive still has half of its session to find this controller.
    const creditOf = (id: number): number => Math.min(options.silentMs?.get(id) ?? 0, options.timeoutMs / 2);
    for (const { id, epoch, fenced } of brokers.values())
      if (!this.isOwn(id))
        this.#sessions.set(id, {
          epoch,
          contactMs: fenced ? undefined : elapsedMs - creditOf(id),
          metadataOffset: -1,
          shutdownOffset: undefined,
        });
  }

  isOwn(brokerId: number): boolean {
    return brokerId === this.#options.ownBrokerId;
  }

  /** Whether there are brokers in other processes. */
  get hasOthers(): boolean {
    return this.#sessions.size > 0;
  }

  /** Time of the next check for expired sessions; undefined if there are no sessions. */
  get nextCheckMs(): number | undefined {
    return this.hasOthers ? this.#lastCheckMs + this.#options.timeoutMs / CHECKS_PER_TIMEOUT : undefined;
  }

  /** Whether this incarnation of the broker has sent a heartbeat within the timeout. */
  isAlive(brokerId: number, epoch: number, elapsedMs: number): boolean {
    const session = this.#sessions.get(brokerId);
    return (
      session?.contactMs !== undefined && session.epoch === epoch && !this.#isExpired(session.contactMs, elapsedMs)
    );
  }

  /** A broker has registered. Its session begins with the first heartbeat. */
  registered(brokerId: number, epoch: number, elapsedMs: number): void {
    if (this.isOwn(brokerId)) return;
    if (!this.hasOthers) this.#lastCheckMs = elapsedMs;
    if (this.#sessions.get(brokerId)?.epoch === epoch) return;
    this.#sessions.set(brokerId, { epoch, contactMs: undefined, metadataOffset: -1, shutdownOffset: undefined });
  }

  heartbeat(brokerId: number, metadataOffset: number, elapsedMs: number): void {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    session.contactMs = elapsedMs;
    session.metadataOffset = metadataOffset;
  }

  removed(brokerId: number): void {
    this.#sessions.delete(brokerId);
  }

  isShuttingDown(brokerId: number): boolean {
    return this.#sessions.get(brokerId)?.shutdownOffset !== undefined;
  }

  /** The metadata at `offset` contains the new leaders for the broker's partitions. */
  beginsShutdown(brokerId: number, offset: number): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined) session.shutdownOffset ??= offset;
  }

  /**
   * Ends a controlled shutdown. With `isStopped`, also ends the session: unlike in Apache Kafka, the next incarnation
   * can register at once after a clean stop.
   */
  ended(brokerId: number, { isStopped }: { readonly isStopped: boolean }): void {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    session.shutdownOffset = undefined;
    if (isStopped) session.contactMs = undefined;
  }

  /** Whether all active brokers have applied the metadata with the new leaders for a broker that is shutting down. */
  isHandedOver(brokerId: number, brokers: Brokers): boolean {
    const offset = this.#sessions.get(brokerId)?.shutdownOffset ?? -1;
    return [...this.#sessions].every(
      ([id, { metadataOffset, shutdownOffset }]) =>
        shutdownOffset !== undefined || brokers.get(id)?.fenced !== false || metadataOffset >= offset,
    );
  }

  /**
   * Returns the id of one broker whose session has expired, and ends the session. Time in which this process was
   * suspended does not count, because it could not receive heartbeats.
   */
  expire(elapsedMs: number): number | undefined {
    const interval = this.#options.timeoutMs / CHECKS_PER_TIMEOUT;
    const lateMs = elapsedMs - this.#lastCheckMs - interval;
    this.#lastCheckMs = elapsedMs;
    const stoppedMs = this.#options.isStalled?.() === true ? Infinity : lateMs > interval ? lateMs : 0;
    let expired: number | undefined;
    for (const [id, session] of this.#sessions) {
      if (session.contactMs === undefined) continue;
      session.contactMs = Math.min(session.contactMs + stoppedMs, elapsedMs);
      if (expired !== undefined || !this.#isExpired(session.contactMs, elapsedMs)) continue;
      expired = id;
      session.contactMs = undefined;
      session.shutdownOffset = undefined;
    }
    return expired;
  }

  #isExpired(contactMs: number, elapsedMs: number): boolean {
    return contactMs + this.#options.timeoutMs < elapsedMs;
  }
}
