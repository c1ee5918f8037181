import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { QUICK, TieredTopic } from '../support/tiered-topic.ts';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla, printed } from '../support/command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-remote-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true, maxRetries: 5 }));

const LIMIT_MS = 180_000;
const START = ['start', '--host', '127.0.0.1', '--port', '0', '--no-metrics', '--no-schema-registry', '--no-console'];
const quick = Object.entries(QUICK).flatMap(([name, value]) => ['--config', `${name}=${value}`]);

describe('ottla start --remote-storage', () => {
  test.each([
    ['with --memory', (remote: string) => ({ args: ['--memory', '--remote-storage', remote], env: {} })],
    [
      'as a variable',
      (remote: string) => ({ args: ['--data-dir', `${remote}-data`], env: { OTTLA_REMOTE_STORAGE: remote } }),
    ],
    [
      'with --brokers',
      (remote: string) => ({
        args: ['--brokers', '1', '--data-dir', `${remote}-data`, '--remote-storage', remote],
        env: {},
      }),
    ],
  ])(
    '%s, old records move to the folder and stay readable',
    async (name, settings) => {
      const remote = join(folder, name);
      const { args, env } = settings(remote);
      const run = ottla([...START, ...quick, ...args], { env });
      const [, port] = await printed(run, /Ottla is ready.* on [^ ]*:(\d+), data/);
      expect((await printed(run, /Remote storage .* is in (.*)\n/))[1]).toBe(remote);
      const topic = await new TieredTopic(Number(port)).create();
      await topic.produce(11);
      await topic.untilRemote(10);
      await topic.assertReadable();
      expect(readdirSync(remote, { recursive: true })).toContainEqual(expect.stringMatching(/^events-.*\.log$/));
      const disabling = 'configs set -t events remote.storage.enable=false remote.log.delete.on.disable=true';
      expect(await commandsFor(`127.0.0.1:${port}`).run(disabling)).toMatchObject({
        code: 3,
        out: expect.stringContaining('delete 10 records of events for good, which only remote storage has'),
      });
      run.process.kill();
      expect(await run.ended).toBe(0);
    },
    LIMIT_MS,
  );

  const data = join(folder, 'data');
  test.each([
    [['--data-dir', data, '--remote-storage', 'memory'], 'is for a single broker with --memory'],
    [['--memory', '--brokers', '2', '--remote-storage', 'memory'], 'is for a single broker with --memory'],
    [['--data-dir', data, '--remote-storage', join(data, 'remote')], 'is in the data folder'],
    [['--data-dir', data, '--remote-storage', ''], '--remote-storage is empty'],
    [
      ['--data-dir', data, '--remote-storage', folder, '-c', 'rsm.config.encryption.enabled=true'],
      'rsm.config.encryption.enabled',
    ],
  ])(
    'refusal %#: a misuse is named before anything is written',
    async (args, message) => {
      const run = ottla([...START, ...args]);
      expect(await run.ended).toBe(2);
      expect(run.output()).toContain(message);
      expect(existsSync(data)).toBe(false);
    },
    LIMIT_MS,
  );
});
