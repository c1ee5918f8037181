import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { hostname } from 'node:os';
import {
  assert,
  listen,
  NEAR_FILE_LIMIT,
  nextTurn,
  systemClock,
  type Clock,
  type KeptPorts,
  type Listening,
  type Logger,
} from '../../base/index.ts';
import { browserRefusal, corsHeaders, isPreflight, type BrowserRules } from './browser-guard.ts';
import type { HttpAddress, HttpEndpoint } from './http-address.ts';
import { HttpConnection } from './http-connection.ts';
import {
  beginsWithTls,
  isExposed,
  noHttpSecurity,
  UNAUTHORIZED,
  type HttpClient,
  type HttpSecurity,
} from './http-security.ts';
import { sendPlain, type PlainRequest, type PlainResponse } from './plain-response.ts';

/** Answers a request: the `fetch` of a Hono app, which finds the client in `context.env`. */
export type RequestHandler = (request: Request, client: HttpClient) => Response | Promise<Response>;

/** Answers a request. It needs no library besides `node:http`. */
type PlainHandler = (request: PlainRequest, client: HttpClient) => PlainResponse | Promise<PlainResponse>;

type Respond = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

export interface HttpListenerOptions {
  /** Name in log messages, such as `the schema registry`. */
  readonly name: string;
  readonly listener: HttpAddress & Pick<HttpEndpoint, 'allowedOrigins' | 'allowsPlainPasswords'>;
  /** By default, the listener has neither TLS nor users. */
  readonly security?: HttpSecurity | undefined;
  /**
   * Whether the handler checks passwords or tokens itself. Other machines then need TLS, as they do with `security.signIn`. Called for
   * the first connection.
   */
  readonly takesSecrets?: () => boolean;
  /** Keeps the port after `close`. Connections are then closed until the next listener of this name opens. */
  readonly keptPorts?: KeptPorts | undefined;
  /** Maximum number of open connections. A further one replaces the one that has waited longest for its client. */
  readonly maxConnections: number;
  /** Whether a connection stays open for further requests. */
  readonly keepsAlive: boolean;
  /**
   * The time that a client has for the headers of a request, then for its body, then to read the response and send the next
   * headers, ms. The time of the handler does not count.
   */
  readonly timeoutMs: number;
  /** Whether the handler serves pages, whose requests pass the guard. */
  readonly hasPages?: boolean;
  /** Paths that need no password. */
  readonly openPaths?: readonly string[];
  /** Called for the first connection. */
  readonly load: () => Promise<RequestHandler | { readonly plain: PlainHandler }>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const MAX_HEADER_BYTES = 16 * 1024;

let overrideGlobalObjects = false;

/**
 * Lets the HTTP library replace the global `Request` and `Response` by its own, which halves the CPU time of a small request.
 * Not for a test broker, which runs in the process of its user.
 */
export function useLightHttpClasses(): void {
  overrideGlobalObjects = true;
}

/**
 * Serves HTTP. Before the first connection it only has a listening socket; then it loads the HTTP libraries, which take
 * 40 ms and 10 MB.
 */
export class HttpListener {
  readonly #options: HttpListenerOptions;
  readonly #connections = new Set<HttpConnection>();
  /** By the socket that carries HTTP, which with TLS is not the accepted one. */
  readonly #bySocket = new WeakMap<Socket, HttpConnection>();
  #servers: readonly Server[] = [];
  #http: Promise<(socket: Socket) => void> | undefined;
  #isClosed = false;

  constructor(options: HttpListenerOptions) {
    this.#options = options;
  }

  /** Resolves to the port. Rejects with the system's error, such as EADDRINUSE. */
  async open(): Promise<number> {
    const { name, listener, logger, keptPorts } = this.#options;
    const accept = (socket: Socket): void => this.#accept(socket);
    if (keptPorts !== undefined)
      return keptPorts.open(name, accept, (arrived) => bind(name, listener, logger, arrived));
    const { port, servers } = await bind(name, listener, logger, accept);
    this.#servers = servers;
    return port;
  }

  /** Stops listening and closes all connections. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const closed = this.#servers.map(
      (server) => new Promise<void>((done) => (server.listening ? server.close(() => done()) : done())),
    );
    for (const connection of this.#connections) connection.close();
    await Promise.all(closed);
  }

  #accept(socket: Socket): void {
    if (this.#isClosed) return void socket.destroy();
    const { name, maxConnections, timeoutMs, clock, logger } = this.#options;
    const connection = new HttpConnection(socket, clock, timeoutMs);
    this.#connections.add(connection);
    socket.on('close', () => this.#connections.delete(connection));
    if (this.#connections.size > maxConnections) this.#closeLongestWaiting();
    if (socket.destroyed) return;
    this.#http ??= this.#load();
    this.#http.then(
      (serve) => this.#secure(socket, connection, serve),
      (error: unknown) => {
        // `npm ci` removes the files for a moment.
        this.#http = undefined;
        logger.error(`${name} cannot be served`, { error });
        socket.destroy();
      },
    );
  }

  #closeLongestWaiting(): void {
    const longest = [...this.#connections].reduce((a, b) => (b.waitingSince < a.waitingSince ? b : a));
    this.#connections.delete(longest);
    longest.close();
  }

  async #secure(socket: Socket, connection: HttpConnection, serve: (socket: Socket) => void): Promise<void> {
    const { name, logger, security = noHttpSecurity } = this.#options;
    if (socket.destroyed) return;
    const address = socket.remoteAddress;
    try {
      const isPlain = security.isTlsOptional === true && !(await beginsWithTls(socket));
      const secured = (isPlain ? undefined : await security.secure?.(socket)) ?? { socket, user: undefined };
      connection.user = secured.user;
      this.#bySocket.set(secured.socket, connection);
      serve(secured.socket);
    } catch (error) {
      logger.info(`${name}: ${(error as Error).message}`, { address });
      socket.destroy();
    }
  }

  /** Answers a refused request or a preflight request. Returns whether the request goes on to the handler. */
  #guard(request: IncomingMessage, response: ServerResponse, rules: BrowserRules, takesSecrets: boolean): boolean {
    const { name, logger, openPaths = [], security } = this.#options;
    // Before a challenge or a page can ask for the password.
    const needsTls = takesSecrets && isExposed(request) && !openPaths.includes(pathOf(request.url ?? ''));
    const refusal = needsTls ? tlsRefusal(security) : browserRefusal(request, rules);
    if (refusal !== undefined) {
      logger.info(`${name}: ${refusal}`, { address: request.socket.remoteAddress });
      response.writeHead(403, { 'content-type': 'application/json', connection: 'close' });
      // Clients of the schema registry read `error_code` and `message`, those of the control API `error`.
      response.end(JSON.stringify({ error_code: 403, message: refusal, error: refusal }));
      return false;
    }
    for (const [header, value] of Object.entries(corsHeaders(request, rules))) response.setHeader(header, value);
    if (!isPreflight(request)) return true;
    response.writeHead(204).end();
    return false;
  }

  /** Calls `handle` if the client may use the listener. */
  #answer<T>(incoming: IncomingMessage, handle: (client: HttpClient) => T | Promise<T>, refuse: () => T): Promise<T> {
    const { name, logger, openPaths, security: { signIn } = noHttpSecurity } = this.#options;
    const address = (incoming.socket.remoteAddress ?? '').replace(/^::ffff:/, '');
    const connection = this.#bySocket.get(incoming.socket);
    assert(connection !== undefined, 'a request arrives on an accepted connection');
    if (signIn === undefined || openPaths?.includes(pathOf(incoming.url ?? '')))
      return connection.serve(incoming, () => handle({ address, user: connection.user }));
    return connection.serve(incoming, async () => {
      const { authorization } = incoming.headers;
      if (authorization === undefined) return refuse();
      const result = await signIn(authorization, { address, listener: name.replace(/^the /, '') });
      if ('user' in result) return handle({ address, user: result.user });
      logger.info(`${name}: ${result.reason}`, { address });
      return refuse();
    });
  }

  #plainResponder(handle: PlainHandler): Respond {
    const { name, logger } = this.#options;
    return async (request, response) => {
      const { method = '', url = '', headers, socket } = request;
      const path = pathOf(url);
      const query = /\?(.*)/.exec(url)?.[1] ?? '';
      const connection = this.#bySocket.get(socket);
      const sent = connection?.sent(response) ?? Promise.resolve(false);
      const plain = { method, path, query, headers, body: request, isAbandoned: () => !socket.writable, sent };
      try {
        await sendPlain(
          await this.#answer(
            request,
            (client) => handle(plain, client),
            () => UNAUTHORIZED,
          ),
          response,
          sent,
          () => connection?.renew(),
        );
      } catch (error) {
        logger.error(`${name} cannot be shown`, { error });
        if (response.headersSent) return;
        await sendPlain({ status: 500, headers: {}, body: `${name} cannot be shown; see the log\n` }, response, sent);
      }
    };
  }

  async #fetchResponder(handle: RequestHandler): Promise<Respond> {
    // Node loads the classes of `fetch` on first use.
    await inOwnTurn(() => Response);
    const { getRequestListener } = await inOwnTurn(() => import('@hono/node-server'));
    const refuse = (): Response => new Response(UNAUTHORIZED.body, UNAUTHORIZED);
    return getRequestListener(
      (request, { incoming }) => this.#answer(incoming as IncomingMessage, (client) => handle(request, client), refuse),
      { overrideGlobalObjects },
    );
  }

  async #load(): Promise<(socket: Socket) => void> {
    const { load, listener, security, timeoutMs, keepsAlive, hasPages } = this.#options;
    const { createServer: createHttpServer } = await inOwnTurn(() => process.getBuiltinModule('node:http'));
    const handle = await inOwnTurn(load);
    const respond = 'plain' in handle ? this.#plainResponder(handle.plain) : await this.#fetchResponder(handle);
    const rules: BrowserRules = {
      allowedOrigins: listener.allowedOrigins ?? [],
      hostNames: [listener.host.toLowerCase(), hostname().toLowerCase()],
      hasTls: security?.secure !== undefined && security.isTlsOptional !== true,
      hasPages,
    };
    const takesSecrets =
      listener.allowsPlainPasswords !== true &&
      (security?.signIn !== undefined || this.#options.takesSecrets?.() === true);
    const limits = { maxHeaderSize: MAX_HEADER_BYTES, keepAliveTimeout: timeoutMs };
    const server = createHttpServer(limits, (request, response) => {
      if (!keepsAlive) response.setHeader('connection', 'close');
      response.setHeader('x-content-type-options', 'nosniff');
      if (this.#guard(request, response, rules, takesSecrets)) void respond(request, response);
    });
    return (socket) => {
      if (socket.destroyed) return;
      server.emit('connection', socket);
      socket.resume();
    };
  }
}

const tlsRefusal = (security: HttpSecurity | undefined): string =>
  `a password or token from another machine needs TLS: ${security?.secure === undefined ? 'give this port TLS, or put a proxy with TLS before it that sets X-Forwarded-Proto' : 'use https:// with the same port'}`;

/** A request to a proxy has a whole URL. */
const pathOf = (url: string): string => url.replace(/^https?:\/\/[^/?]*|\?.*/g, '');

async function bind(
  name: string,
  address: HttpAddress,
  logger: Logger,
  accept: (socket: Socket) => void,
): Promise<Listening> {
  const listening = await listen(() => createServer({ noDelay: true, pauseOnConnect: true }, accept), address);
  for (const server of listening.servers) {
    server.on('error', (error) => logger.error(`the listener of ${name} failed`, { error }));
    server.on('drop', (client) => logger.warn(NEAR_FILE_LIMIT, { address: client?.remoteAddress, listener: name }));
    // Do not keep the process alive.
    server.unref();
  }
  return listening;
}

/** Lets Kafka requests pass after each library, because loading one blocks the event loop for about 20 ms. */
async function inOwnTurn<T>(load: () => T | Promise<T>): Promise<T> {
  const loaded = await load();
  // The end of this turn can come before the next input is read.
  for (let turns = 0; turns < 2; turns++) await nextTurn(systemClock);
  return loaded;
}
