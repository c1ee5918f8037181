/** Starts `--brokers 3` on the folders that released versions stored (`create.ts`). */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { endAll, ottla, printed } from '../../support/command.ts';
import { load, OF_CLUSTERS, releasesIn, type Files } from '../stored-files.ts';
import { clientsOf, read, READY, START } from './contents.ts';

let folder: string;
afterEach(async () => {
  await endAll();
  rmSync(folder, { recursive: true, force: true });
});

function unpack(files: Files): void {
  folder = mkdtempSync(join(tmpdir(), 'ottla-released-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), Buffer.from(content, 'base64'));
  }
}

describe.each(releasesIn(OF_CLUSTERS))('the cluster of %s', (release) => {
  const stored = load(OF_CLUSTERS, release);

  async function expectComplete(): Promise<void> {
    const run = ottla([...START, '--data-dir', folder]);
    const clients = clientsOf(await printed(run, READY));
    expect(await read(clients)).toEqual(stored.contents);
    expect(run.output()).not.toContain('"level":"error"');
  }

  test.each(['killed', 'stopped'] as const)(
    'has its records, offsets, ACLs and schemas if it was %s',
    async (how) => {
      unpack(stored[how]);
      await expectComplete();
    },
    120_000,
  );

  test('has them after a rebuild of its controller', async () => {
    unpack(stored.stopped);
    rmSync(join(folder, 'controller'), { recursive: true });
    expect(await ottla(['controller', 'rebuild', folder, '--execute']).ended).toBe(0);
    await expectComplete();
  }, 120_000);
});
