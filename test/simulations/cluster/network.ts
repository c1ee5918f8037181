import { sleep, type Clock, type Random } from '../../../src/base/index.ts';
import type { Connect, Link, LinkEvents } from '../../../src/adapters/network/index.ts';
import type { Process } from './process.ts';

/** Accepts a connection, and returns the handler of its events. */
export type Accept = (link: Link) => LinkEvents;

/** Maximum usual latency, ms. Only messages of the same connection keep their order. */
const MAX_DELAY_MS = 5;

export interface Connection {
  readonly client: Process;
  readonly server: Process;
  /** The client notices it at once. Requests on their way still arrive, as through a proxy. */
  close(): void;
}

/** A simulated network with delays, broken connections and separated hosts. The seed determines times and faults. */
export class SimulatedNetwork {
  /** Returns the additional delay of a request, ms. */
  delayOf: ((apiKey: number, connection: Connection) => number) | undefined;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #listening = new Map<string, { readonly server: Process; readonly accept: Accept }>();
  readonly #connections = new Set<Connection>();
  readonly #separated = new Set<string>();

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** @param port by default, all ports without a listener of their own */
  listen(server: Process, accept: Accept, port?: number): void {
    this.#listening.set(port === undefined ? server.host : `${server.host}:${port}`, { server, accept });
  }

  /** Closes all connections of a process, and refuses new ones. */
  disconnect(process: Process): void {
    process.hasEnded = true;
    this.#closeWhere(({ client, server }) => client === process || server === process);
  }

  /** Closes the connections between a host and others, and prevents new ones until `heal`. */
  separate(host: string, others: readonly string[]): void {
    for (const other of others) this.#separated.add(`${host} ${other}`).add(`${other} ${host}`);
    this.#closeWhere(({ client, server }) => this.#separated.has(`${client.host} ${server.host}`));
  }

  heal(): void {
    this.#separated.clear();
    this.delayOf = undefined;
  }

  /** Breaks one open connection. */
  breakOne(): void {
    const open = [...this.#connections];
    open[this.#random.below(Math.max(open.length, 1))]?.close();
  }

  connectFrom(client: Process): Connect {
    return async ({ host, port }, events) => {
      await sleep(client.clock, this.#latency());
      const target = this.#listening.get(`${host}:${port}`) ?? this.#listening.get(host);
      if (target === undefined || target.server.hasEnded || client.hasEnded)
        throw Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
      if (this.#separated.has(`${client.host} ${host}`)) throw new Error('host unreachable');
      return this.#open(client, events, target.server, target.accept);
    };
  }

  #open(client: Process, atClient: LinkEvents, server: Process, accept: Accept): Link {
    const [toClient, toServer] = [this.#lineTo(client), this.#lineTo(server)];
    const close = (): void => {
      if (!this.#connections.delete(connection)) return;
      client.clock.whenRunning(() => atClient.closed());
      toServer(0, () => atServer.closed());
    };
    const connection: Connection = { client, server, close };
    const isOpen = (): boolean => this.#connections.has(connection);
    this.#connections.add(connection);
    const atServer = accept({
      write: (bytes) => toClient(0, () => (isOpen() ? atClient.data(bytes) : undefined)),
      close,
    });
    const write = (frame: Buffer): void => {
      const sent = Buffer.from(frame);
      if (isOpen()) toServer(this.delayOf?.(sent.readInt16BE(4), connection) ?? 0, () => atServer.data(sent));
    };
    return { write, close };
  }

  /** One direction of a connection. Events arrive in order, and wait while the process is suspended. */
  #lineTo(process: Process): (delayMs: number, arrive: () => void) => void {
    let lastMs = 0;
    return (delayMs, arrive) => {
      const nowMs = this.#clock.elapsed();
      lastMs = Math.max(lastMs, nowMs + this.#latency() + delayMs);
      process.clock.after(lastMs - nowMs, () => (process.hasEnded ? undefined : arrive()));
    };
  }

  #latency(): number {
    return this.#random.below(MAX_DELAY_MS + 1);
  }

  #closeWhere(isAffected: (connection: Connection) => boolean): void {
    for (const connection of [...this.#connections]) if (isAffected(connection)) connection.close();
  }
}
