/** The servers besides brokers and registries: a port that exists only for the waits of tests, and Ryuk. */
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { listen, systemClock, type Timer } from '../../base/index.ts';
import { PortForwarder } from '../../adapters/network/index.ts';
import { ListenError } from '../../server/index.ts';
import { publishedAs, zooKeeperReply } from '../../containers/container/index.ts';
import type { HostedContainer } from './container.ts';

const RYUK_PORT = 8080;
/** Ryuk's default of RYUK_RECONNECTION_TIMEOUT. */
const RECONNECTION_MS = 10_000;
const MAX_BYTES = 64 * 1024;

/** Rejects with ListenError. */
async function open(container: HostedContainer, target: number, serve: (socket: Socket) => void): Promise<void> {
  const port = publishedAs(container.service, target)?.port;
  if (port !== undefined) {
    const sockets = new Set<Socket>();
    const accept = (socket: Socket): void => {
      sockets.add(socket.on('error', () => {}).once('close', () => sockets.delete(socket)));
      serve(socket);
    };
    const { servers } = await listen(() => createServer(accept), { host: 'localhost', port }).catch((cause: Error) => {
      throw new ListenError({ name: container.role, host: 'localhost', port }, cause);
    });
    const stop = async (): Promise<void> => {
      for (const socket of sockets) socket.destroy();
      await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
    };
    container.servers.push({ stop, setPaused: () => {} });
  }
  container.openPorts.set(target, port);
  container.portsChanged();
}

/** Answers ZooKeeper's four-letter words, and closes the connection. */
export const openPlaceholder = (container: HostedContainer, target: number, onClient: () => void): Promise<void> =>
  open(container, target, (socket) =>
    socket.once('data', (data) => {
      const reply = target === container.zooKeeperPort ? zooKeeperReply(data.toString()) : undefined;
      if (reply === undefined) onClient();
      socket.end(reply ?? '');
    }),
  );

/** Ryuk's rule: each line of a client has filters. When no client is left, the containers that pass one are removed. */
export class Reaper {
  readonly #remove: (labels: readonly string[]) => void;
  readonly #filters = new Set<string>();
  readonly #done = Promise.withResolvers<void>();
  #clients = 0;
  #timer: Timer | undefined;

  constructor(remove: (labels: readonly string[]) => void) {
    this.#remove = remove;
  }

  /** Resolves after the removal, when Ryuk ends. */
  get done(): Promise<void> {
    return this.#done.promise;
  }

  watch(client: Socket, onLine?: () => void): void {
    this.#clients++;
    this.#timer?.cancel();
    client.on('data', () => client.bytesRead > MAX_BYTES && client.destroy());
    client.once('close', () => {
      if (--this.#clients === 0 && this.#filters.size > 0)
        this.#timer = systemClock.after(RECONNECTION_MS, () => this.#reap());
    });
    createInterface({ input: client })
      .on('error', () => {})
      .on('line', (line) => this.#filters.add(line) && onLine?.());
  }

  #reap(): void {
    for (const labels of [...this.#filters].map((each) => new URLSearchParams(each).getAll('label')))
      if (labels.length > 0) this.#remove(labels);
    this.#done.resolve();
  }
}

export async function openRyuk(container: HostedContainer, reaper: Reaper): Promise<void> {
  await open(container, RYUK_PORT, (socket) => reaper.watch(socket, () => socket.write('ACK\n')));
  container.printStart({});
}

/** A further port of the host for a port that listens. Rejects with the system's error. */
export async function forwardPorts(container: HostedContainer): Promise<void> {
  for (const { target, port } of container.service.ports) {
    if ([undefined, port].includes(container.openPorts.get(target))) continue;
    const forwarder = new PortForwarder(() => container.openPorts.get(target));
    await forwarder.open({ host: 'localhost', port });
    container.servers.push({ stop: () => forwarder.close() });
  }
}
