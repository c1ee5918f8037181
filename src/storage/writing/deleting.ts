/** Deletes the oldest records of a log: by retention, by local retention, or up to an offset. */
import type { Work } from '../../base/index.ts';
import { roll } from './appending.ts';
import type { LogState } from '../log-state.ts';
import type { ProducerStates } from '../producers/producer-state.ts';
import { floorSegment } from '../reading/read-plan.ts';
import { producerStateAt } from '../recovery/replay.ts';
import { retentionTimestamp, segmentsPastLocalRetention, segmentsPastRetention } from './retention.ts';
import type { Segment } from '../segments/segment.ts';
import { CorruptSegmentError } from '../segments/corrupt-segment-error.ts';

/** Moves the log start offset up. */
export function raiseLogStart(log: LogState, offset: number): void {
  log.logStartOffset = offset;
  if (log.highWatermark < offset) log.highWatermark = offset;
  log.epochs.truncateFromStart(offset);
  log.producers.startAt(offset);
  log.readableListeners.forEach((listener) => listener(log.writer.writtenEndOffset));
}

/** Implements `PartitionLog.preparingRetention`, with a step for each segment. */
export function* preparingRetention(log: LogState, now: number): Work {
  const { cleanupPolicy, tiering, retentionMs } = log.config;
  const limitMs = tiering?.isCopying === true ? tiering.localRetentionMs : retentionMs;
  let isExpired = cleanupPolicy.delete && limitMs >= 0;
  for (const segment of [...log.segments.all]) {
    if (log.isUnavailable || segment.isMarkedDeleted) return;
    isExpired =
      log.disk.attempt(() => segment.size > 0 && isExpired && now - retentionTimestamp(segment) > limitMs) === true;
    yield;
  }
}

/** While writes wait for syncs, a roll would run these on the event loop. Retention leaves it to its next check. */
const canRoll = ({ context }: LogState): boolean => context.steps.released === undefined;

/** Implements `PartitionLog.deleteOldSegments`. @throws FileError */
export function deleteOldSegments(log: LogState, now: number, upTo: number, maxCount: number): number {
  const { segments } = log;
  const deletable = segments.all.length - (canRoll(log) ? 0 : 1);
  const count = Math.min(maxCount, deletable, segmentsPastRetention(log, segments.all, now, upTo));
  if (count === segments.all.length) roll(log);
  if (count === 0 || log.disk.hasFailed) return 0;
  // Afterwards, only this snapshot has the producers without a later batch.
  if (log.producers.size > 0)
    void log.context.steps.add(log.snapshots.syncing((segments.all[count] as Segment).baseOffset));
  void log.deleteOldestSegments(count);
  if (segments.first.baseOffset > log.logStartOffset) raiseLogStart(log, segments.first.baseOffset);
  return count;
}

/** The local start offset after the local retention of a tiered log; -1 if that is unavailable. */
export function nextLocalStart(log: LogState, now: number): number {
  return log.isUnavailable ? -1 : (log.disk.attempt(() => localStartAfterRetention(log, now)) ?? -1);
}

/** Applies the local retention to the segments that are in remote storage and end at `upTo` at the latest. Resolves to their number. */
export function deleteCopied(log: LogState, now: number, upTo: number): Promise<number> {
  const end = Math.min(nextLocalStart(log, now), upTo);
  const localStart = log.segments.all.findLast(({ baseOffset }) => baseOffset <= end)?.baseOffset ?? -1;
  return deleteLocalBefore(log, localStart, () => log.copiedEndOffset >= localStart);
}

/**
 * Deletes local segments; the log start offset stays. Each deletion is durable before the next one, so that no power failure leaves
 * a gap between local segments. Resolves to their number.
 */
export async function deleteLocalBefore(
  log: LogState,
  localStart: number,
  isCopied = (): boolean => true,
): Promise<number> {
  const { segments, snapshots, truncations, context } = log;
  const isDue = (): boolean =>
    log.isUnchangedSince(truncations) && isCopied() && segments.first.baseOffset < localStart;
  let count = 0;
  for (; isDue(); count++) {
    const [first, { baseOffset }] = segments.all as [Segment, Segment];
    const producers = producersAt(log, baseOffset);
    if (producers === undefined) break;
    void log.epochCheckpoint.sync();
    await context.steps.add(snapshots.saving(producers, context.entries, isDue));
    if (!isDue() || segments.first !== first) break;
    await log.deleteOldestSegments(1);
  }
  return count;
}

function producersAt({ segments, snapshots, disk, context }: LogState, offset: number): ProducerStates | undefined {
  try {
    return disk.attempt(() => producerStateAt(segments.all, snapshots, offset));
  } catch (error) {
    if (!(error instanceof CorruptSegmentError)) throw error;
    context.logger.error('local retention stops at a damaged segment: stop the broker and run `ottla log repair`', {
      error,
    });
    return undefined;
  }
}

function localStartAfterRetention(log: LogState, now: number): number | undefined {
  const { all } = log.segments;
  const past = segmentsPastLocalRetention(log, all, now);
  const copied = (): number => floorSegment(all, log.copiedEndOffset);
  // The active segment can be copied only after a roll.
  if (past === all.length && copied() === past - 1 && canRoll(log)) roll(log);
  return all[Math.min(past, copied())]?.baseOffset;
}
