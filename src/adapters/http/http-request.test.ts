import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { plainHttpSender } from './http-request.ts';

let close = (): void => {};
afterEach(() => close());

/** Each response has the number of its connection. The path `/closing` is answered only on a new connection. */
async function served(): Promise<(method: string, path: string) => Promise<string>> {
  const sockets: unknown[] = [];
  const server = createServer(({ socket, url }, response) => {
    if (!sockets.includes(socket)) sockets.push(socket);
    else if (url === '/closing') return void socket.destroy();
    response.end(String(sockets.indexOf(socket) + 1));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  close = () => server.close().closeAllConnections();
  const send = plainHttpSender(() => ({}), { keepsConnections: true });
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return async (method, path) =>
    (await send(origin + path, { method, headers: {}, body: Buffer.alloc(0), timeoutMs: 30_000 })).body.toString();
}

test('reads share a connection, and a write has its own', async () => {
  const send = await served();
  expect([await send('GET', '/'), await send('POST', '/'), await send('GET', '/')]).toEqual(['1', '2', '1']);
});

test('a read is sent again if the server closes the kept connection', async () => {
  const send = await served();
  expect([await send('GET', '/'), await send('GET', '/closing')]).toEqual(['1', '2']);
});
