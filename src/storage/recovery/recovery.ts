import { runSteps } from '../../base/index.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import { OnlyCopyGuard } from '../damage/only-copy.ts';
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerStates } from '../producers/producer-state.ts';
import { isGapExpected } from '../segments/lost-end.ts';
import { addLeaderEpoch, producerStateAt, replay } from './replay.ts';
import { SUFFIX } from '../segments/file-names.ts';
import type { PartitionLogOptions } from '../segments/log-types.ts';
import { MAX_RELATIVE_OFFSET } from '../segments/segment-context.ts';
import type { Segment } from '../segments/segment.ts';

export interface Recovered {
  readonly producers: ProducerStates;
  readonly logEndOffset: number;
}

/**
 * Recovers a log after an unclean shutdown (Kafka's LogLoader.recoverLog): reads and verifies all batches from the recovery point
 * on, truncates the log before the first invalid one, and rebuilds indexes, leader epochs and producer state.
 * @throws FileError, CorruptSegmentError
 */
export function recover(
  segments: Segment[],
  snapshots: ProducerSnapshots,
  epochs: LeaderEpochs,
  options: PartitionLogOptions,
): Recovered {
  const { recoveryPoint = 0, firstDirtyOffset = 0, logStartOffset = 0, onGap, config, logger } = options;
  let index = segments.length - 1;
  while (index > 0 && (segments[index] as Segment).baseOffset > recoveryPoint) index--;
  const from = (segments[index] as Segment).baseOffset;
  const start = Math.max((segments[0] as Segment).baseOffset, logStartOffset);
  // This may remove all epochs: after DeleteRecords, their file can be newer than the checkpoint of the log start offset.
  epochs.truncateFromEnd(from);
  if (epochs.entries.length === 0 && from > start)
    replay(segments, start, from, (batch) => addLeaderEpoch(epochs, batch));
  let producers = producerStateAt(segments, snapshots, from);

  const guard = options.onlyCopy === undefined ? undefined : new OnlyCopyGuard(options);
  const removeFrom = (first: number): void => {
    for (const later of segments.splice(first)) {
      logger.warn('removing a segment after a truncated one', { path: later.path(SUFFIX.log) });
      later.removeFiles();
    }
  };
  const gapsEndOffset =
    config.cleanupPolicy.compact && onGap === undefined ? Infinity : Math.max(firstDirtyOffset, logStartOffset);
  const missingSnapshots = new Map<number, Buffer>();
  let [nextOffset, hasGap] = [from, false];
  for (; index < segments.length; index++) {
    const segment = segments[index] as Segment;
    // A segment starts where the previous one ended, also after a truncation within a batch.
    const isIncomplete =
      segment.baseOffset > nextOffset &&
      !isGapExpected((segments[index - 1] as Segment).baseOffset, segment.baseOffset, gapsEndOffset);
    if (isIncomplete && onGap !== undefined) onGap(nextOffset);
    else if (isIncomplete) {
      const previous = segments[index - 1] as Segment;
      const path = previous.path(SUFFIX.log);
      const reason = `the next segment begins at ${segment.baseOffset}`;
      guard?.atGap(previous, nextOffset, segment);
      const later = segments.slice(index).filter(({ size }) => size > 0);
      if (later.length > 0)
        options.beforeRemovalAtGap?.(
          nextOffset,
          later.map((each) => ({ baseOffset: each.baseOffset, path: each.path(SUFFIX.log) })),
        );
      logger.warn('truncated a log at the end of an incomplete segment', { path, reason, offset: nextOffset });
      removeFrom(index);
      break;
    }
    // Only after the checks above, because a repair needs the former indexes of a shortened segment.
    if (segment.baseOffset > from) segments[index - 1]?.deactivate();
    hasGap ||= segment.baseOffset > nextOffset;
    const stored = index === 0 ? producers : snapshots.at(segment.baseOffset);
    // An interrupted deletion can leave any of the segments before the log start offset, so their batches may give a wrong state.
    if (stored !== undefined && segment.baseOffset <= logStartOffset) [producers, hasGap] = [stored, false];
    // The gap may have had the marker of an open transaction, which no follower copies again.
    if (hasGap && segment.baseOffset <= logStartOffset && producers.firstOpenOffset() !== undefined)
      [producers, hasGap] = [new ProducerStates(segment.baseOffset), false];
    if (stored === undefined && !hasGap)
      missingSnapshots.set(segment.baseOffset, encodeProducerSnapshot(producers.entries()));
    // Retention does not sync the segments that it deletes, so one can return torn.
    const isDeleted = (segments[index + 1]?.baseOffset ?? Infinity) <= logStartOffset;
    const firstOffset = Math.max(nextOffset, segment.baseOffset);
    const recovered = recoverSegment(segment, firstOffset, epochs, producers, () => {
      if (!isDeleted) guard?.beforeTruncation(segment, segments[index + 1]);
    });
    nextOffset = recovered.nextOffset;
    const { truncatedAt, reason } = recovered;
    if (truncatedAt === undefined || isDeleted) continue;
    const path = segment.path(SUFFIX.log);
    logger.warn('truncated a log at an invalid batch', { path, position: truncatedAt, reason, offset: nextOffset });
    removeFrom(index + 1);
  }
  const last = segments.at(-1) as Segment;
  // After retention, these states cannot be rebuilt. They are written after the checks, because a repair trusts each snapshot.
  for (const [offset, content] of missingSnapshots) runSteps(snapshots.storing(offset, content));
  // Removes torn snapshots that no rolled segment has synced: those after deleted segments, and that of the last stop.
  for (const { baseOffset } of segments) if (baseOffset <= start) snapshots.at(baseOffset);
  snapshots.latestAtMost(nextOffset);
  last.activate();
  producers.endOffset = nextOffset;
  return { producers, logEndOffset: nextOffset };
}

/**
 * Recovers one segment, whose batches must not start before `from`, and adds them to the leader epochs and the producer state.
 * Returns the offset after its last valid batch, and the position and reason of a truncation.
 */
function recoverSegment(
  segment: Segment,
  from: number,
  epochs: LeaderEpochs,
  producers: ProducerStates,
  beforeRemoval: () => void,
): ReturnType<Segment['recover']> & { readonly nextOffset: number } {
  let nextOffset = from;
  const outcome = segment.recover((batch) => {
    const { baseOffset, lastOffset } = batch;
    if (baseOffset < nextOffset) return `offset ${baseOffset} follows ${nextOffset - 1}`;
    if (lastOffset - segment.baseOffset > MAX_RELATIVE_OFFSET)
      return `offset ${lastOffset} is too far from the segment's base offset`;
    nextOffset = lastOffset + 1;
    addLeaderEpoch(epochs, batch);
    const completed = producers.update(batch);
    if (completed?.isAborted === true) segment.indexes.transactions().append(completed);
    return undefined;
  }, beforeRemoval);
  return { ...outcome, nextOffset };
}
