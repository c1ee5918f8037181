/** What a control run does to one record. */
import type { Input } from '../../wire/index.ts';
import type { Fetch } from '../../wire/messages/index.ts';
import { buildBatch, MAX_DECOMPRESSED_BYTES, recordsOf, type RecordBatch } from '../../wire/records/index.ts';
import { stableName } from '../../test-kit/index.ts';
import {
  contentOf,
  isAborted,
  mapRecords,
  offsetsOf,
  placeKey,
  type Place,
  type StoredRecords,
} from '../../observing/index.ts';
import type { StoredRecord } from '../history/history.ts';

export interface Tampered {
  /** A record of a calm run. */
  readonly record: StoredRecord;
  /** If the bytes vary between runs: its number among the fetched records of its topic, from 0. */
  readonly rank: number | undefined;
  /** The value that consumers get instead. Without one, they do not get the record. */
  readonly value?: Buffer;
}

/** Changes the responses to Fetch and ShareFetch. The offset of a hidden record looks like one that compaction has removed. */
export class Tampering {
  hasTampered = false;
  readonly #tampered: Tampered;
  /** By partition and offset. */
  readonly #ranks = new Map<string, number>();

  constructor(tampered: Tampered) {
    this.#tampered = tampered;
  }

  change(reply: unknown, stored: StoredRecords): unknown {
    const response = reply as Input<typeof Fetch.response>;
    const responses = response.responses?.map((named) => {
      const topic = stored.topicOf(named);
      if (topic === undefined || stableName(topic.name) !== this.#tampered.record.topicName) return named;
      const partitions = named.partitions?.map((entry) => {
        const place = { topic, partition: entry.partitionIndex ?? 0 };
        const range = entry.records && entry.records.length > 0 ? offsetsOf(entry.records) : undefined;
        const log = stored.logOf(place);
        if (range === undefined || log === undefined) return entry;
        // A large response is not in memory, so the batches come from the log.
        const kept: Buffer[] = [];
        for (const batch of log.batches(range[0], log.logEndOffset)) {
          if (batch.baseOffset >= range[1]) break;
          kept.push(Buffer.from(batch.isControl || isAborted(log, batch) ? batch.bytes : this.#changed(batch, place)));
        }
        return { ...entry, records: Buffer.concat(kept) };
      });
      return { ...named, partitions };
    });
    return { ...response, responses };
  }

  #changed(batch: RecordBatch, place: Place): Buffer {
    const { record, rank, value } = this.#tampered;
    const isTarget = mapRecords(batch, (each) => {
      const key = `${placeKey(place)} ${each.offset}`;
      if (!this.#ranks.has(key)) this.#ranks.set(key, this.#ranks.size);
      return rank === undefined ? contentOf(each) === record.bytesHash : this.#ranks.get(key) === rank;
    });
    if (!isTarget.includes(true)) return batch.bytes;
    this.hasTampered = true;
    const records = recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' }).flatMap((each, at) =>
      isTarget[at] !== true ? each : value === undefined ? [] : { ...each, value },
    );
    return records[0] === undefined ? Buffer.alloc(0) : buildBatch({ baseOffset: records[0].offset, records });
  }
}
