import { connect, createServer, type Server, type Socket } from 'node:net';
import { listen } from '../../base/index.ts';
import type { Address } from './connect.ts';

/** Passes the connections of a fixed port on to a port that can change. */
export class PortForwarder {
  readonly #target: () => number | undefined;
  readonly #host: string;
  readonly #onClient: ((socket: Socket) => void) | undefined;
  /** The target port of each open connection. */
  readonly #sockets = new Map<Socket, number>();
  #servers: readonly Server[] = [];

  /** @param target returns undefined while connections must be closed */
  constructor(target: () => number | undefined, host = '127.0.0.1', onClient?: (socket: Socket) => void) {
    this.#onClient = onClient;
    this.#host = host;
    this.#target = target;
  }

  /** Resolves to the port. Rejects with the system's error. */
  async open(address: Address): Promise<number> {
    const { port, servers } = await listen(
      () => createServer({ noDelay: true }, (socket) => this.#forward(socket)),
      address,
    );
    this.#servers = servers;
    return port;
  }

  /** Closes the connections to earlier targets. */
  targetChanged(): void {
    const target = this.#target();
    for (const [socket, port] of this.#sockets) if (port !== target) socket.destroy();
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets.keys()) socket.destroy();
    await Promise.all(this.#servers.map((server) => new Promise((closed) => server.close(closed))));
  }

  #forward(socket: Socket): void {
    const port = this.#target();
    if (port === undefined) return void socket.destroy();
    const onward = connect({ host: this.#host, port, noDelay: true });
    this.#sockets.set(socket, port);
    for (const each of [socket, onward]) each.on('error', () => socket.destroy());
    socket.once('close', () => {
      this.#sockets.delete(socket);
      onward.destroy();
    });
    socket.pipe(onward).pipe(socket);
    this.#onClient?.(socket);
  }
}
