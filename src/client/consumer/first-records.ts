import { ZERO_UUID } from '../../base/index.ts';
import { listOffsets } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { Incident } from '../incident.ts';
import { allSucceeded } from '../kafka-error.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import type { ConsumedRecord } from './fetched-records.ts';
import { readRanges } from './reader.ts';

/**
 * Before Apache Kafka 2.8, topics have no ids, so a reader continues at its offsets in a topic that was created again. This class
 * notices it afterwards: the first record that was read from a partition is then another one.
 */
export class FirstRecords {
  readonly #client: Client;
  readonly #firsts = new Map<string, PartitionOffset & { readonly timestampMs: number; readonly bytes: number }>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** @param records of one partition */
  add([first]: readonly ConsumedRecord[]): void {
    if (first === undefined || this.#client.knownLog(first).topicId !== ZERO_UUID) return;
    const { topic, partition, offset, timestampMs } = first;
    if (!this.#firsts.has(partitionName(first)))
      this.#firsts.set(partitionName(first), { topic, partition, offset, timestampMs, bytes: bytesOf(first) });
  }

  /** A record that retention or compaction has removed proves nothing. Rejects with KafkaError. */
  async confirm(): Promise<Incident[]> {
    const firsts = [...this.#firsts.values()];
    if (firsts.length === 0) return [];
    const ends = allSucceeded(await listOffsets(this.#client, firsts, 'latest'));
    const changed = new Set(firsts.filter(({ offset }, at) => offset >= (ends[at]?.offset ?? 0)));
    const ranges = firsts.filter((each) => !changed.has(each)).map((each) => ({ ...each, end: each.offset + 1 }));
    for await (const records of readRanges(this.#client, ranges))
      for (const record of records) {
        const first = this.#firsts.get(partitionName(record));
        if (first !== undefined && (first.timestampMs !== record.timestampMs || first.bytes !== bytesOf(record)))
          changed.add(first);
      }
    return [...changed].map((first) => ({
      kind: 'lost',
      message: `${partitionName(first)}: the log no longer has the record that was read at offset ${first.offset}: the topic was deleted and created again, or the log was truncated`,
    }));
  }
}

const bytesOf = ({ key, value }: ConsumedRecord): number => (key?.length ?? 0) + (value?.length ?? 0);
