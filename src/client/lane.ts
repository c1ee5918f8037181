import type { Clock } from '../base/index.ts';
import type { NodeUnavailableError } from '../network/index.ts';
import { ErrorCode, type Infer, type Input, type Message, type MessagePair } from '../wire/index.ts';
import type { Deadline } from './deadline.ts';
import { KafkaError } from './kafka-error.ts';
import type { BrokerAddress, Channel, Transport } from './transport.ts';

/** The body of a request, or a function that builds it for the negotiated version. */
export type Body<Q extends Message> = Input<Q> | ((version: number) => Input<Q>);

export interface SendOptions {
  /** Such as the last version that names topics instead of their ids. */
  readonly maxVersion?: number;
  /** For a request that the broker may hold: the connections of `Client.lane`, so that it delays no other request. */
  readonly lane?: Lane;
  /** The time for which the broker may hold the request, ms. It is added to the request timeout. */
  readonly waitMs?: number;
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

/** One connection to each broker, opened on first use. */
export class Lane {
  readonly #options: LaneOptions;
  readonly #closed: () => void;
  readonly #channels = new Map<string, Channel>();
  #isClosed = false;

  constructor(options: LaneOptions, closed: () => void) {
    this.#options = options;
    this.#closed = closed;
  }

  sender(to: BrokerAddress, deadline: Deadline): Send {
    return async (api, body, { maxVersion = Infinity, lane = this, waitMs = 0 } = {}) => {
      const channel = lane.#channel(to);
      const timeoutMs = Math.min(this.#options.requestTimeoutMs, Math.max(deadline.leftMs, MIN_ATTEMPT_MS));
      try {
        const version = Math.min(await channel.versionOf(api, { timeoutMs }), maxVersion);
        const input = typeof body === 'function' ? body(version) : body;
        return await channel.send(api, input, { timeoutMs: timeoutMs + waitMs, version });
      } catch (error) {
        lane.#checkOpen();
        throw translated(error as Error);
      }
    };
  }

  /** Rejects the requests that wait for a response, and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const channel of this.#channels.values()) channel.close();
    this.#closed();
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new Error('the client is closed');
  }

  #channel(to: BrokerAddress): Channel {
    this.#checkOpen();
    const key = `${to.host}:${to.port}`;
    const channel = this.#channels.get(key) ?? this.#options.transport.open(to, this.#options);
    this.#channels.set(key, channel);
    return channel;
  }
}

/** Node's and OpenSSL's codes for a refused certificate or handshake. */
const TLS_FAILURE = /^ERR_(SSL|TLS)_|CERT|^UNABLE_TO_/;

function translated(error: Error): Error {
  if (error.name === 'WireError') return new KafkaError(ErrorCode.UNSUPPORTED_VERSION, undefined, error.message);
  if (error.name !== 'NodeUnavailableError') return error;
  const { reason, cause, message } = error as NodeUnavailableError;
  const { errorCode, code = '' } = (cause ?? {}) as { readonly errorCode?: number; readonly code?: string };
  if (errorCode !== undefined) return new KafkaError(errorCode, undefined, message);
  if (TLS_FAILURE.test(code)) return new KafkaError(ErrorCode.SASL_AUTHENTICATION_FAILED, 'TLS', message.trim());
  if (reason === 'no common version') return new KafkaError(ErrorCode.UNSUPPORTED_VERSION, undefined, message);
  if (reason === 'timed out') return new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, message);
  // Node's error has no message if it tried several addresses of a host.
  return new KafkaError(ErrorCode.NETWORK_EXCEPTION, undefined, message.endsWith(': ') ? message + code : message);
}
