import { laterTurn, type Clock } from '../base/index.ts';
import {
  decodeMessage,
  encodeRequestFrame,
  isInMemory,
  readResponseHeader,
  type Chunk,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
} from '../wire/index.ts';
import { THIS_BROKER, type Principal } from '../metadata/index.ts';
import { ConnectionContext } from './connections/connection-context.ts';
import type { Pipeline } from './pipeline.ts';

/** Sends a request and resolves to the response. Rejects if the request cannot be answered. */
export type OwnRequests = <Q extends Message, P extends Message>(
  api: MessagePair<Q, P>,
  body: Input<Q>,
  options?: {
    readonly version?: number;
    readonly clientId?: string;
    readonly principal?: Principal;
    /** Requests with the same signal share a connection, which closes with it. Without one, the connection ends with the request. */
    readonly closing?: AbortSignal | undefined;
  },
) => Promise<Infer<P>>;

interface OwnRequestOptions {
  readonly listener: string;
  readonly clock: Clock;
  /** A larger response arrives in a later turn. A series of requests otherwise runs in microtasks, and blocks the event loop. */
  readonly maxBytesAtOnce?: number;
}

/** Requests of this process to its own broker: like those of a client, but without a socket and without an interceptor. */
export function ownRequests(
  pipeline: Pipeline,
  { listener, clock, maxBytesAtOnce = 32 * 1024 }: OwnRequestOptions,
): OwnRequests {
  const shared = new WeakMap<AbortSignal, ConnectionContext>();
  const connectionOf = (principal: Principal, closing: AbortSignal | undefined): ConnectionContext => {
    const known = closing && shared.get(closing);
    if (known !== undefined) return known;
    const connection = new ConnectionContext({ id: 0, listener, clientAddress: '127.0.0.1', principal });
    if (closing !== undefined) shared.set(closing, connection);
    closing?.addEventListener('abort', () => connection.closed());
    return connection;
  };
  return async ({ request, response }, body, options = {}) => {
    const { principal = THIS_BROKER, closing } = options;
    const connection = connectionOf(principal, closing);
    const version = options.version ?? pipeline.highestVersion(request.apiKey) ?? request.versions[1];
    const header = { correlationId: 0, clientId: options.clientId ?? 'ottla' };
    const frame = Buffer.concat(encodeRequestFrame(request, version, header, body)).subarray(4);
    const answer = await answerFrame(pipeline, frame, connection, clock).finally(() => closing ?? connection.closed());
    if (answer.length > maxBytesAtOnce) await laterTurn(clock);
    return decodeMessage(response, version, answer, readResponseHeader(answer, response, version).bodyAt);
  };
}

/** Returns the response that a client with this connection context would get. Both frames are without their size. */
export async function answerFrame(
  pipeline: Pipeline,
  frame: Buffer,
  client: ConnectionContext,
  clock: Clock,
): Promise<Buffer> {
  return (await wholeAnswer(await pipeline.run(frame, client, clock.elapsed()).reply)).subarray(4);
}

/** Reads all chunks of a response into memory. */
export async function wholeAnswer(chunks: readonly Chunk[]): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (const chunk of chunks) {
    if (isInMemory(chunk)) {
      parts.push(chunk);
      continue;
    }
    const part = Buffer.allocUnsafe(chunk.length);
    for (let filled = 0; filled < part.length;) {
      const count = await chunk.read(part.subarray(filled));
      if (count === 0) throw new Error('the records were deleted while they were read');
      filled += count;
    }
    parts.push(part);
  }
  return Buffer.concat(parts);
}
