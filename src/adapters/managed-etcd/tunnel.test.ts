import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { noise } from '../../../test/support/store-checks.ts';
import { systemClock } from '../../base/index.ts';
import type { NodeClient } from '../network/index.ts';
import { TunnelEntrance, TunnelExit, type TunnelRequest } from './tunnel.ts';

const cleanups: (() => unknown)[] = [];
afterEach(() => cleanups.splice(0).forEach((cleanup) => cleanup()));

/** Returns a connection through a tunnel to `serve`. */
async function through(serve: (socket: Socket) => void, change = (request: TunnelRequest) => request): Promise<Socket> {
  const folder = mkdtempSync(join(tmpdir(), 'tunnel-'));
  const server = createServer((socket) => serve(socket.on('error', () => {}))).listen(join(folder, 'etcd'));
  await once(server, 'listening');
  const entrance = new TunnelEntrance(() => {
    const exit = new TunnelExit(join(folder, 'etcd'), systemClock);
    const send = (_: unknown, request: TunnelRequest): unknown => exit.exchange(change(request));
    return { send, close: () => exit.close() } as unknown as NodeClient;
  }, systemClock);
  await entrance.listen(join(folder, 'peer'));
  cleanups.push(
    () => entrance.close(),
    () => server.close(),
    () => rmSync(folder, { recursive: true }),
  );
  return connect(join(folder, 'peer'));
}

test('bytes arrive in order in both directions, also the last ones before the end', async () => {
  const sent = noise(8 * 2 ** 20);
  let count = 0;
  const socket = await through((etcd) =>
    etcd.on('data', (bytes) => ((count += bytes.length) < sent.length ? etcd.write(bytes) : etcd.end(bytes))),
  );
  socket.write(sent);
  expect(Buffer.concat((await socket.toArray()) as Buffer[]).equals(sent)).toBe(true);
});

test('a gap in the requests ends the connection', async () => {
  const socket = await through(
    (etcd) => etcd.pipe(etcd),
    (request) => ({ ...request, sequence: request.sequence + 1 }),
  );
  socket.write('a');
  expect(await socket.toArray()).toEqual([]);
});
