import { ErrorCode } from '../../wire/index.ts';
import { partitionText } from '../share-key.ts';

/** The epochs with which a request opens and closes a session. */
export const INITIAL_EPOCH = 0;
export const FINAL_EPOCH = -1;
const MAX_EPOCH = 2 ** 31 - 1;
/** Each request can add partitions to its session, also such that do not exist. */
export const MAX_SESSION_PARTITIONS = 100_000;

export interface SessionPartition {
  readonly topicId: string;
  readonly partition: number;
  /** Whether the next response lists the partition even without records: it is new, or had an error. */
  mustReport: boolean;
  /** Whether `LedPartition.join` was called for this session. */
  hasJoined: boolean;
}

/** The connection of a request. */
export interface Connection {
  /** Time that counts towards `request_percentage`, ms. */
  slicedMs: number;
  /** A request can be handled after the end of its connection, for example while this module is loaded. */
  readonly isClosed: boolean;
  /** Set while a fetch waits. */
  endLongPoll?: (() => void) | undefined;
  /** Returns a function that removes the listener. */
  onClosed(then: () => void): () => void;
}

/** The partitions from which one member fetches on this broker (Kafka's ShareSession). */
export class ShareSession {
  readonly groupId: string;
  readonly memberId: string;
  /** Those that had records last are at the end. */
  readonly partitions = new Map<string, SessionPartition>();
  /** The epoch of the next request. */
  epoch = INITIAL_EPOCH + 1;
  isOpen = true;

  constructor(groupId: string, memberId: string) {
    this.groupId = groupId;
    this.memberId = memberId;
  }

  add(topicId: string, partition: number): void {
    const id = partitionText(topicId, partition);
    if (!this.partitions.has(id)) this.partitions.set(id, { topicId, partition, mustReport: true, hasJoined: false });
  }

  remove(topicId: string, partition: number): void {
    this.partitions.delete(partitionText(topicId, partition));
  }

  moveToEnd(entry: SessionPartition): void {
    const id = partitionText(entry.topicId, entry.partition);
    if (this.partitions.size > 1 && this.partitions.delete(id)) this.partitions.set(id, entry);
  }
}

export interface ShareSessionsOptions {
  /** `group.share.max.share.sessions` */
  readonly maxSessions: number;
  /** Called when a member has closed its session, or has lost its connection. */
  readonly onLeft: (groupId: string, memberId: string) => void;
  /** Called when a connection has closed, and the group has no session on this broker. */
  readonly onGroupGone: (groupId: string) => void;
}

/** The share sessions of this broker. Each ends with the connection that opened it (Kafka's ShareSessionCache). */
export class ShareSessions {
  readonly #options: ShareSessionsOptions;
  readonly #groups = new Map<string, Map<string, ShareSession>>();
  /** The open sessions of each connection by group. A group stays listed after its last session. */
  readonly #connections = new WeakMap<Connection, Map<string, Set<ShareSession>>>();
  readonly #siblings = new WeakMap<ShareSession, Set<ShareSession>>();
  #size = 0;

  constructor(options: ShareSessionsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#size;
  }

  /** Replaces an earlier session of the member, which keeps its records. Returns an error code if there are too many. */
  open(groupId: string, memberId: string, connection: Connection): ShareSession | number {
    const earlier = this.#groups.get(groupId)?.get(memberId);
    if (earlier !== undefined) this.#remove(earlier);
    if (this.#size >= this.#options.maxSessions) return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    const session = new ShareSession(groupId, memberId);
    this.#groups.set(groupId, (this.#groups.get(groupId) ?? new Map<string, ShareSession>()).set(memberId, session));
    this.#size++;
    const byGroup = this.#sessionsOf(connection);
    const siblings = (byGroup.get(groupId) ?? new Set<ShareSession>()).add(session);
    byGroup.set(groupId, siblings);
    this.#siblings.set(session, siblings);
    return session;
  }

  /** The session of a request that is not its first, or an error code. Advances the epoch. */
  next(groupId: string, memberId: string, epoch: number): ShareSession | number {
    if (epoch === INITIAL_EPOCH) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    const session = this.#groups.get(groupId)?.get(memberId);
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === FINAL_EPOCH) return session;
    if (epoch !== session.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = epoch === MAX_EPOCH ? INITIAL_EPOCH + 1 : epoch + 1;
    return session;
  }

  close(session: ShareSession): void {
    if (!session.isOpen) return;
    this.#remove(session);
    this.#options.onLeft(session.groupId, session.memberId);
  }

  closeAll(): void {
    for (const sessions of this.#groups.values()) for (const session of sessions.values()) this.#remove(session);
  }

  #remove(session: ShareSession): void {
    const sessions = this.#groups.get(session.groupId);
    sessions?.delete(session.memberId);
    if (sessions?.size === 0) this.#groups.delete(session.groupId);
    this.#siblings.get(session)?.delete(session);
    session.isOpen = false;
    this.#size--;
  }

  #sessionsOf(connection: Connection): Map<string, Set<ShareSession>> {
    const known = this.#connections.get(connection);
    if (known !== undefined) {
      // A client uses one group for each connection. Others are not kept, so that the list cannot grow without limit.
      for (const [groupId, sessions] of known) if (sessions.size === 0 && known.size > 1) this.#leave(known, groupId);
      return known;
    }
    const byGroup = new Map<string, Set<ShareSession>>();
    this.#connections.set(connection, byGroup);
    connection.onClosed(() => {
      for (const groupId of byGroup.keys()) this.#leave(byGroup, groupId);
    });
    return byGroup;
  }

  #leave(byGroup: Map<string, Set<ShareSession>>, groupId: string): void {
    for (const session of byGroup.get(groupId) ?? []) this.close(session);
    byGroup.delete(groupId);
    if (!this.#groups.has(groupId)) this.#options.onGroupGone(groupId);
  }
}
