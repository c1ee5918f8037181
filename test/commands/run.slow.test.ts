/** `ottla run`. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { COMMAND, endAll, ottla, printed, SHELL, type Run, type RunOptions } from '../support/command.ts';
import { until } from '../support/until.ts';

afterEach(endAll);

const OTTLA = `"${process.execPath}" "${COMMAND}"`;

const shell = (script: string, flags: readonly string[] = [], options?: RunOptions): Run =>
  ottla(['run', ...flags, '--', SHELL, '-c', script], options);

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0) && !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

(process.platform === 'linux' ? describe : describe.skip)('ottla run', () => {
  test('gives the command the addresses, its input and its output, and hides other clusters', async () => {
    const env = { KAFKA_NUM_PARTITIONS: 'of the application', OTTLA_PROFILE: 'production' };
    const script = `${OTTLA} produce orders >/dev/null 2>&1 && ${OTTLA} consume orders 2>/dev/null && env && exit 7`;
    const run = shell(script, [], { env, stdin: 'pipe' });
    run.process.stdin?.end('coffee\n');
    expect([await run.ended, run.output()]).toEqual([7, expect.stringMatching(/^coffee\n/)]);
    for (const line of [
      /^KAFKA_BOOTSTRAP_SERVERS=localhost:(?!9092)\d+$/m,
      /^SPRING_KAFKA_BOOTSTRAP_SERVERS=localhost:\d+$/m,
      /^SCHEMA_REGISTRY_URL=http:\/\/localhost:(?!8081)\d+$/m,
      /^OTTLA_CONTROL_URL=http:\/\/127.0.0.1:\d+$/m,
      /^KAFKA_NUM_PARTITIONS=of the application$/m,
    ])
      expect(run.output()).toMatch(line);
  }, 120_000);

  test('starts a cluster with security, and removes its keys', async () => {
    const script = `${OTTLA} topics create orders && ${OTTLA} schemas && echo "$KAFKA_BROKERS $OTTLA_COMMAND_CONFIG"`;
    const run = shell(script, ['--brokers', '2', '--secure']);
    expect([await run.ended, run.output()]).toEqual([0, expect.stringMatching(/localhost:\d+,localhost:\d+ \//)]);
    expect(existsSync(dirname(run.output().trim().split(' ').at(-1) ?? ''))).toBe(false);
  }, 120_000);

  test('passes a signal on, and the command still has the broker', async () => {
    const run = shell(`trap '${OTTLA} topics create last && exit 3' TERM; echo started; sleep 100 & wait`);
    await printed(run, /started/);
    run.process.kill('SIGTERM');
    expect(await run.ended).toBe(3);
  }, 120_000);

  test.each([
    ['the command ends', 'kill -9 $$', 137],
    ['it is killed', 'sleep 1; kill -9 $PPID; wait', null],
  ])(
    'leaves no process when %s',
    async (_, end, code) => {
      const run = shell(`sleep 100 >/dev/null 2>&1 & echo $!; ${end}`);
      expect(await run.ended).toBe(code);
      await until(() => !isRunning(Number(run.output())), 'the end of the background process');
    },
    120_000,
  );

  test.each([
    [['--', 'no-such-program'], 127, 'cannot run no-such-program'],
    [['--config', 'num.partitions=many', '--', 'true'], 2, 'num.partitions'],
    [['--secure', 'npx', 'true'], 2, 'write -- before the command'],
    [['true', '--version'], 2, 'unknown option'],
  ])(
    '%j is no success',
    async (args, code, message) => {
      const run = ottla(['run', ...args]);
      expect([await run.ended, run.output()]).toEqual([code, expect.stringContaining(message)]);
    },
    120_000,
  );
});
