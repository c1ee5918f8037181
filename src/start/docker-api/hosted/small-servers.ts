/** The servers beside brokers and registries: a port that only waits need, and Ryuk. */
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { listen, systemClock, type Timer } from '../../../base/index.ts';
import { ListenError } from '../../../server/index.ts';
import { publishedAs, zooKeeperReply } from '../../container/index.ts';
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

/** Each line of a client has filters. When no client is left, the containers that pass one are removed. */
export async function openRyuk(container: HostedContainer, remove: (labels: readonly string[]) => void): Promise<void> {
  const filters = new Set<string>();
  let clients = 0;
  let timer: Timer | undefined;
  const reap = (): void => {
    for (const labels of [...filters].map((each) => new URLSearchParams(each).getAll('label')))
      if (labels.length > 0) remove(labels);
  };
  await open(container, RYUK_PORT, (socket) => {
    clients++;
    timer?.cancel();
    socket.on('data', () => socket.bytesRead > MAX_BYTES && socket.destroy());
    socket.once('close', () => --clients === 0 && (timer = systemClock.after(RECONNECTION_MS, reap)));
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (line) => filters.add(line) && socket.write('ACK\n'));
  });
  container.printStart({});
}
