import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { raceBehind } from '../../compat-tests/races.ts';
import { runSuites } from '../../compat-tests/runner/run-suites.ts';
import { testsOf } from '../../scripts/tests-of.ts';

/** Runs a script for Node as the suite `one`. Returns the printed lines, without the time. */
async function printedBy(script: string, limitMs = 50_000): Promise<string[]> {
  const logs = mkdtempSync(join(tmpdir(), 'ottla-ci-'));
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line.replace(/ \(\d+ s\)$/, ''));
  try {
    const command = [process.execPath, '--eval', script, join(logs, 'ran')] as const;
    await runSuites([{ name: 'one', command }], { logs, atOnce: 2, limitMs, print });
    return lines;
  } finally {
    rmSync(logs, { recursive: true });
  }
}

describe('a compat suite', () => {
  test('that would pass in a second run fails, and its seed is printed', async () => {
    const lines = await printedBy(`
      const isFirst = !fs.existsSync(process.argv[1]);
      fs.writeFileSync(process.argv[1], '');
      console.log(isFirst ? '   seed 7\\nFAIL records: 500 lost\\none: 1 passed, 1 failed' : 'one: 2 passed, 0 failed');`);
    expect(lines).toEqual(['   seed 7', 'FAIL records: 500 lost', 'one: 1 passed, 1 failed', '1 passed, 1 failed']);
  });

  test('that passes prints only its counts', async () => {
    const lines = await printedBy(`console.log('ok a\\none: 1 passed, 0 failed')`);
    expect(lines).toEqual(['one: 1 passed, 0 failed', '1 passed, 0 failed']);
  });

  test.each([
    ['prints no result', '', 'status 0', '0 passed, 1 failed'],
    [
      'crashes at its end',
      `console.log('one: 2 passed, 0 failed'); process.exitCode = 3`,
      'status 3',
      '2 passed, 1 failed',
    ],
  ])('that %s fails', async (_, script, end, total) => {
    const lines = await printedBy(script);
    expect([lines[0], lines.at(-1)]).toEqual([`FAIL one ended with ${end}`, total]);
  });

  test('that does not end is stopped, and fails', async () => {
    const lines = await printedBy('setInterval(() => {}, 1000)', 100);
    expect([lines[0], lines.at(-1)]).toEqual(['FAIL one ended with its time limit', '0 passed, 1 failed']);
  });
});

test('a check runs twice only for a listed race condition', () => {
  expect(raceBehind('apache', 'produces to a given partition', 'NOT_LEADER_OR_FOLLOWER')).toMatch(/new partition/);
  expect(raceBehind('apache', 'produces to a given partition', '2 records instead of 3')).toBeUndefined();
  expect(raceBehind('ottla', 'produces to a given partition', 'NOT_LEADER_OR_FOLLOWER')).toBeUndefined();
});

test.each(['no record is lost', 'without duplicates', 'in order', 'needs the right to write'])(
  'the check "produces: %s" never runs twice',
  (check) => expect(raceBehind('apache', `produces: ${check}`, 'NOT_LEADER_OR_FOLLOWER')).toBeUndefined(),
);

test('npm run check selects the tests that import a changed file or have its name, and the house rules', () => {
  const texts: Record<string, string> = {
    'src/a/reading.test.ts': "import { a } from './log.ts';",
    'src/a/other.test.ts': "import { a } from './index.ts';",
    'test/a/log.test.ts': '',
    'test/a/new.test.ts': '',
    'test/project/house-rules.test.ts': '',
  };
  const changed = ['src/a/log.ts', 'src/a/index.ts', 'test/a/new.test.ts'];
  const all = Object.keys(texts);
  expect(testsOf(changed, all, (path) => texts[path] ?? '')).toEqual(all.filter((path) => !path.includes('other')));
});
