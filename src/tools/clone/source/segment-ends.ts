import { Cursor, type FetchedPartition } from '../../../client/index.ts';
import { batchesOf, type RecordBatch } from '../../../wire/records/index.ts';

type BatchPlace = Pick<RecordBatch, 'lastOffset' | 'sizeInBytes'>;

type FetchOf = (cursor: Cursor, maxBytes: number) => Promise<FetchedPartition | undefined>;

export const batchesIn = ({ records }: FetchedPartition): Iterable<RecordBatch> =>
  batchesOf(records ?? Buffer.alloc(0));

/** A quota or remote storage can make a response empty. */
const ATTEMPTS = 5;
/** Other brokers may count the size of a batch differently. */
const SPARE_BYTES = 1024;

/**
 * Finds where the segments of a partition end at the source, which no request tells. Apache Kafka answers a fetch from one segment,
 * and cuts the last batch at the size limit. So a segment can end only where a response ends with a whole batch, and does end there if
 * a request with room for that batch and the next gets only the first.
 */
export class SegmentEnds {
  #candidate: BatchPlace | undefined;

  /** @param last the batch before the first one that will be read */
  constructor(last: BatchPlace | undefined) {
    this.#candidate = last;
  }

  /** @param last the last whole batch of the response */
  passed({ at, lastOffset, sizeInBytes, buffer }: RecordBatch): void {
    this.#candidate = at + sizeInBytes === buffer.length ? { lastOffset, sizeInBytes } : undefined;
  }

  /** Whether the first new batch of the response begins a segment. False if that is unknown. */
  async isBefore(response: FetchedPartition, cursor: Cursor, fetch: FetchOf): Promise<boolean> {
    const last = this.#candidate;
    if (last === undefined) return false;
    const [next] = batchesIn(response);
    if (next === undefined || next.baseOffset < cursor.offset || next.baseOffset >= cursor.end) return false;
    const maxBytes = last.sizeInBytes + next.sizeInBytes + SPARE_BYTES;
    const range = { ...cursor.range, offset: last.lastOffset, leaderEpoch: undefined };
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const result = await fetch(new Cursor(range, {}), maxBytes);
      if (result === undefined) continue;
      const [first] = batchesIn(result);
      return (
        first?.lastOffset === last.lastOffset &&
        first.sizeInBytes === result.records?.length &&
        result.lastStableOffset > next.baseOffset
      );
    }
    return false;
  }
}
