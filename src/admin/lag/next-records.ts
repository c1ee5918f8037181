import {
  asValue,
  isKafkaError,
  partitionName,
  Reader,
  type Client,
  type OffsetRange,
  type TopicPartition,
} from '../../client/index.ts';

type Deadline = ReturnType<Client['deadline']>;

/** A broker returns a larger first batch too. */
const PARTITION_BYTES = 16 * 1024;

/** Null if the range has only markers, aborted records and gaps. */
export type NextRecord = {
  readonly offset: number;
  readonly timestampMs: number;
  /** Whether an open transaction may still abort it. */
  readonly isPending: boolean;
} | null;

interface Found {
  /** By the name of the partition. */
  readonly found: Map<string, NextRecord>;
  /** The reasons why some are missing. */
  readonly problems: string[];
}

/** The first record of each range that is not aborted. */
export async function nextRecords(
  client: Client,
  ranges: readonly OffsetRange[],
  stableEndOf: (partition: TopicPartition) => number | undefined,
  deadline: Deadline,
): Promise<Found> {
  const borderOf = (range: OffsetRange): number =>
    Math.max(range.offset, Math.min(range.end, stableEndOf(range) ?? range.offset));
  const decided = await firstRecords(
    client,
    ranges.map((each) => ({ ...each, end: borderOf(each) })),
    false,
    deadline,
  );
  const rest = ranges.filter((each) => decided.found.get(partitionName(each)) === null);
  for (const each of rest) decided.found.delete(partitionName(each));
  const pending = await firstRecords(
    client,
    rest.map((each) => ({ ...each, offset: borderOf(each) })),
    true,
    deadline,
  );
  return { found: new Map([...decided.found, ...pending.found]), problems: [...decided.problems, ...pending.problems] };
}

async function firstRecords(
  client: Client,
  ranges: readonly OffsetRange[],
  isPending: boolean,
  deadline: Deadline,
): Promise<Found> {
  const found = new Map<string, NextRecord>();
  const problems: string[] = [];
  const isolation = isPending ? 'read_uncommitted' : 'read_committed';
  // An error ends a reader, and rights are those of a topic.
  for (const [topic, ofTopic] of Map.groupBy(ranges, (range) => range.topic)) {
    const reader = new Reader(client, { partitionMaxBytes: PARTITION_BYTES, isolation });
    try {
      reader.add(ofTopic);
      while (!reader.isAtEnd && deadline.leftMs > 0) {
        const records = await reader.poll(deadline.leftMs).catch(asValue);
        if (isKafkaError(records)) {
          problems.push(records.message);
          break;
        }
        for (const record of records.slice(0, 1)) {
          found.set(partitionName(record), { offset: record.offset, timestampMs: record.timestampMs, isPending });
          reader.stop([record]);
        }
      }
      for (const each of reader.positions)
        if (each.offset >= each.end && !found.has(partitionName(each))) found.set(partitionName(each), null);
      if (!reader.isAtEnd && deadline.leftMs === 0) problems.push(`the records of ${topic} did not arrive in time`);
    } finally {
      reader.close();
    }
  }
  return { found, problems };
}
