import { createServer, type Server } from 'node:net';
import { listen, Sequence } from '../../base/index.ts';

/**
 * Docker accepts connections on a published port from the start, and closes them. Some modules wait for that before they copy
 * their start script. Here the ports do so only while the script waits, so that a later wait ends when clients can connect.
 */
export class WaitingPorts {
  readonly #steps = new Sequence();
  #servers: Server[] = [];

  open(ports: readonly number[]): Promise<void> {
    return this.#steps.run(async () => {
      if (this.#servers.length > 0) return;
      const refusing = (): Server => createServer((socket) => socket.destroy());
      // The server of the container reports a port that is taken.
      const all = await Promise.allSettled(ports.map((port) => listen(refusing, { host: 'localhost', port })));
      this.#servers = all.flatMap((each) => (each.status === 'fulfilled' ? each.value.servers : []));
    });
  }

  close(): Promise<void> {
    return this.#steps.run(async () => {
      await Promise.all(this.#servers.splice(0).map((server) => server[Symbol.asyncDispose]()));
    });
  }
}
