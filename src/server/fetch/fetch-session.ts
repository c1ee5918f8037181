import type { Acls } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

/** A partition that a client fetches from: its position and its limits. */
export interface FetchTarget {
  /** Empty if the client sent a topic id that this broker does not know. */
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly maxBytes: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  /** The log start offset of a follower; -1 for consumers. */
  readonly logStartOffset: number;
}

export type TargetPartition = Pick<FetchTarget, 'topic' | 'topicId' | 'partition'>;

/** The fields of a partition's response that decide whether the session's response includes the partition. */
export interface PartitionStatus {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly hasRecords: boolean;
  /** Whether the response directs the client to another replica, or to the offset where the logs diverge. */
  readonly isRedirected: boolean;
}

/** A partition that notifies when its high watermark or log start offset may have changed. */
export interface ObservablePartition {
  readonly highWatermark: number;
  readonly logStartOffset: number;
  /**
   * Calls `listener` after a change. With `isQuiet`, the change must not complete a waiting request; the next response reports
   * it. Returns a function that removes the listener.
   */
  onChange(listener: (isQuiet?: boolean) => void): () => void;
}

/** One Fetch request's view of its session. */
export interface FetchContext {
  /** Arrival of the session's latest request. */
  readonly lastUsedMs: number;
  /** Whether the session has no partitions at all. */
  readonly isEmpty: boolean;
  /** The partitions that may have new data. Idle partitions return to this list when they change. */
  targets(): readonly FetchTarget[];
  /** Whether the session has partitions that are not in `targets()`. */
  readonly hasIdleTargets: boolean;
  /**
   * Returns all partitions to `targets()` if the ACLs have changed since the last request, because the client may have lost
   * rights.
   */
  checkAcls(acls: Acls): void;
  /** Removes a partition without new data from `targets()` until it changes; false if the response must include it. */
  markIdle(target: FetchTarget, partition: ObservablePartition): boolean;
  /** Calls `listener` when an idle partition changes. Returns a function that removes the listener. */
  onDataAvailable(listener: () => void): () => void;
  /** Stores the status that the client receives. Returns whether the response must include the partition. */
  updateStatus(target: FetchTarget, status: PartitionStatus): boolean;
  /** Ends the request. Returns the session id for the response, 0 without a session. */
  finish(): number;
}

class Entry implements FetchTarget {
  readonly key: string;
  readonly topicId: string;
  readonly partition: number;
  topic = '';
  fetchOffset = -1;
  maxBytes = 0;
  currentLeaderEpoch = -1;
  lastFetchedEpoch = -1;
  logStartOffset = -1;
  /** Fetch order: partitions that returned data move to the end, so that no partition starves. */
  turn: number;
  sentHighWatermark = -1;
  sentLogStartOffset = -1;
  /** Removes the listener for changes of the partition; set while it is idle. */
  stopObserving: (() => void) | undefined;

  constructor(key: string, target: FetchTarget, turn: number) {
    this.key = key;
    this.topicId = target.topicId;
    this.partition = target.partition;
    this.turn = turn;
    this.update(target);
  }

  /** Takes over the position and limits of a newer request. */
  update(target: FetchTarget): void {
    this.topic = target.topic;
    this.fetchOffset = target.fetchOffset;
    this.maxBytes = target.maxBytes;
    this.currentLeaderEpoch = target.currentLeaderEpoch;
    this.lastFetchedEpoch = target.lastFetchedEpoch;
    this.logStartOffset = target.logStartOffset;
  }
}

/**
 * The partitions of an incremental fetch session and the status last sent for each.
 *
 * A partition without new data is idle: requests skip it until it notifies the session. It notifies once per fetch, so an
 * abandoned session causes no further work.
 */
export class FetchSession implements FetchContext {
  readonly id: number;
  /** A session without partitions is dropped. */
  readonly isEmpty = false;
  readonly usesTopicIds: boolean;
  /** Whether the client is a follower, not a consumer. */
  readonly isFollowers: boolean;
  readonly createdMs: number;
  epoch = 1;
  lastUsedMs: number;
  readonly #entries = new Map<string, Entry>();
  readonly #active = new Set<Entry>();
  readonly #listeners = new Set<() => void>();
  #isolationLevel: number;
  /** Undefined before the first request, and without an authorizer. */
  #acls: Acls | undefined;
  #turns = 0;

  constructor(options: {
    readonly id: number;
    readonly usesTopicIds: boolean;
    readonly isFollowers: boolean;
    readonly isolationLevel: number;
    readonly now: number;
  }) {
    this.id = options.id;
    this.usesTopicIds = options.usesTopicIds;
    this.isFollowers = options.isFollowers;
    this.createdMs = this.lastUsedMs = options.now;
    this.#isolationLevel = options.isolationLevel;
  }

  get size(): number {
    return this.#entries.size;
  }

  get hasIdleTargets(): boolean {
    return this.#active.size < this.#entries.size;
  }

  /** In fetch order. */
  targets(): readonly FetchTarget[] {
    const active = [...this.#active];
    return active.length < 2 ? active : active.sort((one, other) => one.turn - other.turn);
  }

  /** A partition can be idle at one isolation level and have data at another. */
  setIsolationLevel(isolationLevel: number): void {
    if (isolationLevel === this.#isolationLevel) return;
    this.#isolationLevel = isolationLevel;
    this.#activateAll();
  }

  checkAcls(acls: Acls): void {
    if (acls === this.#acls) return;
    this.#acls = acls;
    this.#activateAll();
  }

  put(target: FetchTarget): void {
    const key = this.#keyOf(target);
    let entry = this.#entries.get(key);
    if (entry === undefined) this.#entries.set(key, (entry = new Entry(key, target, this.#turns++)));
    else entry.update(target);
    this.#activate(entry);
  }

  forget(partition: TargetPartition): void {
    const entry = this.#find(partition);
    if (entry === undefined) return;
    this.#deactivate(entry);
    this.#entries.delete(entry.key);
  }

  /** Stores the status that the client receives. Returns whether the response must include the partition. */
  updateStatus(target: TargetPartition, status: PartitionStatus): boolean {
    const entry = this.#find(target);
    if (entry === undefined) return false;
    const { errorCode, hasRecords, isRedirected } = status;
    const isChanged = !isReported(entry, status) || hasRecords || errorCode !== ErrorCode.NONE || isRedirected;
    // Forget the high watermark on an error, so that the response includes the partition again after recovery.
    entry.sentHighWatermark = errorCode === ErrorCode.NONE ? status.highWatermark : -1;
    entry.sentLogStartOffset = status.logStartOffset;
    // A failed remote read has this error. It has reserved bytes of the response, so it moves to the end too.
    if (hasRecords || errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) entry.turn = this.#turns++;
    return isChanged;
  }

  /** Makes the next response include the partition, because the client did not receive its last status. */
  undelivered(partition: TargetPartition): void {
    const entry = this.#find(partition);
    if (entry === undefined) return;
    entry.sentHighWatermark = -1;
    this.#activate(entry);
  }

  /** Removes a partition without new data from `targets()` until it changes; false if the response must include it. */
  markIdle(target: FetchTarget, partition: ObservablePartition): boolean {
    const entry = this.#find(target);
    if (entry !== target || !isReported(entry, partition)) return false;
    entry.stopObserving?.();
    this.#active.delete(entry);
    entry.stopObserving = partition.onChange((isQuiet) => {
      // Keeps its listener, because new records must still complete a waiting request.
      if (isQuiet === true) return void this.#active.add(entry);
      this.#activate(entry);
      for (const listener of this.#listeners) listener();
    });
    return true;
  }

  /** Calls `listener` when an idle partition changes. Returns a function that removes the listener. */
  onDataAvailable(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  finish(): number {
    return this.id;
  }

  /** Stops observing the partitions. A waiting request completes, because it would miss their records. */
  end(): void {
    for (const entry of this.#entries.values()) entry.stopObserving?.();
    this.#entries.clear();
    this.#active.clear();
    for (const listener of this.#listeners) listener();
  }

  #activateAll(): void {
    for (const entry of this.#entries.values()) this.#activate(entry);
  }

  #activate(entry: Entry): void {
    entry.stopObserving?.();
    entry.stopObserving = undefined;
    this.#active.add(entry);
  }

  #deactivate(entry: Entry): void {
    entry.stopObserving?.();
    this.#active.delete(entry);
  }

  #find(target: TargetPartition): Entry | undefined {
    return this.#entries.get(target instanceof Entry ? target.key : this.#keyOf(target));
  }

  #keyOf({ topic, topicId, partition }: TargetPartition): string {
    return `${this.usesTopicIds ? topicId : topic}\u0000${partition}`;
  }
}

function isReported(
  { sentHighWatermark, sentLogStartOffset }: Entry,
  { highWatermark, logStartOffset }: Pick<PartitionStatus, 'highWatermark' | 'logStartOffset'>,
): boolean {
  return highWatermark === sentHighWatermark && logStartOffset === sentLogStartOffset;
}
