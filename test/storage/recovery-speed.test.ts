/** The command turns V8's optimizing compiler off during its start, and no timer fires during synchronous work. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { batchOf, createTopic, produceTo } from '../kit/broker.ts';
import { COMMAND, endAll, ottla, ready } from '../kit/command.ts';
import { WireClient } from '../kit/wire-client.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-recovery-'));
afterAll(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

test('the scan of a long log runs as optimized code', async () => {
  const wire = await WireClient.connect(
    await ready(ottla(['start', '--port', '0', '--no-metrics', '--data-dir', folder])),
  );
  await createTopic(wire, 'orders', 1);
  const batch = batchOf(['x'.repeat(200)]);
  for (let round = 0; round < 150; round++)
    await Promise.all(Array.from({ length: 200 }, () => produceTo(wire, 'orders', batch)));
  await endAll();
  const { stdout } = spawnSync(process.execPath, ['--trace-opt', COMMAND, 'log', 'verify', folder], {
    encoding: 'utf8',
  });
  expect(stdout).toMatch(/marking .* for optimization to TURBOFAN/);
}, 120_000);
