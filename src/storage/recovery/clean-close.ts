/** Writes and syncs the files from which a log is opened without recovery: batches, indexes, leader epochs and a producer snapshot. */
import { runStepsLater, syncing } from '../../base/index.ts';
import { LogState } from '../log-state.ts';

/** Implements `PartitionLog.prepareClose`. */
export async function prepareClose(log: LogState): Promise<void> {
  const { disk, segments, writer, flusher, context } = log;
  while (context.steps.settled !== undefined) await context.steps.settled;
  if (log.isUnavailable) return;
  const [active, endOffset] = [segments.active, log.logEndOffset];
  writer.writeNow();
  const areIndexesToSync = writeClosingFiles(log);
  if (flusher.recoveryPoint < endOffset && !log.isUnavailable) await flusher.flushLater();
  if (log.isUnavailable) return;
  try {
    if (areIndexesToSync) await runStepsLater(syncing(active.indexes, context.entries));
    if (flusher.recoveryPoint === endOffset) log.closedEndOffset = endOffset;
  } catch (error) {
    disk.report(error);
  }
}

/** Does on the event loop what `prepareClose` has not done. */
export function finishClose(log: LogState): void {
  log.context.steps.finish();
  if (log.isUnavailable || log.closedEndOffset === log.logEndOffset) return;
  log.disk.attempt(() => {
    log.flusher.flush();
    if (!log.isUnavailable && writeClosingFiles(log)) log.segments.active.sync();
  });
}

/** Writes the indexes and the producer snapshot. Returns whether the indexes need a sync. */
export function writeClosingFiles({ disk, segments: { active }, snapshots, producers }: LogState): boolean {
  const needsSync = disk.attempt(() => {
    snapshots.take(producers);
    return active.deactivate() && active.size > 0;
  });
  return needsSync === true;
}
