import { Backoff, type Clock, type Timer } from '../../base/index.ts';
import type { Infer, Input, Message, MessagePair } from '../../wire/index.ts';
import type { Address, Connect } from './connect.ts';
import { Connection, type Destination } from './connection.ts';
import { NodeUnavailableError } from './node-unavailable-error.ts';

/** Initial and maximum time between two attempts to connect, ms. It doubles after each failure. Kafka's defaults for clients. */
const MIN_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 1_000;

/**
 * The fraction of a session's duration after which its connection is replaced. Apache Kafka's clients re-authenticate from then
 * on.
 */
const USED_LIFETIME = 0.85;

export interface NodeClientOptions extends Destination {
  readonly clientId: string;
  readonly connect: Connect;
  readonly clock: Clock;
  /** Returns memory for a response, for callers that can reuse it. */
  readonly allocate?: (bytes: number) => Buffer;
}

/**
 * Sends requests to another node over one connection, which is opened for the first request and reopened after it has closed. The
 * node answers in order, so a waiting request such as Fetch delays all later ones: use a separate client for such requests.
 */
export class NodeClient {
  readonly #options: NodeClientOptions;
  #connection: Connection | undefined;
  /** The connection with negotiated versions, or the attempt to open it. */
  #ready: Promise<Connection> | undefined;
  /** Time on the monotonic clock from which a new connection replaces this one. */
  #replaceAt = Infinity;
  /** Whether the old connection still waits for its last responses. */
  #isReplacing = false;
  readonly #backoff = new Backoff(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
  /** The earliest time of the next attempt to connect, on the monotonic clock. */
  #connectAt = 0;
  #wait: { readonly timer: Timer; readonly end: () => void } | undefined;
  /** The last answer to a step of an attempt to connect, on the monotonic clock. */
  #progressedAt = -Infinity;
  #isClosed = false;

  constructor(options: NodeClientOptions) {
    this.#options = options;
  }

  get address(): Address {
    return this.#options;
  }

  /**
   * Sends a request, by default in the latest common version. Rejects with NodeUnavailableError if there is no response
   * within `timeoutMs`; the connection is then closed. Rejects with WireError if that version cannot carry the body.
   */
  send<Q extends Message, P extends Message>(
    api: MessagePair<Q, P>,
    body: Input<Q>,
    { timeoutMs, version }: { readonly timeoutMs: number; readonly version?: number },
  ): Promise<Infer<P>> {
    return this.#within(timeoutMs, api, async (connection) =>
      connection.send(api, version ?? connection.versionOf(api), body),
    );
  }

  /**
   * The latest version of the API that both nodes support. Rejects as `send` does.
   * @param options.extendedMs for a slow link: `timeoutMs` starts again after each step of connecting, up to this total
   */
  versionOf(
    api: MessagePair,
    { timeoutMs, extendedMs }: { readonly timeoutMs: number; readonly extendedMs?: number },
  ): Promise<number> {
    return this.#within(timeoutMs, api, (connection) => connection.versionOf(api), extendedMs);
  }

  /** Closes the connection. Requests without a response are rejected. */
  close(): void {
    this.#isClosed = true;
    this.#connection?.close('closed', 'the client was closed');
    this.#wait?.timer.cancel();
    this.#wait?.end();
  }

  async #within<T>(
    timeoutMs: number,
    { request }: MessagePair,
    use: (connection: Connection) => T | Promise<T>,
    extendedMs = 0,
  ): Promise<T> {
    const { host, port, clock } = this.#options;
    let timer: Timer | undefined;
    const latest = clock.elapsed() + extendedMs;
    const timeout = new Promise<never>((_, reject) => {
      const expire = (): void => {
        const leftMs = Math.ceil(Math.min(this.#progressedAt + timeoutMs, latest) - clock.elapsed());
        if (leftMs > 0) return void (timer = clock.after(leftMs, expire));
        const message = `${host}:${port} did not answer ${request.name} within ${timeoutMs} ms`;
        this.#connection?.close('timed out', message);
        reject(new NodeUnavailableError('timed out', message));
      };
      timer = clock.after(timeoutMs, expire);
    });
    try {
      return await Promise.race([this.#connected().then(use), timeout]);
    } finally {
      timer?.cancel();
    }
  }

  #connected(): Promise<Connection> {
    if (this.#ready !== undefined && this.#isReplacing) return this.#ready;
    if (this.#ready === undefined || this.#connection?.isClosed === true) this.#ready = this.#open();
    else if (this.#options.clock.elapsed() >= this.#replaceAt) {
      this.#isReplacing = true;
      this.#ready = this.#ready
        .then((old) => old.retire())
        .then(() => {
          this.#isReplacing = false;
          return this.#open();
        });
    }
    return this.#ready;
  }

  readonly #connect: Connect = (to, events) => {
    const progressed = (): void => void (this.#progressedAt = this.#options.clock.elapsed());
    const attempt = this.#options.connect(to, { ...events, progressed });
    // ApiVersions follows. `Connection` reports a failure.
    attempt.then(progressed, () => {});
    return attempt;
  };

  async #open(): Promise<Connection> {
    const { clock, clientId, allocate } = this.#options;
    this.#connection = undefined;
    this.#replaceAt = Infinity;
    const delayMs = this.#connectAt - clock.elapsed();
    if (delayMs > 0 && !this.#isClosed)
      await new Promise<void>((end) => (this.#wait = { timer: clock.after(delayMs, end), end }));
    this.#wait = undefined;
    if (this.#isClosed) throw new NodeUnavailableError('closed', 'the client was closed');
    this.#connectAt = clock.elapsed() + this.#backoff.nextMs();
    const connection = (this.#connection = new Connection(this.#options, clientId, this.#connect, allocate));
    await connection.ready;
    this.#backoff.reset();
    this.#replaceAt = clock.elapsed() + USED_LIFETIME * (connection.lifetimeMs ?? Infinity);
    return connection;
  }
}
