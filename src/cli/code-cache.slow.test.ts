import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { buildSync } from 'esbuild';
import { CACHE, SCRIPT, TEST_BROKER, TEST_BROKER_CACHE, type RunOptions } from './code-cache.ts';

const built = mkdtempSync(join(tmpdir(), 'ottla-built-'));
const compiled = join(built, 'code-cache.mjs');
beforeAll(() => {
  const source = fileURLToPath(new URL('code-cache.ts', import.meta.url));
  buildSync({ entryPoints: [source], outfile: compiled, bundle: true, platform: 'node', format: 'esm' });
});
afterAll(() => rmSync(built, { recursive: true }));

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'ottla-cache-')), 'cli');
  for (const each of [folder, join(folder, '../testing')]) mkdirSync(each);
});
afterEach(() => rmSync(join(folder, '..'), { recursive: true }));

/** Runs a script through the code cache for the given time. Returns its output. */
function run(script: string, ms = 0, options: RunOptions = {}): string {
  const program = `(function (require, __filename) { ${script}; setTimeout(() => {}, ${ms}); })`;
  const path = join(folder, SCRIPT);
  if (!existsSync(path) || readFileSync(path, 'utf8') !== program) writeFileSync(path, program);
  const code = `import(${JSON.stringify(compiled)}).then(({ runCached }) => runCached(${JSON.stringify(folder)}, require, ${JSON.stringify(options)}))`;
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', code], { encoding: 'utf8' });
  return stdout + stderr;
}

const script = `
  console.log(require('node:path').basename(__filename));
  console.log(typeof require('node:os').hostname);`;
const expected = `${SCRIPT}\nfunction\n`;

test('a script that runs for a while writes its code cache, and uses it at the next start', () => {
  expect(run(script, 1_500)).toBe(expected);
  expect(readdirSync(folder).sort()).toEqual([CACHE, SCRIPT].sort());
  const kept = readFileSync(join(folder, CACHE));
  expect(run(script, 1_500)).toBe(expected);
  expect(readFileSync(join(folder, CACHE))).toEqual(kept);
});

test('a script that ends at once writes no cache', () => {
  expect(run(script)).toBe(expected);
  expect(existsSync(join(folder, CACHE))).toBe(false);
});

test('V8 accepts a cache although flags change for good after it is written', () => {
  const code = `import { createRequire } from 'node:module';
    import { setFlagsFromString } from 'node:v8';
    import { runCached } from ${JSON.stringify(compiled)};
    runCached(${JSON.stringify(folder)}, createRequire(${JSON.stringify(compiled)}), {
      onSettled: () => (setFlagsFromString('--no-lazy-feedback-allocation'), console.log('settled')),
    });`;
  writeFileSync(join(folder, SCRIPT), `(function () { console.log('runs'); setTimeout(() => {}, 1500); })`);
  const output = (): string => spawnSync(process.execPath, ['--input-type=module', '-e', code]).stdout.toString();
  expect([output(), output()]).toEqual(['runs\nsettled\n', 'settled\nruns\n']);
});

test('a later patch of the same length takes effect', () => {
  run(`console.log('old')`, 1_500);
  const earlier = new Date(Date.now() - 60_000);
  utimesSync(join(folder, CACHE), earlier, earlier);
  expect(run(`console.log('new')`, 1_500)).toBe('new\n');
});

test('a damaged cache is ignored, and replaced', () => {
  writeFileSync(join(folder, CACHE), Buffer.alloc(1000, 7));
  expect(run(script, 1_500)).toBe(expected);
  expect(readFileSync(join(folder, CACHE))).not.toEqual(Buffer.alloc(1000, 7));
});

test('a cache with an intact header and damaged code is replaced', () => {
  run(script, 1_500);
  const damaged = readFileSync(join(folder, CACHE)).fill(7, 64, 256);
  writeFileSync(join(folder, CACHE), damaged);
  expect(run(script, 1_500)).toBe(expected);
  expect(readFileSync(join(folder, CACHE))).not.toEqual(damaged);
});

test('the test broker has a cache of its own, and runs once', () => {
  writeFileSync(
    join(folder, TEST_BROKER),
    `console.log('loaded'); module.exports = { sep: require('node:path').posix.sep };`,
  );
  const importing = `for (const _ of [1, 2]) console.log(require('${TEST_BROKER}').sep)`;
  expect(run(importing, 1_500, { withTestBroker: true })).toBe('loaded\n/\n/\n');
  expect(readdirSync(folder)).toContain(TEST_BROKER_CACHE);
  expect(run(importing, 0, { withTestBroker: true })).toBe('loaded\n/\n/\n');
});
