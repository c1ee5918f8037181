import { ConnectionContext } from '../../server/index.ts';
import {
  apiKeyOf,
  decodeMessage,
  Reader,
  readRequestHeader,
  WireError,
  type Infer,
  type Message,
} from '../../wire/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';

/** A request of a client. Its body is decoded on first use. */
export class Exchange {
  readonly api: Api;
  readonly version: number;
  /** Lower than `version` if the broker has rewritten the request of an old client. */
  readonly sentVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  readonly connection: ConnectionContext;
  readonly frame: Buffer;
  readonly bodyAt: number;
  #body: unknown;

  private constructor(frame: Buffer, connection: ConnectionContext, api: Api) {
    const header = readRequestHeader(new Reader(frame), () => api.request.flexibleSince);
    this.api = api;
    this.version = header.apiVersion;
    this.sentVersion = connection.removedVersion ?? header.apiVersion;
    this.correlationId = header.correlationId;
    this.clientId = header.clientId;
    this.connection = connection;
    this.frame = frame;
    this.bodyAt = header.bodyAt;
  }

  /** Reads a recorded request, which has no connection. */
  static of(frame: Buffer): Exchange | undefined {
    return Exchange.read(frame, new ConnectionContext({ id: 0, listener: '', clientAddress: '' }));
  }

  /** Undefined if the API is unknown or the header is malformed. */
  static read(frame: Buffer, connection: ConnectionContext): Exchange | undefined {
    const api = apis.get(apiKeyOf(frame));
    if (api === undefined) return undefined;
    try {
      return new Exchange(frame, connection, api);
    } catch (error) {
      if (error instanceof WireError) return undefined;
      throw error;
    }
  }

  /** Undefined if the body is malformed or of an unknown version. */
  get body(): unknown {
    if (this.#body !== undefined) return this.#body;
    const [lowest, highest] = this.api.request.versions;
    if (this.version < lowest || this.version > highest) return undefined;
    try {
      return (this.#body = decodeMessage(this.api.request, this.version, this.frame, this.bodyAt));
    } catch (error) {
      if (error instanceof WireError) return undefined;
      throw error;
    }
  }

  /** The body if the request belongs to this API. */
  bodyOf<M extends Message>(request: M): Infer<M> | undefined {
    return this.api.request.apiKey === request.apiKey ? (this.body as Infer<M> | undefined) : undefined;
  }
}

/** Returns the name of a topic id. */
export type TopicNames = (topicId: string) => string | undefined;
