import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { raceBehind } from '../../compat-tests/support/races.ts';
import { runSuites } from '../../compat-tests/runner/run-suites.ts';
import { moduleOf } from '../../scripts/modules.ts';
import { testsOf } from '../../scripts/tests-of.ts';

/** Runs a script for Node as the suite `one`. Returns the printed lines, without the time. */
async function printedBy(script: string, limitMs = 50_000): Promise<string[]> {
  const logs = mkdtempSync(join(tmpdir(), 'ottla-ci-'));
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line.replace(/ \(\d+ s\)$/, ''));
  try {
    const command = [process.execPath, '--eval', script, join(logs, 'ran')] as const;
    await runSuites([{ name: 'one', command }], { logs, atOnce: { min: 2, max: 2 }, limitMs, print });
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
    'src/containers/a/beside.test.ts': '',
    'src/containers/b/importing.test.ts': "import { a } from '../a/log.ts';",
    'src/containers/b/other.test.ts': "import { a } from '../a/index.ts';",
    'test/a/whole.test.ts': '',
    'test/b/log.test.ts': '',
    'test/test-kit/clock.test.ts': '',
    'test/test-kit/controllers.slow.test.ts': '',
    'test/project/configs-page.test.ts': '',
    'test/project/house-rules.slow.test.ts': '',
    'test/project/links.test.ts': '',
  };

  test.each([
    ['the tests of a module', 'src/containers/a/index.ts', 'beside whole configs-page house-rules'],
    ['tests by import and by name', 'src/containers/a/log.ts', 'beside importing whole log configs-page house-rules'],
    ['no slow test of a module', 'src/test-kit/assembly/kit.ts', 'clock configs-page house-rules'],
    ['a changed test, also a slow one', 'test/test-kit/controllers.slow.test.ts', 'controllers'],
    ['the checks of a changed page', 'README.md', 'configs-page links'],
  ])('%s', (_, changed, names) => {
    const selected = testsOf([changed], Object.keys(texts), (path) => texts[path] ?? '');
    expect(selected.map((path) => basename(path).split('.')[0])).toEqual(names.split(' '));
  });
});

const root = fileURLToPath(new URL('../..', import.meta.url));
const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');
const manifest = JSON.parse(textOf('package.json')) as Record<
  'scripts' | 'dependencies' | 'optionalDependencies',
  Record<string, string>
>;

describe('the test files', () => {
  function filesOf(script: string): string[] {
    const args = ['node_modules/jest/bin/jest.js', ...manifest.scripts[script]!.split(' ').slice(1), '--listTests'];
    const paths = execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' }).trim().split('\n');
    return paths.map((path) => path.slice(root.length)).sort();
  }

  test('are either quick or slow, and each module that has tests has quick ones', () => {
    const quick = filesOf('test');
    const slow = filesOf('test:slow');
    const all = filesOf('test:all');
    const modulesOf = (paths: readonly string[]): Set<string> =>
      new Set(paths.filter((path) => path.startsWith('src/')).map((path) => moduleOf(path.slice('src/'.length))));
    expect([...quick, ...slow].sort()).toEqual(all);
    expect(slow).toContain('test/simulations/cluster/chaos.slow.test.ts');
    expect(modulesOf(quick)).toEqual(modulesOf(all));
  });

  test.each(['.ci/run', '.github/workflows/ci.yml'])('run in %s, the quick ones first', (path) => {
    expect(textOf(path)).toMatch(/ npm test\n.* npm run test:slow\n/s);
  });

  test('of npm test run in CI before any tool is installed', () => {
    expect(textOf('.ci/run').split('scripts/tools/install.mjs')[0]).toContain(' npm test\n');
  });
});

test('no later release of a dependency reaches an installation', () => {
  const { packages } = JSON.parse(textOf('package-lock.json')) as {
    packages: Record<string, { version: string; dependencies?: object } | undefined>;
  };
  for (const [name, version] of Object.entries({ ...manifest.dependencies, ...manifest.optionalDependencies }))
    expect([name, version]).toEqual([name, packages[`node_modules/${name}`]?.version]);
  // An optional dependency that cannot be installed is left out.
  for (const name of Object.keys(manifest.dependencies))
    expect([name, packages[`node_modules/${name}`]?.dependencies]).toEqual([name, undefined]);
});
