/** Finds out whether batches that were sent again without idempotence can be in the log twice. */
import type { RecordBatch } from '../../wire/records/index.ts';
import { listOffsets } from '../admin/log-offsets.ts';
import type { Client } from '../client.ts';
import { offsetsText, type Incident } from '../incident.ts';
import type { Lane } from '../lane.ts';
import { partitionName, type TopicPartition } from '../partitions.ts';

interface Repeat {
  readonly baseOffset: number;
  readonly count: number;
  /** No copy is before this offset, or before the first record with this time. */
  readonly from: { readonly offset: number } | { readonly timestampMs: number };
  /** The number of records that were acknowledged before it. */
  readonly before: number;
}

/** The result of a batch, as the response to Produce has it. */
export interface Appended {
  readonly baseOffset: number;
  /** -1 if the records keep their own times. */
  readonly logAppendTimeMs: number;
}

/** A copy takes offsets that were not acknowledged to this producer. If the log has too few of those, it has no copy. */
export class Repeats {
  readonly #partition: TopicPartition;
  /** A late request can still be appended after its retry, so these wait for the last check. */
  readonly #open: Repeat[] = [];
  #acknowledged = 0;
  /** The offset after the last acknowledged batch. */
  #end: number | undefined;

  constructor(partition: TopicPartition) {
    this.#partition = partition;
  }

  /** Must be called for each acknowledged batch. Returns an incident if the log has room for a copy before it. */
  add(batch: RecordBatch, { baseOffset, logAppendTimeMs }: Appended, isRepeated: boolean): Incident | undefined {
    const { recordCount: count, baseTimestamp } = batch;
    const previous = this.#end;
    const before = this.#acknowledged;
    this.#end = baseOffset + count;
    this.#acknowledged += count;
    if (!isRepeated) return undefined;
    const isByTime = previous === undefined && logAppendTimeMs < 0;
    const from = isByTime ? { timestampMs: Math.max(0, baseTimestamp) } : { offset: previous ?? 0 };
    const repeat = { baseOffset, count, from, before };
    if (previous !== undefined && baseOffset - previous >= count) return this.#incident(repeat);
    this.#open.push(repeat);
    return undefined;
  }

  /** The last check, after the last batch. A repeat that cannot be checked is reported too. */
  async confirm(client: Client, lane: Lane): Promise<Incident[]> {
    const open = this.#open.splice(0);
    if (open.length === 0) return [];
    const offsetAt = async (at: 'latest' | number): Promise<number> =>
      (await listOffsets(client, [this.#partition], at, { lane }))[0]?.offset ?? -1;
    const highWatermark = await offsetAt('latest');
    const logEnd = highWatermark < 0 ? Infinity : Math.max(highWatermark, this.#end ?? 0);
    const incidents: Incident[] = [];
    for (const repeat of open) {
      const { from, baseOffset, count, before } = repeat;
      const start = Math.min(baseOffset, 'offset' in from ? from.offset : await offsetAt(from.timestampMs));
      const foreign = logEnd - start - (this.#acknowledged - before);
      if (start < 0 || foreign < 0 || foreign >= count) incidents.push(this.#incident(repeat));
    }
    return incidents;
  }

  #incident({ baseOffset, count }: Repeat): Incident {
    const message = `${partitionName(this.#partition)}: the records at ${offsetsText(baseOffset, baseOffset + count)} were sent again without idempotence, and may be in the log twice`;
    return { kind: 'repeated', message };
  }
}
