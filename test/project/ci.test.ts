import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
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

describe('npm run check selects', () => {
  const texts: Record<string, string> = {
    'src/tools/a/beside.test.ts': '',
    'src/tools/b/importing.test.ts': "import { a } from '../a/log.ts';",
    'src/tools/b/other.test.ts': "import { a } from '../a/index.ts';",
    'test/a/whole.test.ts': '',
    'test/b/log.test.ts': '',
    'test/test-broker/clock.test.ts': '',
    'test/test-broker/controllers.test.ts': '',
    'test/project/configs-page.test.ts': '',
    'test/project/house-rules.test.ts': '',
    'test/project/links.test.ts': '',
  };

  test.each([
    ['the tests of a module', 'src/tools/a/index.ts', 'beside whole configs-page house-rules'],
    ['tests by import and by name', 'src/tools/a/log.ts', 'beside importing whole log configs-page house-rules'],
    ['no slow test of a module', 'src/testing/kit.ts', 'clock configs-page house-rules'],
    ['a changed test, also a slow one', 'test/test-broker/controllers.test.ts', 'controllers'],
    ['the checks of a changed page', 'README.md', 'configs-page links'],
  ])('%s', (_, changed, names) => {
    const selected = testsOf([changed], Object.keys(texts), (path) => texts[path] ?? '');
    expect(selected.map((path) => basename(path, '.test.ts'))).toEqual(names.split(' '));
  });
});

describe('the slow tests', () => {
  const root = fileURLToPath(new URL('../..', import.meta.url));

  test.each([
    ['are left out by npm test', 'test', [], true],
    ['run if npm test has arguments', 'test', ['chaos'], false],
    ['run in npm run test:all', 'test:all', [], false],
  ])('%s', (_, script, args, areLeftOut) => {
    const print = `import('./jest.config.js').then((config) => console.log('%j', config.default.testPathIgnorePatterns))`;
    const env = { ...process.env, npm_lifecycle_event: script };
    const ignored = execFileSync(process.execPath, ['--eval', print, 'jest', ...args], { cwd: root, env });
    expect(ignored.includes('test/simulations/')).toBe(areLeftOut);
  });

  test.each(['.ci/run', '.github/workflows/ci.yml', '.github/workflows/long.yml'])('run in %s', (path) => {
    expect(readFileSync(join(root, path), 'utf8')).toContain('npm run test:all');
  });
});
