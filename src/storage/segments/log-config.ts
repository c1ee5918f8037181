/** The topic config `compression.type`: keep the producer's codec, or recompress all batches with the given one. */
export type LogCompressionType = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/**
 * The effective values of one log's topic configs (`segment.bytes`, `retention.ms`, ...): broker defaults and
 * topic overrides already merged. Bytes and milliseconds; -1 in retention means no limit.
 * Replaced as a whole at run time: `log.config = next`.
 */
export interface LogConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  readonly maxMessageBytes: number;
  readonly maxDecompressedMessageBytes: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  readonly cleanupPolicy: { readonly delete: boolean; readonly compact: boolean };
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  readonly fileDeleteDelayMs: number;
  /** Sync after this many records; they count as written only after the sync. */
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly compressionType: LogCompressionType;
  /** The compression level for `compressionType`; undefined for the codec's default. */
  readonly compressionLevel: number | undefined;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  /** The smallest number of in-sync replicas with which records are committed. */
  readonly minInSyncReplicas: number;
  /** Whether acks=all needs that number even from a partition with fewer replicas, as before Apache Kafka 3.7. */
  readonly needsUncappedMinIsr?: boolean;
  /** Set if old segments move to remote storage (KIP-405). */
  readonly tiering?: TieringConfig | undefined;
}

/** The configs of a tiered log. `retentionMs` and `retentionBytes` of the log then cover both tiers. */
export interface TieringConfig {
  readonly localRetentionMs: number;
  readonly localRetentionBytes: number;
  /** Without copying, the local retention does not apply, and remote segments stay readable. */
  readonly isCopying: boolean;
  /** A segment is copied when it is this old, or when this many bytes follow it; -1 if that limit does not apply. */
  readonly copyLagMs: number;
  readonly copyLagBytes: number;
}

const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** Apache Kafka's defaults. */
export const defaultLogConfig: LogConfig = {
  segmentBytes: 1024 ** 3,
  segmentMs: 7 * 24 * 3_600_000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  maxMessageBytes: 1_048_588,
  maxDecompressedMessageBytes: 2_147_483_639,
  retentionMs: 7 * 24 * 3_600_000,
  retentionBytes: -1,
  cleanupPolicy: { delete: true, compact: false },
  deleteRetentionMs: 24 * 3_600_000,
  minCompactionLagMs: 0,
  maxCompactionLagMs: UNLIMITED,
  minCleanableDirtyRatio: 0.5,
  fileDeleteDelayMs: 60_000,
  flushMessages: UNLIMITED,
  flushMs: UNLIMITED,
  compressionType: 'producer',
  compressionLevel: undefined,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: UNLIMITED,
  messageTimestampAfterMaxMs: 3_600_000,
  minInSyncReplicas: 1,
};

/** Apache Kafka's defaults. */
export const defaultTiering: TieringConfig = {
  localRetentionMs: defaultLogConfig.retentionMs,
  localRetentionBytes: defaultLogConfig.retentionBytes,
  isCopying: true,
  copyLagMs: 0,
  copyLagBytes: -1,
};
