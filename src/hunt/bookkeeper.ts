/** Fills a ledger from the traffic and the logs, until the next reset of the cluster. */
import { systemClock } from '../base/index.ts';
import { ErrorCode, errorName, type Input } from '../wire/index.ts';
import {
  ConsumerGroupHeartbeat,
  EndTxn,
  Fetch,
  JoinGroup,
  ListOffsets,
  OffsetCommit,
  OffsetFetch,
  Produce,
  ShareAcknowledge,
  ShareFetch,
  StreamsGroupHeartbeat,
  TxnOffsetCommit,
} from '../wire/messages/index.ts';
import type {
  FetchRequest,
  OffsetCommitRequest,
  ProduceRequest,
  TxnOffsetCommitRequest,
} from '../wire/messages/index.ts';
import type { RecordCursor } from '../wire/records/index.ts';
import { stableName } from '../testing/index.ts';
import {
  batchIn,
  contentOf,
  dataBatches,
  isAborted,
  mapRecords,
  offsetsOf,
  partitionResponseOf,
  placeKey,
  readerKey,
  type Check,
  type Exchange,
  type Outcome,
  type Place,
  type SeenRequest,
  type StoredRecords,
} from '../observing/index.ts';
import { idOf, KEPT_BYTES, type Ledger, type Offer, type Written } from './ledger.ts';

const LATEST = -1;
const EARLIEST = -2;

const writtenOf = (topicName: string, record: RecordCursor): Written => ({
  topicName,
  content: contentOf(record),
  key: record.key?.toString('latin1') ?? null,
  value: record.value && Buffer.from(record.value.subarray(0, KEPT_BYTES)),
});

export class Bookkeeper implements Check {
  readonly apis = [
    ...[Produce, Fetch, ListOffsets, OffsetFetch, OffsetCommit, TxnOffsetCommit, EndTxn, ShareAcknowledge],
    ...[ShareFetch, JoinGroup, ConsumerGroupHeartbeat, StreamsGroupHeartbeat],
  ];
  readonly #ledger: Ledger;
  readonly #stored: StoredRecords;
  /** By `placeKey`: the next offset to read, the offset of the first fetch, and the last committed one of each group. */
  readonly #readEnds = new Map<string, number>();
  readonly #firstFetches = new Map<string, number>();
  readonly #committed = new Map<string, Map<string, number>>();
  /** By client and partition, from its OffsetFetch to its next Fetch. Without a group, from its ListOffsets. */
  readonly #starts = new Map<string, { readonly groupId?: string; latest?: number }>();
  /** The ids of the clients that have asked for the offsets of a group. */
  readonly #groupClients = new Set<string>();

  constructor(ledger: Ledger, stored: StoredRecords) {
    this.#ledger = ledger;
    this.#stored = stored;
    ledger.positions.clear();
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (exchange.body === undefined) return undefined;
    const produce = exchange.bodyOf(Produce.request);
    this.#count(request, produce?.acks !== 0);
    if (produce !== undefined) return this.#produces(produce, request);
    const fetch = exchange.bodyOf(Fetch.request);
    if (fetch !== undefined) return this.#fetches(fetch, request);
    if (request.api === 'ShareFetch') return this.#delivers(request);
    const commit = exchange.bodyOf(OffsetCommit.request) ?? exchange.bodyOf(TxnOffsetCommit.request);
    if (commit !== undefined) return { answered: (result) => this.#commits(commit, result, request) };
    if (request.api === 'OffsetFetch') return void this.#asksForOffsets(exchange, request);
    if (request.api === 'ListOffsets') return { answered: (_, response) => this.#lists(exchange, response, request) };
    return ['EndTxn', 'ShareAcknowledge'].includes(request.api) ? undefined : this.#joins(exchange, request);
  }

  inspect(): void {
    this.read(false);
  }

  /**
   * Adds the new records of the logs. Returns false if a partition cannot be read.
   * @param isLast whether to read beyond open transactions, without their records
   */
  read(isLast: boolean): boolean {
    let isComplete = true;
    for (const place of this.#places()) {
      const log = this.#stored.logOf(place);
      isComplete &&= log !== undefined;
      if (log === undefined) continue;
      const topicName = stableName(place.topic.name);
      const end = isLast ? log.logEndOffset : log.lastStableOffset;
      for (const batch of dataBatches(log, this.#readEnds.get(placeKey(place)) ?? 0, end)) {
        const openFrom = log.producerChecks.entry(batch.producerId)?.currentTransactionFirstOffset ?? -1;
        const isOpen = batch.isTransactional && openFrom >= 0 && openFrom <= batch.baseOffset;
        const list = isOpen || isAborted(log, batch) ? this.#ledger.aborted : this.#ledger.stored;
        for (const record of mapRecords(batch, (each) => ({
          ...writtenOf(topicName, each),
          ...place,
          offset: each.offset,
        })))
          list.push(record);
        this.#readEnds.set(placeKey(place), batch.nextOffset);
        if (list === this.#ledger.stored) this.#ledger.progressMs = this.#ledger.workMs = systemClock.elapsed();
      }
    }
    return isComplete;
  }

  /** Whether an open connection has fetched all records of these topics. */
  isFetched(topicNames: ReadonlySet<string>): boolean {
    return this.#allReach(topicNames, (key) =>
      [...(this.#ledger.positions.get(key)?.offsets ?? [])].flatMap(([link, at]) => (link.context.isClosed ? [] : at)),
    );
  }

  isCommitted(topicNames: ReadonlySet<string>): boolean {
    return this.#allReach(topicNames, (key) => [...(this.#committed.get(key)?.values() ?? [])]);
  }

  get hasOpenTransaction(): boolean {
    return this.#places().some((place) => {
      const log = this.#stored.logOf(place);
      return log !== undefined && log.lastStableOffset < log.highWatermark;
    });
  }

  #allReach(topicNames: ReadonlySet<string>, offsetsOf: (key: string) => readonly number[]): boolean {
    return this.#places().every((place) => {
      const end = this.#readEnds.get(placeKey(place));
      if (end === undefined || !topicNames.has(stableName(place.topic.name))) return true;
      return offsetsOf(placeKey(place)).some((offset) => offset >= end);
    });
  }

  #places(): Place[] {
    return this.#stored.topics().flatMap((topic) => topic.partitions.map(({ index }) => ({ topic, partition: index })));
  }

  #count({ api, client, link, arrivedMs }: SeenRequest, isAnswered: boolean): void {
    const clientId = stableName(client.id);
    const key = `${api} ${clientId}`;
    const before = this.#ledger.callers.get(key);
    const times = before?.times ?? [];
    times.push(arrivedMs);
    this.#ledger.callers.set(key, {
      api,
      clientId,
      times,
      link,
      isAnswered: isAnswered && before?.isAnswered !== false,
    });
  }

  #produces({ topicData, acks, timeoutMs }: ProduceRequest, request: SeenRequest): Outcome {
    const ledger = this.#ledger;
    ledger.longestTimeoutMs = Math.max(ledger.longestTimeoutMs, timeoutMs);
    ledger.unrestMs = request.arrivedMs;
    const offers = topicData.flatMap((named) => {
      const topic = this.#stored.topicOf(named);
      return named.partitionData.flatMap(({ index: partition, records }) => {
        const batch = batchIn(records);
        if (topic === undefined || batch === undefined) return [];
        const { producerId: id, producerEpoch: epoch, baseSequence: sequence } = batch;
        const producer = id < 0 ? undefined : { id, epoch, sequence };
        const offer: Offer = { topic, partition, request, acks, producer, isAcknowledged: false };
        const topicName = stableName(topic.name);
        ledger.writers.set(topicName, (ledger.writers.get(topicName) ?? new Set()).add(request.link));
        for (const record of mapRecords(batch, (each) => writtenOf(topicName, each))) {
          const known = ledger.offers.get(idOf(record));
          if (known === undefined) ledger.offers.set(idOf(record), { record, attempts: [offer] });
          else known.attempts.push(offer);
        }
        return { offer, answerIn: (response: unknown) => partitionResponseOf(response, named, partition) };
      });
    });
    let changed: unknown;
    return {
      answered: (result, response) => {
        changed = response;
        for (const { offer, answerIn } of offers) {
          const { baseOffset = -1, errorCode = ErrorCode.NONE } = answerIn(result) ?? {};
          if (baseOffset >= 0 && errorCode === ErrorCode.NONE) offer.baseOffset = baseOffset;
        }
      },
      ended: (isDelivered, ofFault) => {
        for (const { offer, answerIn } of offers) {
          offer.endedMs = systemClock.elapsed();
          if (!isDelivered) continue;
          const answer = answerIn(changed ?? ofFault);
          const { errorCode = ErrorCode.NONE } = answer ?? {};
          if (errorCode !== ErrorCode.NONE) offer.error = errorName(errorCode);
          else offer.isAcknowledged = answer !== undefined;
        }
      },
    };
  }

  #fetches({ topics }: FetchRequest, request: SeenRequest): Outcome {
    const { positions } = this.#ledger;
    for (const named of topics) {
      const topic = this.#stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partition, fetchOffset } of named.partitions) {
        const key = placeKey({ topic, partition });
        const position = positions.get(key) ?? { topic, partition, offsets: new Map() };
        positions.set(key, position);
        this.#noteJump({ topic, partition }, fetchOffset, request, !position.offsets.has(request.link));
        position.offsets.set(request.link, fetchOffset);
        if (!this.#firstFetches.has(key)) this.#firstFetches.set(key, fetchOffset);
      }
    }
    return this.#delivers(request);
  }

  #delivers(request: SeenRequest): Outcome {
    const { deliveries, positions } = this.#ledger;
    return {
      answered: (_, response) => {
        for (const named of (response as Input<typeof Fetch.response>).responses ?? [])
          for (const { partitionIndex: partition = 0, records } of named.partitions ?? []) {
            const [from, to] = (records && records.length > 0 ? offsetsOf(records) : undefined) ?? [];
            const topic = this.#stored.topicOf(named);
            if (from === undefined || to === undefined || topic === undefined) continue;
            this.#ledger.unrestMs = systemClock.elapsed();
            // The first batch can begin before the fetch offset.
            const asked = positions.get(placeKey({ topic, partition }))?.offsets.get(request.link) ?? from;
            deliveries.push({
              topic,
              partition,
              request,
              from: Math.max(from, asked),
              to,
              atMs: systemClock.elapsed(),
            });
          }
      },
    };
  }

  #noteJump(place: Place, to: number, request: SeenRequest, isFirstFetch: boolean): void {
    const key = readerKey(request.client.id, place);
    const start = this.#starts.get(key);
    this.#starts.delete(key);
    if (start?.latest !== to || (start.groupId === undefined && !isFirstFetch)) return;
    const committed = this.#committed.get(placeKey(place))?.get(start.groupId ?? '');
    const from = committed ?? this.#firstFetches.get(placeKey(place)) ?? 0;
    const had = start.groupId === undefined ? 'no group' : committed === undefined ? 'no offset' : 'offset';
    if (from < to) this.#ledger.jumps.push({ ...place, request, from, to, had, atMs: request.arrivedMs });
  }

  #asksForOffsets(exchange: Exchange, { client }: SeenRequest): void {
    const body = exchange.bodyOf(OffsetFetch.request);
    this.#groupClients.add(client.id);
    for (const { groupId, topics } of body === undefined ? [] : [body, ...body.groups])
      for (const named of topics ?? []) {
        const topic = this.#stored.topicOf(named);
        if (topic === undefined) continue;
        for (const partition of named.partitionIndexes)
          this.#starts.set(readerKey(client.id, { topic, partition }), { groupId });
      }
  }

  #lists(exchange: Exchange, response: unknown, { client }: SeenRequest): void {
    const asked = exchange.bodyOf(ListOffsets.request)?.topics ?? [];
    for (const { timestamp } of asked.flatMap(({ partitions }) => partitions))
      if (timestamp === LATEST || timestamp === EARLIEST)
        this.#ledger.listedEnds.add(timestamp === LATEST ? 'latest' : 'earliest');
    for (const { name, partitions = [] } of (response as Input<typeof ListOffsets.response>).topics ?? []) {
      const topic = this.#stored.topicOf({ name });
      const ofTopic = asked.find((each) => each.name === name)?.partitions ?? [];
      for (const { partitionIndex: partition = 0, offset = -1 } of partitions) {
        const isLatest = ofTopic.some((each) => each.partitionIndex === partition && each.timestamp === LATEST);
        if (topic === undefined || !isLatest) continue;
        const key = readerKey(client.id, { topic, partition });
        const start = this.#starts.get(key) ?? (this.#groupClients.has(client.id) ? undefined : {});
        if (start !== undefined) this.#starts.set(key, { ...start, latest: offset });
      }
    }
  }

  #commits(
    { groupId, topics }: OffsetCommitRequest | TxnOffsetCommitRequest,
    result: unknown,
    request: SeenRequest,
  ): void {
    const answers = (result as Input<typeof OffsetCommit.response>).topics ?? [];
    if (answers.some(({ partitions = [] }) => partitions.some(({ errorCode }) => errorCode))) return;
    for (const named of topics) {
      const topic = this.#stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partitionIndex: partition, committedOffset: offset } of named.partitions) {
        const key = placeKey({ topic, partition });
        const ofGroups = this.#committed.get(key) ?? new Map<string, number>();
        const before = ofGroups.get(groupId) ?? -1;
        if (before === offset) continue;
        this.#committed.set(key, ofGroups.set(groupId, offset));
        this.#ledger.commits.push({ topic, partition, groupId, offset, request });
        this.#ledger.progressMs = systemClock.elapsed();
      }
    }
  }

  /** For JoinGroup, and for the heartbeats of the newer protocols. */
  #joins(exchange: Exchange, request: SeenRequest): Outcome {
    const ledger = this.#ledger;
    const { groupId, memberEpoch = 0, sessionTimeoutMs = 0 } = exchange.body as Joining;
    ledger.longestTimeoutMs = Math.max(ledger.longestTimeoutMs, sessionTimeoutMs);
    if (memberEpoch === 0) ledger.joining.add(request);
    return {
      answered: (result) => {
        const { memberId } = result as { readonly memberId?: string | null };
        if (memberId) ledger.members.set(`${groupId} ${memberId}`, { groupId, memberId, link: request.link });
      },
      ended: () => {
        if (ledger.joining.delete(request)) ledger.unrestMs = systemClock.elapsed();
      },
    };
  }
}

interface Joining {
  readonly groupId: string;
  readonly memberEpoch?: number;
  readonly sessionTimeoutMs?: number;
}
