/** What the indexes still tell about transactions whose markers may be in a missing segment. Reads and restores share these rules. */
import { success, type Outcome } from '../../adapters/object-store/index.ts';
import type { RemoteSegment, RemoteSegments } from '../remote-segments/index.ts';
import { isProducerSnapshot, TransactionIndex, type ProducerEntry } from '../../storage/index.ts';
import type { Coverage, Gap } from './coverage.ts';

/** Whether a segment whose records are lost still tells which transactions ended in it, and how. */
export async function hasTransactionIndexes(remote: RemoteSegments, segment: RemoteSegment): Promise<Outcome<boolean>> {
  const [aborts, producers] = await Promise.all([
    remote.index(segment, 'transaction'),
    remote.index(segment, 'producerSnapshot'),
  ]);
  if (aborts.ok && producers.ok)
    return success(
      TransactionIndex.from(aborts.value, segment.startOffset) !== undefined && isProducerSnapshot(producers.value),
    );
  for (const read of [aborts, producers])
    if (!read.ok && read.kind !== 'absent' && read.kind !== 'damaged') return read;
  return success(false);
}

export interface OpenAtGap {
  /** Their markers may be lost with the gap. They count as aborted, so that no aborted record is ever served. */
  readonly undecided: readonly ProducerEntry[];
  /** They are still open after the next segment, so a later marker decides them. */
  readonly continued: readonly ProducerEntry[];
}

/**
 * The transactions that are open where a gap starts.
 * @param indexed the segments whose indexes can be read, with or without their records
 * @param producersAfter reads the producer snapshot of a segment
 */
export async function openAtGap(
  indexed: Coverage,
  [from, to]: Gap,
  producersAfter: (segment: RemoteSegment) => Promise<readonly ProducerEntry[]>,
): Promise<OpenAtGap> {
  const [before, after] = [indexed.at(from - 1), indexed.at(to)];
  const firstOf = ({ currentTransactionFirstOffset }: ProducerEntry): number => currentTransactionFirstOffset;
  const open = (before?.to === from ? await producersAfter(before.segment) : []).filter(
    (each) => firstOf(each) >= 0 && firstOf(each) < from,
  );
  // After an unclean election, the snapshot at the end of a segment may be that of another history.
  const isUsable = open.length > 0 && after !== undefined && after.to > after.segment.endOffset;
  const later = new Set((isUsable ? await producersAfter(after.segment) : []).map(firstOf));
  return {
    undecided: open.filter((each) => !later.has(firstOf(each))),
    continued: open.filter((each) => later.has(firstOf(each))),
  };
}
