import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { silentLogger, SimulatedClock } from '../../base/index.ts';
import { HttpListener, readHttpSettings, type HttpListenerOptions } from './index.ts';

const TIMEOUT_MS = 600_000;
const LOCAL = { host: '127.0.0.1', port: 0 };
const BROWSER = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64)' };
const globals = [Request, Response];

const opened: HttpListener[] = [];
afterEach(() => Promise.all(opened.splice(0).map((listener) => listener.close())));

async function listen(options: Partial<HttpListenerOptions> = {}) {
  const clock = new SimulatedClock();
  const listener = new HttpListener({
    ...{ name: 'the echo', listener: LOCAL, maxConnections: 10, keepsAlive: true, timeoutMs: TIMEOUT_MS },
    load: () => Promise.resolve(async (received) => new Response(await received.text().catch(() => ''))),
    ...{ clock, logger: silentLogger, ...options },
  });
  opened.push(listener);
  const address = { ...LOCAL, port: await listener.open() };
  const send = (method: string, headers: Record<string, string> = {}): Promise<IncomingMessage> =>
    new Promise((done, failed) => {
      request({ ...address, method, headers, agent: false }, (response) => done(response.resume()))
        .on('error', failed)
        .end();
    });
  const open = async (text: string): Promise<Socket> => {
    const socket = connect(address).resume();
    await once(socket, 'connect');
    socket.write(text);
    return socket;
  };
  return { clock, send, open };
}

describe('the guard against web pages', () => {
  test.each<[string, string, Record<string, string>, number]>([
    ['a program under any host name', 'POST', { host: 'schema-registry:8081' }, 200],
    ["Node's fetch", 'POST', { host: 'registry', 'sec-fetch-mode': 'cors', 'accept-language': '*' }, 200],
    ['PowerShell', 'GET', { host: 'registry', 'user-agent': 'Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.1' }, 200],
    ['the address bar', 'GET', { ...BROWSER, host: 'LocalHost:8081', 'sec-fetch-site': 'none' }, 200],
    ['a browser under an IP address', 'GET', { ...BROWSER, host: '[::1]:8081' }, 200],
    ['a link on another site', 'GET', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 200],
    ['a script of another site', 'POST', { origin: 'https://page.example' }, 403],
    ['a page on another port', 'POST', { origin: 'http://localhost:3000' }, 403],
    ['a sandboxed page', 'POST', { origin: 'null' }, 403],
    ['an image on another site', 'GET', { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'image' }, 403],
    ['a read under a foreign host name', 'GET', { ...BROWSER, host: 'localhost.page.example' }, 403],
    ['a read with a changed user agent', 'GET', { priority: 'u=4', host: 'page.example' }, 403],
    ['a change under a foreign host name', 'DELETE', { host: 'page.example', origin: 'http://page.example' }, 403],
  ])('%s: %s %j gets %d', async (_who, method, headers, status) => {
    const { send } = await listen();
    expect((await send(method, headers)).statusCode).toBe(status);
  });

  test('an allowed origin gets CORS headers, and still has to sign in', async () => {
    const origin = 'https://ui.example';
    const security = { secure: undefined, signIn: () => Promise.resolve({ user: 'alice' }) };
    const { send } = await listen({ listener: { ...LOCAL, allowedOrigins: [origin] }, security });
    const asked = { 'access-control-request-method': 'PUT', 'access-control-request-headers': 'authorization' };
    const preflight = await send('OPTIONS', { origin, ...asked });
    expect([preflight.statusCode, preflight.headers['access-control-allow-headers']]).toEqual([204, 'authorization']);
    expect((await send('PUT', { origin })).statusCode).toBe(401);
    const { statusCode, headers } = await send('PUT', { origin, authorization: 'Basic' });
    expect([statusCode, headers['access-control-allow-origin']]).toEqual([200, origin]);
    expect((await send('OPTIONS', { origin: `${origin}:8443`, ...asked })).statusCode).toBe(403);
  });

  test('* allows all origins, without stored credentials', async () => {
    const { send } = await listen({ listener: { ...LOCAL, allowedOrigins: ['*'] } });
    const { headers } = await send('POST', { origin: 'https://page.example' });
    expect(headers['access-control-allow-origin']).toBe('*');
    expect(headers['access-control-allow-credentials']).toBeUndefined();
  });

  test('configured origins are read as browsers send them', () => {
    const names = { listener: 'listener', authentication: 'authentication', allowedOrigins: 'origins' };
    const read = (origins: string) => readHttpSettings(names, new Map(Object.entries({ listener: ':1', origins })), '');
    expect(read('HTTPS://UI.example:443/, http://localhost:3000').settings?.allowedOrigins).toEqual([
      'https://ui.example',
      'http://localhost:3000',
    ]);
    for (const wrong of ['localhost:3000', 'https://*.example', 'https://ui.example/app', 'null'])
      expect(read(wrong).problems).toMatchObject([{ name: 'origins' }]);
  });
});

describe('connections', () => {
  test.each([
    ['sends nothing', ''],
    ['stops in the headers', 'GET / HTTP/1.1\r\nHost: a\r\n'],
    ['stops in the body', 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 20\r\n\r\n{'],
    ['sends no further request', 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'],
  ])('a client that %s is disconnected after the timeout', async (_what, text) => {
    const { clock, send, open } = await listen();
    await send('GET');
    const socket = await open(text);
    await send('GET');
    clock.advance(TIMEOUT_MS - 1);
    await send('GET');
    expect(socket.destroyed).toBe(false);
    clock.advance(1);
    await once(socket, 'close');
  });

  test('each response gives the client the whole timeout again', async () => {
    const { clock, send, open } = await listen();
    const socket = await open('');
    for (let requests = 0; requests < 3; requests++) {
      await send('GET');
      clock.advance(TIMEOUT_MS - 1);
      socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
      const [response] = (await Promise.race([once(socket, 'data'), once(socket, 'close')])) as unknown[];
      expect(String(response)).toMatch(/^HTTP\/1.1 200/);
    }
    clock.advance(TIMEOUT_MS);
    await once(socket, 'close');
  });

  test('the time of the handler does not count', async () => {
    const slow = async (received: Request): Promise<Response> => {
      await received.text();
      clock.advance(2 * TIMEOUT_MS);
      return new Response('');
    };
    const { clock, send } = await listen({ load: () => Promise.resolve(slow) });
    expect((await send('POST')).statusCode).toBe(200);
  });

  test('at the limit, a new client replaces the connection that has been silent longest', async () => {
    const { send, open } = await listen({ maxConnections: 2 });
    const [first, second] = [await open(''), await open('')];
    const closed = once(first, 'close');
    expect((await send('GET')).statusCode).toBe(200);
    await closed;
    expect(second.destroyed).toBe(false);
  });
});

test('the globals of the process stay unchanged', async () => {
  await (await listen()).send('GET');
  expect([Request, Response]).toEqual(globals);
});
