/** Stores the folder of a released cluster. It has the arguments of `../create.ts`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { filesIn, OF_CLUSTERS, store } from '../stored-files.ts';
import { clientsOf, read, READY, START, write, type Clients } from './contents.ts';

const [checkout = '', commit = ''] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'ottla-released-'));

/** Runs the cluster, and ends it with this signal. SIGKILL also goes to the brokers. */
async function run<T>(signal: NodeJS.Signals, use: (clients: Clients) => Promise<T>): Promise<T> {
  const child = spawn(process.execPath, [join(checkout, 'dist/cli/main.js'), ...START, '--data-dir', folder]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  while (!READY.test(output)) {
    if (child.exitCode !== null) throw new Error(output);
    await sleep(20);
  }
  try {
    return await use(clientsOf(READY.exec(output) ?? []));
  } finally {
    if (signal === 'SIGKILL') {
      // Otherwise the controller would notice the end of its brokers.
      child.kill('SIGSTOP');
      for (const [, pid] of output.matchAll(/in process (\d+)/g)) process.kill(Number(pid), signal);
    }
    child.kill(signal);
    await once(child, 'close');
  }
}

const contents = await run('SIGKILL', (clients) => write(clients).then(() => read(clients)));
const killed = filesIn(folder);
await run('SIGTERM', read);
store(OF_CLUSTERS, commit, { contents, killed, stopped: filesIn(folder) });
rmSync(folder, { recursive: true });
process.exit();
