import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { isLoopback } from '../../base/index.ts';

/** The sender of a request. */
export interface HttpClient {
  readonly address: string;
  /** Undefined for a client that did not sign in and has no certificate. */
  readonly user: string | undefined;
}

/** TLS and users of an HTTP listener. */
export interface HttpSecurity {
  /** Performs the TLS handshake. Rejects with an error whose message is the reason. Undefined without TLS. */
  readonly secure:
    | ((socket: Socket) => Promise<{ readonly socket: Socket; readonly user: string | undefined }>)
    | undefined;
  /** Whether the port also serves plain HTTP, for health probes and for programs on this machine. */
  readonly isTlsOptional?: boolean;
  /**
   * Resolves to the user of an `Authorization` header, or to the reason for a rejection. Undefined if clients need not sign in.
   */
  readonly signIn:
    | ((
        authorization: string,
        from: { readonly address: string; readonly listener: string },
      ) => Promise<{ readonly user: string } | { readonly reason: string }>)
    | undefined;
}

export const noHttpSecurity: HttpSecurity = { secure: undefined, signIn: undefined };

/**
 * Whether a password in this request would cross the network unencrypted. A proxy that ends TLS says so in a header. A client that
 * sends such a header falsely exposes only its own password.
 */
export function isExposed({ socket, headers }: IncomingMessage): boolean {
  if ('encrypted' in socket || isLoopback(socket.remoteAddress ?? '')) return false;
  return !/^https\b/i.test(String(headers['x-forwarded-proto'])) && !/\bproto="?https\b/i.test(headers.forwarded ?? '');
}

/** Whether the clients of a Kafka listener send their passwords unencrypted, so that TLS for its HTTP interfaces would hide nothing. */
export const sendsPlainPasswords = (protocol: string | undefined, mechanisms: readonly string[]): boolean =>
  protocol?.toUpperCase() === 'SASL_PLAINTEXT' && mechanisms.includes('PLAIN');

/** The content type of a handshake, with which every TLS connection begins. */
const TLS_HANDSHAKE = 0x16;

/** Waits for the first byte, and leaves it in the socket. */
export const beginsWithTls = (socket: Socket): Promise<boolean> =>
  new Promise((done) =>
    socket.once('readable', () => {
      const first = socket.read() as Buffer | null;
      if (first === null) socket.destroy();
      else socket.unshift(first);
      done(first?.[0] === TLS_HANDSHAKE);
    }),
  );

/** The response to a request without a valid user, as of Confluent's REST interfaces. */
export const UNAUTHORIZED = {
  status: 401,
  headers: { 'content-type': 'application/json', 'www-authenticate': 'Basic realm="Ottla", charset="UTF-8"' },
  body: JSON.stringify({ error_code: 401, message: 'Unauthorized' }),
} as const;
