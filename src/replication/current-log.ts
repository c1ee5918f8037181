import type { EpochEnd, PartitionLog } from '../storage/index.ts';

/** Runs a read that takes several turns. Repeats it if a move to another log directory has replaced the log meanwhile. */
export async function readCurrentLog<T>(
  replica: { readonly log: PartitionLog },
  read: (log: PartitionLog) => Promise<T>,
): Promise<T> {
  for (;;) {
    // A search by time writes the queued batches, which would run the log's pending syncs on the event loop.
    while (replica.log.released !== undefined) await replica.log.released;
    const { log } = replica;
    const result = read(log);
    await Promise.allSettled([result]);
    if (log === replica.log) return result;
  }
}

/** Yields what must be awaited right before a truncation. Starts again if a move replaces or pauses the log meanwhile. */
export function* preparingTruncation(
  currentLog: () => PartitionLog | undefined,
  at: number | EpochEnd,
): Generator<Promise<void>, void, undefined> {
  for (;;) {
    const log = currentLog();
    const preparation = log?.truncationPreparation(at);
    if (preparation === undefined) return;
    yield preparation;
    if (log === currentLog() && log?.settled === undefined) return;
  }
}

/** Yields what must be awaited right before a log is emptied, which would run its pending syncs on the event loop. */
export function* preparingRestart(replica: { readonly log: PartitionLog }): Generator<Promise<void>, void, undefined> {
  while (replica.log.released !== undefined) yield replica.log.released;
}
