/**
 * `lost-write`. A batch is open if the broker has refused it for a moment, or has taken it for the retry of another one. It is closed
 * when any client sends its records again, or when its topic has them.
 */
import { counted } from '../../base/index.ts';
import { ErrorCode, errorName, isRetriable } from '../../wire/index.ts';
import { Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { RecentMap } from '../../server/index.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import { partitionsProduced } from '../traffic/produced.ts';
import { contentOf, mapRecords, storedOf } from './record-contents.ts';
import type { Observed, Report } from './report.ts';
import { dataBatches, placeKey, placeName, type Place } from '../traffic/stored-records.ts';

interface OpenBatch extends Place {
  readonly request: SeenRequest;
  /** The offset in the response, or else the end of the log at that time. */
  readonly offset: number;
  /** Undefined if the client has got a success. */
  readonly refusal: string | undefined;
}

export class LostWrites implements Check {
  readonly apis = [Produce];
  readonly #context: CheckContext;
  /** By the content of each record. */
  readonly #open: RecentMap<OpenBatch>;
  /** The highest base offset by producer id and partition. A response that is not above it acknowledges a duplicate. */
  readonly #lastOffsets: RecentMap<number>;
  /** The `order` of the last stored request of each client. */
  readonly #lastStored = new WeakMap<SeenRequest['client'], number>();

  constructor(context: CheckContext) {
    this.#context = context;
    this.#lastOffsets = context.budget.map();
    this.#open = context.mapFor('lost-write');
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const body = exchange.bodyOf(Produce.request);
    // A transaction with a refused batch is aborted, which its application knows.
    if (body === undefined || body.acks === 0 || body.transactionalId) return undefined;
    let answer: unknown;
    return {
      answered: (_, response) => (answer = response),
      ended: (_, ofFault) => this.#ended(body, request, answer ?? ofFault),
    };
  }

  /** Whether the end of a client would make a refused record lost. */
  get awaitsClose(): boolean {
    return this.#open.values().some((batch) => this.#isPassed(batch) && batch.request.client.isConnected);
  }

  standing(report: Report): void {
    for (const finding of this.#findings(() => true)) report.add(finding);
  }

  beforeDeletion(topicIds: ReadonlySet<string>): void {
    for (const finding of this.#findings(({ topic }) => topicIds.has(topic.id))) this.#context.report.add(finding);
  }

  clear(): void {
    this.#open.clear();
  }

  /** @param response undefined if a fault has closed the connection before the request was handled */
  #ended(body: ProduceRequest, request: SeenRequest, response: unknown): void {
    const { stored } = this.#context;
    for (const { topic, partition, batch, entryIn } of partitionsProduced(body, stored)) {
      if (topic === undefined || batch === undefined) continue;
      const place = { topic, partition };
      const answer = entryIn(response);
      const { errorCode = ErrorCode.NONE, baseOffset = -1 } = answer ?? {};
      if (this.#open.size > 0) for (const content of mapRecords(batch, contentOf)) this.#open.delete(content);
      if (answer !== undefined && errorCode === ErrorCode.NONE) {
        this.#lastStored.set(request.client, request.order);
        if (this.#isMistaken(place, batch, baseOffset))
          this.#note(batch, { ...place, request, offset: baseOffset, refusal: undefined });
      } else if (answer === undefined || isPassing(errorCode)) {
        const refusal = answer === undefined ? 'a closed connection' : errorName(errorCode);
        this.#note(batch, { ...place, request, offset: stored.logOf(place)?.logEndOffset ?? 0, refusal });
      }
    }
  }

  #note(batch: RecordBatch, open: OpenBatch): void {
    for (const content of mapRecords(batch, contentOf)) this.#open.set(content, open);
  }

  /** Whether the batch is acknowledged with the offset of one with other records. */
  #isMistaken(place: Place, batch: RecordBatch, baseOffset: number): boolean {
    if (batch.producerId < 0 || baseOffset < 0) return false;
    const key = `${batch.producerId} ${placeKey(place)}`;
    if (baseOffset > (this.#lastOffsets.get(key) ?? -1)) {
      this.#lastOffsets.set(key, baseOffset);
      return false;
    }
    const log = this.#context.stored.readableLogOf(place);
    const [original] = log === undefined ? [] : dataBatches(log, baseOffset, baseOffset + 1);
    return original !== undefined && mapRecords(original, contentOf).join() !== mapRecords(batch, contentOf).join();
  }

  /** A client that is still connected may send a refused record again, and one that has stopped writing has not hidden the failure. */
  #isFinal(batch: OpenBatch): boolean {
    return batch.refusal === undefined || (this.#isPassed(batch) && !batch.request.client.isConnected);
  }

  #isPassed({ refusal, request: { client, order } }: OpenBatch): boolean {
    return refusal !== undefined && (this.#lastStored.get(client) ?? 0) > order;
  }

  *#findings(isSelected: (batch: OpenBatch) => boolean): Generator<Observed> {
    const final = this.#open.entries().filter(([, batch]) => isSelected(batch) && this.#isFinal(batch));
    for (const entries of Map.groupBy(final, ([, batch]) => placeKey(batch)).values()) {
      const [[, first]] = entries as [[string, OpenBatch]];
      const found = storedOf(this.#context.stored, first, new Set(entries.map(([content]) => content)));
      for (const content of found ?? []) this.#open.delete(content);
      const lost = entries.filter(([content]) => found?.has(content) === false);
      for (const [batch, { length }] of Map.groupBy(lost, ([, each]) => each)) yield findingOf(batch, length);
    }
  }
}

/** A batch behind a refused one gets OUT_OF_ORDER_SEQUENCE_NUMBER. Other errors that are not retriable refuse a record for good. */
const isPassing = (errorCode: number): boolean =>
  isRetriable(errorCode) || errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;

function findingOf(batch: OpenBatch, count: number): Observed {
  const { topic, partition, offset, request, refusal } = batch;
  const common = { kind: 'lost-write', client: request.client, topic: topic.name, requests: [request] } as const;
  const records = `${counted(count, 'record')} for ${placeName(batch)}`;
  return refusal === undefined
    ? {
        ...common,
        severity: 'error',
        message:
          `The broker acknowledged ${records} and stored nothing: the batch had the sequence numbers of the one at ` +
          `offset ${offset}, which has other records.`,
        fix: FIXES.sequences,
        offsets: [{ partition, offset }],
      }
    : {
        ...common,
        severity: 'warning',
        message:
          `${records} may be lost: the request failed with ${refusal}. The client went on with later records, and ended ` +
          'without sending the same key and value again.',
        fix: FIXES.sendAgain,
      };
}
