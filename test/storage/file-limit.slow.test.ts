/** A broker that needs more files than `ulimit -n` allows. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { batchOf, createTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { endAll, ottla, ready, SHELL } from '../support/command.ts';
import { WireClient } from '../support/wire-client.ts';

const LIMIT = 128;
const PARTITIONS = 128;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-file-limit-'));
});
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

(existsSync(SHELL) ? test : test.skip)(
  'it stops with one line that explains the solution, and starts again with the same limit',
  async () => {
    const args = ['start', '--port', '0', '--no-metrics', '--data-dir', join(folder, 'data')];
    const through = [SHELL, '-c', `ulimit -n ${LIMIT}; exec "$0" "$@"`];
    const first = ottla(args, { through });
    const wire = await WireClient.connect(await ready(first));
    await createTopic(wire, 'wide', PARTITIONS);
    const fill = async (): Promise<void> => {
      for (let partition = 0; partition < PARTITIONS; partition++) {
        const { errorCode } = await produceTo(wire, 'wide', batchOf(['x']), { partition });
        if (errorCode !== 0) return;
      }
    };
    await fill().catch(() => {});
    expect(await first.ended).toBe(1);
    const [, ...lines] = first.output().slice(first.output().indexOf('Ottla is ready')).trimEnd().split('\n');
    expect(lines.filter((line) => line.includes('EMFILE'))).toEqual([
      expect.stringMatching(
        /^ottla: the broker cannot go on: .*too many files are open; raise the limit \(ulimit -n\)$/,
      ),
    ]);

    const second = ottla(args, { through });
    const again = await WireClient.connect(await ready(second));
    expect((await fetchFrom(again, 'wide', 0)).highWatermark).toBe(1);
    second.process.kill('SIGTERM');
    expect(await second.ended).toBe(0);
    expect(second.output()).not.toContain('EMFILE');
  },
);

(existsSync(SHELL) ? test : test.skip)('it does not report ready if it cannot open all logs', async () => {
  const args = ['start', '--port', '0', '--no-metrics', '--data-dir', join(folder, 'data')];
  const first = ottla(args);
  const wire = await WireClient.connect(await ready(first));
  await createTopic(wire, 'wide', PARTITIONS);
  for (let partition = 0; partition < PARTITIONS; partition++)
    await produceTo(wire, 'wide', batchOf(['x']), { partition });
  first.process.kill('SIGTERM');
  await first.ended;

  const second = ottla(args, { through: [SHELL, '-c', `ulimit -n ${LIMIT}; exec "$0" "$@"`] });
  expect(await second.ended).toBe(1);
  expect(second.output()).toMatch(/^ottla: .*raise the limit \(ulimit -n\)$/m);
  expect(second.output()).not.toContain('Ottla is ready');

  const again = await WireClient.connect(await ready(ottla(args)));
  expect(await produceTo(again, 'wide', batchOf(['x']), { partition: PARTITIONS - 1 })).toMatchObject({
    baseOffset: 1,
  });
});
