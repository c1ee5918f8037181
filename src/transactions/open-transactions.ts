import {
  isDecided,
  raisesEpochs,
  type Position,
  type Transaction,
  type TransactionRecord,
  type TransactionStatus,
} from './transaction.ts';

/** The state of a transactional producer in one partition. */
export interface PartitionProducer {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 if the partition knows no marker of the producer. */
  readonly coordinatorEpoch: number;
  /** First offset of the open transaction, or -1. */
  readonly firstOffset: number;
  /** The leader epoch at `firstOffset`; -1 if it is unknown. */
  readonly leaderEpoch: number;
  /** See `ProducerEntry`. */
  readonly committedEpoch?: number | undefined;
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
      const committed = new Set(partitions.map(({ committedEpoch }) => committedEpoch));
      const open = partitions
        .filter(({ firstOffset }) => firstOffset >= 0)
        .map((each) => [each, new OpenTransaction(each, committed.has(each.producerEpoch))] as const);
      if (open.length > 0) this.#byProducer.set(producerId, new Map(open));
    }
  }

  replay({ transaction, positionIn }: TransactionRecord): void {
    if (transaction === null) return;
    for (const [{ topic, partition }, open] of this.#byProducer.get(transaction.producerId) ?? [])
      open.replay(transaction, positionIn?.(topic, partition));
  }

  get(producer: PartitionProducer): OpenTransaction | undefined {
    return this.#byProducer.get(producer.producerId)?.get(producer);
  }
}

/**
 * Finds the transaction that a crash has left open in a partition among the records of its coordinator.
 *
 * With transactions v2, its epoch identifies it. With v1, transactions share an epoch, and their positions tell them apart.
 * Times cannot: clients choose those of batches, and clocks jump.
 */
class OpenTransaction {
  readonly #open: PartitionProducer;
  #isCurrent = false;
  #isEpochShared = false;
  #resultOfEpoch: TransactionResult | undefined;
  #resultOfPosition: TransactionResult | undefined;

  constructor(open: PartitionProducer, isCommittedElsewhere: boolean) {
    this.#open = open;
    if (isCommittedElsewhere) this.#resultOfEpoch = 'committed';
  }

  /** Takes each of the coordinator's records with the producer id, in order. */
  replay(record: Transaction, position: Position | undefined): void {
    const { status } = record;
    const raised = record.producerEpoch - this.#open.producerEpoch;
    if (!raisesEpochs(record.clientTransactionVersion)) this.#isEpochShared ||= raised === 0 && status in RESULTS;
    else if (raised === 1) this.#resultOfEpoch ??= RESULTS[status];
    this.#isCurrent = matches(this.#open, record) && this.#belongsTo(status, position);
    if (this.#isCurrent)
      this.#resultOfPosition = position && distance(position, this.#open) === 0 ? RESULTS[status] : undefined;
  }

  #belongsTo(status: TransactionStatus, position: Position | undefined): boolean {
    // The abort by a coordinator can lack the positions that the earlier records of its transaction have.
    if (position === undefined) return status === 'Ongoing' || this.#resultOfPosition === undefined;
    const after = distance(position, this.#open);
    if (isDecided(status)) return after === 0;
    // Without its leader epoch, a lower offset proves nothing: an earlier crash may have shortened the log.
    return after >= 0 || this.#open.leaderEpoch < 0;
  }

  /** The result that the position or the epoch proves, if any. */
  get result(): TransactionResult | undefined {
    return this.#resultOfPosition ?? (this.#isEpochShared ? undefined : this.#resultOfEpoch);
  }

  /** Whether other transactions of the producer can have the same epoch. */
  get isEpochShared(): boolean {
    return this.#isEpochShared;
  }

  /** Whether the coordinator's next markers are meant for this transaction, as far as the logs show. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }
}

/** Positive if the open transaction began after the position, negative if before it. */
function distance({ topicId, leaderEpoch, offset }: Position, open: PartitionProducer): number {
  return open.topicId !== topicId || open.leaderEpoch > leaderEpoch ? Infinity : open.firstOffset - offset;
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
