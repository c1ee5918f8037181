/** A start that is killed while it loads records. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla, ready, type Run } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-killed-contents-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

const RECORDS = 100_000;
const [data, contents, killer] = [join(folder, 'data'), join(folder, 'kafka.json'), join(folder, 'killer.cjs')];
const START = ['start', '--data-dir', data, ...'--port 0 --no-metrics --no-schema-registry --no-console'.split(' ')];
const start = (...flags: string[]): Run => ottla([...START, ...flags]);

/** Runs in the broker's process, so that the load cannot end between two checks, however busy the machine is. */
const KILLER = `setInterval(() => {
  if (require('node:fs').existsSync(${JSON.stringify(join(data, 'orders-0'))})) process.kill(process.pid, 'SIGKILL');
}, 1).unref();`;

test.each([[''], ['--control 127.0.0.1:0']])(
  'the next start with %j names the topic, and loads all of its records once it is deleted',
  async (mode) => {
    rmSync(data, { recursive: true, force: true });
    const flags = ['--contents', contents, ...mode.split(' ').filter(Boolean)];
    writeFileSync(join(folder, 'orders.txt'), `${'coffee'.padEnd(50, '.')}\n`.repeat(RECORDS));
    writeFileSync(contents, JSON.stringify({ records: { orders: { file: 'orders.txt' } } }));
    writeFileSync(killer, KILLER);
    const killed = ottla([...START, ...flags], {
      env: { NODE_OPTIONS: `--require ${JSON.stringify(killer)}` },
    });
    await killed.ended;

    const refused = start(...flags);
    expect([await refused.ended, refused.output()]).toEqual([
      1,
      expect.stringContaining('records may be missing in orders'),
    ]);

    const bare = start();
    await commandsFor(`localhost:${await ready(bare)}`).json('topics delete orders --execute');
    bare.process.kill();
    await bare.ended;

    const { json } = commandsFor(`localhost:${await ready(start(...flags))}`);
    expect(await json('consume orders --last 1')).toMatchObject({ offset: RECORDS - 1 });
    expect(readdirSync(data).join()).not.toContain('unfinished');
  },
  120_000,
);
