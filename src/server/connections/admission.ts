import type { Socket } from 'node:net';
import type { Clock, Logger } from '../../base/index.ts';
import { Hosts, type ConnectionRateLimits, type ConnectionRates } from '../../security/authorization/index.ts';
import type { Connection } from './connection.ts';
import { ConnectionContext } from './connection-context.ts';
import type { ConnectionMetrics } from './connection-metrics.ts';

/**
 * Minimum backlog of a listening socket and of the connections that wait behind it, even if `socket.listen.backlog.size` is
 * lower. Apache Kafka's 50 is too small here: its acceptor has a thread of its own, while Ottla accepts connections on the event
 * loop. With 50, some of 100 simultaneous clients waited a second to connect.
 */
const MIN_BACKLOG = 511;

export type AcceptRates = Pick<ConnectionRates, 'delayOf' | 'refusalOf'>;

export interface AcceptLimits extends ConnectionRateLimits {
  /**
   * `max.connections` over all listeners. Further connections wait, except those of `isExempt` listeners: for each of these, the
   * connection of another listener that was idle the longest is closed.
   */
  readonly maxConnections: number;
  /** `max.connections` of one listener. */
  readonly maxConnectionsOf: (listener: string) => number;
  /** `max.connections.per.ip`. Further connections are closed. */
  readonly maxConnectionsPerIp: number;
  /** `max.connections.per.ip.overrides`: the limits of single hosts, by address or name. */
  readonly maxConnectionsByHost: ReadonlyMap<string, number>;
  /** `socket.listen.backlog.size`: limit for waiting connections. */
  readonly backlog: number;
  /** `connections.max.idle.ms`; negative for no limit. */
  readonly maxIdleMs: number;
}

/** An admitted connection, also during its TLS handshake. */
export type Admitted = Pick<Connection, 'context' | 'lastActiveMs' | 'close'>;

/** Serves an admitted connection. At its end, `context.closed` must be called. */
type Serve = (socket: Socket, context: ConnectionContext) => void;

/** Connections of one listener that wait to be admitted, oldest first. */
interface Queue {
  readonly sockets: Socket[];
  /** Whether the connection rates already include the first connection. */
  isCounted: boolean;
  /** Whether the listener is above its connection rate and admits no connections for now. */
  isDelayed: boolean;
}

/**
 * Enforces the limits for the number and the rate of connections: above a limit, a connection waits, is closed, or replaces an
 * idle one. Mirrors Kafka's ConnectionQuotas.
 */
export class Admission {
  readonly #limits: () => AcceptLimits;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #metrics: ConnectionMetrics;
  readonly #admitted: () => readonly Admitted[];
  /** Undefined until `start`. */
  #started: { readonly rates: AcceptRates; readonly serve: Serve } | undefined;
  readonly #queues = new Map<string, Queue>();
  /** Sockets of addresses above their connection rate, which are closed after a delay. */
  readonly #held = new Set<Socket>();
  readonly #perIp = new Map<string, number>();
  /** The hosts in `max.connections.per.ip.overrides`. */
  readonly #hosts = new Hosts();
  readonly #perListener = new Map<string, number>();
  /** Number of admitted connections. */
  #openCount = 0;
  #nextId = 1;

  constructor(options: {
    /** Returns the current limits. */
    readonly limits: () => AcceptLimits;
    readonly clock: Clock;
    readonly logger: Logger;
    readonly metrics: ConnectionMetrics;
    /** Returns the admitted connections that are still open. */
    readonly admitted: () => readonly Admitted[];
  }) {
    this.#limits = options.limits;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#metrics = options.metrics;
    this.#admitted = options.admitted;
    this.#lookUpHosts();
  }

  /** Admitted connections by listener. */
  get countByListener(): ReadonlyMap<string, number> {
    return this.#perListener;
  }

  /** Limit for the waiting connections of a listener, and the backlog of its socket. */
  get backlog(): number {
    return Math.max(this.#limits().backlog, MIN_BACKLOG);
  }

  /** Admits the waiting connections and all later ones. */
  start(rates: AcceptRates, serve: Serve): void {
    this.#started = { rates, serve };
    this.#admitWaiting();
  }

  /** Applies new limits to admitted and to waiting connections. */
  limitsChanged(): void {
    this.#lookUpHosts();
    this.#closeExcess();
    this.#admitWaiting();
  }

  /** Closes all connections that are not admitted. */
  close(): void {
    for (const listener of this.#queues.keys()) this.closeWaiting(listener);
    for (const socket of this.#held) socket.destroy();
  }

  /** Closes the connections of a listener that wait to be admitted. */
  closeWaiting(listener: string): void {
    for (const socket of this.#queues.get(listener)?.sockets.splice(0) ?? []) socket.destroy();
  }

  /** Admits a new connection as soon as the limits allow, or closes it. */
  arrived(socket: Socket, listener: string): void {
    const queue = this.#queues.get(listener) ?? { sockets: [], isCounted: false, isDelayed: false };
    this.#queues.set(listener, queue);
    if (queue.sockets.length >= this.backlog) {
      this.#logger.warn('connection refused: too many connections wait to be accepted', {
        address: socket.remoteAddress,
        listener,
      });
      this.#metrics.rejected.backlog++;
      socket.destroy();
      return;
    }
    queue.sockets.push(socket);
    this.#admitNext(listener, queue);
  }

  #admitWaiting(): void {
    for (const [listener, queue] of this.#queues) this.#admitNext(listener, queue);
  }

  /** Admits waiting connections in the order of their arrival, as far as the limits allow. */
  #admitNext(listener: string, queue: Queue): void {
    while (this.#started !== undefined && queue.sockets.length > 0 && !queue.isDelayed) {
      const { rates, serve } = this.#started;
      if (!queue.isCounted) {
        queue.isCounted = true;
        const delayMs = rates.delayOf(listener, this.#clock.elapsed());
        if (delayMs > 0) return this.#delay(listener, queue, delayMs);
      }
      if (!this.#hasRoom(listener)) return;
      queue.isCounted = false;
      const socket = queue.sockets.shift() as Socket;
      const context = this.#admit(socket, listener, rates);
      if (context === undefined) continue;
      serve(socket, context);
      this.#closeExcess();
    }
  }

  #delay(listener: string, queue: Queue, delayMs: number): void {
    queue.isDelayed = true;
    this.#clock.after(delayMs, () => {
      queue.isDelayed = false;
      this.#admitNext(listener, queue);
    });
  }

  #hasRoom(listener: string): boolean {
    const { maxConnections, maxConnectionsOf, isExempt } = this.#limits();
    if ((this.#perListener.get(listener) ?? 0) >= maxConnectionsOf(listener)) return false;
    return this.#openCount < maxConnections || isExempt(listener);
  }

  /** Counts the connection until it closes. Returns undefined if its address is above a limit; the socket is then closed. */
  #admit(socket: Socket, listener: string, rates: AcceptRates): ConnectionContext | undefined {
    const clientAddress = plainAddress(socket.remoteAddress ?? '');
    const refusalMs = rates.refusalOf(listener, clientAddress, this.#clock.elapsed());
    if (refusalMs > 0) return this.#hold(socket, refusalMs);
    const fromThere = this.#perIp.get(clientAddress) ?? 0;
    const maxFromThere = this.#maxConnectionsFrom(clientAddress);
    if (fromThere >= maxFromThere) {
      const reason = `the address ${clientAddress} has reached max.connections.per.ip (${maxFromThere})`;
      this.#logger.warn(`connection refused: ${reason}`, { address: clientAddress });
      this.#metrics.rejected.ip_limit++;
      socket.destroy();
      return undefined;
    }
    this.#perIp.set(clientAddress, fromThere + 1);
    this.#perListener.set(listener, (this.#perListener.get(listener) ?? 0) + 1);
    this.#openCount++;
    const context = new ConnectionContext({
      id: this.#nextId++,
      listener,
      clientAddress,
      clientPort: socket.remotePort ?? 0,
    });
    context.onClosed(() => {
      this.#openCount--;
      const left = (this.#perIp.get(clientAddress) ?? 1) - 1;
      if (left === 0) this.#perIp.delete(clientAddress);
      else this.#perIp.set(clientAddress, left);
      this.#perListener.set(listener, (this.#perListener.get(listener) ?? 1) - 1);
      this.#admitWaiting();
    });
    return context;
  }

  #lookUpHosts(): void {
    this.#hosts.lookUp([...this.#limits().maxConnectionsByHost.keys()]);
  }

  #maxConnectionsFrom(address: string): number {
    const { maxConnectionsPerIp, maxConnectionsByHost } = this.#limits();
    const byName = maxConnectionsByHost.get(this.#hosts.nameOf(address) ?? '');
    return maxConnectionsByHost.get(address) ?? byName ?? maxConnectionsPerIp;
  }

  /** Closes a connection later, so that the client does not connect again at once. */
  #hold(socket: Socket, forMs: number): undefined {
    this.#metrics.rejected.ip_rate++;
    this.#held.add(socket);
    socket.on('error', () => socket.destroy());
    this.#clock.after(forMs, () => {
      this.#held.delete(socket);
      socket.destroy();
    });
  }

  /** Closes connections above `max.connections`, but none of an exempt listener (Kafka's Selector.lowestPriorityChannel). */
  #closeExcess(): void {
    const { maxConnections, isExempt } = this.#limits();
    if (this.#openCount <= maxConnections) return;
    const longestIdleFirst = this.#admitted()
      .filter(({ context }) => !isExempt(context.listener))
      .sort((one, other) => one.lastActiveMs - other.lastActiveMs);
    for (const each of longestIdleFirst) {
      if (this.#openCount <= maxConnections) return;
      each.close('limit', 'more than max.connections are open, and this one was idle the longest');
    }
  }
}

/** Removes the IPv6 prefix from IPv4 addresses on a dual-stack socket, so that logs and limits use the IPv4 form. */
function plainAddress(address: string): string {
  return address.startsWith('::ffff:') ? address.slice('::ffff:'.length) : address;
}
