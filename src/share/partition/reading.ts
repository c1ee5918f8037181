/** Reads the batches for an acquisition with the read plans of Fetch. */
import type { IsolationLevel, PartitionLeader } from '../../replication/index.ts';
import type { PartitionLog, ReadPlan, ReadRefused } from '../../storage/index.ts';
import { scanBatches } from '../../wire/records/index.ts';
import type { OffsetRange } from './spans.ts';

export interface ReadRange {
  readonly from: number;
  readonly lastWantedOffset: number;
  readonly maxBytes: number;
  /** Whether the first batch is read even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
  readonly isolation: IsolationLevel;
}

/** A batch within a buffer. */
export interface ReadBatch extends OffsetRange {
  readonly at: number;
  readonly end: number;
  /** The producer of a batch in a transaction; -1 for other batches and for markers. */
  readonly transactionProducerId: number;
}

/** Undefined if `planRead` need not wait for the disk. */
export function readPreparation(log: PartitionLog, range: ReadRange): Promise<unknown> | undefined {
  const { from, lastWantedOffset, maxBytes } = range;
  if (log.isPlannable(from, maxBytes) && log.isPlannable(lastWantedOffset, 1)) return undefined;
  return Promise.all([log.prepareRead(from, maxBytes), log.prepareRead(lastWantedOffset, 1)]);
}

/** Plans no more than the batches up to the one with the last wanted offset: clients allow 50 MB and take 500 records. */
export function planRead(leader: PartitionLeader, range: ReadRange): ReadPlan | ReadRefused {
  const { from, lastWantedOffset, maxBytes, minOneBatch, isolation } = range;
  let upTo = leader.endFor(isolation);
  if (lastWantedOffset + 1 < upTo) {
    const last = leader.log.plan({ from: lastWantedOffset, maxBytes: 1, upTo, minOneBatch: true });
    if (last.kind === 'plan') upTo = last.endOffset;
  }
  return leader.log.plan({ from, maxBytes, upTo, minOneBatch });
}

/** The whole batches of `records` that have offsets from `from` on, within the size limit. */
export function batchesIn(records: Buffer, { from, maxBytes, minOneBatch }: ReadRange): ReadBatch[] {
  const batches: ReadBatch[] = [];
  for (const batch of scanBatches(records).batches) {
    const { at, lastOffset } = batch;
    if (lastOffset < from) continue;
    const end = at + batch.sizeInBytes;
    if (end - (batches[0]?.at ?? at) > maxBytes && !(minOneBatch && batches.length === 0)) break;
    // The header of a compressed batch of magic 0 or 1 has only its last offset.
    const firstOffset = batch.magic < 2 ? (batches.at(-1)?.lastOffset ?? from - 1) + 1 : batch.baseOffset;
    const transactionProducerId = batch.isTransactional && !batch.isControl ? batch.producerId : -1;
    batches.push({ firstOffset, lastOffset, at, end, transactionProducerId });
  }
  return batches;
}

/** The batches that belong to aborted transactions. */
export function abortedBatches(
  log: Pick<PartitionLog, 'abortedTransactions'>,
  batches: readonly ReadBatch[],
): ReadBatch[] {
  const transactional = batches.filter(({ transactionProducerId }) => transactionProducerId >= 0);
  const [first, last] = [transactional[0], transactional.at(-1)];
  if (first === undefined || last === undefined) return [];
  const byProducer = new Map<number, OffsetRange[]>();
  for (const transaction of log.abortedTransactions(first.firstOffset, last.lastOffset + 1)) {
    const known = byProducer.get(transaction.producerId);
    if (known === undefined) byProducer.set(transaction.producerId, [transaction]);
    else known.push(transaction);
  }
  return transactional.filter(({ transactionProducerId, firstOffset, lastOffset }) =>
    byProducer
      .get(transactionProducerId)
      ?.some((transaction) => transaction.firstOffset <= lastOffset && firstOffset < transaction.lastOffset),
  );
}

/** The bytes from the first to the last batch that has acquired records. */
export function bytesOf(records: Buffer, batches: readonly ReadBatch[], acquired: readonly OffsetRange[]): Buffer {
  const [from, to] = [acquired[0]?.firstOffset ?? Infinity, acquired.at(-1)?.lastOffset ?? -1];
  const used = batches.filter(({ firstOffset, lastOffset }) => lastOffset >= from && firstOffset <= to);
  return records.subarray(used[0]?.at ?? 0, used.at(-1)?.end ?? 0);
}
