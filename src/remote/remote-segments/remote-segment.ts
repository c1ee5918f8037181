import type { ByteSource } from '../../adapters/object-store/index.ts';

/** What the keys of a segment's objects are made of. Ids are in base64url. */
export interface SegmentName {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** New for each attempt to copy a segment. */
  readonly id: string;
  readonly startOffset: number;
}

/** Kafka's RemoteLogSegmentMetadata, without its state. */
export interface RemoteSegment extends SegmentName {
  /** Inclusive. */
  readonly endOffset: number;
  readonly maxTimestampMs: number;
  readonly brokerId: number;
  readonly eventTimestampMs: number;
  /** Ascending. */
  readonly leaderEpochs: readonly { readonly epoch: number; readonly startOffset: number }[];
  readonly sizeInBytes: number;
  readonly isTransactionIndexEmpty: boolean;
}

/** In their order in the object `.indexes`. */
export const INDEX_KINDS = ['offset', 'timestamp', 'producerSnapshot', 'leaderEpoch', 'transaction'] as const;
export type IndexKind = (typeof INDEX_KINDS)[number];

/** Kafka's LogSegmentData. */
export interface SegmentData {
  readonly log: ByteSource;
  /** In the formats of Apache Kafka's files. `transaction` is empty without aborted transactions. */
  readonly indexes: Readonly<Record<IndexKind, Uint8Array>>;
}
