import { createServer, type AddressInfo, type Server } from 'node:net';

const LOOPBACK = { v4: '127.0.0.1', v6: '::1' } as const;

export interface Listening {
  readonly port: number;
  readonly servers: readonly Server[];
}

/**
 * Listens on a host and port. `localhost` means both loopback addresses, because some clients try only one of them. An
 * empty host means all interfaces. Rejects with the system's error.
 * @param createServer called once per address
 */
export async function listen(
  createServer: () => Server,
  { host, port, backlog }: { readonly host: string; readonly port: number; readonly backlog?: number },
): Promise<Listening> {
  const open = (address: string, on: number): Promise<Server> => {
    const server = createServer();
    return new Promise((done, failed) => {
      server.once('error', failed).once('listening', () => {
        server.off('error', failed);
        done(server);
      });
      server.listen({
        port: on,
        exclusive: true,
        ...(address !== '' && { host: address }),
        ...(backlog && { backlog }),
      });
    });
  };
  const first = await open(host === 'localhost' ? LOOPBACK.v4 : host, port);
  const { port: bound } = first.address() as AddressInfo;
  if (host !== 'localhost') return { port: bound, servers: [first] };
  try {
    return { port: bound, servers: [first, await open(LOOPBACK.v6, bound)] };
  } catch (error) {
    // Without IPv6, the first address is sufficient. If the requested port is in use on the second one, this is an error.
    if (port === 0 || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') return { port: bound, servers: [first] };
    await new Promise((closed) => first.close(closed));
    throw error;
  }
}

/** Opens a port and closes it again. Rejects with the system's error. */
export async function probePort(address: { readonly host: string; readonly port: number }): Promise<void> {
  const { servers } = await listen(createServer, address);
  await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
}
