import { within, type Clock } from '../base/index.ts';
import { NodeUnavailableError } from '../adapters/network/index.ts';
import { ErrorCode, WireError, type Infer, type Input, type Message, type MessagePair } from '../wire/index.ts';
import type { Deadline } from './deadline.ts';
import { KafkaError } from './kafka-error.ts';
import { addressKey, type BrokerAddress, type Channel, type Transport } from './transport.ts';
import { Wakeup } from './wakeup.ts';

/** The body of a request, or a function that builds it for the negotiated version. */
export type Body<Q extends Message> = Input<Q> | ((version: number) => Input<Q>);

export interface SendOptions {
  /** Such as the last version that names topics instead of their ids. */
  readonly maxVersion?: number;
  /** For a request that the broker may hold: the connections of `Client.lane`, so that it delays no other request. */
  readonly lane?: Lane | undefined;
  /** The time for which the broker may hold the request, ms. It is added to the request timeout. */
  readonly waitMs?: number;
  /** For a request that every broker answers at once: it gets half of the time left, so that it can be repeated if it is lost. */
  readonly isQuick?: boolean;
}

/** Sends one request to one broker, without retries. Rejects with KafkaError if there is no response. */
export type Send = <Q extends Message, P extends Message>(
  api: MessagePair<Q, P>,
  body: Body<Q>,
  options?: SendOptions,
) => Promise<Infer<P>>;

export interface LaneOptions {
  readonly transport: Transport;
  readonly clientId: string;
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
}

/** The last attempt of a call gets at least this time, ms, so that it reports the real cause instead of a timeout. */
const MIN_ATTEMPT_MS = 2_000;

/** The wait for a connection before other brokers are tried too, ms. */
const HEAD_START_MS = 1_000;

interface Peer {
  readonly channel: Channel;
  /** The broker reads no request before this time of the monotonic clock, because the client has exceeded a quota (KIP-219). */
  throttledUntil: number;
}

/** One connection to each broker, opened on first use. */
export class Lane {
  readonly #options: LaneOptions;
  readonly #closed: () => void;
  readonly #peers = new Map<string, Peer>();
  readonly #closing: Wakeup;
  #isClosed = false;
  #hasLostRequests = false;

  constructor(options: LaneOptions, closed: () => void) {
    this.#options = options;
    this.#closed = closed;
    this.#closing = new Wakeup(options.clock);
  }

  /** Whether a broker has accepted a connection, and then closed it or not answered. */
  get hasLostRequests(): boolean {
    return this.#hasLostRequests;
  }

  sender(to: BrokerAddress, deadline: Deadline): Send {
    return async (api, body, { maxVersion = Infinity, lane = this, waitMs = 0, isQuick = false } = {}) => {
      const { clock } = this.#options;
      const peer = lane.#peer(to);
      // A request on a separate lane has no limit of its own: a consumer under a quota is slow, but does not fail.
      if (peer.throttledUntil > clock.elapsed()) await lane.#awaitThrottle(peer, lane === this ? deadline : undefined);
      const timeoutMs = this.#limit(isQuick ? deadline.leftMs / 2 : deadline.leftMs);
      try {
        const version = Math.min(await this.#versionOf(peer, api, deadline), maxVersion);
        const input = typeof body === 'function' ? body(version) : body;
        const response = await peer.channel.send(api, input, { timeoutMs: timeoutMs + waitMs, version });
        const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number };
        if (throttleTimeMs > 0) peer.throttledUntil = Math.max(peer.throttledUntil, clock.elapsed() + throttleTimeMs);
        return response;
      } catch (error) {
        return lane.#fail(error);
      }
    };
  }

  /**
   * Resolves to the first broker that is ready for a request of this API. A frozen broker accepts a connection and then stays silent,
   * so `spares` are tried if `preferred` is slow. Rejects like a `Send` if `preferred` fails first.
   */
  async firstReady(
    preferred: BrokerAddress,
    spares: readonly BrokerAddress[],
    api: MessagePair,
    deadline: Deadline,
  ): Promise<BrokerAddress> {
    if (spares.length === 0) return preferred;
    const connect = async (to: BrokerAddress): Promise<BrokerAddress> => {
      await this.#versionOf(this.#peer(to), api, deadline);
      return to;
    };
    const own = connect(preferred).catch((error: unknown) => this.#fail(error));
    const quick = await within(this.#options.clock, HEAD_START_MS, own, undefined);
    return quick ?? Promise.race([own, Promise.any(spares.map(connect)).catch(() => own)]);
  }

  /** Rejects the requests that wait for a response, and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const { channel } of this.#peers.values()) channel.close();
    this.#closing.notify();
    this.#closed();
  }

  /** A silent broker gets half of the time left, so that another attempt can follow. One that answers slowly gets all of it. */
  #versionOf({ channel }: Peer, api: MessagePair, { leftMs }: Deadline): Promise<number> {
    return channel.versionOf(api, { timeoutMs: this.#limit(leftMs / 2), extendedMs: this.#limit(leftMs) });
  }

  #limit(ms: number): number {
    return Math.min(this.#options.requestTimeoutMs, Math.max(Math.ceil(ms), MIN_ATTEMPT_MS));
  }

  #fail(error: unknown): never {
    this.#checkOpen();
    const { reason } = error as Partial<NodeUnavailableError>;
    if (reason === 'closed' || reason === 'timed out') this.#hasLostRequests = true;
    throw translated(error as Error);
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new Error('the client is closed');
  }

  async #awaitThrottle(peer: Peer, deadline: Deadline | undefined): Promise<void> {
    for (;;) {
      const pauseMs = Math.ceil(peer.throttledUntil - this.#options.clock.elapsed());
      if (pauseMs <= 0) return;
      if (deadline?.leftMs === 0) {
        const detail = `the client has exceeded a quota, and the broker throttles it for another ${pauseMs} ms`;
        throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, detail);
      }
      await this.#closing.wait(Math.min(pauseMs, deadline?.leftMs ?? Infinity));
      this.#checkOpen();
    }
  }

  #peer(to: BrokerAddress): Peer {
    this.#checkOpen();
    const key = addressKey(to);
    const peer = this.#peers.get(key) ?? {
      channel: this.#options.transport.open(to, this.#options),
      throttledUntil: -Infinity,
    };
    this.#peers.set(key, peer);
    return peer;
  }
}

/** Node's and OpenSSL's codes for a refused certificate or handshake. */
const TLS_FAILURE = /^ERR_(SSL|TLS)_|CERT|^UNABLE_TO_/;

function translated(error: Error): Error {
  if (error instanceof WireError) return new KafkaError(ErrorCode.UNSUPPORTED_VERSION, undefined, error.message);
  if (!(error instanceof NodeUnavailableError)) return error;
  const { reason, cause, message } = error;
  const { errorCode, code = '' } = (cause ?? {}) as { readonly errorCode?: number; readonly code?: string };
  if (errorCode !== undefined) return new KafkaError(errorCode, undefined, message);
  if (TLS_FAILURE.test(code)) return new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, 'TLS', message.trim());
  if (reason === 'no common version') return new KafkaError(ErrorCode.UNSUPPORTED_VERSION, undefined, message);
  if (reason === 'timed out') return new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, message);
  return new KafkaError(ErrorCode.NETWORK_EXCEPTION, undefined, message);
}
