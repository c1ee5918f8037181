/** Finds the newest records of several partitions. It keeps only their places, and reads them again to print them. */
import {
  byPartition,
  comparePartitions,
  groupBy,
  partitionName,
  type ConsumedRecord,
  type OffsetRange,
  type PartitionOffset,
} from '../../client/index.ts';
import type { Select, ShownRecord } from './selection.ts';

export const MAX_LAST = 100_000;

/** Limit of the offsets that one round of the search reads, and of the records that are sorted in memory. */
const ROUND_OFFSETS = 20_000;
const SLICE_BYTES = 2 * 1024 * 1024;
/** About the memory of a record's objects. */
const RECORD_BYTES = 400;

export interface RecordSource {
  readonly read: (ranges: readonly OffsetRange[]) => AsyncIterable<readonly ConsumedRecord[]>;
  readonly select: Select;
  readonly stop: AbortSignal;
}

interface Place extends PartitionOffset {
  /** The timestamp, lowered to that of later records in the partition, so that sorting keeps their order. */
  time: number;
}

interface Found extends Place {
  readonly bytes: number;
}

/** The search in a partition has gone back to `offset`. */
interface Search extends Place {
  offset: number;
  readonly start: number;
}

const compare = (one: Place, other: Place): number =>
  one.time - other.time || comparePartitions(one, other) || one.offset - other.offset;

/** Yields the output for the last `count` selected records of the ranges, the oldest first. */
export async function* lastRecords(
  source: RecordSource,
  ranges: readonly OffsetRange[],
  count: number,
  format: (record: ShownRecord) => Buffer,
): AsyncGenerator<Buffer[]> {
  const places = await findLast(source, ranges, count);
  const keyOf = (place: PartitionOffset): string => `${partitionName(place)} ${place.offset}`;
  let bytes = 0;
  for (const slice of groupBy(places, (place) => Math.floor((bytes += place.bytes) / SLICE_BYTES)).values()) {
    if (source.stop.aborted) return;
    const spans = [...groupBy(slice, partitionName).values()].map((all) => ({
      ...(all[0] as Found),
      end: (all.at(-1) as Found).offset + 1,
    }));
    const outputs = new Map<string, Buffer>();
    for await (const records of source.read(spans))
      for (const record of await source.select(records)) outputs.set(keyOf(record), format(record));
    // Retention may have deleted a record since the search.
    yield slice.flatMap((place) => outputs.get(keyOf(place)) ?? []);
  }
}

/** Reads backwards in growing windows, because filters, compaction and transactions leave offsets without a selected record. */
async function findLast(source: RecordSource, ranges: readonly OffsetRange[], count: number): Promise<Found[]> {
  let searches = ranges.map(({ topic, partition, offset, end }): Search => ({
    topic,
    partition,
    start: offset,
    offset: end,
    time: Infinity,
  }));
  let newest: Found[] = [];
  for (let offsets = count; count > 0 && !source.stop.aborted; offsets *= 4) {
    const oldest = newest.length === count ? newest[0] : undefined;
    searches = searches.filter(
      (each) => each.offset > each.start && (oldest === undefined || compare(each, oldest) > 0),
    );
    if (searches.length === 0) break;
    const found = await stepBack(source, searches, Math.ceil(Math.min(offsets, ROUND_OFFSETS) / searches.length));
    newest = [...found, ...newest].sort(compare).slice(-count);
  }
  return newest;
}

/** Moves each search back by `window` offsets. Returns the selected records in them. */
async function stepBack({ read, select }: RecordSource, searches: readonly Search[], window: number): Promise<Found[]> {
  const windows = searches.map((each) => ({
    ...each,
    end: each.offset,
    offset: Math.max(each.start, each.offset - window),
  }));
  const found: Found[] = [];
  const firsts: Place[] = [];
  for await (const records of read(windows)) {
    for (const { topic, partition, offset, timestampMs: time } of records.slice(0, 1))
      firsts.push({ topic, partition, offset, time });
    for (const { topic, partition, offset, timestampMs, key, value, headers } of await select(records)) {
      const bytes = [key, value, ...headers.map((header) => header.value)].reduce(
        (sum, each) => sum + (each?.length ?? 0),
        RECORD_BYTES,
      );
      found.push({ topic, partition, offset, time: timestampMs, bytes });
    }
  }
  const searchOf = byPartition(searches);
  // The first records end the search in old partitions, also if none of their records is selected.
  for (const place of [...found.toReversed(), ...firsts]) {
    const search = searchOf(place) as Search;
    place.time = search.time = Math.min(search.time, place.time);
  }
  for (const search of searches) search.offset -= window;
  return found;
}
