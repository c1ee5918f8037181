import { messageOf, Queue } from '../../base/index.ts';
import {
  decodeMessage,
  encodeRequestFrame,
  readResponseHeader,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
} from '../../wire/index.ts';
import { ApiVersions } from '../../wire/messages/index.ts';
import type { Address, Connect, Link } from './connect.ts';
import { Frames } from './frames.ts';
import { NodeUnavailableError } from './node-unavailable-error.ts';

/** Supported by every release since 2.4. Later versions have no additional fields that are used here. */
const API_VERSIONS_VERSION = 3;

export interface Destination extends Address {
  /** What this side is, by default a broker. A broker that imitates an older release limits the versions only for clients. */
  readonly role?: 'broker' | 'client' | undefined;
}

interface Sent {
  readonly correlationId: number;
  readonly answered: (frame: Buffer) => void;
  readonly failed: (error: NodeUnavailableError) => void;
}

/** One connection to another node. Requests are pipelined; the node answers them in order. */
export class Connection {
  readonly #name: string;
  readonly #clientId: string;
  readonly #frames: Frames;
  readonly #sent = new Queue<Sent>();
  readonly #opening = new AbortController();
  #correlationId = 0;
  #link: Link | undefined;
  #error: NodeUnavailableError | undefined;
  #versions: ReadonlyMap<number, readonly [lowest: number, highest: number]> = new Map();
  /** Resolves when requests can be sent. Rejects with NodeUnavailableError. */
  readonly ready: Promise<void>;
  #notReady: (error: NodeUnavailableError) => void = () => {};
  /** Set by `retire`, and called when the connection closes. */
  #retired: (() => void) | undefined;

  constructor(to: Destination, clientId: string, connect: Connect, allocate?: (bytes: number) => Buffer) {
    this.#frames = new Frames(allocate);
    this.#name = `${to.host}:${to.port}`;
    this.#clientId = clientId;
    this.ready = new Promise((opened, failed) => {
      this.#notReady = failed;
      this.#open(to, connect).then(opened, failed);
    });
  }

  get isClosed(): boolean {
    return this.#error !== undefined;
  }

  /** `Link.lifetimeMs`; undefined before the connection is ready. */
  get lifetimeMs(): number | undefined {
    return this.#link?.lifetimeMs;
  }

  /** Closes the connection after the responses to all sent requests. Resolves when it is closed. */
  retire(): Promise<void> {
    if (this.isClosed) return Promise.resolve();
    return new Promise((done) => {
      this.#retired = done;
      this.#closeIfRetired();
    });
  }

  #closeIfRetired(): void {
    if (this.#retired !== undefined && this.#sent.length === 0)
      this.close('closed', `the connection to ${this.#name} is replaced`);
  }

  /** The latest version of the API that both nodes support. Throws NodeUnavailableError if there is none. */
  versionOf({ request }: MessagePair): number {
    const [lowest, highest] = this.#versions.get(request.apiKey) ?? [0, -1];
    const version = Math.min(highest, request.versions[1]);
    if (version >= Math.max(lowest, request.versions[0])) return version;
    const theirs = highest < 0 ? 'does not support it' : `supports versions ${lowest} to ${highest}`;
    throw new NodeUnavailableError('no common version', `${request.name}: ${this.#name} ${theirs}`);
  }

  /** Rejects with NodeUnavailableError if the connection closes first. Throws WireError if the body cannot be encoded. */
  async send<Q extends Message, P extends Message>(
    { request, response }: MessagePair<Q, P>,
    version: number,
    body: Input<Q>,
  ): Promise<Infer<P>> {
    if (this.#link === undefined || this.#error !== undefined) throw this.#error ?? this.#closedError();
    const correlationId = (this.#correlationId = (this.#correlationId + 1) & 0x7fffffff);
    const frame = encodeRequestFrame(request, version, { correlationId, clientId: this.#clientId }, body);
    const answer = new Promise<Buffer>((answered, failed) => this.#sent.push({ correlationId, answered, failed }));
    this.#link.write(frame.length === 1 ? (frame[0] as Buffer) : Buffer.concat(frame));
    const received = await answer;
    try {
      return decodeMessage(response, version, received, readResponseHeader(received, response, version).bodyAt);
    } catch (cause) {
      throw this.close('closed', `${this.#name} sent a malformed ${response.name}: ${String(cause)}`, cause);
    }
  }

  /** Closes the connection and rejects all requests without a response. Returns the error that they get. */
  close(reason: NodeUnavailableError['reason'], message: string, cause?: unknown): NodeUnavailableError {
    if (this.#error !== undefined) return this.#error;
    const error = (this.#error = new NodeUnavailableError(reason, message, cause));
    if (this.#link === undefined) this.#opening.abort(error);
    else this.#link.close();
    this.#notReady(error);
    for (let sent = this.#sent.shift(); sent !== undefined; sent = this.#sent.shift()) sent.failed(error);
    this.#retired?.();
    return error;
  }

  async #open(to: Destination, connect: Connect): Promise<void> {
    let link: Link;
    try {
      link = await connect(to, {
        signal: this.#opening.signal,
        target: () => this.#frames.target(),
        data: (bytes) => this.#received(bytes),
        closed: (cause) => void this.close('closed', this.#closedError(cause).message, cause),
      });
    } catch (cause) {
      // Node's error has no message if it tried several addresses of a host.
      const why = messageOf(cause) || (cause as NodeJS.ErrnoException).code;
      throw this.close('no connection', `no connection to ${this.#name}: ${why}`, cause);
    }
    // `close` was called while the connection was being opened.
    if (this.#error !== undefined) {
      link.close();
      throw this.#error;
    }
    this.#link = link;
    const software = { clientSoftwareName: 'ottla', clientSoftwareVersion: to.role ?? 'broker' };
    const { errorCode, apiKeys } = await this.send(ApiVersions, API_VERSIONS_VERSION, software);
    if (errorCode !== 0) throw this.close('no common version', `${this.#name} refused ApiVersions: error ${errorCode}`);
    this.#versions = new Map(apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, [minVersion, maxVersion]]));
  }

  #received(bytes: Buffer): void {
    if (this.#error !== undefined) return;
    try {
      for (const frame of this.#frames.add(bytes)) {
        const correlationId = frame.readInt32BE();
        const sent = this.#sent.first;
        if (sent?.correlationId !== correlationId) throw new RangeError(`no request has the id ${correlationId}`);
        this.#sent.shift();
        sent.answered(frame);
      }
      this.#closeIfRetired();
    } catch (cause) {
      this.close('closed', `${this.#name} sent a malformed response: ${messageOf(cause)}`, cause);
    }
  }

  #closedError(cause?: Error): NodeUnavailableError {
    const why = cause === undefined ? '' : `: ${cause.message}`;
    return new NodeUnavailableError('closed', `${this.#name} closed the connection${why}`, cause);
  }
}
