/**
 * `duplicate-write` and `reordered-write`. A batch without a producer id is in doubt if its client got no success for the request. Its
 * first record is then searched in the later batches of the client. Records are compared without their timestamps, because kafkajs
 * sets new ones in a retry, and in all partitions, because it also chooses the partition again. An
 * idempotent batch is searched in those of all idempotent producers, because one that starts again can have a new client id.
 */
import { counted, systemClock } from '../../base/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import type { RecordBatch, RecordCursor } from '../../wire/records/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import { firstBatchIn, partitionsProduced } from '../traffic/produced.ts';
import { cursorOf, dataBatches, placeName, type Place, type StoredRecords } from '../traffic/stored-records.ts';

const MAX_DOUBTS = 10_000;
/** The longest default time for which a client retries: `message.timeout.ms` of librdkafka. */
const RETRY_MS = 300_000;
/** If another record within this many offsets has the same content, the application repeats itself, and a copy proves nothing. */
const NEIGHBOURS = 100;

const TOO_LARGE = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'];

/** The key of the doubts of all idempotent producers. The other keys are client ids. */
const IDEMPOTENT = Symbol('idempotent');
type Owner = string | typeof IDEMPOTENT;

interface Send {
  readonly owner: Owner;
  readonly request: SeenRequest;
  readonly body: ProduceRequest;
  result?: unknown;
  response?: unknown;
  /** The doubts that began with this request; undefined until it has failed. */
  doubts?: Doubt[];
}

interface SentRecord {
  readonly index: number;
  readonly timestampMs: number;
  /** Hashes; the content has key, value and headers. */
  readonly content: string;
  readonly key: string | undefined;
}

interface SentBatch extends Place {
  readonly records: readonly SentRecord[];
  /** Undefined if it was not appended. */
  readonly baseOffset: number | undefined;
}

interface Copy {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly request: SeenRequest;
}

interface Doubt extends Place {
  readonly owner: Owner;
  readonly request: SeenRequest;
  readonly first: SentRecord;
  readonly recordCount: number;
  /** The failure of the request that stored the first copy, or else of the first request. */
  reason: string;
  /** Only a request that arrives after the failure can be a retry. */
  readonly failedMs: number;
  /** Where the record was appended. */
  readonly copies: Copy[];
  /** A batch that the client sent later, and that was appended before the first copy. */
  overtaker?: Copy;
}

export class Retries implements Check {
  readonly apis = [Produce];
  readonly #context: CheckContext;
  readonly #unanswered = new Set<Send>();
  /** The doubts without an acknowledged retry, by owner and by content. */
  readonly #open = new Map<Owner, Map<string, Doubt>>();
  readonly #suspects = new Set<Doubt>();
  #openCount = 0;

  constructor(context: CheckContext) {
    this.#context = context;
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const body = exchange.bodyOf(Produce.request);
    if (body === undefined || body.acks === 0) return undefined;
    const batch = firstBatchIn(body);
    if (batch === undefined || batch.isTransactional) return undefined;
    const send: Send = { owner: batch.producerId === -1 ? request.client.id : IDEMPOTENT, request, body };
    this.#unanswered.add(send);
    return {
      answered: (result, response) => {
        send.result = result;
        send.response = response;
      },
      ended: (isDelivered, ofFault) => this.#ended(send, isDelivered, ofFault),
    };
  }

  closed(link: Link): void {
    for (const send of this.#unanswered) {
      if (send.request.link !== link) continue;
      this.#unanswered.delete(send);
      this.#doubt(send, this.#batchesOf(send), 'the connection closed before the response');
    }
  }

  inspect(): void {
    for (const doubt of this.#suspects) {
      const kind = doubt.copies.length > 1 ? 'duplicate-write' : 'reordered-write';
      const copies = this.#storedCopies(doubt, kind);
      const [first, second] = copies;
      if (first !== undefined && second !== undefined) this.#duplicated(doubt, copies, first, second);
      else if (first !== undefined && doubt.overtaker !== undefined) this.#reordered(doubt, first, doubt.overtaker);
      this.#forget(doubt);
    }
    this.#suspects.clear();
  }

  clear(): void {
    this.#open.clear();
    this.#openCount = 0;
    this.#suspects.clear();
  }

  #ended(send: Send, isDelivered: boolean, ofFault: unknown): void {
    this.#unanswered.delete(send);
    const failure = isDelivered ? errorIn(send, ofFault, this.#context.stored) : 'the response was lost';
    if (failure === undefined && !this.#open.has(send.owner)) return;
    const batches = this.#batchesOf(send);
    // kafkajs repeats the whole request after an error of one partition.
    if (failure !== undefined) this.#doubt(send, batches, failure);
    const { request, doubts: own = [] } = send;
    const open = this.#open.get(send.owner);
    let sentOrder = request.order;
    for (const batch of batches)
      for (const record of batch.records) {
        const isOwn = (doubt: Doubt): boolean =>
          doubt.topic.id === batch.topic.id && doubt.partition === batch.partition;
        const original = record.index === 0 ? own.find(isOwn) : undefined;
        const doubt = original ?? open?.get(contentKey(batch, record));
        if (doubt === undefined || (doubt !== original && request.arrivedMs < doubt.failedMs)) continue;
        sentOrder = Math.min(sentOrder, doubt.request.order);
        if (failure !== undefined && batch.baseOffset !== undefined && doubt.copies.length === 0)
          doubt.reason = failure;
        if (batch.baseOffset !== undefined) this.#copied(doubt, copyOf(batch, batch.baseOffset, record, request));
        if (failure === undefined) this.#forget(doubt);
      }
    for (const doubt of open?.values() ?? []) {
      if (request.arrivedMs - doubt.failedMs > RETRY_MS) this.#forget(doubt);
      else if (send.owner !== IDEMPOTENT && doubt.request.order < sentOrder && doubt.copies.length === 0)
        noteOvertaker(doubt, batches, request);
    }
  }

  #doubt(send: Send, batches: readonly SentBatch[], reason: string): void {
    if (send.doubts !== undefined) return;
    send.doubts = [];
    const { owner, request } = send;
    const failedMs = systemClock.elapsed();
    for (const batch of batches) {
      const { topic, partition, records } = batch;
      const [first] = records;
      const open = this.#open.get(owner) ?? new Map<string, Doubt>();
      if (first === undefined || open.has(contentKey(batch, first))) continue;
      if (this.#openCount >= MAX_DOUBTS) {
        for (const kind of ['duplicate-write', 'reordered-write'] as const)
          this.#context.report.blind(kind, `more than ${MAX_DOUBTS} failed batches had no retry`);
        continue;
      }
      const doubt: Doubt = {
        owner,
        topic,
        partition,
        request,
        first,
        recordCount: records.length,
        reason,
        failedMs,
        copies: [],
      };
      this.#open.set(owner, open.set(contentKey(batch, first), doubt));
      this.#openCount++;
      send.doubts.push(doubt);
    }
  }

  #copied(doubt: Doubt, copy: Copy): void {
    // The broker answers the retry of an idempotent producer with the offset of the original.
    const isKnown = doubt.copies.some(
      ({ partition, offset }) => partition === copy.partition && offset === copy.offset,
    );
    if (isKnown && doubt.owner === IDEMPOTENT) return;
    if (doubt.copies.length < NEIGHBOURS) doubt.copies.push(copy);
    if (doubt.copies.length > 1 || doubt.overtaker !== undefined) this.#suspects.add(doubt);
    if (this.#suspects.size >= MAX_DOUBTS) this.inspect();
  }

  #forget(doubt: Doubt): void {
    const open = this.#open.get(doubt.owner);
    const key = contentKey(doubt, doubt.first);
    if (open?.get(key) !== doubt) return;
    open.delete(key);
    this.#openCount--;
    if (open.size === 0) this.#open.delete(doubt.owner);
  }

  #batchesOf({ body, result }: Send): SentBatch[] {
    return partitionsProduced(body, this.#context.stored).flatMap(({ topic, partition, batch, entryIn }) => {
      if (topic === undefined || batch === undefined) return [];
      const { baseOffset = -1 } = entryIn(result) ?? {};
      return { topic, partition, records: sentRecords(batch), baseOffset: baseOffset < 0 ? undefined : baseOffset };
    });
  }

  /** The copies that the logs have, which a new leader may have lost. Empty if the application repeats the content. */
  #storedCopies(doubt: Doubt, kind: 'duplicate-write' | 'reordered-write'): Copy[] {
    const { stored, report } = this.#context;
    const { topic, first, copies } = doubt;
    const kept: Copy[] = [];
    for (const copy of copies) {
      const { partition, offset } = copy;
      const offsets =
        stored.read({ topic, partition }, [report, kind], (log) => offsetsNear(log, offset, first.content)) ?? [];
      if (offsets.some((at) => !copies.some((each) => each.partition === partition && each.offset === at))) return [];
      if (offsets.includes(offset) && !kept.some((each) => each.partition === partition && each.offset === offset))
        kept.push(copy);
    }
    return kept;
  }

  #duplicated(
    { owner, topic, request, reason, recordCount }: Doubt,
    copies: readonly Copy[],
    first: Copy,
    second: Copy,
  ): void {
    const isProven = first.timestampMs === second.timestampMs;
    const isIdempotent = owner === IDEMPOTENT;
    const [one, other] = [first, second].map(
      ({ partition, offset }) => `offset ${offset} of ${placeName({ topic, partition })}`,
    );
    this.#context.report.add({
      kind: 'duplicate-write',
      severity: isProven ? 'error' : 'warning',
      client: request.client,
      message:
        `A batch of ${counted(recordCount, 'record')} ${isIdempotent ? 'with' : 'without'} idempotence ${isProven ? 'was' : 'may have been'} stored ${copies.length > 2 ? `${copies.length} times` : 'twice'}: ` +
        `${reason}, and ${isIdempotent ? 'a producer with a new id, epoch or sequence' : 'the client'} sent the same key, value and headers again. ` +
        `The copies begin at ${one} and ${other}.`,
      fix: isIdempotent ? FIXES.oneSession : FIXES.idempotence,
      topic: topic.name,
      offsets: copies.map(({ partition, offset }) => ({ partition, offset })),
      requests: copies.map((copy) => copy.request),
    });
  }

  #reordered(doubt: Doubt, retry: Copy, overtaker: Copy): void {
    const { topic, partition, request, reason, first } = doubt;
    const isSameRecord = retry.timestampMs === first.timestampMs;
    if (retry.partition !== partition || retry.offset <= overtaker.offset) return;
    // No client repeats a batch that is too large. It can only split it, and the parts keep their timestamps.
    if (TOO_LARGE.some((name) => reason.endsWith(name)) && !(isSameRecord && doubt.recordCount > 1)) return;
    // The parts of a retry without keys can be spread over the partitions, and then look like later batches.
    if (!isSameRecord && first.key === undefined && this.#context.stored.topicOf(topic)?.partitions.length !== 1)
      return;
    const isProven = isSameRecord && overtaker.request.link === request.link;
    this.#context.report.add({
      kind: 'reordered-write',
      severity: isProven ? 'error' : 'warning',
      client: request.client,
      message:
        `A batch without idempotence ${isProven ? 'was' : 'may have been'} overtaken in ${placeName(doubt)}: ${reason}, and ` +
        `its retry is at offset ${retry.offset}, behind a batch at offset ${overtaker.offset} that the client sent later.`,
      fix: FIXES.idempotence,
      topic: topic.name,
      offsets: [overtaker, retry].map(({ offset }) => ({ partition, offset })),
      requests: [request, overtaker.request, retry.request],
    });
  }
}

/** Producers can share a client id. One connection proves one producer; on a new one, the batches must have a key in common. */
function noteOvertaker(doubt: Doubt, batches: readonly SentBatch[], request: SeenRequest): void {
  const batch = batches.find(({ topic, partition }) => topic.id === doubt.topic.id && partition === doubt.partition);
  if (doubt.overtaker !== undefined || batch?.baseOffset === undefined) return;
  const { link } = doubt.request;
  const isReplacement = link.context.isClosed && request.link.openedMs >= doubt.failedMs;
  const record = batch.records.find(
    ({ key }) => request.link === link || (isReplacement && key !== undefined && key === doubt.first.key),
  );
  if (record !== undefined) doubt.overtaker = copyOf(batch, batch.baseOffset, record, request);
}

const contentKey = ({ topic }: Place, { content }: SentRecord): string => `${topic.id} ${content}`;

function copyOf(
  { partition }: Place,
  baseOffset: number,
  { index, timestampMs }: SentRecord,
  request: SeenRequest,
): Copy {
  return { partition, offset: baseOffset + index, timestampMs, request };
}

/** Undefined if the client has got a success for every partition. */
function errorIn({ body, response }: Send, ofFault: unknown, stored: StoredRecords): string | undefined {
  for (const { entryIn } of partitionsProduced(body, stored)) {
    const answer = entryIn(response);
    const { errorCode = ErrorCode.NONE } = answer ?? entryIn(ofFault) ?? {};
    if (errorCode !== ErrorCode.NONE) return `the request got ${errorName(errorCode)}`;
    if (answer === undefined) return 'a fault made the request fail';
  }
  return undefined;
}

const hashOf = (bytes: Buffer): string =>
  process.getBuiltinModule('node:crypto').createHash('sha1').update(bytes).digest('base64');
const contentOf = ({ bytes, fieldsAt, end }: RecordCursor): string => hashOf(bytes.subarray(fieldsAt, end));

function sentRecords(batch: RecordBatch): SentRecord[] {
  const records: SentRecord[] = [];
  try {
    for (const cursor = cursorOf(batch); cursor.next();) {
      const { key, timestampMs } = cursor;
      records.push({
        index: records.length,
        timestampMs,
        content: contentOf(cursor),
        key: key?.length ? hashOf(key) : undefined,
      });
    }
    return records;
  } catch {
    // The broker has not stored a batch that cannot be read.
    return [];
  }
}

function offsetsNear(log: PartitionLog, offset: number, content: string): number[] {
  const offsets: number[] = [];
  for (const batch of dataBatches(log, offset - NEIGHBOURS, offset + NEIGHBOURS))
    for (const cursor = cursorOf(batch); cursor.next();) if (contentOf(cursor) === content) offsets.push(cursor.offset);
  return offsets;
}
