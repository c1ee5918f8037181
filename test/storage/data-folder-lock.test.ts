/** Two brokers with the same data folder. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { AS_PROCESS_1, endAll, ottla, ready } from '../support/command.ts';

let folder: string;
let args: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-data-folder-'));
  args = ['start', '--host', 'localhost', '--port', '0', '--no-metrics', '--data-dir', join(folder, 'data')];
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const [unshare = '', ...flags] = AS_PROCESS_1;
const attempt = spawnSync(unshare, [...flags, 'true'], { encoding: 'utf8' });
const hasNamespaces = attempt.status === 0;
if (!hasNamespaces) {
  console.warn(`skipped: this system does not allow process namespaces: ${attempt.error?.message ?? attempt.stderr}`);
}

(hasNamespaces ? test : test.skip)(
  'the second broker does not start until the first is killed, even if both have process id 1 in their containers',
  async () => {
    const first = ottla(args, { through: AS_PROCESS_1 });
    await ready(first);
    expect(readFileSync(join(folder, 'data', '.lock'), 'utf8')).toMatch(/^1 /);
    const second = ottla(args, { through: AS_PROCESS_1 });
    expect(await second.ended).toBe(1);
    expect(second.output()).toContain('is in use by another broker');
    expect(first.process.exitCode).toBeNull();
    first.process.kill('SIGKILL');
    await first.ended;
    await ready(ottla(args, { through: AS_PROCESS_1 }));
  },
);
