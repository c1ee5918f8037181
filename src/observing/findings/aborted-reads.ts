/** `read-aborted`. */
import type { PartitionLog } from '../../storage/index.ts';
import type { RecentMap } from '../../server/index.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { MAX_RANGES, readerKey, type Delivery } from '../traffic/fetches.ts';
import { OffsetRanges, type OffsetRange } from '../traffic/offset-ranges.ts';
import { checkLocal, dataBatches, isAborted, placeName, type Place } from '../traffic/stored-records.ts';
import type { Check, CheckContext } from './check.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';

/** For a client id without `read_committed`: the delivered offsets that are not checked yet, and the first request for them. */
interface Unchecked extends Place {
  readonly sent: OffsetRanges;
  readonly request: SeenRequest;
}

export class AbortedReads implements Check {
  readonly #context: CheckContext;
  readonly #unchecked: RecentMap<Unchecked>;
  /** Without transactions, a log that cannot be read hides nothing. */
  readonly #hasTransactions: (place: Place) => boolean;

  constructor(context: CheckContext, hasTransactions: (place: Place) => boolean) {
    this.#context = context;
    this.#unchecked = context.mapFor('read-aborted');
    this.#hasTransactions = hasTransactions;
  }

  /** Whether a consumer without `read_committed` was sent records of a transaction that has no marker yet. */
  get awaitsMarkers(): boolean {
    return this.#unchecked.values().some((reader) => {
      const end = reader.sent.ranges.at(-1)?.[1];
      if (end === undefined || !this.#hasTransactions(reader)) return false;
      return end > (this.#context.stored.logOf(reader)?.lastStableOffset ?? Infinity);
    });
  }

  delivered(delivery: Delivery): void {
    if (!delivery.isUncommitted) return;
    const { topic, partition, request, range } = delivery;
    const create = (): Unchecked => ({ topic, partition, request, sent: new OffsetRanges() });
    const { sent } = this.#unchecked.ensure(readerKey(request.client.id, delivery), create);
    if (sent.ranges.length < MAX_RANGES) sent.add(...range);
    else if (this.#hasTransactions(delivery))
      this.#context.report.blind('read-aborted', 'there were too many seeks of one reader');
  }

  inspect(): void {
    const { stored, report } = this.#context;
    for (const [key, reader] of this.#unchecked.entries()) {
      const { topic, partition, sent, request } = reader;
      const log = stored.readableLogOf(reader);
      if (log === undefined) continue;
      const offset = stored.read(reader, [report, 'read-aborted'], () => {
        const found = firstAborted(log, sent.ranges);
        if (found === undefined && this.#hasTransactions(reader))
          for (const range of sent.ranges) checkLocal(log, ...range);
        return found;
      });
      // The transactions of the later offsets can still be aborted.
      sent.deleteBefore(log.lastStableOffset);
      if (offset !== undefined || sent.ranges.length === 0) this.#unchecked.delete(key);
      if (offset === undefined) continue;
      report.add({
        kind: 'read-aborted',
        severity: 'error',
        client: request.client,
        message: `A consumer without read_committed was sent offset ${offset} of ${placeName(reader)}, whose transaction was aborted.`,
        fix: FIXES.readCommitted,
        topic: topic.name,
        offsets: [{ partition, offset }],
        requests: [request],
      });
    }
  }

  standing(report: Report): void {
    for (const reader of this.#unchecked.values())
      if (this.#hasTransactions(reader)) this.#context.stored.read(reader, [report, 'read-aborted'], () => {});
  }

  clear(): void {
    this.#unchecked.clear();
  }
}

function firstAborted(log: PartitionLog, ranges: readonly OffsetRange[]): number | undefined {
  for (const [from, to] of ranges)
    for (const { firstOffset, lastOffset } of log.abortedTransactions(from, to))
      for (const batch of dataBatches(log, Math.max(from, firstOffset), Math.min(to, lastOffset)))
        if (isAborted(log, batch)) return Math.max(from, batch.baseOffset);
  return undefined;
}
