import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'ottla-chunks-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const caches = (): string[] => readdirSync(folder).filter((name) => !name.endsWith('.cjs'));
const cache = (): string => join(folder, caches()[0] ?? '');

/** Loads `a.cjs` in a new process, because V8 keeps the scripts that a process has compiled. Returns the output. */
function run(use = 'test'): string {
  const code = `const { ChunkLoader } = await import(${JSON.stringify(new URL('chunk-loader.ts', import.meta.url))});
    const loader = new ChunkLoader(${JSON.stringify(folder)}, '${use}');
    loader.require('./a.cjs');
    loader.keepCaches();`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' });
  return stdout + stderr;
}

test('each chunk runs once, and has a cache for each use', () => {
  write('a.cjs', `for (const _ of [1, 2]) console.log(require('./b.cjs').name)`);
  write('b.cjs', `console.log('loaded'); exports.name = require('node:path').basename(__filename)`);
  expect([run('one'), run('two')]).toEqual(Array(2).fill('loaded\nb.cjs\nb.cjs\n'));
  expect(caches().map((name) => name.split('-')[0])).toEqual(['a.one', 'a.two', 'b.one', 'b.two']);
});

test('a valid cache is kept, and one with an intact header and damaged code is replaced', () => {
  write('a.cjs', `console.log('runs')`);
  run();
  const marked = readFileSync(cache());
  // The last of an odd number of bytes belongs to neither copy.
  writeFileSync(cache(), Buffer.concat([marked, Buffer.of(0)]));
  expect([run(), readFileSync(cache()).length]).toEqual(['runs\n', marked.length + 1]);
  writeFileSync(cache(), marked.fill(7, 64, 128));
  expect(run()).toBe('runs\n');
  expect(readFileSync(cache())).not.toEqual(marked);
});

test('a later patch of the same length takes effect', () => {
  write('a.cjs', `console.log('old')`);
  run();
  const earlier = new Date(Date.now() - 60_000);
  utimesSync(cache(), earlier, earlier);
  write('a.cjs', `console.log('new')`);
  expect(run()).toBe('new\n');
});
