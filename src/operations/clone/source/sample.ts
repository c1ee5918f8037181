/** Where the copy of each partition starts. */
import { partitionName, readRanges, type Client } from '../../../client/index.ts';
import type { Selection } from '../selection.ts';
import { offsetsOf, type SourcePartition } from './topics.ts';

/** The limit of `--last`. The offsets of this many records are in memory. */
export const MAX_LAST = 1_000_000;

export async function sampleStarts(
  client: Client,
  partitions: readonly SourcePartition[],
  records: Selection['records'],
): Promise<(partition: SourcePartition) => number> {
  if (records.kind === 'last') {
    const starts = new Map<string, number>();
    const width = Math.max(1, Math.min(100, Math.floor(MAX_LAST / records.count)));
    for (let at = 0; at < partitions.length; at += width)
      await findLast(client, partitions.slice(at, at + width), records.count, starts);
    return (each) => starts.get(partitionName(each)) ?? each.logStart;
  }
  if (records.kind !== 'since') return (each) => (records.kind === 'all' ? each.logStart : each.lastStable);
  const firstOf = await offsetsOf(client, partitions, Math.max(0, records.timeMs));
  return (each) =>
    firstOf(each) < 0 ? each.lastStable : Math.max(each.logStart, Math.min(firstOf(each), each.lastStable));
}

/** Reads backwards in ranges that double, because markers, aborted records and gaps have offsets too. */
async function findLast(
  client: Client,
  partitions: readonly SourcePartition[],
  count: number,
  starts: Map<string, number>,
): Promise<void> {
  let open = partitions.map((each) => ({ ...each, end: each.lastStable, needed: count }));
  for (let length = count; ; length *= 2) {
    const ranges = open
      .filter(({ end, logStart, needed }) => end - logStart > needed)
      .map((each) => ({
        ...each,
        leaderEpoch: undefined,
        offset: Math.max(each.logStart, each.end - length),
        found: [] as number[],
      }));
    if (ranges.length === 0) return;
    const byName = new Map(ranges.map((each) => [partitionName(each), each]));
    for await (const records of readRanges(client, ranges, { isolation: 'read_committed' }))
      for (const record of records) {
        const { found = [], needed = 0 } = byName.get(partitionName(record)) ?? {};
        if (found.push(record.offset) > 2 * needed) found.splice(0, needed);
      }
    open = ranges.flatMap(({ found, needed, offset, ...each }) => {
      const start = found.at(-needed);
      if (start !== undefined) starts.set(partitionName(each), start);
      return start === undefined ? { ...each, leaderEpoch: -1, end: offset, needed: needed - found.length } : [];
    });
  }
}
