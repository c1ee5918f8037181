/**
 * Stores the data of a released broker for `test/released-data/released-data.test.ts`:
 *
 *   git worktree add /tmp/released COMMIT && (cd /tmp/released && npm ci)
 *   node test/released-data/create.ts /tmp/released COMMIT
 *   node test/released-data/clusters/create.ts /tmp/released COMMIT
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WireClient } from '../support/wire-client.ts';
import { read, write } from './contents.ts';
import { filesIn, OF_NODES, store } from './stored-files.ts';

const [checkout = '', commit = ''] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'ottla-released-'));

async function start(): Promise<{ readonly child: ChildProcess; readonly wire: WireClient }> {
  const args = ['start', '--port', '0', '--data-dir', folder, '--no-metrics'];
  const child = spawn(process.execPath, [join(checkout, 'dist/cli/main.js'), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  for (;;) {
    const port = /ready on [^ ]*:(\d+)/.exec(output)?.[1];
    if (port !== undefined) return { child, wire: await WireClient.connect(Number(port)) };
    output += String((await once(child.stdout, 'data'))[0]);
  }
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  child.kill(signal);
  await once(child, 'close');
}

const first = await start();
await write(first.wire);
const contents = await read(first.wire);
await end(first.child, 'SIGKILL');
const killed = filesIn(folder);
await end((await start()).child, 'SIGTERM');
store(OF_NODES, commit, { contents, killed, stopped: filesIn(folder) });
rmSync(folder, { recursive: true });
process.exit();
