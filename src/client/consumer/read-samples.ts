import { ZERO_UUID } from '../../base/index.ts';
import { listOffsets } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import type { Incident } from '../incident.ts';
import { allSucceeded } from '../kafka-error.ts';
import { partitionName, type PartitionOffset } from '../partitions.ts';
import type { ConsumedRecord } from './fetched-records.ts';
import { readRanges } from './reader.ts';

/** A long run checks this often, so that retention does not remove a sample before its check, ms. */
const INTERVAL_MS = 10_000;

type Sample = PartitionOffset & { readonly timestampMs: number; readonly bytes: number };

/**
 * Before Apache Kafka 2.8, topics have no ids, so a reader continues at its offsets in a topic that was created again. This class
 * notices it afterwards: a record that was read earlier is then another one.
 */
export class ReadSamples {
  readonly #client: Client;
  /** By partition: the first record that was read, or the last one before the previous check. */
  #earlier = new Map<string, Sample>();
  readonly #latest = new Map<string, Sample>();
  #checkedAt: number;

  constructor(client: Client) {
    this.#client = client;
    this.#checkedAt = client.clock.elapsed();
  }

  /** Whether a long run must call `confirm` now. */
  get isDue(): boolean {
    return this.#earlier.size > 0 && this.#client.clock.elapsed() >= this.#checkedAt + INTERVAL_MS;
  }

  /** @param records of one partition */
  add(records: readonly ConsumedRecord[]): void {
    const [first, last] = [records[0], records.at(-1)];
    if (first === undefined || last === undefined || this.#client.knownLog(first).topicId !== ZERO_UUID) return;
    const name = partitionName(first);
    if (!this.#earlier.has(name)) this.#earlier.set(name, sampleOf(first));
    this.#latest.set(name, sampleOf(last));
  }

  /** A record that retention or compaction has removed proves nothing. Rejects with KafkaError. */
  async confirm(): Promise<Incident[]> {
    const samples = [...this.#earlier.values()];
    if (samples.length === 0) return [];
    const next = new Map(this.#latest);
    this.#checkedAt = this.#client.clock.elapsed();
    const ends = allSucceeded(await listOffsets(this.#client, samples, 'latest'));
    const changed = new Set(samples.filter(({ offset }, at) => offset >= (ends[at]?.offset ?? 0)));
    const ranges = samples.filter((each) => !changed.has(each)).map((each) => ({ ...each, end: each.offset + 1 }));
    for await (const records of readRanges(this.#client, ranges))
      for (const record of records) {
        const sample = this.#earlier.get(partitionName(record));
        if (sample !== undefined && (sample.timestampMs !== record.timestampMs || sample.bytes !== bytesOf(record)))
          changed.add(sample);
      }
    // The latest record may be of the former topic too, and a change is reported once.
    for (const sample of changed) for (const each of [next, this.#latest]) each.delete(partitionName(sample));
    this.#earlier = next;
    return [...changed].map((sample) => ({
      kind: 'lost',
      message: `${partitionName(sample)}: the log no longer has the record that was read at offset ${sample.offset}: the topic was deleted and created again, or the log was truncated`,
    }));
  }
}

function sampleOf(record: ConsumedRecord): Sample {
  const { topic, partition, offset, timestampMs } = record;
  return { topic, partition, offset, timestampMs, bytes: bytesOf(record) };
}

const bytesOf = ({ key, value }: ConsumedRecord): number => (key?.length ?? 0) + (value?.length ?? 0);
