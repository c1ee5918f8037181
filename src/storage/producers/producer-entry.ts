/** Number of a producer's last batches that are kept in memory, as in Apache Kafka. Older ones are searched in the log. */
export const REMEMBERED_BATCHES = 5;

export interface BatchMetadata {
  readonly lastSequence: number;
  readonly lastOffset: number;
  readonly offsetDelta: number;
  readonly timestampMs: number;
}

/** The state of one producer id. */
export interface ProducerEntry {
  readonly producerId: number;
  producerEpoch: number;
  /** Epoch of the transaction coordinator that wrote the last marker, or -1. */
  coordinatorEpoch: number;
  /** The epoch of the batches that the last marker has committed, if it raised the epoch (transactions v2). Snapshots lack it. */
  committedEpoch?: number | undefined;
  lastTimestampMs: number;
  /** First offset of the open transaction, or -1. */
  currentTransactionFirstOffset: number;
  /** The last batches, oldest first. */
  readonly batches: BatchMetadata[];
  /** The offset of the first batch in this epoch; 0 if it is unknown, because snapshots do not have it. */
  epochStartOffset: number;
  /** How many sequence numbers, up to the last one, are known to be stored without a gap. Snapshots have only one batch. */
  consecutiveSequences: number;
}

export function hasOpenTransaction(entry: ProducerEntry | undefined, producerEpoch: number): boolean {
  return entry !== undefined && entry.producerEpoch === producerEpoch && entry.currentTransactionFirstOffset >= 0;
}
