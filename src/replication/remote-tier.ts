import type { AbortedTransaction, LogPrefix, PartitionLog, TimestampOffset } from '../storage/index.ts';

/** The topic with the metadata of remote segments. */
export const REMOTE_METADATA_TOPIC = '__remote_log_metadata';

export interface RemoteRead {
  readonly from: number;
  readonly maxBytes: number;
  /** Exclusive. */
  readonly upTo: number;
  /** Include the first batch even if it alone is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
  readonly needsAborted: boolean;
}

export interface RemoteRecords {
  /** Whole, verified batches, possibly in a buffer of the broker's pool. */
  readonly records: Buffer;
  /** The offset after the last batch. */
  readonly endOffset: number;
  /** By first offset; `lastOffset` is the offset of the marker. */
  readonly aborted: readonly (AbortedTransaction & { readonly lastOffset: number })[];
}

/** The end of a remote segment, after which a follower can start. */
export interface RemoteStart {
  readonly offset: number;
  /** The leader epoch of the record before `offset`. */
  readonly leaderEpoch: number;
  /** Resolves to undefined if remote storage fails. */
  load(): Promise<Omit<LogPrefix, 'logStartOffset'> | undefined>;
}

/** The records of tiered logs below their local start offset (KIP-405). Numbers among the results are Kafka error codes. */
export interface RemoteTier {
  /** False while the fetch quota is exceeded, or too many reads are pending. */
  readonly acceptsReads: boolean;
  /** The size of the segment from which a read at this offset takes its records; Infinity if it is unknown. */
  segmentBytesAt(log: PartitionLog, offset: number): number;
  /** Returns no records if they do not arrive within `remote.fetch.max.wait.ms`; their download continues. */
  read(log: PartitionLog, request: RemoteRead): Promise<RemoteRecords | number>;
  /** Whether `offsetForTimestamp` may have to wait for the store. */
  searchesStore(log: PartitionLog, timestampMs: number): boolean;
  /**
   * The first record of both tiers with a timestamp of at least `timestampMs`.
   * @param timeoutMs by default `remote.list.offsets.request.timeout.ms`
   */
  offsetForTimestamp(
    log: PartitionLog,
    timestampMs: number,
    timeoutMs?: number,
  ): Promise<TimestampOffset | undefined | number>;
  /** The highest offset in remote storage; -1 if there is none, and undefined until the list of segments is loaded. */
  lastCopiedOffset(log: PartitionLog): number | undefined;
  /**
   * The ends of copied segments: those from `offset` on, lowest first, and then the earlier ones, highest first. They may belong to
   * other histories than the leader's.
   */
  startsNear(log: PartitionLog, offset: number): RemoteStart[];
  /**
   * Whether a follower must fetch these remote records from its leader, because no segment ends at a later offset of the log. That
   * happens when an unclean election ends the log within a segment.
   */
  servesFollower(log: PartitionLog, offset: number): boolean;
}

export interface Election {
  readonly leaderEpoch: number;
  readonly isOnlyReplica: boolean;
  /** Whether the log was found incomplete at the start, or its disk was replaced. */
  readonly hasLostRecords: boolean;
  /** False when the log must not be changed any more. */
  readonly isCurrent: () => boolean;
}

/** Lets a log that has lost its local records continue after the remote ones. Returns undefined if it can lead at once. */
export type ResumeLog = (log: PartitionLog, election: Election) => Promise<void> | undefined;
