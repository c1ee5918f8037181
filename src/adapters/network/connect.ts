import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { lookUpName } from './name-lookup.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface LinkEvents {
  /** Ends the attempt to connect, while the caller has no `Link` that it could close. */
  readonly signal?: AbortSignal | undefined;
  /** Called when the other node has answered a step of the attempt to connect, and more steps follow. */
  readonly progressed?: () => void;
  /**
   * Returns a buffer into which the next bytes are received, which saves copying them. A connection may use buffers of its own.
   */
  readonly target?: () => Buffer;
  /** Called with received bytes. Those in a buffer of `target` may change after the call. */
  data(bytes: Buffer): void;
  /** Called once when an open connection closes, also after `close`. `error` is the system's error, if there was one. */
  closed(error?: Error): void;
}

/** An open connection to another node. */
export interface Link {
  /** Duration of the SASL session, ms. Afterwards, the other node accepts no more requests (KIP-368). Undefined for no limit. */
  readonly lifetimeMs?: number | undefined;
  write(bytes: Buffer): void;
  close(): void;
}

/** Opens a connection to another node, with TLS and SASL if they are configured. Rejects if that fails. */
export type Connect = (to: Address, events: LinkEvents) => Promise<Link>;

/** Kafka's default of `socket.connection.setup.timeout.ms`. */
const SETUP_TIMEOUT_MS = 10_000;

/** A plain TCP connection. */
export const connectTcp: Connect = ({ host, port }, events) =>
  new Promise((connected, failed) => {
    const onread = events.target && {
      buffer: events.target,
      callback: (count: number, buffer: Uint8Array) => {
        events.data(Buffer.from(buffer.buffer, buffer.byteOffset, count));
        return true;
      },
    };
    const socket = connect({
      host,
      port,
      lookup: lookUpName,
      noDelay: true,
      keepAlive: true,
      ...(onread && { onread }),
    });
    if (events.signal !== undefined) addAbortSignal(events.signal, socket);
    if (onread === undefined) socket.on('data', (bytes: Buffer) => events.data(bytes));
    let error: Error | undefined;
    socket.setTimeout(SETUP_TIMEOUT_MS, () => socket.destroy(new Error(`no connection within ${SETUP_TIMEOUT_MS} ms`)));
    socket.on('error', (cause) => (error = cause));
    socket.once('close', () => failed(error ?? new Error('the connection was closed')));
    socket.once('connect', () => {
      socket.setTimeout(0);
      socket.once('close', () => events.closed(error));
      connected({ write: (bytes) => void socket.write(bytes), close: () => void socket.destroy() });
    });
  });
