/** The future log of a move between log directories: the copy that will replace the replica's log. */
import { nextTurn, type Clock, type Logger } from '../base/index.ts';
import {
  CorruptSegmentError,
  type LogConfig,
  type LogDirectory,
  type PartitionLog,
  type ReadPlan,
  type ReadRefused,
} from '../storage/index.ts';
import { batchesOf } from '../wire/records/index.ts';

/** Bytes read per event loop turn. */
export const CHUNK_BYTES = 1024 * 1024;

/** The future logs that `discardIfUnusable` has checked. A move begins again at each change of the replica's role. */
const checked = new WeakSet<PartitionLog>();

export const planChunk = (log: PartitionLog, from: number): ReadPlan | ReadRefused =>
  log.plan({ from, maxBytes: CHUNK_BYTES, upTo: Infinity, minOneBatch: true });

/** No client waits for the syncs of a future log. It is never compacted, so a gap between its segments must count as a loss. */
export const futureConfigOf = ({ config }: PartitionLog): LogConfig => ({
  ...config,
  flushMessages: Infinity,
  cleanupPolicy: { compact: false, delete: true },
});

function warnOfDiscard(logger: Logger, { topic, partition }: PartitionLog): void {
  logger.warn('a move starts again, because its copy is damaged or may be outdated', { topic, partition });
}

/** Opens or creates the future log for `log`. @throws FileError */
export function openFutureLog(log: PartitionLog, directory: LogDirectory, logger: Logger): PartitionLog {
  const { topic, partition, topicId } = log;
  const options = { topic, partition, topicId, config: futureConfigOf(log) };
  try {
    return directory.openFuture(options);
  } catch (error) {
    if (!(error instanceof CorruptSegmentError)) throw error;
    warnOfDiscard(logger, log);
    directory.unopened.deleteFuture(topic, partition, log.config.fileDeleteDelayMs);
    return directory.openFuture(options);
  }
}

interface CheckOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isStopped: () => boolean;
}

/** Reads what an earlier process has copied, and deletes all of it if a part is damaged, missing or outdated. Rejects with FileError. */
export async function discardIfUnusable(future: PartitionLog, log: PartitionLog, options: CheckOptions): Promise<void> {
  if (checked.has(future)) return;
  await future.settled;
  const isUsable = canContinue(future, log) && (await isReadable(future, options));
  if (options.isStopped()) return;
  checked.add(future);
  if (!isUsable) warnOfDiscard(options.logger, log);
  // A crash within `restartAsCopyOf` can leave the new start offset without the snapshot of the producers.
  const mayLackProducers = future.sizeInBytes === 0 && future.logEndOffset > 0;
  if (!isUsable || mayLackProducers) future.restartAsCopyOf(log, log.logStartOffset);
}

/** The log may have been compacted while the copy's disk was offline, which removes tombstones and markers of copied records. */
const canContinue = (future: PartitionLog, log: PartitionLog): boolean =>
  future.localStartOffset <= log.localStartOffset &&
  (future.sizeInBytes === 0 || future.logEndOffset >= (log.compaction.firstDirtyOffset ?? 0));

async function isReadable(future: PartitionLog, { clock, isStopped }: CheckOptions): Promise<boolean> {
  for (let offset = future.localStartOffset; offset < future.logEndOffset && !isStopped(); await nextTurn(clock)) {
    await future.prepareRead(offset, CHUNK_BYTES);
    const plan = planChunk(future, offset);
    if (plan.kind === 'refused') return false;
    const last = [...batchesOf(await future.readLater(plan))].at(-1);
    if (last === undefined) return false;
    offset = last.nextOffset;
  }
  return !future.isDamaged;
}
