import { codec, type Infer, type Input, type Message, type MessagePair, type Reader } from '../wire/index.ts';
import type { ConnectionContext } from './connections/connection-context.ts';
import type { Rights } from './rights/rights.ts';
import type { Note } from './watch/watched-broker.ts';

/** The context of a request: everything except its body. */
export interface RequestContext {
  readonly version: number;
  readonly clientId: string | null;
  readonly connection: ConnectionContext;
  /** Limit of the response in bytes; smaller while many responses are unsent. */
  readonly maxReplyBytes: number;
  /** The rights of the principal. Undefined without an authorizer: every client may then do everything. */
  readonly rights?: Rights;
  /** Guards and handlers add facts that the response lacks, such as the rule behind a refusal. Undefined unless clients are watched. */
  readonly notes?: Note[] | undefined;
}

/** Returned by a handler that sends no response: Produce with acks=0. */
export const noReply: unique symbol = Symbol('no reply');

export interface RouteOptions<Q extends Message, Prepared> {
  /** Versions served. Written as numbers, so that a message of a newer Kafka is not served before its handler is ready. */
  readonly versions: readonly [lowest: number, highest: number];
  /** Versions of the message that are not served, each with the reason. */
  readonly declined?: Readonly<Record<number, string>>;
  /** Versions in ApiVersions, if they differ from those served. */
  readonly advertised?: readonly [lowest: number, highest: number];
  /** Whether ApiVersions leaves the API out at the moment. Requests are answered all the same. */
  readonly hidden?: () => boolean;
  /** Whether the next request of the connection may start before this one's response. Default: no, as in Apache Kafka. */
  readonly pipelined?: boolean;
  /**
   * Returns the parameter `prepared` of the handler, or a promise of it, for which this and later requests of the connection
   * wait.
   */
  readonly preparation?: (request: Infer<Q>, context: RequestContext) => Prepared | Promise<Prepared>;
}

export interface Route {
  readonly apiKey: number;
  readonly name: string;
  readonly versions: readonly [lowest: number, highest: number];
  readonly declined: Readonly<Record<number, string>>;
  readonly advertised: readonly [lowest: number, highest: number];
  /** Whether ApiVersions leaves the API out at the moment. */
  hidden(): boolean;
  readonly pipelined: boolean;
  readonly request: Message;
  readonly response: Message;
  /** Decodes a body. Throws WireError. */
  read(reader: Reader, version: number): unknown;
  /** Returns the parameter `prepared` of `handle`, or a promise of it. */
  preparation(request: unknown, context: RequestContext): unknown;
  /** Runs the handler up to its first await, so that requests are handled in order of arrival. May return `noReply`. */
  handle(request: unknown, context: RequestContext, prepared: unknown): unknown;
}

/** Connects an API's messages to its handler. ApiVersions lists the APIs that have a route. */
export function route<Q extends Message, P extends Message, Prepared = undefined>(
  { request, response }: MessagePair<Q, P>,
  options: RouteOptions<Q, Prepared>,
  answer: (
    request: Infer<Q>,
    context: RequestContext,
    prepared: Prepared,
  ) => Promise<Input<P> | typeof noReply> | Input<P>,
): Route {
  const { versions, declined = {} } = options;
  return {
    apiKey: request.apiKey,
    name: request.name.replace(/Request$/, ''),
    versions,
    declined,
    advertised: options.advertised ?? versions,
    hidden: () => options.hidden?.() ?? false,
    pipelined: options.pipelined ?? false,
    request,
    response,
    read: (reader, version) => codec(request, version).decode(reader),
    preparation: (body, context) => options.preparation?.(body as Infer<Q>, context),
    handle: (body, context, prepared) => answer(body as Infer<Q>, context, prepared as Prepared),
  };
}
