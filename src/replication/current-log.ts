import type { PartitionLog } from '../storage/index.ts';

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
