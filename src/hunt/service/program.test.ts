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
