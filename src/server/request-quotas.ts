import type { Clock } from '../base/index.ts';
import { THIS_BROKER } from '../metadata/index.ts';
import type { ClientRates } from '../security/authorization/index.ts';
import { ErrorCode, type Chunk, type Input } from '../wire/index.ts';
import type { FetchRequest, FetchResponse, ProduceRequest } from '../wire/messages/index.ts';
import { replicaIdOf, type FetchSessions } from './fetch/fetch-sessions.ts';
import { quotaClientOf } from './forwarding/quota-client.ts';
import type { RequestMetrics } from './request-metrics.ts';
import type { RequestContext } from './route.ts';

const PRODUCE = 0;
const FETCH = 1;
const WRITE_TXN_MARKERS = 27;
const SHARE_FETCH = 78;

/** Whether responses of the API count towards `consumer_byte_rate`. */
export const returnsRecords = (apiKey: number): boolean => apiKey === FETCH || apiKey === SHARE_FETCH;

/** A request whose response is about to be encoded. */
export interface ServedRequest {
  readonly apiKey: number;
  readonly request: unknown;
  readonly context: RequestContext;
  /** The result of `received`. */
  readonly forWritesMs: number;
  /** Time that the handler used, ms. */
  readonly busyMs: number;
}

/**
 * Enforces the quotas of users and client ids. A client above its quota gets its response at once, with a throttle time during
 * which the broker reads nothing from the connection (KIP-219).
 */
export class RequestQuotas {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #rates: ClientRates;
  readonly #sessions: Pick<FetchSessions, 'undelivered'>;
  readonly #throttled: RequestMetrics['throttled'] | undefined;

  constructor(
    rates: ClientRates,
    sessions: Pick<FetchSessions, 'undelivered'>,
    clock: Pick<Clock, 'elapsed'>,
    metrics?: RequestMetrics,
  ) {
    this.#throttled = metrics?.throttled;
    this.#clock = clock;
    this.#rates = rates;
    this.#sessions = sessions;
  }

  /** Whether quotas apply to the request. */
  concerns(apiKey: number, request: unknown, context: RequestContext): boolean {
    if (!this.#rates.areLimited || apiKey === WRITE_TXN_MARKERS) return false;
    if (context.connection.principal === THIS_BROKER) return false;
    return apiKey !== FETCH || replicaIdOf(request as FetchRequest) < 0;
  }

  /** Limit of a Fetch response, bytes. A larger one would exceed the quota even after a pause. */
  fetchBytes(context: RequestContext): number {
    return this.#rates.burst('consumer_byte_rate', quotaClientOf(context));
  }

  /**
   * Counts the bytes of a Produce request, and returns their throttle time, ms. Pauses a client above a quota at once,
   * because its pipelined requests would begin before the response.
   */
  received(apiKey: number, request: unknown, context: RequestContext, bytes: number): number {
    if (apiKey !== PRODUCE) return 0;
    const [client, now] = [quotaClientOf(context), this.#clock.elapsed()];
    const forWritesMs = this.#rates.record('producer_byte_rate', client, bytes, now);
    const forTimeMs =
      (request as ProduceRequest).acks === 0 ? 0 : this.#rates.record('request_percentage', client, 0, now);
    if (forWritesMs + forTimeMs > 0) context.connection.mute(Math.max(forWritesMs, forTimeMs));
    return forWritesMs;
  }

  /** Encodes the response with the throttle time of the client. `reply` is undefined if the request has no response. */
  answer(
    served: ServedRequest,
    reply: object | undefined,
    encode: (reply: object) => readonly Chunk[],
  ): readonly Chunk[] {
    const now = this.#clock.elapsed();
    const { apiKey, context, forWritesMs, busyMs } = served;
    const client = quotaClientOf(context);
    // The response may have a throttle time already, because the controller enforces a quota of its own.
    const forMutationsMs = (reply as { readonly throttleTimeMs?: number } | undefined)?.throttleTimeMs ?? 0;
    const forTimeMs = reply === undefined ? 0 : this.#rates.record('request_percentage', client, busyMs / 10, now);
    let chunks = reply === undefined ? [] : encode(reply);
    const fetched = returnsRecords(apiKey) ? chunks.reduce((sum, { length }) => sum + length, 0) : 0;
    const forReadsMs = returnsRecords(apiKey) ? this.#rates.record('consumer_byte_rate', client, fetched, now) : 0;
    const pauseMs = Math.max(forMutationsMs, forTimeMs, forWritesMs, forReadsMs);
    if (pauseMs === 0) return chunks;
    if (pauseMs === forWritesMs) this.#count('producer_byte_rate', pauseMs);
    else if (pauseMs === forReadsMs) this.#count('consumer_byte_rate', pauseMs);
    else this.#count(pauseMs === forTimeMs ? 'request_percentage' : 'controller_mutation_rate', pauseMs);
    // ShareFetch keeps its records: they are locked, and nobody could have them until the locks expire.
    if (apiKey === FETCH) {
      const request = served.request as FetchRequest;
      // The records are not sent, so they do not count.
      this.#rates.record('consumer_byte_rate', client, -fetched, now);
      const answer = reply as Input<typeof FetchResponse>;
      this.#sessions.undelivered(request, answer);
      chunks = encode({ ...emptyFetch(request, answer), throttleTimeMs: pauseMs });
    } else if (reply !== undefined) chunks = encode({ ...reply, throttleTimeMs: pauseMs });
    context.connection.mute(pauseMs);
    return chunks;
  }

  #count(quota: keyof RequestMetrics['throttled'], pauseMs: number): void {
    const figures = this.#throttled?.[quota];
    if (figures === undefined) return;
    figures.requests++;
    figures.pauseMs += pauseMs;
  }
}

/** A response without partitions. An existing session continues; a new one is not created before the next request. */
const emptyFetch = (
  { sessionId, sessionEpoch }: FetchRequest,
  { errorCode = ErrorCode.NONE }: Input<typeof FetchResponse>,
): Input<typeof FetchResponse> => ({
  errorCode,
  sessionId: errorCode === ErrorCode.NONE && sessionEpoch > 0 ? sessionId : 0,
  responses: [],
});
