import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync, utimesSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { CLIENT_SOCKET, touchSockets } from './sockets.ts';

test('a socket does not look old to a cleaner of temporary files, and a missing folder is no failure', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sockets-'));
  const path = join(folder, CLIENT_SOCKET);
  const server = createServer().listen(path);
  try {
    await once(server, 'listening');
    utimesSync(path, 1, 1);
    touchSockets(folder, 5_000);
    expect(statSync(path).mtimeMs).toBe(5_000);
    expect(() => touchSockets(join(folder, 'missing'), 5_000)).not.toThrow();
  } finally {
    server.close();
    rmSync(folder, { recursive: true });
  }
});
