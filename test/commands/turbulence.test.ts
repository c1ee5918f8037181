/** The flags of turbulence. compat-tests/turbulence follows the manual's search with a stock client. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { COMMAND, endAll, ottla, printed } from '../kit/command.ts';

afterEach(endAll);

(process.platform === 'linux' ? describe : describe.skip)('turbulence in the command', () => {
  test.each([
    [['start', '--memory', '--turbulence', '1'], 2, '--turbulence is for tests: add --control'],
    [['run', '--turbulence', 'often', '--', 'true'], 2, 'write random, or a whole number'],
    [['run', '--repeat', '0', '--', 'true'], 2, 'at least 1'],
    [['run', '--faults', 'package.json', '--', 'true'], 1, 'package.json'],
    [['run', '--turbulence', 'random', '--', 'true'], 1, 'turbulence has tested nothing'],
  ])(
    '%j is refused',
    async (args, code, message) => {
      const run = ottla(args.map((each) => (each === 'package.json' ? `${process.cwd()}/${each}` : each)));
      expect([await run.ended, run.output()]).toEqual([code, expect.stringContaining(message)]);
    },
    120_000,
  );

  test('--repeat gives each run the next seed', async () => {
    const run = ottla(['run', '--turbulence', '7', '--repeat', '2', '--', process.execPath, COMMAND, 'topics']);
    const lines = /run 1 of 2 with --turbulence 7\n[^]*run 2 of 2 with --turbulence 8\n[^]*all 2 runs passed/;
    expect([await run.ended, run.output()]).toEqual([0, expect.stringMatching(lines)]);
  }, 120_000);

  test('a signal ends the repetitions, which are then no success', async () => {
    const run = ottla(['run', '--repeat', '9', '--', 'sh', '-c', "trap 'exit 0' TERM; echo started; sleep 100 & wait"]);
    await printed(run, /started/);
    run.process.kill('SIGTERM');
    expect([await run.ended, run.output()]).toEqual([143, expect.stringContaining('run 1 of 9 was ended by SIGTERM')]);
  }, 120_000);
});
