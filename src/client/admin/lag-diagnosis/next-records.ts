import { groupBy } from '../../../base/index.ts';
import type { Client } from '../../client.ts';
import type { OffsetRange } from '../../consumer/fetched-records.ts';
import { Reader } from '../../consumer/reader.ts';
import { asValue, isKafkaError } from '../../kafka-error.ts';
import { partitionName } from '../../partitions.ts';

/** A broker returns a larger first batch too. */
const PARTITION_BYTES = 16 * 1024;

/** Null if the range has only markers and gaps. */
export type NextRecord = { readonly offset: number; readonly timestampMs: number } | null;

/** The first record of each range by the name of its partition, and the reasons why some are missing. */
export async function nextRecords(
  client: Client,
  ranges: readonly OffsetRange[],
  timeoutMs: number,
): Promise<{ readonly found: Map<string, NextRecord>; readonly problems: string[] }> {
  const found = new Map<string, NextRecord>();
  const problems: string[] = [];
  const deadline = client.deadline(timeoutMs);
  // An error ends a reader, and rights are those of a topic.
  for (const [topic, ofTopic] of groupBy(ranges, (range) => range.topic)) {
    const reader = new Reader(client, { partitionMaxBytes: PARTITION_BYTES });
    try {
      reader.add(ofTopic);
      while (!reader.isAtEnd && deadline.leftMs > 0) {
        const records = await reader.poll(deadline.leftMs).catch(asValue);
        if (isKafkaError(records)) {
          problems.push(records.message);
          break;
        }
        for (const record of records.slice(0, 1)) {
          found.set(partitionName(record), { offset: record.offset, timestampMs: record.timestampMs });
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
