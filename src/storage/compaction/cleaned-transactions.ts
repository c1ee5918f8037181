import { controlRecordTypeOf, recordsOf, type RecordBatch } from '../../wire/records/index.ts';
import type { AbortedEntry, TransactionIndex } from '../segments/transaction-index.ts';

const MARKER_BYTES = 1024;

interface OngoingAborted {
  readonly entry: AbortedEntry;
  /** Whether a batch of the transaction was found, so that its marker is still needed. */
  hasBatches: boolean;
}

/**
 * Tracks transactions while the batches of a log are cleaned in offset order (Kafka's CleanedTransactionMetadata). Determines
 * which batches belong to aborted transactions, and which markers are no longer needed because no batch of their transaction
 * remains.
 */
export class CleanedTransactions {
  /** Transactions that start after the current batch, by descending first offset, because `shift` is slow on a large array. */
  #upcoming: AbortedEntry[] = [];
  readonly #aborted = new Map<number, OngoingAborted>();
  readonly #committed = new Set<number>();
  /** The new segment's index, which receives the aborted transactions that still have batches or a marker. */
  index: TransactionIndex | undefined;

  /** Adds the aborted transactions of the next range of offsets. Successive ranges may report the same transaction. */
  expect(entries: readonly AbortedEntry[]): void {
    this.#upcoming = this.#upcoming
      .reverse()
      .concat(entries)
      .sort((a, b) => a.firstOffset - b.firstOffset)
      .reverse();
  }

  /** Processes a data batch. Returns whether it belongs to an aborted transaction and can be removed. */
  onBatch(batch: RecordBatch): boolean {
    this.#beginUpTo(batch.lastOffset);
    if (!batch.isTransactional) return false;
    const aborted = this.#aborted.get(batch.producerId);
    if (aborted === undefined) {
      this.#committed.add(batch.producerId);
      return false;
    }
    aborted.hasBatches = true;
    return true;
  }

  /** Processes a control batch. Returns whether its marker is no longer needed and can be removed. */
  onControlBatch(batch: RecordBatch): boolean {
    this.#beginUpTo(batch.lastOffset);
    const [record] = recordsOf(batch, { maxBytes: MARKER_BYTES });
    if (record === undefined) return true;
    const type = controlRecordTypeOf(record.key);
    if (type === 'COMMIT') return !this.#committed.delete(batch.producerId);
    if (type !== 'ABORT') return false;
    const aborted = this.#aborted.get(batch.producerId);
    this.#aborted.delete(batch.producerId);
    if (aborted?.hasBatches !== true) return true;
    this.index?.append(aborted.entry);
    return false;
  }

  #beginUpTo(offset: number): void {
    for (
      let next = this.#upcoming.at(-1);
      next !== undefined && next.firstOffset <= offset;
      next = this.#upcoming.at(-1)
    ) {
      this.#upcoming.pop();
      if (!this.#aborted.has(next.producerId)) this.#aborted.set(next.producerId, { entry: next, hasBatches: false });
    }
  }
}
