import type { Clock, Logger } from '../base/index.ts';
import {
  WireError,
  type Chunk,
  encodeResponseFrame,
  ErrorCode,
  explain,
  type Input,
  type Message,
  Reader,
  readRequestHeader,
  type RequestFrameHeader,
} from '../wire/index.ts';
import type { BegunRequest, Reply } from './begun-request.ts';
import type { ConnectionContext } from './connections/connection-context.ts';
import { ApiVersionsResponse } from '../wire/messages/index.ts';
import type { RequestMetrics, RequestTiming } from './request-metrics.ts';
import { returnsRecords, type RequestQuotas } from './request-quotas.ts';
import type { ChangeReply, Interceptor } from './interceptor.ts';
import { noReply, type RequestContext, type Route } from './route.ts';
import type { ClientWatch } from './watch/client-watch.ts';

const API_VERSIONS = 18;

interface ReadyRequest {
  readonly route: Route;
  readonly request: unknown;
  /** The result of the route's preparation. */
  readonly prepared: unknown;
  readonly context: RequestContext;
  readonly header: RequestFrameHeader;
  readonly timing: RequestTiming | undefined;
  readonly change: ChangeReply | undefined;
  /** Undefined if no quota applies to the request. */
  readonly quotas: RequestQuotas | undefined;
  /** The throttle time for `producer_byte_rate`. */
  readonly forWritesMs: number;
}

/**
 * A request cannot be answered because the protocol has no error code for the problem. The connection closes; the message is the
 * reason.
 */
export class RefusedRequestError extends Error {
  override name = 'RefusedRequestError';
}

const nothing: readonly Chunk[] = [];
const ignore = (): void => {};

/** The stages of a request: header, route, version, (authentication), body, preparation, handler, response. */
export class Pipeline {
  readonly #routes = new Map<number, Route>();
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #metrics: RequestMetrics | undefined;
  readonly #maxReplyBytes: number;
  readonly #maxUnsentBytes: number;
  readonly #interceptor: Interceptor | undefined;
  readonly #quotas: RequestQuotas | undefined;
  /** Bytes of encoded responses that no socket has accepted yet, over all connections. */
  #outstandingBytes = 0;
  watch: ClientWatch | undefined;

  /**
   * @param maxReplyBytes limit of one response, for APIs that can return less than requested
   * @param maxUnsentBytes above this number of unsent bytes, responses are as small as possible
   */
  constructor(
    routes: readonly Route[],
    options: {
      readonly logger: Logger;
      readonly clock: Clock;
      readonly metrics: RequestMetrics | undefined;
      readonly maxReplyBytes: number;
      readonly maxUnsentBytes: number;
      readonly interceptor?: Interceptor | undefined;
      readonly quotas?: RequestQuotas | undefined;
    },
  ) {
    for (const route of routes) this.#routes.set(route.apiKey, route);
    this.#logger = options.logger;
    this.#clock = options.clock;
    this.#metrics = options.metrics;
    this.#maxReplyBytes = options.maxReplyBytes;
    this.#maxUnsentBytes = options.maxUnsentBytes;
    this.#interceptor = options.interceptor;
    this.#quotas = options.quotas;
  }

  /** The highest version served; undefined for an unknown API. */
  highestVersion(apiKey: number): number | undefined {
    return this.#routes.get(apiKey)?.versions[1];
  }

  isPipelined(apiKey: number): boolean {
    return this.#routes.get(apiKey)?.pipelined ?? false;
  }

  /**
   * Runs a request up to its handler's first await. Never throws: `reply` rejects if there can be no response.
   * @param arrivedMs the time at which the frame was complete, by `Clock.elapsed`
   */
  begin(frame: Buffer, connection: ConnectionContext, arrivedMs: number): BegunRequest {
    if (this.#interceptor === undefined) return this.run(frame, connection, arrivedMs);
    return this.#interceptor(frame, connection, (change, other = frame) =>
      this.run(other, connection, arrivedMs, change),
    );
  }

  /** Lets the interceptor see a request that `answer` handles in place of a route. */
  intercept(frame: Buffer, connection: ConnectionContext, answer: (frame: Buffer) => BegunRequest): BegunRequest {
    return this.#interceptor?.(frame, connection, (_, other = frame) => answer(other)) ?? answer(frame);
  }

  /** Like `begin`, but without the interceptor. */
  run(frame: Buffer, connection: ConnectionContext, arrivedMs: number, change?: ChangeReply): BegunRequest {
    try {
      return this.#begin(frame, connection, arrivedMs, change);
    } catch (error) {
      return { ready: undefined, reply: rejected(error), timing: undefined };
    }
  }

  #begin(
    frame: Buffer,
    connection: ConnectionContext,
    arrivedMs: number,
    change: ChangeReply | undefined,
  ): BegunRequest {
    const reader = new Reader(frame);
    const header = readRequestHeader(reader, (apiKey) => this.#routes.get(apiKey)?.request.flexibleSince);
    connection.lastClientId = header.clientId;
    const route = this.#routes.get(header.apiKey);
    if (route === undefined) throw new RefusedRequestError(`api key ${header.apiKey} is not served`);
    const [lowest, highest] = route.versions;
    if (header.apiVersion < lowest || header.apiVersion > highest) {
      if (header.apiKey === API_VERSIONS)
        return {
          ready: undefined,
          reply: unsupportedApiVersions(route, header),
          timing: undefined,
        };
      throw new RefusedRequestError(
        `${route.name} version ${header.apiVersion} is not served (${lowest} to ${highest} are)`,
      );
    }
    const request = this.#read(route, reader, header);
    let context: RequestContext = {
      version: header.apiVersion,
      clientId: header.clientId,
      connection,
      maxReplyBytes: this.isCrowded ? 0 : this.#maxReplyBytes,
      notes: this.watch && [],
    };
    this.watch?.requested(route, request, context);
    const quotas = this.#quotas?.concerns(header.apiKey, request, context) === true ? this.#quotas : undefined;
    if (quotas !== undefined && returnsRecords(header.apiKey))
      context = { ...context, maxReplyBytes: Math.min(context.maxReplyBytes, quotas.fetchBytes(context)) };
    const timing = this.#metrics?.begin(route, { version: header.apiVersion, bytes: frame.length, arrivedMs });
    const forWritesMs = quotas?.received(header.apiKey, request, context, frame.length) ?? 0;
    const answer = (prepared: unknown): Reply =>
      this.#answer({ route, request, prepared, context, header, timing, change, quotas, forWritesMs });
    const startMs = quotas === undefined ? 0 : this.#clock.elapsed();
    const preparation = route.preparation(request, context);
    if (quotas !== undefined) connection.slicedMs += this.#clock.elapsed() - startMs;
    if (!(preparation instanceof Promise)) return { ready: undefined, reply: answer(preparation), timing };
    const reply = preparation.then(answer, (error: unknown) => {
      timing?.ended(this.#clock.elapsed());
      throw this.#failed(error, route, context, header);
    });
    return { ready: preparation.then(ignore, ignore), reply, timing };
  }

  #read(route: Route, reader: Reader, header: RequestFrameHeader): unknown {
    try {
      return route.read(reader, header.apiVersion);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      const field = explain(route.request, header.apiVersion, reader.buffer.subarray(header.bodyAt));
      throw new RefusedRequestError(`malformed ${route.name} version ${header.apiVersion}: ${field}`);
    }
  }

  /** Returns a promise only if something is awaited: for a small request, a promise costs more than all the rest. */
  #answer(ready: ReadyRequest): Reply {
    const { route, request, prepared, context, header, timing, quotas } = ready;
    const startMs = quotas === undefined ? 0 : this.#clock.elapsed();
    let busyMs = 0;
    const encode = (given: unknown): Reply => this.#encode(ready, busyMs, given);
    const fail = (error: unknown): never => {
      // A refused write without a response closes its connection.
      if (context.connection.isRefused) this.watch?.replied(route, request, undefined, context);
      timing?.ended(this.#clock.elapsed());
      throw this.#failed(error, route, context, header);
    };
    timing?.begun(this.#clock.elapsed());
    let reply: unknown;
    try {
      reply = route.handle(request, context, prepared);
    } catch (error) {
      return fail(error);
    }
    timing?.waits(this.#clock.elapsed());
    if (quotas !== undefined) busyMs = this.#clock.elapsed() - startMs;
    return reply instanceof Promise ? reply.then(encode, fail) : encode(reply);
  }

  /**
   * Counts the request towards the client's quotas, and encodes the response. Pauses the connection of a client above its quota.
   */
  #encode(ready: ReadyRequest, handlerMs: number, result: unknown): readonly Chunk[] {
    const { quotas, route, request, context, forWritesMs, header, timing, change } = ready;
    const busyMs = handlerMs + context.connection.slicedMs;
    context.connection.slicedMs = 0;
    const encode = (given: object): readonly Chunk[] =>
      encodeResponseFrame(route.response, header.apiVersion, header.correlationId, given as Input<Message>);
    try {
      let reply: object | undefined;
      this.watch?.replied(route, request, result === noReply ? undefined : (result as object), context);
      if (result !== noReply) {
        reply = (change === undefined ? result : change(result)) as object;
        timing?.replied(reply);
      }
      if (quotas === undefined) return reply === undefined ? nothing : encode(reply);
      return quotas.answer({ apiKey: header.apiKey, request, context, forWritesMs, busyMs }, reply, encode);
    } catch (error) {
      throw this.#failed(error, route, context, header);
    } finally {
      timing?.ended(this.#clock.elapsed());
    }
  }

  #failed(error: unknown, route: Route, context: RequestContext, header: RequestFrameHeader): RefusedRequestError {
    if (error instanceof RefusedRequestError) return error;
    this.#logger.error(`${route.name} version ${header.apiVersion} failed`, {
      client: header.clientId,
      address: context.connection.clientAddress,
      error,
    });
    return new RefusedRequestError(`${route.name} could not be answered`);
  }

  /** Bytes of responses that no socket has accepted yet. */
  get outstandingBytes(): number {
    return this.#outstandingBytes;
  }

  /** Whether so many bytes are unsent that the next responses should be small. */
  get isCrowded(): boolean {
    return this.#outstandingBytes > this.#maxUnsentBytes;
  }

  /** Counts an unsent response. The caller calls the returned function when the socket has accepted the bytes or closed. */
  outstanding(bytes: number): () => void {
    this.#outstandingBytes += bytes;
    return () => void (this.#outstandingBytes -= bytes);
  }
}

async function rejected(error: unknown): Promise<never> {
  throw error;
}

/**
 * The response to an ApiVersions request of an unknown version: version 0 with UNSUPPORTED_VERSION and only the supported
 * versions of ApiVersions, with one of which the client retries (KIP-511).
 */
function unsupportedApiVersions(route: Route, header: RequestFrameHeader): readonly Chunk[] {
  const [minVersion, maxVersion] = route.advertised;
  const reply = {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: API_VERSIONS, minVersion, maxVersion }],
  };
  return encodeResponseFrame(ApiVersionsResponse, 0, header.correlationId, reply);
}
