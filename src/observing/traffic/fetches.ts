import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import type { PiecewiseRead } from '../../storage/index.ts';
import { isInMemory, type Chunk, type Input } from '../../wire/index.ts';
import { Fetch, ShareFetch, type FetchRequest } from '../../wire/messages/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import type { Link, SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import { OffsetRanges, type OffsetRange } from './offset-ranges.ts';
import type { Outcome } from './outcome.ts';
import { placeKey, type Place, type StoredRecords } from './stored-records.ts';

export const MAX_RANGES = 100;
const READ_UNCOMMITTED = 0;

/** Records of one partition in the response to a Fetch or ShareFetch request. */
export interface Delivery extends Place {
  readonly request: SeenRequest;
  /** The offsets of whole batches. The first can begin before `fetchOffset`. */
  readonly range: OffsetRange;
  /** Undefined for a share consumer. */
  readonly fetchOffset: number | undefined;
  readonly isUncommitted: boolean;
}

export interface FetchListener {
  delivered(delivery: Delivery): void;
}

/** Where a connection has last fetched a partition. */
export interface Position extends Place {
  readonly link: Link;
  offset: number;
  /** When the connection first fetched the partition, by `systemClock.elapsed`. */
  readonly sinceMs: number;
  /** Whether the connection's last request has fetched it. In a fetch session, a request names only changes (KIP-227). */
  isCurrent: boolean;
}

interface Connection {
  /** By `placeKey`. */
  readonly positions: Map<string, Position>;
  last: SeenRequest;
}

/** A client id and a partition. */
interface Reader extends Place {
  /** The `order` of its last request for the partition, and the offset in that request. */
  lastOrder: number;
  offset: number;
  readonly sent: OffsetRanges;
}

export const readerKey = (clientId: string, place: Place): string => `${placeKey(place)} ${clientId}`;

/** What consumers have fetched, and which offsets they were sent. A Fetch request names no group. */
export class Fetches {
  readonly #stored: StoredRecords;
  readonly #listener: FetchListener;
  /** The open connections that have fetched. */
  readonly #connections = new Map<Link, Connection>();
  readonly #readers: RecentMap<Reader>;
  /** By `placeKey`. */
  readonly #firstOffsets: RecentMap<number>;
  #isComplete = true;

  constructor(stored: StoredRecords, budget: MemoryBudget, listener: FetchListener, onDropped: () => void) {
    this.#stored = stored;
    this.#listener = listener;
    this.#firstOffsets = budget.map();
    this.#readers = budget.map(
      ({ topic }) => ({ topic: topic.name }),
      () => {
        this.#isComplete = false;
        onDropped();
      },
    );
  }

  /** The positions of the open connections: in one partition, or in all. */
  positions(place?: Place): Position[] {
    const key = place && placeKey(place);
    return [...this.#connections.values()].flatMap(({ positions }) =>
      key === undefined ? [...positions.values()] : (positions.get(key) ?? []),
    );
  }

  /** The last Fetch request of an open connection. */
  lastOf(link: Link): SeenRequest | undefined {
    return this.#connections.get(link)?.last;
  }

  hasFetched(link: Link, place: Place): boolean {
    return this.#connections.get(link)?.positions.has(placeKey(place)) === true;
  }

  /** -1 if no client with this id has fetched the partition. */
  offsetOf(clientId: string, place: Place): number {
    return this.#readers.get(readerKey(clientId, place))?.offset ?? -1;
  }

  /** The offset in the first request of any client. */
  firstOffsetOf(place: Place): number | undefined {
    return this.#firstOffsets.get(placeKey(place));
  }

  hasFetchedSince(clientId: string, place: Place, order: number): boolean {
    return (this.#readers.get(readerKey(clientId, place))?.lastOrder ?? -1) > order;
  }

  /** The topics that clients have fetched. */
  topics(): Place['topic'][] {
    return this.#readers.values().map(({ topic }) => topic);
  }

  /** Infinity if none of the clients was sent anything. */
  firstSent(clientIds: Iterable<string>, place: Place): number {
    return this.#sentTo(clientIds, place).reduce(
      (first, { ranges }) => Math.min(first, ranges[0]?.[0] ?? first),
      Infinity,
    );
  }

  /** The parts of the range that none of the clients was sent. Undefined if that is unknown. */
  unsent(clientIds: Iterable<string>, place: Place, range: OffsetRange): readonly OffsetRange[] | undefined {
    const sent = this.#sentTo(clientIds, place);
    const gaps = sent.reduce<readonly OffsetRange[]>((missing, each) => each.missingOf(missing), [range]);
    const isKnown = this.#isComplete && sent.every(({ ranges }) => ranges.length < MAX_RANGES);
    return gaps.length === 0 || isKnown ? gaps : undefined;
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (exchange.api.apiKey === ShareFetch.request.apiKey)
      return { answered: (_, response) => this.#sent(response, request) };
    const body = exchange.bodyOf(Fetch.request);
    if (body === undefined || body.replicaId >= 0 || body.replicaState.replicaId >= 0) return undefined;
    const positions = this.#note(body, request);
    const isUncommitted = body.isolationLevel === READ_UNCOMMITTED;
    return { answered: (_, response) => this.#sent(response, request, positions, isUncommitted) };
  }

  closed(link: Link): void {
    this.#connections.delete(link);
  }

  /** Forgets the records that `clear` has deleted. */
  clear(): void {
    for (const [key, reader] of this.#readers.entries()) {
      reader.sent.deleteBefore(this.#stored.logOf(reader)?.logStartOffset ?? 0);
      if (!this.#stored.isDeleted(reader)) continue;
      this.#readers.delete(key);
      this.#firstOffsets.delete(placeKey(reader));
    }
  }

  #note({ topics, forgottenTopicsData, sessionEpoch }: FetchRequest, request: SeenRequest): Connection['positions'] {
    const { link } = request;
    const connection = this.#connections.get(link) ?? { positions: new Map<string, Position>(), last: request };
    const { positions } = connection;
    connection.last = request;
    if (!link.context.isClosed) this.#connections.set(link, connection);
    if (sessionEpoch <= 0) for (const position of positions.values()) position.isCurrent = false;
    for (const named of topics) {
      const topic = this.#stored.anyTopicOf(named);
      const isOfApplication = this.#stored.topicOf(named) !== undefined;
      for (const { partition, fetchOffset: offset } of named.partitions) {
        if (topic?.partitions[partition] === undefined) continue;
        const key = placeKey({ topic, partition });
        const sinceMs = positions.get(key)?.sinceMs ?? request.arrivedMs;
        positions.set(key, { topic, partition, link, offset, sinceMs, isCurrent: true });
        if (!isOfApplication) continue;
        this.#firstOffsets.ensure(key, () => offset);
        Object.assign(this.#readerOf(request, { topic, partition }), { lastOrder: request.order, offset });
      }
    }
    for (const named of forgottenTopicsData) {
      const topic = this.#stored.anyTopicOf(named);
      for (const partition of named.partitions) {
        const position = topic && positions.get(placeKey({ topic, partition }));
        if (position !== undefined) position.isCurrent = false;
      }
    }
    return positions;
  }

  /** @param positions undefined for a share consumer */
  #sent(response: unknown, request: SeenRequest, positions?: Connection['positions'], isUncommitted = false): void {
    for (const named of (response as Input<typeof Fetch.response>).responses ?? [])
      for (const { partitionIndex: partition = 0, records } of named.partitions ?? []) {
        const range = records && records.length > 0 ? offsetsOf(records) : undefined;
        const topic = range && this.#stored.topicOf(named);
        if (range !== undefined && !this.#stored.hasMetadata) this.#isComplete = false;
        if (range === undefined || topic === undefined) continue;
        const place = { topic, partition };
        const sent = positions && this.#readerOf(request, place).sent;
        // A full list stays as it is, which tells `unsent` that it has gaps.
        if (sent !== undefined && sent.ranges.length < MAX_RANGES) sent.add(...range);
        const fetchOffset = positions?.get(placeKey(place))?.offset;
        this.#listener.delivered({ ...place, request, range, fetchOffset, isUncommitted });
      }
  }

  #sentTo(clientIds: Iterable<string>, place: Place): OffsetRanges[] {
    return [...clientIds].flatMap((id) => this.#readers.get(readerKey(id, place))?.sent ?? []);
  }

  #readerOf({ client }: SeenRequest, place: Place): Reader {
    const create = (): Reader => ({ ...place, lastOrder: -1, offset: -1, sent: new OffsetRanges() });
    return this.#readers.ensure(readerKey(client.id, place), create);
  }
}

/** The offsets of the complete batches in a response. */
export function offsetsOf(records: Chunk): OffsetRange | undefined {
  if (!isInMemory(records)) return (records as PiecewiseRead).offsets;
  let range: OffsetRange | undefined;
  for (const { baseOffset, nextOffset } of batchesOf(records)) range = [range?.[0] ?? baseOffset, nextOffset];
  return range;
}
