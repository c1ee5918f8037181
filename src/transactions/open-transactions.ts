import { isDecided, raisesEpochs, type Transaction, type TransactionStatus } from './transaction.ts';

/** The state of a transactional producer in one partition. */
export interface PartitionProducer {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 if the partition knows no marker of the producer. */
  readonly coordinatorEpoch: number;
  /** First offset of the open transaction, or -1. */
  readonly firstOffset: number;
  /** The timestamp of the open transaction's last batch, which clients can choose. */
  readonly lastTimestampMs: number;
  /** See `ProducerEntry`. */
  readonly lastMarker?: { readonly timestampMs: number; readonly committedEpoch: number } | undefined;
}

export type TransactionResult = 'committed' | 'aborted';

const RESULTS: Partial<Record<TransactionStatus, TransactionResult>> = {
  PrepareCommit: 'committed',
  CompleteCommit: 'committed',
  PrepareAbort: 'aborted',
  CompleteAbort: 'aborted',
};

/** The open transactions of all partitions after a crash. `replay` gets the records that the coordinators load, so no log is read twice. */
export class OpenTransactions {
  /** All transactional producers, by their ids. */
  readonly producers: ReadonlyMap<number, readonly PartitionProducer[]>;
  readonly #byProducer = new Map<number, Map<PartitionProducer, OpenTransaction>>();

  constructor(producers: ReadonlyMap<number, readonly PartitionProducer[]>) {
    this.producers = producers;
    for (const [producerId, partitions] of producers) {
      const committed = new Set(partitions.map(({ lastMarker }) => lastMarker?.committedEpoch));
      const open = partitions
        .filter(({ firstOffset }) => firstOffset >= 0)
        .map((each) => [each, new OpenTransaction(each, committed.has(each.producerEpoch))] as const);
      if (open.length > 0) this.#byProducer.set(producerId, new Map(open));
    }
  }

  replay(record: Transaction): void {
    for (const open of this.#byProducer.get(record.producerId)?.values() ?? []) open.replay(record);
  }

  get(producer: PartitionProducer): OpenTransaction | undefined {
    return this.#byProducer.get(producer.producerId)?.get(producer);
  }
}

/**
 * Finds the transaction that a crash has left open in a partition among the records of its coordinator.
 *
 * With transactions v2, its epoch identifies it. With v1, transactions share an epoch, and only times tell them apart. Times can
 * prevent a commit, but never prove one: clients choose those of batches, clocks jump, and partitions forget their markers.
 */
class OpenTransaction {
  readonly #open: PartitionProducer;
  #last: Transaction | undefined;
  #isEpochShared = false;
  #resultOfEpoch: TransactionResult | undefined;
  /** Whether a transaction with this partition was aborted after its last marker and its last batch. */
  #hasMissedAbort = false;
  #wasClockSetBack = false;

  constructor(open: PartitionProducer, isCommittedElsewhere: boolean) {
    this.#open = open;
    if (isCommittedElsewhere) this.#resultOfEpoch = 'committed';
  }

  /** Takes each of the coordinator's records with the producer id, in order. */
  replay(record: Transaction): void {
    const { status, startMs, lastUpdateMs } = record;
    const { producerEpoch, lastMarker, lastTimestampMs } = this.#open;
    this.#wasClockSetBack ||= lastUpdateMs < (this.#last?.lastUpdateMs ?? -Infinity);
    this.#last = record;
    const raised = record.producerEpoch - producerEpoch;
    if (!raisesEpochs(record.clientTransactionVersion)) this.#isEpochShared ||= raised === 0 && status in RESULTS;
    else if (raised === 1) this.#resultOfEpoch ??= RESULTS[status];
    if (status !== 'PrepareAbort' || lastMarker === undefined || !matches(this.#open, record)) return;
    if (startMs >= lastMarker.timestampMs && lastUpdateMs > Math.max(lastMarker.timestampMs, lastTimestampMs))
      this.#hasMissedAbort = true;
  }

  /** The result that the epoch proves, if any. */
  get result(): TransactionResult | undefined {
    return this.#isEpochShared ? undefined : this.#resultOfEpoch;
  }

  /** Whether the coordinator's next markers are meant for this transaction, as far as the logs show. */
  get isCurrent(): boolean {
    const last = this.#last;
    if (last === undefined || !matches(this.#open, last)) return false;
    if (!this.#isEpochShared || this.#wasClockSetBack || last.status === 'PrepareAbort') return true;
    const markerMs = this.#open.lastMarker?.timestampMs ?? -Infinity;
    const isAfterDecision = isDecided(last.status) && markerMs > last.startMs && markerMs >= last.lastUpdateMs;
    const hasItsMarker = isAfterDecision && this.#open.lastTimestampMs >= markerMs;
    return !hasItsMarker && !this.#hasMissedAbort;
  }
}

/** Whether the record has the partition and the epoch of the open transaction. */
function matches({ topic, partition, producerEpoch }: PartitionProducer, record: Transaction): boolean {
  if (record.partitions.get(topic)?.has(partition) !== true) return false;
  const raised = record.producerEpoch - producerEpoch;
  if (!isDecided(record.status)) return record.status === 'Ongoing' && raised === 0;
  if (raisesEpochs(record.clientTransactionVersion)) return raised === 1;
  // Up to transactions v1, only an abort by the coordinator raises the epoch.
  return raised === 0 || (raised === 1 && record.status === 'PrepareAbort');
}
