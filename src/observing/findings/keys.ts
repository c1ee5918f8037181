/** `key-in-several-partitions`. */
import { isUtf8 } from 'node:buffer';
import { partitionOfKey } from '../../client/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';
import { cursorOf } from '../traffic/stored-records.ts';
import type { Layout, WrittenRange } from './written-range.ts';

const MAX_KEYS = 250_000;
/** A longer key is kept as its hash. */
const MAX_KEY_BYTES = 40;

/** Kafka Streams chooses the partitions of its own topics by task, or by a part of the key. */
const OF_STREAMS = /-(changelog|repartition|subscription-(registration|response)-topic)$|-KTABLE-FK-JOIN-/;

export const hasKeyedPartitions = (topic: string, partitions: number): boolean =>
  partitions > 1 && !OF_STREAMS.test(topic);

interface KeyPlace {
  readonly range: WrittenRange;
  readonly offset: number;
}

export class Keys {
  readonly #report: Report;
  /** Null for a key that is reported. */
  readonly #places = new Map<Layout, Map<string, KeyPlace | null>>();
  #count = 0;

  constructor(report: Report) {
    this.#report = report;
  }

  check(range: WrittenRange, layout: Layout, batch: RecordBatch): void {
    const places = this.#places.get(layout) ?? new Map<string, KeyPlace | null>();
    this.#places.set(layout, places);
    let isFull = false;
    for (const cursor = cursorOf(batch); cursor.next();) {
      const { key, offset } = cursor;
      // librdkafka treats an empty key as none.
      if (key === null || key.length === 0) continue;
      const id =
        key.length > MAX_KEY_BYTES
          ? process.getBuiltinModule('node:crypto').createHash('sha1').update(key).digest('binary')
          : key.toString('latin1');
      const first = places.get(id);
      if (first === undefined) {
        if (this.#count === MAX_KEYS) isFull = true;
        else {
          places.set(id, { range, offset });
          this.#count++;
        }
      } else if (first !== null && first.range.partition !== range.partition) {
        places.set(id, null);
        this.#found(key, layout, first, { range, offset });
      }
    }
    if (isFull) this.#report.blind('key-in-several-partitions', `only the first ${MAX_KEYS} keys are compared`);
  }

  clear(): void {
    this.#places.clear();
    this.#count = 0;
  }

  #found(key: Buffer, { partitions }: Layout, one: KeyPlace, other: KeyPlace): void {
    const usual = partitionOfKey(key, partitions);
    const [kept, odd] = other.range.partition === usual ? [other.range, one.range] : [one.range, other.range];
    const { client } = odd.request;
    // One connection proves one producer, which has chosen two partitions itself.
    const isOneProducer = kept.request.link === odd.request.link;
    const hasTwoIds = kept.request.client.id !== client.id;
    const shown = key.subarray(0, 2 * MAX_KEY_BYTES);
    const text = isUtf8(shown) ? JSON.stringify(shown.toString()) : `0x${shown.toString('hex')}`;
    const from = hasTwoIds ? ` from the client ${kept.request.client.name}` : '';
    this.#report.add({
      kind: 'key-in-several-partitions',
      severity: hasTwoIds ? 'error' : 'warning',
      client,
      message:
        `The key ${text} went to partition ${odd.partition} of ${odd.topic.name}, and${from} to partition ${kept.partition}, ` +
        `while the topic had ${partitions} partitions. Its records have no order, and different consumers can get them.`,
      fix: isOneProducer ? FIXES.ownPartition : FIXES.partitioner,
      topic: odd.topic.name,
      offsets: [one, other].map(({ range, offset }) => ({ partition: range.partition, offset })),
      requests: [one.range.request, other.range.request],
    });
  }
}
