import { createServer, type Server, type Socket } from 'node:net';
import { listen, NEAR_FILE_LIMIT, type Clock, type KeptPorts, type Listening, type Logger } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Admission, type AcceptLimits, type AcceptRates, type Admitted } from './admission.ts';
import type { BufferPool } from './buffer-pool.ts';
import { Connection, type ConnectionLimits } from './connection.ts';
import type { ConnectionContext } from './connection-context.ts';
import { ConnectionMetrics } from './connection-metrics.ts';
import type { ListenerSecurity } from './listener-security.ts';
import type { Pipeline } from '../pipeline.ts';
import { LoopTurn } from './loop-turn.ts';
import { RequestMemory } from './request-memory.ts';

export interface ListenerAddress {
  readonly name: string;
  /** Empty for all interfaces. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
}

/** The listener could not be opened: the address is in use, not local or not permitted. */
export class ListenError extends Error {
  override name = 'ListenError';
  readonly code: string;
  readonly port: number;

  constructor(address: ListenerAddress, cause: NodeJS.ErrnoException) {
    const where = `${address.host === '' ? '*' : address.host}:${address.port}`;
    super(`listener ${address.name} cannot listen on ${where}: ${explainListenFailure(cause)}`, { cause });
    this.code = cause.code ?? 'EUNKNOWN';
    this.port = address.port;
  }
}

function explainListenFailure(cause: NodeJS.ErrnoException): string {
  switch (cause.code) {
    case 'EADDRINUSE':
      return 'the port is in use; stop the program that holds it or choose another port';
    case 'EACCES':
      return 'this user may not open the port; choose one above 1023';
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
      return 'the host is no address of this machine';
    default:
      return cause.message;
  }
}

/** Number of checks for idle connections per `connections.max.idle.ms`. */
const IDLE_CHECKS = 10;

/** The listening sockets of a broker and their connections. */
export class Listeners {
  readonly metrics = new ConnectionMetrics();
  readonly #limits: ConnectionLimits;
  readonly #accept: () => AcceptLimits;
  readonly #admission: Admission;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #pool: BufferPool;
  readonly #memory: RequestMemory;
  readonly #loopTurn: LoopTurn;
  readonly #keptPorts: KeptPorts | undefined;
  /** By listener name. The list is empty for a kept port. */
  readonly #servers = new Map<string, readonly Server[]>();
  readonly #connections = new Set<Connection>();
  readonly #handshakes = new Set<Admitted>();
  /** By listener name. Listeners with neither TLS nor SASL have no entry. */
  readonly #security = new Map<string, ListenerSecurity>();
  #closed = false;

  constructor(options: {
    readonly limits: ConnectionLimits;
    /** `queued.max.request.bytes`: limit for the requests of all connections; 0 or less for no limit. */
    readonly maxQueuedBytes: number;
    /** Returns the current limits. */
    readonly accept: () => AcceptLimits;
    readonly clock: Clock;
    readonly logger: Logger;
    readonly pool: BufferPool;
    /** Ports that stay open when this broker closes. By default, there are none. */
    readonly keptPorts?: KeptPorts | undefined;
    /** See `LoopTurn`. */
    readonly needsShortTurns?: () => boolean;
  }) {
    this.#limits = options.limits;
    this.#accept = options.accept;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#pool = options.pool;
    this.#keptPorts = options.keptPorts;
    this.#memory = new RequestMemory(options.maxQueuedBytes, options.clock);
    this.#loopTurn = new LoopTurn(options.clock, options.needsShortTurns);
    this.#admission = new Admission({
      limits: options.accept,
      clock: options.clock,
      logger: options.logger,
      metrics: this.metrics,
      admitted: () => [...this.#handshakes, ...this.#connections],
    });
    this.#closeIdle();
  }

  get contexts(): ConnectionContext[] {
    return [...this.#connections].map(({ context }) => context);
  }

  /** Open connections by listener. */
  get connectionsByListener(): ReadonlyMap<string, number> {
    return this.#admission.countByListener;
  }

  /**
   * Binds the address and resolves to the port. Clients may connect, but requests are not answered before `serve`. Rejects with
   * ListenError.
   * @param security undefined for a plain listener
   */
  open(address: ListenerAddress, security?: ListenerSecurity): Promise<number> {
    return this.#open(address, security, this.#keptPorts);
  }

  /** Like `open`, for a listener of the dynamic configs, whose port is never kept for another broker. */
  add(address: ListenerAddress, security?: ListenerSecurity): Promise<number> {
    return this.#open(address, security, undefined);
  }

  /** Closes the port and the connections of a listener. */
  remove(name: string): void {
    for (const server of this.#servers.get(name) ?? []) server.close();
    this.#servers.delete(name);
    this.#keptPorts?.release(name);
    this.#admission.closeWaiting(name);
    for (const each of [...this.#handshakes, ...this.#connections])
      if (each.context.listener === name) each.close('shutdown', 'its listener was removed');
    this.#security.delete(name);
  }

  async #open(
    address: ListenerAddress,
    security: ListenerSecurity | undefined,
    keptPorts: KeptPorts | undefined,
  ): Promise<number> {
    const { name, host, port } = address;
    if (security === undefined) this.#security.delete(name);
    else this.#security.set(name, security);
    const arrived = (socket: Socket): void => {
      if (this.#closed) socket.destroy();
      else this.#admission.arrived(socket, name);
    };
    const bind = async (onConnection: (socket: Socket) => void): Promise<Listening> => {
      const create = (): Server => createServer({ noDelay: true, keepAlive: true, pauseOnConnect: true }, onConnection);
      const listening = await listen(create, { host, port, backlog: this.#admission.backlog }).catch(
        (cause: NodeJS.ErrnoException) => {
          throw new ListenError(address, cause);
        },
      );
      for (const server of listening.servers)
        server
          .on('error', (error) => this.#logger.error(`listener ${name} failed`, { error }))
          .on('drop', (client) =>
            this.#logger.warn(NEAR_FILE_LIMIT, { address: client?.remoteAddress, listener: name }),
          );
      return listening;
    };
    if (keptPorts !== undefined) {
      this.#servers.set(name, []);
      return keptPorts.open(name, arrived, bind);
    }
    const listening = await bind(arrived);
    this.#servers.set(name, listening.servers);
    if (this.#closed) this.remove(name);
    return listening.port;
  }

  /**
   * Starts answering requests, first on waiting connections.
   * @param rates limits new connections
   */
  serve(pipeline: Pipeline, rates: AcceptRates): void {
    this.#admission.start(rates, (socket, context) => {
      const secure = this.#security.get(context.listener)?.secure;
      if (secure === undefined) this.#connect(socket, context, pipeline);
      else void this.#startTls(socket, context, secure, pipeline);
    });
  }

  /** Applies new limits to open and to waiting connections. */
  limitsChanged(): void {
    this.#admission.limitsChanged();
  }

  /** Stops listening and closes all connections. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const name of this.#servers.keys()) this.#keptPorts?.hold(name);
    this.#admission.close();
    const closing = [...this.#servers.values()]
      .flat()
      .map((server) => new Promise<void>((done) => (server.listening ? server.close(() => done()) : done())));
    for (const each of [...this.#handshakes, ...this.#connections])
      each.close('shutdown', 'the broker is shutting down');
    await Promise.all(closing);
  }

  async #startTls(
    socket: Socket,
    context: ConnectionContext,
    secure: NonNullable<ListenerSecurity['secure']>,
    pipeline: Pipeline,
  ): Promise<void> {
    const { clientAddress: address, listener } = context;
    const handshake: Admitted = {
      context,
      lastActiveMs: this.#clock.elapsed(),
      close: (_cause, reason) => {
        this.#handshakes.delete(handshake);
        this.#logger.info(`connection closed during the TLS handshake: ${reason}`, { address, listener });
        socket.destroy();
        context.closed();
      },
    };
    this.#handshakes.add(handshake);
    const secured = await secure(socket).catch((error: Error) => error);
    if (!this.#handshakes.delete(handshake)) return;
    if (Error.isError(secured)) {
      socket.destroy();
      // Load balancers and port checks connect without sending anything, or leave during the handshake.
      if (socket.bytesRead === 0 || secured.name === 'AbandonedHandshake')
        this.#logger.debug(secured.message, { address, listener });
      else {
        this.#logger.info(`failed authentication: ${secured.message}`, { address, listener });
        context.refusal = { errorCode: ErrorCode.NONE, rule: `the TLS handshake failed: ${secured.message}` };
      }
      context.closed();
      pipeline.watch?.closed(context);
      return;
    }
    if (secured.user !== undefined) context.principal = { type: 'User', name: secured.user };
    this.#connect(secured.socket, context, pipeline);
  }

  #connect(socket: Socket, context: ConnectionContext, pipeline: Pipeline): void {
    const signIn = this.#security.get(context.listener)?.signIn;
    const connection = new Connection(socket, context, {
      pipeline: signIn === undefined ? pipeline : signIn(context, pipeline),
      limits: this.#limits,
      clock: this.#clock,
      logger: this.#logger,
      pool: this.#pool,
      memory: this.#memory,
      loopTurn: this.#loopTurn,
      metrics: this.metrics,
    });
    this.#connections.add(connection);
    this.metrics.opened(context.listener);
    context.onClosed(() => {
      this.#connections.delete(connection);
      pipeline.watch?.closed(context);
    });
    connection.open();
  }

  #closeIdle(): void {
    if (this.#closed) return;
    const { maxIdleMs } = this.#accept();
    if (maxIdleMs < 0) return;
    for (const connection of [...this.#connections]) {
      if (connection.idleMs() > maxIdleMs)
        connection.close('idle', `idle for more than ${maxIdleMs} ms (connections.max.idle.ms)`);
    }
    this.#clock.after(Math.max(maxIdleMs / IDLE_CHECKS, 1), () => this.#closeIdle());
  }
}
