import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { reserveDescriptors } from './descriptor-reserve.ts';

/** Hosts that stand for an address of IPv4 and one of IPv6. */
const DUAL_STACK: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['localhost', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['0.0.0.0', '::']],
]);

export interface Listening {
  readonly port: number;
  readonly servers: readonly Server[];
}

/**
 * Listens on a host and port. `localhost` means both loopback addresses, because some clients try only one of them. An
 * empty host means all interfaces, and so does `0.0.0.0`, as in Java. Rejects with the system's error.
 * @param createServer called once per address
 */
export async function listen(
  createServer: () => Server,
  { host, port, backlog }: { readonly host: string; readonly port: number; readonly backlog?: number },
): Promise<Listening> {
  const open = (address: string, on: number, ipv6Only = false): Promise<Server> => {
    const server = createServer();
    reserveDescriptors(server);
    return new Promise((done, failed) => {
      server.once('error', failed).once('listening', () => {
        server.off('error', failed);
        done(server);
      });
      server.listen({
        port: on,
        exclusive: true,
        ipv6Only,
        ...(address !== '' && { host: address }),
        ...(backlog && { backlog }),
      });
    });
  };
  const [address, ofIpv6] = DUAL_STACK.get(host) ?? [host];
  if (port > 0 && process.platform !== 'linux') await refuseServedPort(host, port);
  const first = await open(address, port);
  const { port: bound } = first.address() as AddressInfo;
  if (ofIpv6 === undefined) return { port: bound, servers: [first] };
  try {
    return { port: bound, servers: [first, await open(ofIpv6, bound, true)] };
  } catch (error) {
    // Without IPv6, the first address is sufficient. Beside 0.0.0.0, another listener may have the same port for IPv6 (KIP-797).
    const isTaken = host === 'localhost' && port !== 0 && (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
    if (!isTaken) return { port: bound, servers: [first] };
    await new Promise((closed) => first.close(closed));
    throw error;
  }
}

/** The addresses at which clients of this machine reach a host. */
const LOCAL_ADDRESSES: ReadonlyMap<string, readonly string[]> = new Map([
  ['', ['127.0.0.1', '::1']],
  ['localhost', ['127.0.0.1', '::1']],
  ['0.0.0.0', ['127.0.0.1']],
  ['::', ['::1']],
]);
/** This machine accepts or refuses at once, unless a firewall drops the attempt. */
const CONNECT_MS = 250;

/**
 * Only Linux refuses 127.0.0.1 beside another program on 0.0.0.0, and the reverse (Node's issues 14618 and 26274). Elsewhere, one
 * would take the clients of the other. A trial on all interfaces would make the firewall ask the user.
 */
async function refuseServedPort(host: string, port: number): Promise<void> {
  const isServed = (address: string): Promise<boolean> =>
    new Promise((done) => {
      const end = (isAccepted: boolean): void => (socket.destroy(), done(isAccepted));
      const socket = connect({ host: address, port, timeout: CONNECT_MS }, () => end(true));
      socket.on('error', () => end(false)).on('timeout', () => end(false));
    });
  if ((await Promise.all((LOCAL_ADDRESSES.get(host) ?? [host]).map(isServed))).includes(true))
    throw Object.assign(new Error(`listen EADDRINUSE: address already in use ${host}:${port}`), { code: 'EADDRINUSE' });
}

/** Opens a port and closes it again. Rejects with the system's error. */
export async function probePort(address: { readonly host: string; readonly port: number }): Promise<void> {
  const { servers } = await listen(createServer, address);
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
}
