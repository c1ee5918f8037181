/** The command turns V8's optimizing compiler off during its start, and no timer fires during synchronous work. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { batchOf, createTopic, produceTo } from '../support/broker.ts';
import { endAll, ottla, ready, SHELL } from '../support/command.ts';
import { WireClient } from '../support/wire-client.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-recovery-'));
afterAll(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

(existsSync(SHELL) ? test : test.skip)(
  'the recovery of a long log runs as optimized code',
  async () => {
    const args = ['start', '--port', '0', '--no-metrics', '--data-dir', folder];
    const first = ottla(args);
    const wire = await WireClient.connect(await ready(first));
    await createTopic(wire, 'orders', 1);
    const batch = batchOf(['x'.repeat(200)]);
    for (let round = 0; round < 150; round++)
      await Promise.all(Array.from({ length: 200 }, () => produceTo(wire, 'orders', batch)));
    first.process.kill('SIGKILL');
    await first.ended;
    const second = ottla(args, { through: [SHELL, '-c', 'exec "$0" --trace-opt "$@"'] });
    await ready(second);
    second.process.kill('SIGTERM');
    await second.ended;
    expect(second.output()).toMatch(/marking .*(batchAt|frameProblem|isValid).* for optimization to TURBOFAN/);
  },
  120_000,
);
