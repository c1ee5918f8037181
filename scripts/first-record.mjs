// What a newcomer does after `npm ci`: starts Ottla with `npm start`, writes a record and reads it. CI runs this before it installs anything else.
import { equal } from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const LIMIT_MS = 120_000;
const isWindows = process.platform === 'win32';
const data = mkdtempSync(join(tmpdir(), 'ottla-first-record-'));
// Free ports and a new folder, so that a broker of the developer is not disturbed.
const flags = `--port 0 --metrics-port 0 --schema-registry-port 0 --console-port 0 --data-dir "${data}"`;
const npm = spawn(`npm start -- ${flags}`, { shell: true, detached: !isWindows, stdio: ['ignore', 'pipe', 'inherit'] });
const closed = once(npm, 'close');

async function address() {
  for await (const line of createInterface({ input: npm.stdout, signal: AbortSignal.timeout(LIMIT_MS) })) {
    console.log(line);
    const ready = /^Ottla is ready on (\S+),/.exec(line);
    if (ready !== null) return ready[1];
  }
  throw new Error('npm start did not say that Ottla is ready');
}

try {
  const env = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: await address() };
  const ottla = (args, input) =>
    execFileSync(process.execPath, ['dist/cli/main.js', ...args], { env, input, encoding: 'utf8', timeout: LIMIT_MS });
  ottla(['topics', 'create', 'orders']);
  ottla(['produce', 'orders'], 'coffee\n');
  equal(ottla(['consume', 'orders']), 'coffee\n');
  console.log('A record was written and read.');
} finally {
  npm.stdout.resume();
  // npm does not pass a signal on to the broker.
  if (npm.exitCode === null && isWindows) execFileSync('taskkill', ['/pid', String(npm.pid), '/t', '/f']);
  else if (npm.exitCode === null) process.kill(-npm.pid, 'SIGTERM');
  await closed;
  rmSync(data, { recursive: true, maxRetries: 10 });
}
