import { createServer, type AddressInfo, type Server } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { listen } from './listen.ts';

const opened: Server[] = [];
afterEach(() => opened.splice(0).forEach((server) => server.close()));

/** The address of each server, or the code of the error. */
const outcome = (create: () => Server, host: string, port = 0): Promise<unknown> =>
  listen(create, { host, port }).then(
    ({ servers }) => {
      opened.push(...servers);
      return servers.map((server) => (server.address() as AddressInfo).address);
    },
    (error: NodeJS.ErrnoException) => error.code,
  );

/** Hides the undocumented method until `listen` itself calls it. */
function documentedServer(): Server {
  const server = Object.assign(createServer(), { _listen2: undefined });
  const documented = server.listen.bind(server);
  server.listen = (options: unknown) => {
    Reflect.deleteProperty(server, '_listen2');
    return documented(options);
  };
  return server;
}

describe("the result is that of Node's `listen`", () => {
  test.each([
    ['', 0],
    ['0.0.0.0', 0],
    ['::', 0],
    ['localhost', 0],
    ['127.0.0.1', 0],
    ['::1', 0],
    ['192.0.2.1', 0],
    ['127.0.0.1', 65_536],
    ['127.0.0.1', -1],
    ['127.0.0.1', 0.5],
  ])('for the host %j and the port %d', async (host, port) => {
    expect(await outcome(createServer, host, port)).toEqual(await outcome(documentedServer, host, port));
  });

  test('for a port in use', async () => {
    const { port, servers } = await listen(createServer, { host: '127.0.0.1', port: 0 });
    opened.push(...servers);
    expect(await outcome(createServer, 'localhost', port)).toBe('EADDRINUSE');
  });
});
