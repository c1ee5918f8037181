import { createServer, type AddressInfo, type Server } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { listen } from './listen.ts';

const opened: Server[] = [];
afterEach(() => opened.splice(0).forEach((server) => server.close()));

/** The address of each server, or the code of the error. */
const outcome = (host: string, port: number): Promise<unknown> =>
  listen(createServer, { host, port }).then(
    ({ servers }) => {
      opened.push(...servers);
      return servers.map((server) => (server.address() as AddressInfo).address);
    },
    (error: NodeJS.ErrnoException) => error.code,
  );

test.each([65_536, -1, 0.5])('the port %d is refused', async (port) => {
  expect(await outcome('127.0.0.1', port)).toBe('ERR_SOCKET_BAD_PORT');
});

test('localhost is refused if its port is in use on one address', async () => {
  const { port, servers } = await listen(createServer, { host: '127.0.0.1', port: 0 });
  opened.push(...servers);
  expect(await outcome('localhost', port)).toBe('EADDRINUSE');
});

test.each(['darwin', 'win32'])(
  'on %s, a port is taken if another program serves it, although the system would allow it',
  async (platform) => {
    const { port, servers } = await listen(createServer, { host: '0.0.0.0', port: 0 });
    opened.push(...servers);
    // Linux would refuse the port by itself.
    const permissive = (): Server => {
      const server = createServer();
      const listenTo = server.listen.bind(server);
      opened.push(server);
      return Object.assign(server, { listen: () => listenTo(0, '127.0.0.1') });
    };
    const own = process.platform;
    Object.defineProperty(process, 'platform', { value: platform });
    try {
      for (const host of ['localhost', '127.0.0.1', ''])
        await expect(listen(permissive, { host, port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
      await Promise.all(servers.map((server) => new Promise((closed) => server.close(closed))));
      expect(await outcome('127.0.0.1', port)).toEqual(['127.0.0.1']);
    } finally {
      Object.defineProperty(process, 'platform', { value: own });
    }
  },
);
