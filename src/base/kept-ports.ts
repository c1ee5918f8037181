import type { Server, Socket } from 'node:net';
import type { Listening } from './listen.ts';

type Arrived = (socket: Socket) => void;

interface KeptPort extends Listening {
  /** Passes a connection to the broker. Undefined while no broker uses the port: connections then wait. */
  arrived: Arrived | undefined;
  readonly waiting: Socket[];
}

/** Listening sockets that stay open while one broker replaces another, so that no other program can take their ports. */
export class KeptPorts {
  readonly #ports = new Map<string, KeptPort>();

  /**
   * Opens the port of a listener, or takes over the open one. Resolves to its number.
   * @param open called if the port is not open yet; its servers pass connections to the given function
   */
  async open(listener: string, arrived: Arrived, open: (arrived: Arrived) => Promise<Listening>): Promise<number> {
    let port = this.#ports.get(listener);
    if (port === undefined) {
      const waiting: Socket[] = [];
      const listening = await open((socket) => {
        if (port?.arrived !== undefined) port.arrived(socket);
        else waiting.push(socket);
      });
      port = { ...listening, arrived: undefined, waiting };
      this.#ports.set(listener, port);
    }
    port.arrived = arrived;
    for (const socket of port.waiting.splice(0)) arrived(socket);
    return port.port;
  }

  /** Makes new connections of a listener wait for the next broker, because this one stops. */
  hold(listener: string): void {
    const port = this.#ports.get(listener);
    if (port !== undefined) port.arrived = undefined;
  }

  /** Closes the port of a listener that the broker no longer has. */
  release(listener: string): void {
    for (const server of this.#ports.get(listener)?.servers ?? []) server.close();
    this.#ports.delete(listener);
  }

  async close(): Promise<void> {
    const closed = [...this.#ports.values()].flatMap(({ servers, waiting }) => {
      for (const socket of waiting) socket.destroy();
      return servers.map((server: Server) => new Promise<void>((done) => void server.close(() => done())));
    });
    this.#ports.clear();
    await Promise.all(closed);
  }
}
