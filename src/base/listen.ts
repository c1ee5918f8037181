import { createServer, type AddressInfo, type Server } from 'node:net';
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

/** Opens a port and closes it again. Rejects with the system's error. */
export async function probePort(address: { readonly host: string; readonly port: number }): Promise<void> {
  const { servers } = await listen(createServer, address);
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
}
