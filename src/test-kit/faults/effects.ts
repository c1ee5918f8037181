/** What a fault does to a request. */
import { milliseconds } from '../../base/index.ts';
import {
  RefusedRequestError,
  wholeAnswer,
  type BegunRequest,
  type ChangeReply,
  type RunRequest,
} from '../../server/index.ts';
import {
  encodeRequestFrame,
  encodeResponseFrame,
  entryErrors,
  errorResponse,
  isRetriable,
  type Chunk,
} from '../../wire/index.ts';
import { Fetch, Metadata, Produce, ShareAcknowledge, ShareFetch } from '../../wire/messages/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import type { FaultRule } from '../api/index.ts';
import type { Exchange, TopicNames } from '../../observing/index.ts';
import { errorScope } from './error-scope.ts';
import { errorCodeOf } from './fault-checks.ts';
import { isAt, withTopicsOf, partitionsIn, withErrors, withPartitions, type TopicPartition } from './partitions.ts';
import { isOfSignIn } from './selecting.ts';
import { failShareFetch } from './share-fetches.ts';

type Struct = Readonly<Record<string, unknown>>;

export const CLOSED = 'a fault of the test closes it';

/** Requests that are handled even if they fail, because clients need the rest of the response. */
const ALWAYS_HANDLED: ReadonlySet<number> = new Set([Metadata.request.apiKey, Fetch.request.apiKey]);

/** Requests that change nothing, and can list topics for each of several groups. */
const READS_OFFSETS: ReadonlySet<string> = new Set(['OffsetFetch', 'DescribeShareGroupOffsets']);

export interface SelectedRequest {
  readonly exchange: Exchange;
  readonly partitions: readonly TopicPartition[];
  readonly names: TopicNames;
  /** Whether the batches behind a refused one get OUT_OF_ORDER_SEQUENCE_NUMBER, as from Apache Kafka, which some clients handle badly. */
  readonly showsGaps: boolean;
  /** Resolves at the end of the test. A connection without an answer then closes, so that its client can go on. */
  readonly ended: () => Promise<void>;
}

export function applyEffect(rule: FaultRule, request: SelectedRequest, run: RunRequest): BegunRequest {
  const { exchange } = request;
  const throttled = throttle(rule);
  const runs: RunRequest = (change, frame) =>
    run((reply) => throttled(change === undefined ? reply : change(reply)), frame);
  if (rule.close === 'before') return drop(exchange, Promise.resolve());
  if (rule.answer === false) {
    // With acks=0, the client misses no response, and keeps its connection.
    const isMissed = exchange.bodyOf(Produce.request)?.acks !== 0;
    return isMissed ? drop(exchange, request.ended()) : closingAt(request.ended());
  }
  if (rule.answer !== undefined) return answered(exchange, throttled(rule.answer));
  if (rule.error !== undefined) return fail(rule, request, runs, throttled);
  if (rule.maxBytes !== undefined) return runs(undefined, limitedFetch(exchange, rule.maxBytes));
  const begun = runs();
  if (rule.close === 'after') return { ...begun, reply: Promise.resolve(begun.reply).then(closed) };
  if (rule.truncate === undefined) return begun;
  const { truncate } = rule;
  const cut = async (): Promise<readonly Chunk[]> => [(await wholeAnswer(await begun.reply)).subarray(0, truncate)];
  return { ...begun, reply: cut(), closing: CLOSED };
}

function fail(
  rule: FaultRule,
  { exchange, partitions, names, showsGaps }: SelectedRequest,
  run: RunRequest,
  throttled: ChangeReply,
): BegunRequest {
  const { api, version, body, correlationId, clientId } = exchange;
  const errorCode = errorCodeOf(rule.error ?? 0);
  const fails = (at: TopicPartition): boolean => isAt(rule, at);
  const scope = errorScope(rule, api.name);
  // Apache Kafka closes the connection after a failed sign-in.
  if (isOfSignIn(api.name))
    return {
      ...answered(exchange, errorResponse(api, version, {}, { errorCode, errorMessage: 'a fault of the test' })),
      closing: CLOSED,
    };
  if (rule.handled === true)
    return run((reply) => {
      if (scope === 'request') return errorResponse(api, version, body ?? {}, errorCode);
      return (rule.topic ?? rule.partition) === undefined
        ? failedRequest(exchange, errorCode)
        : withErrors(reply, names, errorCode, rule);
    });
  if (scope === 'request') return answered(exchange, throttled(errorResponse(api, version, body ?? {}, errorCode)));
  if (scope === 'partitions' && READS_OFFSETS.has(api.name) && partitions.length > 0)
    return run((reply) => withErrors(reply, names, errorCode, rule));
  if (ALWAYS_HANDLED.has(api.apiKey) && partitions.length > 0) {
    const isFetch = api.apiKey === Fetch.request.apiKey;
    const request = isFetch ? { ...(body as Struct), maxWaitMs: 0 } : (body as Struct);
    const frame = encodeRequestFrame(api.request, version, { correlationId, clientId }, request);
    return run((reply) => {
      const missing = isFetch ? missingPartitions(reply, partitions.filter(fails), names, exchange) : [];
      return withErrors(withTopicsOf(reply, { responses: missing }), names, errorCode, rule);
    }, Buffer.concat(frame).subarray(4));
  }
  if (api.apiKey === ShareFetch.request.apiKey && scope === 'partitions' && partitions.some(fails))
    return failShareFetch({ exchange, run, partitions }, names, errorCode, fails);
  if (isRetriable(errorCode) && (!showsGaps || hasFirstBatch(exchange))) noteRefusedBatches(exchange, names, fails);
  const rest = partitions.filter((at) => !fails(at));
  // The epoch of a share session advances with each request that is handled.
  const isOfSession = api.apiKey === ShareAcknowledge.request.apiKey && partitions.length > 0;
  if ((rest.length === 0 && !isOfSession) || rest.length === partitions.length)
    return answered(exchange, throttled(failedRequest(exchange, errorCode)));
  const handled = withPartitions(body, names, (at) => !fails(at));
  const failed = entryErrors(api, version, withPartitions(body, names, fails) as Struct, errorCode);
  const frame = encodeRequestFrame(api.request, version, { correlationId, clientId }, handled as Struct);
  return run((reply) => withTopicsOf(reply, failed), Buffer.concat(frame).subarray(4));
}

/** Keeps pipelined batches from overtaking those that a fault does not pass on. */
function noteRefusedBatches(exchange: Exchange, names: TopicNames, fails: (at: TopicPartition) => boolean): void {
  const body = exchange.bodyOf(Produce.request);
  if (body === undefined) return;
  exchange.connection.refusedBatches.addAll((withPartitions(body, names, fails) as typeof body).topicData);
}

/** Whether the request has an idempotent producer's first batch for a partition. */
export function hasFirstBatch(exchange: Exchange): boolean {
  const partitions = exchange.bodyOf(Produce.request)?.topicData.flatMap(({ partitionData }) => partitionData) ?? [];
  return partitions.some(({ records }) => {
    const [batch] = records === null ? [] : batchesOf(records);
    return batch !== undefined && batch.producerId >= 0 && batch.baseSequence === 0;
  });
}

/** Undefined if the request is malformed. */
function limitedFetch(exchange: Exchange, most: number): Buffer | undefined {
  const { version, correlationId, clientId } = exchange;
  const body = exchange.bodyOf(Fetch.request);
  if (body === undefined) return undefined;
  const request = { ...body, maxBytes: Math.min(body.maxBytes, most) };
  return Buffer.concat(encodeRequestFrame(Fetch.request, version, { correlationId, clientId }, request)).subarray(4);
}

/** Each topic, partition, group or resource of the request gets the error, or the response as a whole if there is none. */
function failedRequest({ api, version, body }: Exchange, errorCode: number): Struct {
  const reply: Struct = entryErrors(api, version, body as Struct, errorCode);
  const hasEntries = Object.values(reply).some((value) => Array.isArray(value) && value.length > 0);
  return hasEntries ? reply : errorResponse(api, version, {}, errorCode);
}

/** Response entries for the partitions of a fetch session that the response leaves out because they have no new data. */
function missingPartitions(
  reply: unknown,
  wanted: readonly TopicPartition[],
  names: TopicNames,
  { version }: Exchange,
): unknown[] {
  const known = new Set(partitionsIn(reply, names).map(({ topic, partition }) => `${topic}-${partition}`));
  return wanted
    .filter(({ topic, partition }) => !known.has(`${topic}-${partition}`))
    .map(({ topic, topicId, partition }) => ({
      ...(version >= FIRST_FETCH_WITH_TOPIC_IDS ? { topicId } : { topic }),
      partitions: [{ partitionIndex: partition, highWatermark: -1, records: Buffer.alloc(0) }],
    }));
}

const FIRST_FETCH_WITH_TOPIC_IDS = 13;

function throttle({ throttle: duration }: FaultRule): ChangeReply {
  if (duration === undefined) return (reply) => reply;
  const throttleTimeMs = milliseconds(duration);
  return (reply) => ({ ...(reply as object), throttleTimeMs });
}

const ownAnswers = new WeakMap<object, unknown>();

/** The response in a frame with which a fault has answered in place of the handler. */
export const answerOfFault = (frame: unknown): unknown => ownAnswers.get(frame as object);

function answered({ api, version, correlationId, connection }: Exchange, reply: unknown): BegunRequest {
  connection.onOtherReply?.(api, reply, connection);
  const frame = encodeResponseFrame(api.response, version, correlationId, reply as Struct);
  ownAnswers.set(frame, reply);
  return { ready: undefined, reply: frame, timing: undefined };
}

const closed = (): never => {
  throw new RefusedRequestError(CLOSED);
};

/** The dropped request of each connection, which gets no further response. */
const droppedRequests = new WeakMap<Exchange['connection'], BegunRequest>();

const closingAt = (due: Promise<void>): BegunRequest => ({
  ready: undefined,
  reply: due.then(closed),
  timing: undefined,
});

function drop({ connection }: Exchange, closing: Promise<void>): BegunRequest {
  const dropped = closingAt(closing);
  droppedRequests.set(connection, dropped);
  return dropped;
}

/** Keeps pipelined requests from overtaking a dropped one: Apache Kafka handles those of a connection one by one. */
export function unlessBehindDropped({ connection }: Exchange, run: RunRequest): RunRequest {
  const dropped = droppedRequests.get(connection);
  return dropped === undefined ? run : () => dropped;
}
