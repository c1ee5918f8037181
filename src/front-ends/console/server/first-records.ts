import type { OffsetRange } from '../../../client/index.ts';
import { nextWindow, sizeOf, type RecordSource, type ShownRecord } from '../../../schemas/readable-records/index.ts';

interface Found<T> {
  readonly partition: number;
  readonly offset: number;
  /** The timestamp, raised to that of earlier records in the partition, so that sorting keeps their order. */
  readonly time: number;
  readonly kept: T;
}

/** Finds the oldest selected records in the ranges of one topic. The counterpart of `findLast`. */
export async function findFirst<T>(
  { read, select, stop, window: learned }: RecordSource,
  ranges: readonly OffsetRange[],
  count: number,
  keep: (record: ShownRecord) => T,
): Promise<{ readonly oldest: Found<T>[]; readonly rest: OffsetRange[] }> {
  const searches = new Map(ranges.map((range) => [range.partition, { ...range, time: -Infinity, dropped: Infinity }]));
  const oldest: Found<T>[] = [];
  for (let offsets = learned?.offsets ?? count; !stop.aborted;) {
    const lastTime = oldest[count - 1]?.time ?? Infinity;
    const open = [...searches.values()].filter(({ offset, end, time }) => offset < end && time < lastTime);
    if (open.length === 0) break;
    const window = Math.ceil(offsets / open.length);
    let bytes = 0;
    for await (const records of read(
      open.map((each) => ({ ...each, end: Math.min(each.end, each.offset + window) })),
    )) {
      const selected = new Map((await select(records)).map((record) => [record.offset, record]));
      for (const record of records) {
        const { partition, offset, timestampMs } = record;
        const [search, shown] = [searches.get(partition), selected.get(offset)];
        if (search === undefined) continue;
        search.time = Math.max(search.time, timestampMs);
        bytes += sizeOf(record);
        if (shown !== undefined) oldest.push({ partition, offset, time: search.time, kept: keep(shown) });
      }
    }
    for (const search of open) search.offset += window;
    oldest.sort((one, other) => one.time - other.time || one.partition - other.partition || one.offset - other.offset);
    for (const { partition, offset } of oldest.splice(count)) {
      const search = searches.get(partition);
      if (search !== undefined) search.dropped = Math.min(search.dropped, offset);
    }
    offsets = nextWindow(offsets, bytes, oldest.length > 0);
    if (learned) learned.offsets = oldest.length < count ? offsets : undefined;
  }
  const rest = [...searches.values()].map(({ topic, partition, offset, end, dropped }) => ({
    topic,
    partition,
    offset: Math.min(offset, dropped),
    end,
  }));
  return { oldest, rest: rest.filter(({ offset, end }) => offset < end) };
}
