import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { until } from '../../../test/support/until.ts';
import { Program } from './program.ts';

const SERVICE = `trap 'sleep 0.2; echo stopped; exit' TERM; echo ready; while :; do sleep 0.05; done`;
const testWithShell = process.platform === 'win32' ? test.skip : test;

testWithShell('a program ends with its service, not with its launcher', async () => {
  const program = new Program(['/bin/sh', '-c', `(${SERVICE}) & wait`], process.env);
  await until(() => program.output.length > 0);
  expect(await program.stop()).toBe(true);
  const last = program.output.at(-1);
  expect(last?.text).toBe('stopped');
  expect(program.endMs).toBeGreaterThanOrEqual(last?.atMs ?? Infinity);
});

test('the output of a program has no colours', async () => {
  const program = new Program([process.execPath, '-e', String.raw`console.log('\x1b[32mINFO\x1b[0m up')`], process.env);
  await until(() => program.output.length > 0);
  await program.stop();
  expect(program.output.map(({ text }) => text)).toEqual(['INFO up']);
});

/** Prints each signal, and then stays for a second one. */
const COUNTER = `process.on('SIGTERM', () => (console.log('SIGTERM'), setTimeout(process.exit, 500)));
  setInterval(() => {}, 1000);
  console.log('ready');`;

testWithShell.each(['node service.js; exit', 'exec node service.js'])(
  'a service gets one SIGTERM from npm start with "%s"',
  async (start) => {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-npm-'));
    writeFileSync(join(folder, 'service.js'), COUNTER);
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ scripts: { start } }));
    const program = new Program(
      ['/bin/sh', '-c', `trap 'exit $?' TERM; cd ${folder}; npm start --silent --no-update-notifier`],
      process.env,
    );
    await until(() => program.output.length > 0);
    await program.stop(60_000);
    rmSync(folder, { recursive: true });
    expect(program.output.map(({ text }) => text)).toEqual(['ready', 'SIGTERM']);
  },
);
