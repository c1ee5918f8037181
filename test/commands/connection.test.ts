import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { broker } from '../kit/broker.ts';
import { runCommand } from '../kit/client-command.ts';
import { endAll, ottla, printed, ready } from '../kit/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-connection-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true }));

test('after --secure the commands need no flags, and new users can sign in', async () => {
  const start = ottla([
    'start',
    '--memory',
    '--port',
    '0',
    '--no-metrics',
    '--schema-registry-port',
    '0',
    '--secure',
    join(folder, 'ottla-security'),
  ]);
  const port = await ready(start);
  await printed(start, /client\.properties/);
  const run = (line: string, input = '') => runCommand(line, { cwd: () => folder, input });
  expect(await run('schemas --json')).toEqual({ code: 0, out: '[]\n', err: '' });
  expect(await run('users set alice --password-file -', 'secret\r\n')).toMatchObject({ code: 0 });
  expect((await run('users')).out).toContain('alice  SCRAM-SHA-256,SCRAM-SHA-512');
  const asAlice = 'topics -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=alice -X sasl.password=secret';
  expect(await run(asAlice)).toMatchObject({ code: 0 });
  await run('users delete alice');
  expect(await run(asAlice)).toMatchObject({ code: 1, err: expect.stringContaining('check the user') });

  const other = await broker();
  expect(await run(`topics --json -b ${other.bootstrapServers}`)).toEqual({ code: 0, out: '[]\n', err: '' });

  await endAll();
  expect(await run('topics')).toMatchObject({ code: 1, err: expect.stringContaining('`ottla start`') });
  await broker({ port });
  expect(await run('topics')).toMatchObject({ code: 0, err: expect.stringContaining('runs without --secure') });
});

test('a flag overrides the environment', async () => {
  const [one, other] = [await broker({ topics: ['one'] }), await broker({ topics: ['other'] })];
  const env = { OTTLA_CLIENT_BOOTSTRAP_SERVERS: one.bootstrapServers };
  expect((await runCommand('topics', { env })).out).toContain('one');
  expect((await runCommand(`topics -b ${other.bootstrapServers}`, { env })).out).toContain('other');
});

test('a command ends quietly on a closed pipe', async () => {
  const { bootstrapServers } = await broker({ topics: ['orders'] });
  const run = ottla(['topics', '-b', bootstrapServers]);
  run.process.stdout?.destroy();
  expect([await run.ended, run.output()]).toEqual([0, '']);
});
