/** Signals and other events that stop `ottla start`. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { endAll, ottla, ready, SHELL } from '../support/command.ts';

let folder: string;
let args: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-stopping-'));
  args = ['start', '--port', '0', '--no-metrics', '--data-dir', join(folder, 'data')];
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

const stoppedCleanly = (): boolean => existsSync(join(folder, 'data', '.kafka_cleanshutdown'));

test('two SIGINTs in quick succession, which npm sends for one Ctrl-C, stop it cleanly and print one line', async () => {
  const run = ottla(args);
  await ready(run);
  run.process.kill('SIGINT');
  run.process.kill('SIGINT');
  expect(await run.ended).toBe(0);
  expect(stoppedCleanly()).toBe(true);
  expect(run.output().match(/Stopping/g)).toHaveLength(1);
});

test('SIGHUP stops it cleanly, but has no effect under nohup', async () => {
  const run = ottla(args, { env: { _: '/usr/bin/nohup' } });
  await ready(run);
  run.process.kill('SIGHUP');
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(0);
  expect(run.output()).toContain('received SIGTERM');
  const other = ottla(args, { env: { _: '' } });
  await ready(other);
  other.process.kill('SIGHUP');
  await other.ended;
  expect(other.process.signalCode).toBe('SIGHUP');
  expect(stoppedCleanly()).toBe(true);
});

test('a disk that fails while it stops results in exit code 1', async () => {
  const run = ottla(args);
  await ready(run);
  rmSync(join(folder, 'data'), { recursive: true });
  run.process.kill('SIGTERM');
  expect(await run.ended).toBe(1);
  expect(run.output()).toContain('ottla: the broker did not stop cleanly: ');
});

(existsSync(SHELL) ? test : test.skip)('it stops cleanly when the npm command that runs it is killed', async () => {
  // npm runs the command in a shell, and sets this variable to the command.
  const env = { npm_lifecycle_script: 'ottla start' };
  const run = ottla(args, { env, through: [SHELL, '-c', '"$0" "$@"; exit $?'] });
  await ready(run);
  run.process.kill('SIGKILL');
  await run.ended;
  expect(stoppedCleanly()).toBe(true);
  expect(run.output()).toContain('the package manager that started this broker has ended');
});
