/** What a real etcd does too seldom for the suite `failover`. */
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { headWrite, LIMIT_MS } from '../../../test/support/quorum-store-checks.ts';
import { silentLogger, systemClock } from '../../base/index.ts';
import { openEtcd, type QuorumStore } from './index.ts';

type Member = (response: ServerResponse) => unknown;

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach((server) => server.close().closeAllConnections()));

async function storeOf(...members: Member[]): Promise<QuorumStore> {
  const addresses = [];
  for (const member of members) {
    const server = createServer((request, response) => request.resume().on('end', () => member(response)));
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    addresses.push({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  }
  const options = { name: 'etcd', prefix: '/', login: undefined, compactsHistory: false };
  return openEtcd({ ...options, addresses, clock: systemClock, logger: silentLogger });
}

const accepts: Member = (response) => response.end('{"header":{"revision":"7"},"succeeded":true}');
const rejects =
  (message: string): Member =>
  (response) =>
    response.writeHead(503).end(JSON.stringify({ message }));

test.each<[string, Member, string]>([
  ['has no leader', rejects('etcdserver: no leader'), 'written'],
  ['times out', rejects('etcdserver: request timed out'), 'unknown'],
  ['is full, which etcd notices after the write', rejects('etcdserver: mvcc: database space exceeded'), 'unknown'],
  ['closes the connection', (response) => response.destroy(), 'unknown'],
  ['ends in the middle of its response', (response) => response.write('{"head', () => response.destroy()), 'unknown'],
  ['is a web server', (response) => response.end('<html>'), 'unknown'],
  ['responds with other JSON', (response) => response.end('{"header":{"revision":"7"}}'), 'unknown'],
])('a write goes to the second member only if it had no effect: the first %s', async (_, first, kind) => {
  const store = await storeOf(first, accepts);
  expect((await store.write(headWrite(undefined, 'a'), LIMIT_MS)).kind).toBe(kind);
  expect(await store.write(headWrite(undefined, 'a'), LIMIT_MS)).toEqual({ kind: 'written', revision: 7 });
});

test('other JSON than a response of etcd never counts as an absent key', async () => {
  let body = '';
  const store = await storeOf((response) => response.end(body));
  await fc.assert(
    fc.asyncProperty(fc.json(), async (text) => {
      body = text;
      expect((await store.get('head', LIMIT_MS)).kind).toBe('unavailable');
    }),
  );
});
