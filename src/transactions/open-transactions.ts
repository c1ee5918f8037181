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

/** The open transactions of all partitions after a crash. They follow the loading of the coordinators, so no log is read twice. */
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
 * With transactions v2, its epoch identifies it. With v1, transactions share an epoch, and it is the first one with this partition
 * that was decided after the partition's last marker. Decisions and markers have times of the same clock on a single broker.
 */
class OpenTransaction {
  readonly #open: PartitionProducer;
  readonly #markerMs: number;
  /** The producer's first record that compaction has left. */
  #first: Transaction | undefined;
  #last: Transaction | undefined;
  #isEpochShared = false;
  #resultOfEpoch: TransactionResult | undefined;
  /** The first decision with this partition after the marker. */
  #decision: Transaction | undefined;
  /** When the producer could begin the transaction of `#decision`. */
  #earliestStartMs = Infinity;
  /** The decisions of transactions that began and ended in the millisecond of the marker, so before or after it. */
  readonly #tied = new Set<TransactionStatus>();
  #wasClockSetBack = false;

  constructor(open: PartitionProducer, isCommittedElsewhere: boolean) {
    this.#open = open;
    this.#markerMs = open.lastMarker?.timestampMs ?? -Infinity;
    if (isCommittedElsewhere) this.#resultOfEpoch = 'committed';
  }

  /** Takes each of the coordinator's records with the producer id, in order. */
  replay(record: Transaction): void {
    const { status, startMs, lastUpdateMs } = record;
    const beforeMs = this.#last?.lastUpdateMs ?? -Infinity;
    this.#wasClockSetBack ||= lastUpdateMs < beforeMs && beforeMs >= this.#markerMs;
    this.#first ??= record;
    this.#last = record;
    const raised = record.producerEpoch - this.#open.producerEpoch;
    if (!raisesEpochs(record.clientTransactionVersion)) this.#isEpochShared ||= raised === 0 && status in RESULTS;
    else if (raised === 1) this.#resultOfEpoch ??= RESULTS[status];
    if (this.#decision !== undefined || (status !== 'Empty' && !isDecided(status))) return;
    if (!matches(this.#open, record)) this.#earliestStartMs = lastUpdateMs;
    else if (lastUpdateMs > this.#markerMs) this.#decision = record;
    else if (startMs >= this.#markerMs) this.#tied.add(status);
  }

  /** Undefined if the transaction has no result yet, or if it is lost. */
  get result(): TransactionResult | undefined {
    if (!this.#isEpochShared && this.#resultOfEpoch !== undefined) return this.#resultOfEpoch;
    const own = this.isCurrent ? this.#last : this.#provenDecision;
    return own && RESULTS[own.status];
  }

  /** Whether the coordinator's next markers are meant for this transaction, as far as the logs show. */
  get isCurrent(): boolean {
    const last = this.#last;
    if (last === undefined || !matches(this.#open, last)) return false;
    if (!this.#isEpochShared || this.#wasClockSetBack) return true;
    const hasItsMarker = this.#markerMs > last.startMs && this.#open.lastTimestampMs >= last.lastUpdateMs;
    return !hasItsMarker && (this.#provenDecision ?? last) === last;
  }

  /** Whether a transaction that counts as current can also be an earlier one of its epoch. */
  get isAmbiguous(): boolean {
    if (!this.#isEpochShared || !this.isCurrent) return false;
    return this.#mayLackDecisions || (this.#decision ?? this.#last) !== this.#last;
  }

  get #mayLackDecisions(): boolean {
    return this.#open.coordinatorEpoch >= 0 && (this.#first?.lastUpdateMs ?? Infinity) > this.#markerMs;
  }

  get #provenDecision(): Transaction | undefined {
    const decision = this.#decision;
    if (decision === undefined || this.#wasClockSetBack || this.#mayLackDecisions) return undefined;
    // A partition can lack markers for other reasons: an earlier power loss, an expired producer, a topic that was created again.
    // So the time of the batch must fit too.
    const { lastTimestampMs, lastMarker } = this.#open;
    if (lastTimestampMs > decision.lastUpdateMs) return undefined;
    if (lastMarker === undefined && lastTimestampMs < this.#earliestStartMs) return undefined;
    return [...this.#tied].every((status) => status === decision.status) ? decision : undefined;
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
