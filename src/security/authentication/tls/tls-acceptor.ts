import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { systemClock, TurnLimit } from '../../../base/index.ts';
import { proxyHeaderProblem } from '../../../adapters/network/index.ts';
import { subjectOf } from './distinguished-name.ts';
import { contextOptions, type TlsSettings } from './tls-settings.ts';

/** An accepted connection after its handshake. */
export interface Secured {
  readonly socket: TLSSocket;
  /** The user according to the client's certificate; undefined without a certificate. */
  readonly user: string | undefined;
}

/** Longest time for a handshake, ms. */
const HANDSHAKE_TIMEOUT_MS = 120_000;

/** OpenSSL signs each handshake on the event loop. After a restart, thousands of clients can connect at once. */
const HANDSHAKES_PER_TURN = 4;

const TOO_LONG = 'the TLS handshake took too long';
const NO_CERTIFICATE = 'the client has no certificate, and ssl.client.auth is required';
const CLOSED = 'the client closed the connection during the TLS handshake';

/** The client left without an alert and without being refused, as the health check of a load balancer does. */
export class AbandonedHandshake extends Error {
  override name = 'AbandonedHandshake';
}

interface Waiting {
  secured(socket: TLSSocket): void;
  failed(reason: string): void;
  /** Set when the handshake has keys, if the listener requires a certificate. */
  socket?: TLSSocket;
}

/** Performs the TLS handshakes of a listener whose sockets are accepted elsewhere. */
export class TlsAcceptor {
  /** Does not listen. It receives the sockets by its event 'connection', as documented by Node. */
  #server: Server;
  readonly #handshakeTimeoutMs: number;
  /** By `peerOf`, because the events of `#server` have another socket object than `accept`. */
  readonly #waiting = new Map<string, Waiting>();
  readonly #turns = new TurnLimit(systemClock, HANDSHAKES_PER_TURN);
  #settings: TlsSettings;

  /** @param maxIdleMs `connections.max.idle.ms`; negative for no limit */
  constructor(settings: TlsSettings, maxIdleMs: number) {
    this.#settings = settings;
    this.#handshakeTimeoutMs = maxIdleMs < 0 ? HANDSHAKE_TIMEOUT_MS : Math.min(maxIdleMs, HANDSHAKE_TIMEOUT_MS);
    this.#server = this.#createServer(settings);
  }

  get settings(): TlsSettings {
    return this.#settings;
  }

  /** Uses other keys and authorities for new connections. */
  use(settings: TlsSettings): void {
    this.#server = this.#createServer(settings);
    this.#settings = settings;
  }

  /** Rejects if there is no handshake, with an error whose message is the reason. */
  accept(socket: Socket): Promise<Secured> {
    if (socket.destroyed) return Promise.reject(new Error('the client closed the connection before the TLS handshake'));
    const peer = peerOf(socket);
    return new Promise<Secured>((done, failed) => {
      const refuse = (reason: string): void => {
        this.#waiting.delete(peer);
        failed(reason === CLOSED ? new AbandonedHandshake(reason) : new Error(reason));
      };
      const whenClosed = (): void => {
        const error = waiting.socket?.authorizationError;
        refuse(error ? `the client's certificate is not trusted: ${String(error)}` : CLOSED);
      };
      const waiting: Waiting = {
        failed: (reason) => (reason === CLOSED ? whenClosed() : refuse(reason)),
        secured: (secured) => {
          this.#waiting.delete(peer);
          socket.off('close', whenClosed);
          const identity = this.#identityOf(secured);
          if (!('problem' in identity)) return done({ socket: secured, user: identity.user });
          secured.on('error', () => {});
          secured.destroy();
          refuse(identity.problem);
        },
      };
      this.#waiting.set(peer, waiting);
      socket.once('close', whenClosed);
      socket.on('error', () => {});
      this.#beginAfterHello(socket, refuse);
    });
  }

  /** Only clients that have sent bytes wait for a turn, so that silent ones delay no others. */
  #beginAfterHello(socket: Socket, refuse: (reason: string) => void): void {
    const onTimeout = (): void => refuse(TOO_LONG);
    socket.setTimeout(this.#handshakeTimeoutMs, onTimeout);
    socket.once('readable', () => {
      socket.setTimeout(0, onTimeout);
      if (socket.readableLength === 0) return void socket.destroy();
      const hello = socket.read() as Buffer;
      const problem = proxyHeaderProblem(hello);
      if (problem !== undefined) return refuse(problem);
      socket.unshift(hello);
      void this.#turns.pass().then(() => socket.destroyed || this.#server.emit('connection', socket));
    });
  }

  #createServer(settings: TlsSettings): Server {
    const server = createServer({
      ...contextOptions(settings),
      requestCert: settings.clientAuth !== 'none',
      // With this option, a client without a certificate gets a TLS alert with the reason. `#identityOf` checks all clients.
      rejectUnauthorized: settings.clientAuth === 'required' && (settings.trust?.isOpenSslEnough ?? true),
      handshakeTimeout: this.#handshakeTimeoutMs,
    })
      .on('secureConnection', (socket) => this.#waiting.get(peerOf(socket))?.secured(socket))
      .on('tlsClientError', (error: NodeJS.ErrnoException, socket) =>
        this.#waiting.get(peerOf(socket))?.failed(explain(error)),
      );
    // Node closes the socket of an untrusted certificate as if the client had left. Only this event has that socket in time.
    if (settings.clientAuth === 'required')
      server.on('keylog', (_line, socket) => {
        const waiting = this.#waiting.get(peerOf(socket));
        if (waiting !== undefined) waiting.socket = socket;
      });
    return server;
  }

  #identityOf(socket: TLSSocket): { readonly user: string | undefined } | { readonly problem: string } {
    const { clientAuth, trust } = this.#settings;
    const certificate = clientAuth === 'none' ? undefined : socket.getPeerX509Certificate();
    if (certificate === undefined) return clientAuth === 'required' ? { problem: NO_CERTIFICATE } : { user: undefined };
    const name = subjectOf(certificate);
    if (!socket.authorized && trust?.accepts(certificate, 'client', socket) !== true)
      return { problem: `the client's certificate of ${name} is not trusted: ${String(socket.authorizationError)}` };
    const user = this.#settings.mapping(name);
    return user === undefined ? { problem: `no rule of ssl.principal.mapping.rules matches ${name}` } : { user };
  }
}

/** Includes the local port, because a client may connect from one port to several listeners with the same keys. */
const peerOf = ({ remoteAddress, remotePort, localPort }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localPort}`;

function explain({ code, message }: NodeJS.ErrnoException): string {
  switch (code) {
    case 'ERR_SSL_HTTP_REQUEST':
      return 'the client speaks HTTP without TLS';
    case 'ERR_SSL_WRONG_VERSION_NUMBER':
    case 'ERR_SSL_PACKET_LENGTH_TOO_LONG':
      return 'the client does not speak TLS: set security.protocol in the client';
    case 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE':
      return NO_CERTIFICATE;
    case 'ECONNRESET':
    case 'EPIPE':
    case 'ERR_SSL_UNEXPECTED_EOF_WHILE_READING':
      return CLOSED;
    case 'ERR_TLS_HANDSHAKE_TIMEOUT':
      return TOO_LONG;
    default:
      // OpenSSL's message: thread, 'error', number, library, function, reason, source file.
      return `the TLS handshake failed: ${/^\w+:error:(?:[^:]*:){3}([^:]+):/.exec(message)?.[1] ?? code ?? message}`;
  }
}
