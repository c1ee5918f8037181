/** Fills a history from the traffic and the logs, until the next reset of the cluster. */
import { systemClock } from '../../base/index.ts';
import {
  dataBatches,
  isAborted,
  mapRecords,
  partitionsProduced,
  placeKey,
  type Account,
  type Check,
  type CheckContext,
  type Commit,
  type Delivery,
  type Exchange,
  type Member,
  type Outcome,
  type Place,
  type SeenRequest,
  type StartAtEnd,
  type StoredRecords,
} from '../../observing/index.ts';
import { stableName } from '../../test-kit/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { apis, Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import type { Decoder } from './decoder.ts';
import { idOf, JOINS, type OpenHistory, type ProduceAttempt } from './history.ts';
import { noteResponse } from './responses.ts';

/** The requests that faults aim at. */
const COUNTED: ReadonlySet<string> = new Set([
  ...['Produce', 'Fetch', 'ShareFetch', 'ListOffsets', 'OffsetFetch', ...JOINS],
  ...['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'ShareAcknowledge'],
]);

export class Recorder implements Check {
  readonly apis = [...apis.values()];
  readonly #history: OpenHistory;
  readonly #decoder: Decoder;
  readonly #stored: StoredRecords;
  readonly #account: Account;
  /** The next offset to read, by `placeKey`. */
  readonly #readEnds = new Map<string, number>();

  constructor(history: OpenHistory, decoder: Decoder, { stored, account }: CheckContext) {
    this.#decoder = decoder;
    this.#history = history;
    this.#stored = stored;
    this.#account = account;
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome {
    if (request.api === 'SyncGroup') this.#history.heartbeatsMs = [request.arrivedMs];
    if (request.api === 'Heartbeat') this.#history.heartbeatsMs.push(request.arrivedMs);
    const own = COUNTED.has(request.api) ? this.#counted(exchange, request) : undefined;
    const outcomes = [own, noteResponse(this.#history, request)];
    return {
      answered: (...event) => outcomes.forEach((each) => each?.answered?.(...event)),
      ended: (...event) => outcomes.forEach((each) => each?.ended?.(...event)),
    };
  }

  #counted(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (exchange.body === undefined) return undefined;
    const produce = exchange.bodyOf(Produce.request);
    this.#count(request, produce?.acks !== 0);
    if (produce !== undefined) return this.#produces(produce, request);
    return JOINS.has(request.api) ? this.#joins(exchange, request) : undefined;
  }

  delivered({ topic, partition, request, range: [from, to], fetchOffset = from }: Delivery): void {
    const atMs = (this.#history.busyMs = systemClock.elapsed());
    this.#history.deliveries.push({ topic, partition, request, from: Math.max(from, fetchOffset), to, atMs });
  }

  committed(commit: Commit): void {
    this.#history.commits.push(commit);
    this.#history.progressMs = systemClock.elapsed();
  }

  beganAtEnd({ groupId, offset: to, requests: [, request], topic, partition }: StartAtEnd): void {
    const place = { topic, partition };
    const committed = this.#account.offsets.committedAt(place).get(groupId ?? '');
    const from = committed ?? this.#account.fetches.firstOffsetOf(place) ?? 0;
    const had = groupId === undefined ? 'no group' : committed === undefined ? 'no offset' : 'offset';
    if (from < to) this.#history.jumps.push({ ...place, request, from, to, had, atMs: request.arrivedMs });
  }

  /** Without those of share groups, which hold no partitions. */
  members(): Member[] {
    return this.#account.members.all().filter(({ last }) => last.api !== 'ShareGroupHeartbeat');
  }

  get hasConnectedMember(): boolean {
    return this.#account.members.connected().length > 0;
  }

  /** The stable names of the topics that open connections have fetched, or that any connection has fetched. */
  fetchedTopics(by: 'open connections' | 'any connection'): Set<string> {
    const { fetches } = this.#account;
    const topics =
      by === 'any connection'
        ? fetches.topics()
        : fetches.positions().flatMap(({ topic }) => this.#stored.topicOf(topic) ?? []);
    return new Set(topics.map(({ name }) => stableName(name)));
  }

  inspect(): void {
    this.read(false);
  }

  /**
   * Adds the new records of the logs, which the decoder completes later. Returns false if a partition cannot be read.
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
        const list = isOpen || isAborted(log, batch) ? this.#history.aborted : this.#history.stored;
        for (const record of mapRecords(batch, (each) =>
          this.#decoder.read(each, { ...place, topicName, offset: each.offset }),
        ))
          list.push(record);
        this.#readEnds.set(placeKey(place), batch.nextOffset);
        if (list === this.#history.stored) this.#history.progressMs = this.#history.workMs = systemClock.elapsed();
      }
    }
    return isComplete;
  }

  /** Whether an open connection has fetched all records of these topics. */
  isFetched(topicNames: ReadonlySet<string>): boolean {
    return this.#allReach(topicNames, (place) => this.#account.fetches.positions(place).map(({ offset }) => offset));
  }

  /** Whether clients have fetched from some partitions of one of these topics, but not yet from all. */
  hasUnfetchedPartition(topicNames: readonly string[]): boolean {
    const { fetches } = this.#account;
    const names = new Set(fetches.topics().map(({ name }) => name)).intersection(new Set(topicNames));
    return this.#places().some((place) => names.has(place.topic.name) && fetches.firstOffsetOf(place) === undefined);
  }

  isCommitted(topicNames: ReadonlySet<string>): boolean {
    return this.#allReach(topicNames, (place) => [...this.#account.offsets.committedAt(place).values()]);
  }

  get hasOpenTransaction(): boolean {
    return this.#places().some((place) => {
      const log = this.#stored.logOf(place);
      return log !== undefined && log.lastStableOffset < log.highWatermark;
    });
  }

  #allReach(topicNames: ReadonlySet<string>, offsetsOf: (place: Place) => readonly number[]): boolean {
    return this.#places().every((place) => {
      const end = this.#readEnds.get(placeKey(place));
      if (end === undefined || !topicNames.has(stableName(place.topic.name))) return true;
      return offsetsOf(place).some((offset) => offset >= end);
    });
  }

  #places(): Place[] {
    return this.#stored.topics().flatMap((topic) => topic.partitions.map(({ index }) => ({ topic, partition: index })));
  }

  #count({ api, client, link, arrivedMs }: SeenRequest, isAnswered: boolean): void {
    const clientId = stableName(client.id);
    const key = `${api} ${clientId}`;
    const before = this.#history.callers.get(key);
    const times = before?.times ?? [];
    times.push(arrivedMs);
    this.#history.callers.set(key, {
      api,
      clientId,
      times,
      link,
      isAnswered: isAnswered && before?.isAnswered !== false,
    });
  }

  #produces(body: ProduceRequest, request: SeenRequest): Outcome {
    const { acks, timeoutMs } = body;
    const history = this.#history;
    history.longestTimeoutMs = Math.max(history.longestTimeoutMs, timeoutMs);
    history.busyMs = request.arrivedMs;
    const sends = partitionsProduced(body, this.#stored).flatMap(({ topic, partition, batch, entryIn }) => {
      if (topic === undefined || batch === undefined) return [];
      const { producerId: id, producerEpoch: epoch, baseSequence: sequence } = batch;
      const producer = id < 0 ? undefined : { id, epoch, sequence };
      const attempt: ProduceAttempt = { topic, partition, request, acks, producer, isAcknowledged: false };
      const topicName = stableName(topic.name);
      history.writers.set(topicName, (history.writers.get(topicName) ?? new Set()).add(request.link));
      for (const record of mapRecords(batch, (each) => this.#decoder.read(each, { topicName }))) {
        const known = history.sends.get(idOf(record));
        if (known === undefined) history.sends.set(idOf(record), { record, attempts: [attempt] });
        else known.attempts.push(attempt);
      }
      return { attempt, entryIn };
    });
    let changed: unknown;
    return {
      answered: (result, response) => {
        changed = response;
        for (const { attempt, entryIn } of sends) {
          const { baseOffset = -1, errorCode = ErrorCode.NONE } = entryIn(result) ?? {};
          if (baseOffset >= 0 && errorCode === ErrorCode.NONE) attempt.baseOffset = baseOffset;
        }
      },
      ended: (isDelivered, ofFault) => {
        if (!isDelivered) return;
        for (const { attempt, entryIn } of sends) {
          const answer = entryIn(changed ?? ofFault);
          const { errorCode = ErrorCode.NONE } = answer ?? {};
          if (errorCode !== ErrorCode.NONE) attempt.error = errorName(errorCode);
          else attempt.isAcknowledged = answer !== undefined;
        }
      },
    };
  }

  /** For JoinGroup, and for the heartbeats of the newer protocols. */
  #joins(exchange: Exchange, request: SeenRequest): Outcome {
    const history = this.#history;
    const { memberEpoch = 0, sessionTimeoutMs = 0 } = exchange.body as Joining;
    history.longestTimeoutMs = Math.max(history.longestTimeoutMs, sessionTimeoutMs);
    if (memberEpoch === 0) history.joining.add(request);
    history.hasMembers = true;
    return {
      ended: () => {
        if (history.joining.delete(request)) history.busyMs = systemClock.elapsed();
      },
    };
  }
}

interface Joining {
  readonly memberEpoch?: number;
  readonly sessionTimeoutMs?: number;
}
