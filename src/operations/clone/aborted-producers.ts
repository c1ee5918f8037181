import { AbortedTransactions, type FetchedPartition } from '../../client/index.ts';
import { markerOf } from '../../storage/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';

/**
 * The producers with aborted batches whose marker has not been read. After a compaction, the source no longer lists them.
 * Undefined if it has removed such a marker: the producer's next transaction would then commit those batches in the copy.
 */
export function abortedProducersAfter(
  batches: readonly RecordBatch[],
  response: FetchedPartition,
  before: readonly number[],
): number[] | undefined {
  const transactions = new AbortedTransactions(response);
  const aborted = new Set(before);
  for (const batch of batches) {
    const isVisible = transactions.isVisible(batch);
    if (batch.isControl) {
      if (aborted.delete(batch.producerId) && markerOf(batch)?.isAbort !== true) return undefined;
    } else if (!isVisible) aborted.add(batch.producerId);
    else if (batch.isTransactional && aborted.has(batch.producerId)) return undefined;
  }
  return [...aborted];
}
