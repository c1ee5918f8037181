/** Finds the offsets that one step of a scan reads, and the records that the logs have lost since the step before it. */
import {
  allSucceeded,
  epochEnds,
  isKafkaError,
  listOffsets,
  offsetsAt,
  partitionName,
  type Client,
  type ListedOffset,
  type OffsetRange,
  type PartitionDescription,
  type Position,
} from '../../../client/index.ts';
import type { Range } from '../api.ts';
import type { Query } from './inputs.ts';

interface StepRanges {
  readonly ranges: readonly OffsetRange[];
  readonly stableEnd: (partition: number) => number;
  readonly forPage: (ranges: readonly OffsetRange[]) => Range[];
}

export async function rangesOf(
  client: Client,
  wanted: readonly PartitionDescription[],
  query: Query,
  gaps: Set<string>,
): Promise<StepRanges> {
  const partitions = wanted.filter(({ leader }) => leader >= 0).map(({ topic, partition }) => ({ topic, partition }));
  const offline = wanted.filter(({ leader }) => leader < 0).map(partitionName);
  if (offline.length > 0) gaps.add(`Partitions without a leader are left out: ${offline.join(', ')}`);
  // In a later step, the first record with that time would hide those that are gone meanwhile.
  const from: Position =
    query.timeMs !== undefined && query.rest === undefined ? { timestampMs: query.timeMs } : 'earliest';
  const [starts, ends] = await Promise.all([
    offsetsAt(client, partitions, from, undefined),
    listOffsets(client, partitions, 'latest').then(allSucceeded),
  ]);
  // After the ends, so that a record that arrives meanwhile does not count as pending.
  const stableEnds = await offsetsAt(client, partitions, 'latest', 'read_committed');
  const stable = new Map(partitions.map(({ partition }, at) => [partition, stableEnds[at] ?? 0]));
  const [rest, after, until] = [query.rest, query.after, query.until].map(
    (some) => some && new Map(some.map((each) => [each.partition, each])),
  );
  const kept = await keptEnds(client, ends, rest ?? after ?? new Map(), gaps);
  const lowest = query.offset ?? 0;
  const ranges = ends.map(({ topic, partition, offset: logEnd }, at): OffsetRange => {
    const start = starts[at] ?? 0;
    // All records of a partition that `until` lacks are later.
    const limit = until === undefined ? logEnd : (until.get(partition)?.end ?? 0);
    const end = rest === undefined ? Math.min(logEnd, limit) : (kept.get(partition) ?? 0);
    const given = rest?.get(partition)?.offset ?? Math.max(kept.get(partition) ?? 0, lowest);
    if (kept.has(partition) && from === 'earliest' && given < Math.min(end, start))
      gaps.add(
        rest === undefined
          ? 'Records were deleted before Live could show them'
          : `Partition ${partition} has lost its records before offset ${start} meanwhile`,
      );
    return { topic, partition, offset: Math.min(end, Math.max(start, given)), end };
  });
  const epochs = new Map(ends.map(({ partition, leaderEpoch }) => [partition, leaderEpoch]));
  return {
    ranges,
    stableEnd: (partition) => stable.get(partition) ?? 0,
    forPage: (some) =>
      some.map(({ partition, offset, end }) => ({ partition, offset, end, epoch: epochs.get(partition) })),
  };
}

/** By partition: the end of its earlier range, or the lower offset to which the log was truncated since. */
async function keptEnds(
  client: Client,
  ends: readonly ListedOffset[],
  earlier: ReadonlyMap<number, Range>,
  gaps: Set<string>,
): Promise<Map<number, number>> {
  const elected = ends.flatMap(({ topic, partition, leaderEpoch }) => {
    const { epoch = -1 } = earlier.get(partition) ?? {};
    return epoch >= 0 && epoch < leaderEpoch ? { topic, partition, leaderEpoch: epoch } : [];
  });
  const results = elected.length === 0 ? [] : await epochEnds(client, elected);
  const resultOf = new Map(elected.map(({ partition }, at) => [partition, results[at]]));
  const kept = new Map<number, number>();
  for (const { partition, offset: logEnd } of ends) {
    const range = earlier.get(partition);
    const result = resultOf.get(partition);
    if (range === undefined) continue;
    if (isKafkaError(result)) throw result;
    const end = Math.min(range.end, logEnd, result === undefined || result.endOffset < 0 ? Infinity : result.endOffset);
    if (end < range.end) gaps.add(`Partition ${partition} has lost its records from offset ${end} on meanwhile`);
    kept.set(partition, end);
  }
  return kept;
}
