/** Finds the newest records of several partitions. It keeps only their places, and reads them again to print them. */
import {
  byPartition,
  comparePartitions,
  partitionName,
  type ConsumedRecord,
  type OffsetRange,
  type PartitionOffset,
} from '../../client/index.ts';
import type { Select } from './selection.ts';
import type { ShownRecord } from './shown-record.ts';

export const MAX_LAST = 100_000;

/** Limit of the offsets that one round of the search reads, and of the records that are sorted in memory. */
const ROUND_OFFSETS = 20_000;
/** A round that has selected nothing has nothing to sort. Larger rounds fetch fewer bytes beyond their ends. */
const EMPTY_ROUND_OFFSETS = 50_000;
/** Limit of the bytes that a round reads, estimated from the round before. */
const ROUND_BYTES = 32 * 1024 * 1024;
const SLICE_BYTES = 2 * 1024 * 1024;
/** About the memory of a record's objects. */
const RECORD_BYTES = 400;

export interface RecordSource {
  readonly read: (ranges: readonly OffsetRange[]) => AsyncIterable<readonly ConsumedRecord[]>;
  readonly select: Select;
  readonly stop: Pick<AbortSignal, 'aborted'>;
  /** The offsets of the next round. A search updates it, so that its continuation need not start with small rounds. */
  readonly window?: { offsets: number | undefined };
}

interface Place extends PartitionOffset {
  /** The timestamp, lowered to that of later records in the partition, so that sorting keeps their order. */
  time: number;
}

interface Found<T> extends Place {
  readonly kept: T;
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
  const { newest: places } = await findLast(source, ranges, count, sizeOf);
  const keyOf = (place: PartitionOffset): string => `${partitionName(place)} ${place.offset}`;
  let bytes = 0;
  for (const slice of Map.groupBy(places, (place) => Math.floor((bytes += place.kept) / SLICE_BYTES)).values()) {
    if (source.stop.aborted) return;
    const spans = [...Map.groupBy(slice, partitionName).values()].map((all) => ({
      ...(all[0] as Place),
      end: (all.at(-1) as Place).offset + 1,
    }));
    const outputs = new Map<string, Buffer>();
    for await (const records of source.read(spans))
      for (const record of await source.select(records)) outputs.set(keyOf(record), format(record));
    // Retention may have deleted a record since the search.
    yield slice.flatMap((place) => outputs.get(keyOf(place)) ?? []);
  }
}

/** About the memory of a record, bytes. */
export const sizeOf = ({ key, value, headers }: ConsumedRecord): number =>
  headers.reduce(
    (sum, each) => sum + (each.value?.length ?? 0),
    RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0),
  );

/** The number of offsets for the next round of a search, after a round that has read `bytes` in `offsets`. */
export const nextWindow = (offsets: number, bytes: number, hasFound: boolean): number =>
  Math.min(Math.ceil(offsets * Math.min(4, ROUND_BYTES / bytes)), hasFound ? ROUND_OFFSETS : EMPTY_ROUND_OFFSETS);

/**
 * Reads backwards in growing windows, because filters, compaction and transactions leave offsets without a selected record.
 * Resolves to the newest places, the oldest first, and to the ranges that have all other selected records.
 * @param keep returns what to remember of a selected record
 */
export async function findLast<T>(
  source: RecordSource,
  ranges: readonly OffsetRange[],
  count: number,
  keep: (record: ShownRecord) => T,
): Promise<{ readonly newest: Found<T>[]; readonly rest: OffsetRange[] }> {
  const all = ranges.map(({ topic, partition, offset, end }): Search => ({
    topic,
    partition,
    start: offset,
    offset: end,
    time: Infinity,
  }));
  const dropped = new Map<string, number>();
  let newest: Found<T>[] = [];
  for (let offsets = source.window?.offsets ?? Math.min(count, ROUND_OFFSETS); count > 0 && !source.stop.aborted;) {
    const oldest = newest.length === count ? newest[0] : undefined;
    const searches = all.filter(
      (each) => each.offset > each.start && (oldest === undefined || compare(each, oldest) > 0),
    );
    if (searches.length === 0) break;
    const { found, bytes } = await stepBack(source, searches, Math.ceil(offsets / searches.length), keep);
    newest = [...found, ...newest].sort(compare);
    for (const place of newest.splice(0, Math.max(0, newest.length - count)))
      dropped.set(partitionName(place), Math.max(place.offset + 1, dropped.get(partitionName(place)) ?? 0));
    offsets = nextWindow(offsets, bytes, found.length > 0);
    if (source.window) source.window.offsets = newest.length < count ? offsets : undefined;
  }
  const rest = all.map(({ topic, partition, start, offset }) => ({
    topic,
    partition,
    offset: start,
    end: dropped.get(partitionName({ topic, partition })) ?? offset,
  }));
  return { newest, rest: rest.filter(({ offset, end }) => offset < end) };
}

/** Moves each search back by `window` offsets. Returns the selected records in them, and the size of all. */
async function stepBack<T>(
  { read, select }: RecordSource,
  searches: readonly Search[],
  window: number,
  keep: (record: ShownRecord) => T,
): Promise<{ readonly found: Found<T>[]; readonly bytes: number }> {
  const windows = searches.map((each) => ({
    ...each,
    end: each.offset,
    offset: Math.max(each.start, each.offset - window),
  }));
  const found: Found<T>[] = [];
  const firsts: Place[] = [];
  let bytes = 0;
  for await (const records of read(windows)) {
    for (const { topic, partition, offset, timestampMs: time } of records.slice(0, 1))
      firsts.push({ topic, partition, offset, time });
    for (const record of records) bytes += sizeOf(record);
    for (const record of await select(records)) {
      const { topic, partition, offset, timestampMs: time } = record;
      found.push({ topic, partition, offset, time, kept: keep(record) });
    }
  }
  const searchOf = byPartition(searches);
  // The first records end the search in old partitions, also if none of their records is selected.
  for (const place of [...found.toReversed(), ...firsts]) {
    const search = searchOf(place) as Search;
    place.time = search.time = Math.min(search.time, place.time);
  }
  for (const search of searches) search.offset -= window;
  return { found, bytes };
}
