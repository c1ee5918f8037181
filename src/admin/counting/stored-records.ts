/** The records that topics have now. */
import {
  byPartition,
  KafkaError,
  listOffsets,
  partitionName,
  type Client,
  type OffsetRange,
  type Outcome,
  type PartitionDescription,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { RecordCounter, recordsText, sumOfCounts, type RecordCount } from './record-counter.ts';

/** A leader that does not answer delays a preview by about this time, ms. */
const OFFSETS_MS = 2_000;

/** With an error, the range is empty. */
export interface LogRange extends OffsetRange, Outcome {}
export interface StoredRecords extends LogRange, RecordCount {}

/** From the log start offset to the high watermark of each partition. */
export async function logRanges(client: Client, partitions: readonly PartitionDescription[]): Promise<LogRange[]> {
  const led = partitions.filter(({ leader }) => leader >= 0);
  const list = async (at: 'earliest' | 'latest') =>
    byPartition(await listOffsets(client, led, at, { timeoutMs: Math.min(client.timeoutMs, OFFSETS_MS) }));
  const [startOf, endOf] = await Promise.all([list('earliest'), list('latest')]);
  return partitions.map(({ topic, partition }) => {
    const start = startOf({ topic, partition });
    const end = endOf({ topic, partition });
    if (start && end && (start.error ?? end.error) === undefined)
      return { topic, partition, offset: start.offset, end: end.offset, error: undefined };
    const error =
      start?.error ?? end?.error ?? new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, partitionName({ topic, partition }));
    return { topic, partition, offset: 0, end: 0, error };
  });
}

/** @param before limits the count to the offsets before this one */
export async function storedRecords(
  client: Client,
  partitions: readonly PartitionDescription[],
  before = Infinity,
): Promise<StoredRecords[]> {
  const ranges = (await logRanges(client, partitions)).map((each) => ({ ...each, end: Math.min(each.end, before) }));
  const counts = await new RecordCounter(client).count(ranges);
  return ranges.map((range, at) => ({ ...range, ...sumOfCounts(counts.slice(at, at + 1)) }));
}

/** Undefined if the records of a partition are unknown. */
export const storedTotal = (parts: readonly StoredRecords[]): RecordCount | undefined =>
  parts.some(({ error }) => error !== undefined) ? undefined : sumOfCounts(parts);

export const storedText = (total: RecordCount | undefined): string =>
  total === undefined ? 'an unknown number of records' : recordsText(total);
