import type { Clock, FileSystem, Logger, Random } from '../../base/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { StrayFolders } from '../damage/stray-folders.ts';
import type { LogConfig } from './log-config.ts';
import type { OpenSegments } from './open-segments.ts';
import type { PageCache } from './page-cache.ts';
import type { ParentFolder } from './parent-folder.ts';
import type { WriteScheduler } from './write-scheduler.ts';

/** Options to open a log. By default, offsets are determined from the files. */
export interface PartitionLogOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The partition's own folder (`<log dir>/<topic>-<partition>`). */
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  /** 22 characters of base64, written to `partition.metadata`. If undefined, the id in that file is used. */
  readonly topicId?: string | undefined;
  readonly config: LogConfig;
  /** Create the folder of a new log at once instead of with its first record. */
  readonly makeFolder?: boolean | undefined;
  readonly producerIdExpirationMs: () => number;
  /** Set if the caller has seen the folder, with the topic id in it. */
  readonly found?: { readonly topicId: string | undefined } | undefined;
  /** After a clean shutdown no recovery is necessary, and only the active segment is read. */
  readonly cleanShutdown: boolean;
  /** All records below this offset are synced; recovery starts here. */
  readonly recoveryPoint?: number | undefined;
  readonly logStartOffset?: number | undefined;
  /** Whether the checkpoint with the log start offset is damaged. The log then starts with its first leader epoch. */
  readonly isLogStartLost?: boolean | undefined;
  readonly highWatermark?: number | undefined;
  /** The log is compacted below this offset. */
  readonly firstDirtyOffset?: number | undefined;
  /** Set if the partition has no other replica, or none that is known to be complete. See `OnlyCopyGuard`. */
  readonly onlyCopy?: 'certain' | 'possible' | undefined;
  /** Whether the partition has other replicas. */
  readonly isReplicated?: boolean | undefined;
  /** If set, recovery reports a gap between segments instead of truncating the log there. */
  readonly onGap?: ((offset: number) => void) | undefined;
  /** Without `onGap`, called with the offset of a gap and the segments with batches after it. It may move their files away. */
  readonly beforeRemovalAtGap?: ((offset: number, later: readonly SegmentPath[]) => void) | undefined;
  /** Shared by all logs of a log directory. */
  readonly openSegments?: OpenSegments | undefined;
  readonly pageCache?: PageCache | undefined;
  readonly writeScheduler?: WriteScheduler | undefined;
  readonly parent?: ParentFolder | undefined;
  readonly strays?: StrayFolders | undefined;
}

/** A truncation can save the removed records in a stray folder. A loss also marks the partition as damaged. */
export type Saving = 'as a copy' | 'as a loss';

/**
 * The source of appended batches. Client batches are validated; coordinators of this broker may write control batches; followers
 * copy batches of their leader.
 */
export type AppendOrigin = 'client' | 'coordinator' | 'replication';

export interface AppendOptions {
  /** The result for a batch that is valid and no retry of a stored one, in place of its append. */
  readonly refusal?: Refusal | undefined;
  readonly leaderEpoch: number;
  readonly origin: AppendOrigin;
  /** Whether fetched batches may end before a roll that would wait for the disk. The caller appends the rest later. */
  readonly mayStop?: boolean;
  /** Transaction version of the client, for markers. From version 2 on, a marker's epoch is higher than that of the records. */
  readonly transactionVersion?: number | undefined;
  /** If set, a new transaction is accepted only if its coordinator has confirmed it for this guard (KIP-890). */
  readonly verification?: { readonly guard: VerificationGuard | undefined } | undefined;
}

/** The producer and batch of a verification request to the transaction coordinator. */
export interface UnverifiedBatch {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  /** Whether the producer epoch increases with every transaction (transactions v2). */
  readonly raisesEpochs: boolean;
}

/**
 * Represents one verification request to a transaction coordinator. It becomes invalid when the transaction starts or ends in
 * this partition.
 */
export interface VerificationGuard {
  readonly producerId: number;
  producerEpoch: number;
  lowestSequence: number;
  readonly raisesEpochs: boolean;
  /** Set by the first expiration of producers after the guard's last use. */
  expiresAtMs: number | undefined;
}

/** The fields of a future marker that are checked before it is written. */
export interface MarkerToCheck {
  readonly coordinatorEpoch: number;
  readonly transactionVersion: number;
}

/** The result of an accepted append; for duplicates, the offsets of the original batch. */
export interface Appended {
  readonly kind: 'appended';
  /** -1 for a duplicate whose original is no longer in the local log. `lastOffset` is then an upper bound. */
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** -1 unless the topic uses LogAppendTime; for duplicates, the maximum timestamp of the original batch. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  readonly isDuplicate: boolean;
}

/** An invalid record in a rejected batch (KIP-467). */
export interface RecordError {
  readonly batchIndex: number;
  readonly message: string;
}

/**
 * The check that rejected an append. It determines which fields Apache Kafka returns with the error code:
 * `frame`: the bytes are not exactly one batch of magic 2 (ProduceRequest.validateRecords);
 * `batch`: the batch is damaged or too large, or the log is offline;
 * `log`: header and records are inconsistent, or the producer's state does not allow the batch;
 * `records`: the records in `recordErrors` violate the topic's rules.
 */
export type RefusalStage = 'frame' | 'batch' | 'log' | 'records';

/** The reason why an append was rejected as a whole, with Kafka's error code. */
export interface Refusal {
  readonly stage: RefusalStage;
  readonly errorCode: number;
  readonly errorMessage: string;
  readonly recordErrors: readonly RecordError[];
}

export interface AppendRefused extends Refusal {
  readonly kind: 'refused';
  readonly logStartOffset: number;
  /** With OUT_OF_ORDER_SEQUENCE_NUMBER, the batch as it would be stored: see `PartitionLog.findOriginal`. */
  readonly outOfOrder?: RecordBatch;
}

export interface ReadRequest {
  /** If this offset is within a batch, the whole batch is returned. */
  readonly from: number;
  /** The response is filled up to this size with an incomplete batch, as by Apache Kafka; clients discard it. */
  readonly maxBytes: number;
  /** Exclusive: the read ends before the first batch that reaches this offset. Batches not yet written are never read. */
  readonly upTo: number;
  /** Include the first batch even if it alone is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
}

/** OFFSET_OUT_OF_RANGE, OFFSET_MOVED_TO_TIERED_STORAGE or KAFKA_STORAGE_ERROR. */
export interface ReadRefused {
  readonly kind: 'refused';
  readonly errorCode: number;
}

export interface TimestampOffset {
  readonly offset: number;
  readonly timestampMs: number;
  /** -1 if unknown. */
  readonly leaderEpoch: number;
}

/** The end of a leader epoch for OffsetForLeaderEpoch; both fields are -1 if the epoch is unknown. */
export interface EpochEnd {
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

/** An aborted transaction, whose records read_committed consumers skip. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** The log file of a segment. */
export interface SegmentPath {
  readonly baseOffset: number;
  readonly path: string;
}
