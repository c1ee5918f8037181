/** Notes which offsets each client was sent, and finds `read-aborted`. */
import { isInMemory, type Chunk, type Input } from '../../wire/index.ts';
import { Fetch } from '../../wire/messages/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import type { PartitionLog, PiecewiseRead } from '../../storage/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { BoundedMap } from '../traffic/bounded-map.ts';
import type { Check, CheckContext, Outcome } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import { OffsetRanges, type OffsetRange } from '../traffic/offset-ranges.ts';
import type { Report } from './report.ts';
import { checkLocal, dataBatches, isAborted, placeKey, placeName, type Place } from '../traffic/stored-records.ts';

const MAX_READERS = 100_000;
const MAX_RANGES = 100;
const READ_UNCOMMITTED = 0;

/** A client id and a partition. */
interface Reader extends Place {
  /** The `order` of its last request for the partition. */
  lastOrder: number;
  readonly sent: OffsetRanges;
  /** What it was sent without `read_committed`, and the first request for that. */
  uncommitted: { readonly sent: OffsetRanges; readonly request: SeenRequest } | undefined;
}

export const readerKey = (clientId: string, place: Place): string => `${placeKey(place)} ${clientId}`;

export class Reads implements Check {
  readonly apis = [Fetch];
  readonly #context: CheckContext;
  readonly #readers: BoundedMap<string, Reader>;
  /** Without transactions, a log that cannot be read hides nothing. */
  readonly #hasTransactions: (place: Place) => boolean;
  #isComplete = true;

  constructor(context: CheckContext, hasTransactions: (place: Place) => boolean) {
    this.#context = context;
    this.#hasTransactions = hasTransactions;
    this.#readers = new BoundedMap(MAX_READERS, (limit) => {
      this.#isComplete = false;
      context.report.blind('read-aborted', `only ${limit} pairs of client and partition are kept`);
    });
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const body = exchange.bodyOf(Fetch.request);
    if (body === undefined || body.replicaId >= 0 || body.replicaState.replicaId >= 0) return undefined;
    for (const named of body.topics) {
      const topic = this.#context.stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partition } of named.partitions)
        if (topic.partitions[partition] !== undefined)
          this.#readerOf(request, { topic, partition }).lastOrder = request.order;
    }
    const isUncommitted = body.isolationLevel === READ_UNCOMMITTED;
    return { answered: (_, response) => this.#sent(response as Input<typeof Fetch.response>, request, isUncommitted) };
  }

  hasFetchedSince(clientId: string, place: Place, order: number): boolean {
    return (this.#readers.get(readerKey(clientId, place))?.lastOrder ?? -1) > order;
  }

  /** Infinity if none of the clients was sent anything. */
  firstSent(clientIds: Iterable<string>, place: Place): number {
    return this.#sentTo(clientIds, place).reduce(
      (first, { ranges }) => Math.min(first, ranges[0]?.[0] ?? first),
      Infinity,
    );
  }

  /** The parts of the range that none of the clients was sent. Empty, and reported as blind, if that is unknown. */
  unsent(clientIds: Iterable<string>, place: Place, range: OffsetRange): readonly OffsetRange[] {
    const sent = this.#sentTo(clientIds, place);
    const gaps = sent.reduce<readonly OffsetRange[]>((missing, each) => each.missingOf(missing), [range]);
    if (gaps.length === 0 || (this.#isComplete && sent.every(({ ranges }) => ranges.length < MAX_RANGES))) return gaps;
    this.#context.report.blind('skipped-records', 'not all reads of the group are known');
    return [];
  }

  /** Whether a consumer without `read_committed` was sent records of a transaction that has no marker yet. */
  get awaitsMarkers(): boolean {
    return [...this.#readers.values()].some((reader) => {
      const end = reader.uncommitted?.sent.ranges.at(-1)?.[1];
      if (end === undefined || !this.#hasTransactions(reader)) return false;
      return end > (this.#context.stored.logOf(reader)?.lastStableOffset ?? Infinity);
    });
  }

  /** The ids of the topics that clients have fetched. */
  topicIds(): Set<string> {
    return new Set([...this.#readers.values()].map(({ topic }) => topic.id));
  }

  inspect(): void {
    const { stored, report } = this.#context;
    for (const reader of this.#readers.values()) {
      const { topic, partition, uncommitted } = reader;
      if (uncommitted === undefined) continue;
      const log = stored.readableLogOf(reader);
      if (log === undefined) continue;
      const { sent } = uncommitted;
      const offset = stored.read(reader, [report, 'read-aborted'], () => {
        const found = firstAborted(log, sent.ranges);
        if (found === undefined && this.#hasTransactions(reader))
          for (const range of sent.ranges) checkLocal(log, ...range);
        return found;
      });
      // The transactions of the later offsets can still be aborted.
      sent.deleteBefore(log.lastStableOffset);
      if (offset !== undefined || sent.ranges.length === 0) reader.uncommitted = undefined;
      if (offset === undefined) continue;
      report.add({
        kind: 'read-aborted',
        severity: 'error',
        client: uncommitted.request.client,
        message: `A consumer without read_committed was sent offset ${offset} of ${placeName(reader)}, whose transaction was aborted.`,
        fix: FIXES.readCommitted,
        topic: topic.name,
        offsets: [{ partition, offset }],
        requests: [uncommitted.request],
      });
    }
  }

  standing(report: Report): void {
    for (const reader of this.#readers.values())
      if (reader.uncommitted !== undefined && this.#hasTransactions(reader))
        this.#context.stored.read(reader, [report, 'read-aborted'], () => {});
  }

  clear(): void {
    const { stored } = this.#context;
    for (const [key, reader] of this.#readers) {
      reader.uncommitted = undefined;
      reader.sent.deleteBefore(stored.logOf(reader)?.logStartOffset ?? 0);
      if (stored.isDeleted(reader)) this.#readers.delete(key);
    }
  }

  #sentTo(clientIds: Iterable<string>, place: Place): OffsetRanges[] {
    return [...clientIds].flatMap((id) => this.#readers.get(readerKey(id, place))?.sent ?? []);
  }

  #readerOf({ client }: SeenRequest, place: Place): Reader {
    const create = (): Reader => ({ ...place, lastOrder: -1, sent: new OffsetRanges(), uncommitted: undefined });
    return this.#readers.ensure(readerKey(client.id, place), create);
  }

  #sent({ responses = [] }: Input<typeof Fetch.response>, request: SeenRequest, isUncommitted: boolean): void {
    for (const named of responses)
      for (const { partitionIndex: partition = 0, records } of named.partitions ?? []) {
        const range = records && records.length > 0 ? offsetsOf(records) : undefined;
        const topic = range && this.#context.stored.topicOf(named);
        if (range !== undefined && !this.#context.stored.hasMetadata) this.#isComplete = false;
        if (range === undefined || topic === undefined) continue;
        const reader = this.#readerOf(request, { topic, partition });
        // A full list stays as it is, which tells `unsent` that it has gaps.
        if (reader.sent.ranges.length < MAX_RANGES) reader.sent.add(...range);
        if (!isUncommitted) continue;
        const { sent } = (reader.uncommitted ??= { sent: new OffsetRanges(), request });
        if (sent.ranges.length < MAX_RANGES) sent.add(...range);
        else if (this.#hasTransactions(reader))
          this.#context.report.blind('read-aborted', 'there were too many seeks of one reader');
      }
  }
}

/** The offsets of the complete batches in a response. */
export function offsetsOf(records: Chunk): OffsetRange | undefined {
  if (!isInMemory(records)) return (records as PiecewiseRead).offsets;
  let range: OffsetRange | undefined;
  for (const { baseOffset, nextOffset } of batchesOf(records)) range = [range?.[0] ?? baseOffset, nextOffset];
  return range;
}

function firstAborted(log: PartitionLog, ranges: readonly OffsetRange[]): number | undefined {
  for (const [from, to] of ranges)
    for (const { firstOffset, lastOffset } of log.abortedTransactions(from, to))
      for (const batch of dataBatches(log, Math.max(from, firstOffset), Math.min(to, lastOffset)))
        if (isAborted(log, batch)) return Math.max(from, batch.baseOffset);
  return undefined;
}
