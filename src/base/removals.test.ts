import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { diskFileSystem } from './index.ts';

const FILES = 600;
const TURN_MS = 20;

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'ottla-removals-'))));
afterEach(() => rmSync(root, { recursive: true }));

function fill(folder: string, count = FILES): string[] {
  mkdirSync(folder, { recursive: true });
  const paths = Array.from({ length: count }, (_, index) => join(folder, String(index)));
  for (const path of paths) writeFileSync(path, '');
  return paths;
}

const removeEach = (paths: readonly string[]): Promise<void>[] => paths.map((path) => diskFileSystem.removeLater(path));

const folders = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => {
    const folder = join(root, `log-${index}`);
    fill(folder, FILES / count);
    return folder;
  });

test.each([
  ['files', (): string[] => fill(root)],
  ['a large folder', (): string[] => folders(1)],
  ['small folders', (): string[] => folders(30)],
])(
  'a busy event loop removes %s in fewer turns than there are files',
  async (_, create) => {
    const removing = Promise.all(removeEach(create()));
    const left = (): number => readdirSync(root).length;
    for (let turns = 0; turns < FILES / 2 && left() > 0; turns++) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TURN_MS);
      await turn();
    }
    expect(left()).toBe(0);
    await removing;
  },
  30_000,
);

test('an error among many removals fails only its own', async () => {
  const invalid = join(root, 'x'.repeat(300));
  const results = await Promise.allSettled(removeEach(fill(root).toSpliced(10, 0, invalid)));
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([
    { reason: { code: 'ENAMETOOLONG', path: invalid } },
  ]);
  expect(readdirSync(root)).toEqual([]);
});

test.each([1, FILES])('the target of a link beside %i files stays', async (count) => {
  fill(join(root, 'kept'), 1);
  fill(join(root, 'log'), count);
  symlinkSync(join(root, 'kept'), join(root, 'log/link'));
  await diskFileSystem.removeLater(join(root, 'log'));
  expect(readdirSync(root, { recursive: true })).toEqual(['kept', join('kept', '0')]);
});
