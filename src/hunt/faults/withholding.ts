import type { Input } from '../../wire/index.ts';
import type { Fetch } from '../../wire/messages/index.ts';
import { buildBatch, MAX_DECOMPRESSED_BYTES, recordsOf, type RecordBatch } from '../../wire/records/index.ts';
import { stableName } from '../../testing/index.ts';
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

/** A record of a calm run. */
export interface Withheld {
  readonly record: StoredRecord;
  /** If the bytes vary between runs: its number among the fetched records of its topic, from 0. */
  readonly rank: number | undefined;
}

/** Takes a record out of the responses to Fetch and ShareFetch. Its offset looks like one that compaction has removed. */
export class Withholding {
  hasWithheld = false;
  readonly #withheld: Withheld;
  /** By partition and offset. */
  readonly #ranks = new Map<string, number>();

  constructor(withheld: Withheld) {
    this.#withheld = withheld;
  }

  change(reply: unknown, stored: StoredRecords): unknown {
    const response = reply as Input<typeof Fetch.response>;
    const responses = response.responses?.map((named) => {
      const topic = stored.topicOf(named);
      if (topic === undefined || stableName(topic.name) !== this.#withheld.record.topicName) return named;
      const partitions = named.partitions?.map((entry) => {
        const place = { topic, partition: entry.partitionIndex ?? 0 };
        const range = entry.records && entry.records.length > 0 ? offsetsOf(entry.records) : undefined;
        const log = stored.logOf(place);
        if (range === undefined || log === undefined) return entry;
        // A large response is not in memory, so the batches come from the log.
        const kept: Buffer[] = [];
        for (const batch of log.batches(range[0], log.logEndOffset)) {
          if (batch.baseOffset >= range[1]) break;
          kept.push(Buffer.from(batch.isControl || isAborted(log, batch) ? batch.bytes : this.#without(batch, place)));
        }
        return { ...entry, records: Buffer.concat(kept) };
      });
      return { ...named, partitions };
    });
    return { ...response, responses };
  }

  #without(batch: RecordBatch, place: Place): Buffer {
    const { record, rank } = this.#withheld;
    const isWithheld = mapRecords(batch, (each) => {
      const key = `${placeKey(place)} ${each.offset}`;
      if (!this.#ranks.has(key)) this.#ranks.set(key, this.#ranks.size);
      return rank === undefined ? contentOf(each) === record.content : this.#ranks.get(key) === rank;
    });
    if (!isWithheld.includes(true)) return batch.bytes;
    this.hasWithheld = true;
    const records = recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' }).filter(
      (_, at) => isWithheld[at] !== true,
    );
    return records[0] === undefined ? Buffer.alloc(0) : buildBatch({ baseOffset: records[0].offset, records });
  }
}
