/** Number of a producer's last batches that are kept in memory, as in Apache Kafka. Older ones are searched in the log. */
export const REMEMBERED_BATCHES = 5;

export interface BatchMetadata {
  readonly lastSequence: number;
  readonly lastOffset: number;
  readonly offsetDelta: number;
  readonly timestampMs: number;
}

/** What the recovery of transactions needs to know of a marker. */
interface LastMarker {
  readonly timestampMs: number;
  /** The epoch of the batches that it has committed, if it raised the epoch (transactions v2); otherwise, or if unknown, -1. */
  readonly committedEpoch: number;
}

/** The state of one producer id. */
export interface ProducerEntry {
  readonly producerId: number;
  producerEpoch: number;
  /** Epoch of the transaction coordinator that wrote the last marker, or -1. */
  coordinatorEpoch: number;
  /** Snapshots have only its timestamp, and only if no transaction is open. */
  lastMarker?: LastMarker | undefined;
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
