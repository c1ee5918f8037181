import type { FileSystem } from '../../base/index.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerStates } from '../producers/producer-state.ts';
import { abortedIn, producerStateAt } from '../recovery/replay.ts';
import { fileName, SUFFIX } from '../segments/file-names.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import type { Segment } from '../segments/segment.ts';
import { TransactionIndex } from '../segments/transaction-index.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/**
 * Rebuilds deleted indexes of aborted transactions, except those that recovery writes. Most segments have none, so a deletion shows
 * only by a remaining checksum or, as in Kafka's LogLoader, a missing offset index. Returns whether files may
 * have changed.
 * @throws FileError, CorruptSegmentError if synced batches of the last segment are damaged
 */
export function restoreDeletedIndexes(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  names: ReadonlySet<string>,
  { fs, logger, cleanShutdown, recoveryPoint = 0 }: PartitionLogOptions,
): boolean {
  let producers: ProducerStates | undefined;
  let haveChanged = false;
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1];
    if (!cleanShutdown && (next?.baseOffset ?? Infinity) > recoveryPoint) break;
    segment.wasFoundWithoutTransactions = !segment.hasTransactionFile && !mayHaveLostIndex(segment, names);
    if (segment.hasTransactionFile || segment.wasFoundWithoutTransactions) continue;
    haveChanged = true;
    const path = segment.path(SUFFIX.transactionIndex);
    try {
      if (producers?.endOffset !== segment.baseOffset)
        producers = producerStateAt(segments, snapshots, segment.baseOffset);
      const transactions = new TransactionIndex();
      for (const each of abortedIn(fs, segments, index, producers)) transactions.append(each);
      // The lost end may have had abort markers. Recovery rebuilds the index, unless the log needs a repair.
      if (next === undefined && producers.endOffset < recoveryPoint) markAsUnknown(fs, segment);
      else if (transactions.count === 0) fs.remove(segment.path(SUFFIX.transactionChecksum));
      else {
        logger.warn('rebuilding a missing index of aborted transactions', { path });
        fs.replaceFile(path, transactions.toBytes());
        fs.replaceFile(segment.path(SUFFIX.transactionChecksum), transactions.checksum());
        segment.hasTransactionFile = true;
      }
      if (next === undefined) break;
      producers.endOffset = next.baseOffset;
      // Rebuilds a missing offset index, so that the next start does not read the segment again.
      segment.indexes.offsets();
    } catch (error) {
      if (!(error instanceof CorruptSegmentError)) throw error;
      if (next === undefined && recoveryPoint > segment.baseOffset) throw error;
      logger.error('cannot rebuild the indexes of a segment: stop the broker and run `ottla log repair`', { error });
      markAsUnknown(fs, segment);
      producers = undefined;
    }
  }
  return haveChanged;
}

/** No index matches an empty checksum, so the reads that need this one fail, and a repair does not rely on it. */
function markAsUnknown(fs: FileSystem, segment: Segment): void {
  fs.replaceFile(segment.path(SUFFIX.transactionChecksum), '');
}

function mayHaveLostIndex(segment: Segment, names: ReadonlySet<string>): boolean {
  const stem = fileName(segment.baseOffset, '');
  return names.has(stem + SUFFIX.transactionChecksum) || (!names.has(stem + SUFFIX.offsetIndex) && segment.size > 0);
}
