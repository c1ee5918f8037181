import type { Clock, Random } from '../../../src/base/index.ts';
import type { Address, Connect, Link, LinkEvents } from '../../../src/network/index.ts';

/** Accepts a connection, and returns the handler of its events. */
export type Accept = (link: Link) => LinkEvents;

export interface NetworkOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** Maximum latency, ms. Only messages of the same connection keep their order. */
  readonly maxDelayMs: number;
}

interface Connection {
  readonly ends: readonly [client: string, server: string];
  close(): void;
}

/** A simulated network with delays, broken connections and separated hosts. The seed determines times and faults. */
export class SimulatedNetwork {
  readonly #options: NetworkOptions;
  readonly #listening = new Map<number, { readonly host: string; readonly accept: Accept }>();
  readonly #connections = new Set<Connection>();
  readonly #separated = new Set<string>();

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  /** @param host the name of the machine, which `separate` and `stop` use */
  listen(host: string, port: number, accept: Accept): void {
    this.#listening.set(port, { host, accept });
  }

  /** Closes all connections of a machine, as a power loss does. New ones are refused until the machine listens again. */
  stop(host: string): void {
    for (const [port, listener] of this.#listening) if (listener.host === host) this.#listening.delete(port);
    this.#closeWhere((ends) => ends.includes(host));
  }

  /** Closes the connections between two machines, and prevents new ones until `join`. */
  separate(a: string, b: string): void {
    this.#separated.add(pair(a, b));
    this.#closeWhere((ends) => pair(...ends) === pair(a, b));
  }

  join(a: string, b: string): void {
    this.#separated.delete(pair(a, b));
  }

  /** Breaks one open connection. */
  breakOne(): void {
    const open = [...this.#connections];
    open[this.#options.random.below(Math.max(open.length, 1))]?.close();
  }

  /** Connects from a machine. */
  connectFrom(from: string): Connect {
    return async ({ port }: Address, client) => {
      await this.#delay();
      const target = this.#listening.get(port);
      if (target === undefined) throw new Error('connection refused');
      if (this.#separated.has(pair(from, target.host))) throw new Error('host unreachable');
      let isOpen = true;
      const ends: { client: LinkEvents; server: LinkEvents | undefined } = { client, server: undefined };
      const connection: Connection = {
        ends: [from, target.host],
        close: () => {
          if (!isOpen) return;
          isOpen = false;
          this.#connections.delete(connection);
          ends.client.closed();
          ends.server?.closed();
        },
      };
      this.#connections.add(connection);
      const link = (to: () => LinkEvents | undefined): Link => {
        let last = Promise.resolve();
        return {
          write: (bytes) => {
            const sent = Buffer.from(bytes);
            const arrival = this.#delay();
            last = last.then(() => arrival).then(() => (isOpen ? to()?.data(sent) : undefined));
          },
          close: () => connection.close(),
        };
      };
      ends.server = target.accept(link(() => ends.client));
      return link(() => ends.server);
    };
  }

  #delay(): Promise<void> {
    const { clock, random, maxDelayMs } = this.#options;
    return new Promise((arrived) => clock.after(random.below(maxDelayMs + 1), arrived));
  }

  #closeWhere(isAffected: (ends: Connection['ends']) => boolean): void {
    for (const connection of [...this.#connections]) if (isAffected(connection.ends)) connection.close();
  }
}

const pair = (a: string, b: string): string => [a, b].sort().join(' ');
