/** A start that is killed while it loads records. */
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { commandsFor } from '../kit/client-command.ts';
import { endAll, ottla, ready, type Run } from '../kit/command.ts';
import { until } from '../kit/until.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-killed-contents-'));
afterAll(async () => {
  await endAll();
  rmSync(folder, { recursive: true });
});

const RECORDS = 300_000;
const [data, contents] = [join(folder, 'data'), join(folder, 'kafka.json')];
const start = (...flags: string[]): Run =>
  ottla([
    'start',
    '--data-dir',
    data,
    ...'--port 0 --no-metrics --no-schema-registry --no-console'.split(' '),
    ...flags,
  ]);

test('the next start names the topic, and loads all of its records once it is deleted', async () => {
  writeFileSync(join(folder, 'orders.txt'), `${'coffee'.padEnd(50, '.')}\n`.repeat(RECORDS));
  writeFileSync(contents, JSON.stringify({ records: { orders: { file: 'orders.txt' } } }));
  const killed = start('--contents', contents);
  await until(() => existsSync(join(data, 'orders-0')));
  killed.process.kill('SIGKILL');
  await killed.ended;

  const refused = start('--contents', contents);
  expect([await refused.ended, refused.output()]).toEqual([
    1,
    expect.stringContaining('records may be missing in orders'),
  ]);

  const bare = start();
  await commandsFor(`localhost:${await ready(bare)}`).json('topics delete orders --execute');
  bare.process.kill();
  await bare.ended;

  const { json } = commandsFor(`localhost:${await ready(start('--contents', contents))}`);
  expect(await json('consume orders --last 1')).toMatchObject({ offset: RECORDS - 1 });
  expect(readdirSync(data).join()).not.toContain('unfinished');
}, 120_000);
