import { isoTime, systemClock, type Clock } from '../../base/index.ts';
import type { Interceptor } from '../../server/index.ts';
import {
  apiKeyOf,
  decodeMessage,
  ErrorCode,
  isInMemory,
  readResponseHeader,
  WireError,
  type Chunk,
} from '../../wire/index.ts';
import { apis, ApiVersions, Fetch, Produce } from '../../wire/messages/index.ts';
import type { RecordedRequest } from '../api/index.ts';
import { Exchange } from '../../observing/index.ts';
import { hiddenAnswer, hiddenRequest, mayHaveSecrets } from './secrets.ts';

const MAX_REQUESTS = 1_000;
const MAX_BYTES = 16 * 1024 * 1024;
/** Larger answers are not recorded. */
const MAX_ANSWER_BYTES = 1024 * 1024;

/** A request and its answer as they were on the wire, without their sizes. */
export interface RecordedFrames {
  readonly atMs: number;
  /** In a cluster, the node id of the broker. Each broker numbers its own connections. */
  readonly nodeId?: number | undefined;
  readonly connection: number;
  readonly request: Buffer;
  /** Undefined if there was no answer, or a larger one than MAX_ANSWER_BYTES. */
  answer: Buffer | undefined;
  tookMs: number | undefined;
  /** Whether secrets of the request were replaced, so that it cannot be replayed. */
  readonly hasHiddenSecrets?: true;
}

/** A client names its software in its first request, which is ApiVersions. */
const isOfApplication = (apiKey: number, software: string): boolean =>
  software.startsWith('ottla')
    ? apiKey === Produce.request.apiKey || apiKey === Fetch.request.apiKey
    : apiKey !== ApiVersions.request.apiKey;

/** Keeps the last requests of clients and their answers. */
export class Recorder {
  readonly #clock: Pick<Clock, 'now'>;
  #frames: RecordedFrames[] = [];
  readonly #connections = new WeakMap<RecordedFrames, { readonly isClosed: boolean }>();
  #bytes = 0;
  /** Whether any request has arrived, also before a `clear`. */
  hasRecorded = false;
  /** The same, without Ottla's own commands that neither write nor read records. */
  hasRecordedApplication = false;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  get frames(): readonly RecordedFrames[] {
    return this.#frames;
  }

  last(count: number): readonly RecordedFrames[] {
    return count === 0 ? [] : this.#frames.slice(-count);
  }

  /** Whether the connection of a request was closed before its response. */
  isUnanswered(frames: RecordedFrames): boolean {
    return frames.tookMs === undefined && this.#connections.get(frames)?.isClosed === true;
  }

  clear(): void {
    this.#frames = [];
    this.#bytes = 0;
  }

  recorded(next: Interceptor, nodeId: number | undefined): Interceptor {
    return (frame, connection, run) => {
      const beganMs = systemClock.elapsed();
      // The buffers of frames and answers are reused.
      const recorded: RecordedFrames = {
        atMs: this.#clock.now(),
        nodeId,
        connection: connection.id,
        request: Buffer.from(frame),
        answer: undefined,
        tookMs: undefined,
      };
      this.#connections.set(recorded, connection);
      this.#keep(recorded);
      const begun = next(frame, connection, run);
      this.hasRecordedApplication ||= isOfApplication(apiKeyOf(recorded.request), connection.clientSoftware.name);
      const answered = (chunks: readonly Chunk[]): readonly Chunk[] => {
        recorded.tookMs = systemClock.elapsed() - beganMs;
        const bytes = chunks.reduce((sum, { length }) => sum + length, 0);
        // A request that `clear` or the limits have removed must not count.
        const isKept = this.#frames.lastIndexOf(recorded) >= 0;
        if (isKept && bytes > 0 && bytes <= MAX_ANSWER_BYTES && chunks.every(isInMemory)) {
          recorded.answer = Buffer.concat(chunks).subarray(4);
          this.#bytes += recorded.answer.length;
          this.#trim();
        }
        return chunks;
      };
      return { ...begun, reply: begun.reply instanceof Promise ? begun.reply.then(answered) : answered(begun.reply) };
    };
  }

  #keep(recorded: RecordedFrames): void {
    this.hasRecorded = true;
    this.#frames.push(recorded);
    this.#bytes += recorded.request.length;
    this.#trim();
  }

  #trim(): void {
    while (this.#frames.length > MAX_REQUESTS || (this.#bytes > MAX_BYTES && this.#frames.length > 1)) {
      const oldest = this.#frames.shift();
      this.#bytes -= (oldest?.request.length ?? 0) + (oldest?.answer?.length ?? 0);
    }
  }
}

/** Every recorded frame passes through here before it is shown or saved. */
export function withoutSecrets(frames: RecordedFrames): RecordedFrames {
  const exchange = Exchange.of(frames.request);
  if (exchange === undefined || !mayHaveSecrets(exchange)) return frames;
  const request = hiddenRequest(exchange);
  const body = frames.answer && answerBody(exchange.api.apiKey, exchange.version, frames.answer);
  const answer = body === undefined ? undefined : hiddenAnswer(exchange, body);
  return { ...frames, answer, ...(request && { request, hasHiddenSecrets: true }) };
}

/** Decodes a recorded request; undefined if its API is unknown. */
export function decoded(frames: RecordedFrames): RecordedRequest | undefined {
  const { atMs, nodeId, connection, request, answer, tookMs } = withoutSecrets(frames);
  const exchange = Exchange.of(request);
  if (exchange === undefined) return undefined;
  const { api, version, clientId, body } = exchange;
  return {
    at: isoTime(atMs),
    ...(nodeId !== undefined && { nodeId }),
    connection,
    clientId,
    api: api.name,
    version,
    request: plain(body),
    answer: answer && plain(answerBody(api.apiKey, version, answer)),
    took: tookMs,
  };
}

export function answerBody(apiKey: number, version: number, answer: Buffer): unknown {
  const response = apis.get(apiKey)?.response;
  if (response === undefined) return undefined;
  // KIP-511: the refusal of a version has version 0.
  const isRefusal =
    response === ApiVersions.response && answer.length > 5 && answer.readInt16BE(4) === ErrorCode.UNSUPPORTED_VERSION;
  const sent = isRefusal ? 0 : version;
  try {
    return decodeMessage(response, sent, answer, readResponseHeader(answer, response, sent).bodyAt);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/** Converts a value so that it can be printed and written as JSON. Short bytes become text, longer ones their length. */
export function plain(value: unknown): unknown {
  if (value instanceof Uint8Array)
    return value.length > 64 ? `(${value.length} bytes)` : Buffer.from(value).toString('latin1');
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, plain(each)]));
}
