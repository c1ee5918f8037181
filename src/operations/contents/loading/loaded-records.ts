import { allSucceeded, listOffsets, partitionOfKey, readRanges } from '../../../client/index.ts';
import { crc32c } from '../../../wire/records/index.ts';
import type { RecordToAppend, ClusterAccess } from '../../target/index.ts';

/** Without the timestamp, which by default is the time of the load. */
const checksumOf = ({ key, value }: Pick<RecordToAppend, 'key' | 'value'>): number =>
  (key === null ? 1 : crc32c(key)) ^ (value === null ? 2 : ~crc32c(value));

/**
 * Reads what a killed start has loaded into a topic. Resolves to a function that takes the records of the contents in their order, and
 * tells whether each is still missing. That function calls `onOther` if the topic has another record in its place.
 */
export async function missingRecordsOf(
  target: ClusterAccess,
  topic: string,
  onOther: () => never,
): Promise<(record: RecordToAppend) => boolean> {
  const { client } = target;
  const partitions = (target.image().topics.byName(topic)?.partitions ?? []).map(({ index }) => ({
    topic,
    partition: index,
  }));
  const starts = allSucceeded(await listOffsets(client, partitions, 'earliest'));
  const ends = allSucceeded(await listOffsets(client, partitions, 'latest'));
  const ranges = partitions.map((each, at) => ({
    ...each,
    offset: starts[at]?.offset ?? 0,
    end: ends[at]?.offset ?? 0,
  }));
  const checksums = partitions.map((): number[] => []);
  for await (const records of readRanges(client, ranges, { isolation: 'read_uncommitted' }))
    for (const record of records) (checksums[record.partition] ?? [])[record.offset] = checksumOf(record);
  const offsets = partitions.map(() => 0);
  return (record) => {
    const partition = record.partition ?? (record.key === null ? 0 : partitionOfKey(record.key, partitions.length));
    const offset = offsets[partition] ?? 0;
    offsets[partition] = offset + 1;
    // Compaction or retention may have removed the record since.
    const stored = checksums[partition]?.[offset];
    if (stored !== undefined && stored !== checksumOf(record)) onOther();
    return offset >= (ranges[partition]?.end ?? 0);
  };
}
