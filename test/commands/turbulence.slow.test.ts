/** The flags of turbulence. compat-tests/test-kit/turbulence follows the manual's search with a stock client. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { COMMAND, endAll, ottla, printed } from '../support/command.ts';

afterEach(endAll);

(process.platform === 'linux' ? describe : describe.skip)('turbulence in the command', () => {
  test.each([
    [['start', '--memory', '--turbulence', '1'], 2, '--turbulence is for tests: add --control'],
    [['run', '--turbulence', 'often', '--', 'true'], 2, 'write random, or a whole number'],
    [['run', '--repeat', '0', '--', 'true'], 2, 'at least 1'],
    [['run', '--faults', 'package.json', '--', 'true'], 1, 'package.json'],
    [['run', '--turbulence', 'random', '--', 'true'], 1, 'turbulence has tested nothing'],
    [['run', '--turbulence', '--repeat', '2', '--', 'true'], 1, 'to repeat it: ottla run --turbulence '],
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

  test('--faults names an unused rule, and --repeat ends with the findings of its runs', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-faults-'));
    const rules = [
      { api: 'Produce', clientId: 'gone', close: 'after' },
      { api: 'Produce', delay: 1 },
    ];
    writeFileSync(join(folder, 'faults.json'), JSON.stringify(rules));
    const script = `
      const { Kafka } = require(${JSON.stringify(join(process.cwd(), 'node_modules/kafkajs'))});
      const producer = new Kafka({ brokers: [process.env.KAFKA_BROKERS], connectionTimeout: 30000 }).producer();
      producer.connect().then(() => producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'tea' }] })).then(producer.disconnect);`;
    const run = ottla([
      'run',
      '--faults',
      join(folder, 'faults.json'),
      '--repeat',
      '2',
      '--',
      process.execPath,
      '-e',
      script,
    ]);
    expect(await run.ended).toBe(0);
    rmSync(folder, { recursive: true });
    expect(new Set(run.output().match(/tested nothing: .*/g))).toEqual(
      new Set([`tested nothing: ${JSON.stringify(rules[0])}`]),
    );
    expect(run.output()).toMatch(/passed, but 2 had findings[^]*run 2 of 2: unsafe-acks\n$/);
  }, 120_000);

  test('a signal ends the repetitions, which are then no success', async () => {
    const run = ottla(['run', '--repeat', '9', '--', 'sh', '-c', "trap 'exit 0' TERM; echo started; sleep 100 & wait"]);
    await printed(run, /started/);
    run.process.kill('SIGTERM');
    expect([await run.ended, run.output()]).toEqual([143, expect.stringContaining('run 1 of 9 was ended by SIGTERM')]);
  }, 120_000);
});
