/**
 * The quick check of a change: types of the whole project; format, lint and tests of the files that differ from a commit.
 *   npm run check            compares with the point where this branch left main
 *   npm run check -- COMMIT
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { testsOf } from './tests-of.ts';

type Step = readonly [name: string, command: string, files?: readonly string[]];

const git = (...args: string[]): string[] =>
  execFileSync('git', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] })
    .split(/[\0\n]/)
    .filter((line) => line !== '');

const base = process.argv[2] ?? 'main';
const changed = changedFiles().filter((path) => existsSync(path));
const code = changed.filter((path) => /\.tsx?$/.test(path));
const tests = testsOf(changed, git('ls-files', '-z', '--cached', '--others', '--exclude-standard').filter(existsSync));
console.log(`${changed.length} files differ from ${base}; ${tests.length} test files belong to them`);

/** The lanes run at the same time. */
const lanes: readonly (readonly Step[])[] = [
  [['lint', 'oxlint/bin/oxlint --no-error-on-unmatched-pattern', code]],
  [
    ['format', 'oxfmt/bin/oxfmt --check --no-error-on-unmatched-pattern', changed],
    ['types', 'typescript-native/bin/tsc -p tsconfig.json'],
    ['types of the console', 'typescript-native/bin/tsc -p src/front-ends/console/page'],
    ['tests', 'jest/bin/jest.js --runTestsByPath', tests],
  ],
];
await Promise.all(
  lanes.map(async (steps) => {
    for (const step of steps) await run(step);
  }),
);

function changedFiles(): string[] {
  try {
    const committed = git('diff', '-z', '--name-only', '--merge-base', base);
    return [...committed, ...git('ls-files', '-z', '--others', '--exclude-standard')];
  } catch {
    console.error(`git cannot compare with ${base}; name another commit: npm run check -- COMMIT`);
    process.exit(2);
  }
}

/** Prints the output of a step only if it fails. */
async function run([name, command, files]: Step): Promise<void> {
  if (files?.length === 0) return console.log(`none ${name}: no files`);
  const startedMs = performance.now();
  const child = spawn(process.execPath, [...`node_modules/${command}`.split(' '), ...(files ?? [])]);
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => output.push(chunk));
  const [status] = (await once(child, 'close')) as [number | null];
  if (status !== 0) {
    process.exitCode = 1;
    process.stdout.write(Buffer.concat(output));
  }
  console.log(`${status === 0 ? 'ok  ' : 'FAIL'} ${name} (${Math.round((performance.now() - startedMs) / 1000)} s)`);
}
