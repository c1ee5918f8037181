import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { diskFileSystem, FileError, MemoryFileSystem, SeededRandom, type FileSystem } from './index.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-base-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const systems: [string, () => { fs: FileSystem; root: string }][] = [
  ['on disk', () => ({ fs: diskFileSystem, root: mkdtempSync(join(folder, 'fs-')) })],
  [
    'in memory',
    () => {
      const fs = new MemoryFileSystem();
      fs.makeDirectory('/root');
      return { fs, root: '/root' };
    },
  ],
];

const codeOf = (action: () => unknown): string => {
  try {
    action();
  } catch (error) {
    if (error instanceof FileError) return error.code;
    throw error;
  }
  return 'no error';
};

describe.each(systems)('files %s', (_where, make) => {
  test('returns the written data at each position, across piece borders too', async () => {
    const { fs, root } = make();
    const file = fs.open(join(root, 'f'), { create: true });
    file.write([Buffer.alloc(100_000, 1), Buffer.from('tail')], 10);
    expect(file.size()).toBe(100_014);
    const tail = Buffer.alloc(10);
    expect(file.read(tail, 100_010)).toBe(4);
    expect(tail.subarray(0, 4).toString()).toBe('tail');
    const middle = Buffer.alloc(100);
    expect(await file.readLater(middle, 65_500)).toBe(100);
    expect(middle.every((byte) => byte === 1)).toBe(true);
    await file.writeLater(Buffer.from('TAIL!'), 100_010);
    expect(fs.readFile(join(root, 'f')).subarray(100_009).toString()).toBe('\u0001TAIL!');
    expect(file.read(Buffer.alloc(1), 200_000)).toBe(0);
    file.close();
  });

  test('reports writes in progress through any handle and after a rename', async () => {
    const { fs, root } = make();
    const file = fs.open(join(root, 'f'), { create: true });
    const before = fs.open(join(root, 'f'));
    const writes = [file.writeLater(Buffer.from('abc'), 0), before.writeLater(Buffer.from('abc'), 0)];
    fs.rename(join(root, 'f'), join(root, 'g'));
    const after = fs.open(join(root, 'g'));
    const other = fs.open(join(root, 'f'), { create: true });
    const files = [file, before, after, other];
    expect(files.map((each) => each.isBeingWritten())).toEqual([true, true, true, false]);
    await writes[0];
    await writes[1];
    expect(files.map((each) => each.isBeingWritten())).toEqual([false, false, false, false]);
    for (const each of files) each.close();
  });

  test('truncated data reads as zeros when the file grows again', () => {
    const { fs, root } = make();
    const file = fs.open(join(root, 'f'), { create: true });
    file.write([Buffer.alloc(300, 7)], 0);
    file.truncate(100);
    file.write([Buffer.from([9])], 299);
    const all = Buffer.alloc(300);
    file.read(all, 0);
    expect([all[99], all[100], all[298], all[299]]).toEqual([7, 0, 0, 9]);
    file.close();
  });

  test('replaceFile replaces the whole content', () => {
    const { fs, root } = make();
    fs.replaceFile(join(root, 'f'), 'a long first content');
    fs.replaceFile(join(root, 'f'), 'second');
    expect(fs.readFile(join(root, 'f')).toString()).toBe('second');
    expect(fs.list(root)).toEqual(['f']);
  });

  test('directories are created with their parents, listed, renamed, and removed with their content', () => {
    const { fs, root } = make();
    fs.makeDirectory(join(root, 'a/b'));
    fs.replaceFile(join(root, 'a/b/f'), 'x');
    fs.replaceFile(join(root, 'a/e'), 'y');
    expect(fs.list(join(root, 'a'))).toEqual(['b', 'e']);
    fs.rename(join(root, 'a'), join(root, 'c'));
    expect(fs.info(join(root, 'a'))).toBeUndefined();
    expect(fs.info(join(root, 'c/b'))).toMatchObject({ isDirectory: true });
    expect(fs.readFile(join(root, 'c/b/f')).toString()).toBe('x');
    fs.removeTree(join(root, 'c'));
    expect(fs.list(root)).toEqual([]);
    fs.removeTree(join(root, 'c'));
  });

  test('removeLater removes a file or a directory without blocking', async () => {
    const { fs, root } = make();
    fs.makeDirectory(join(root, 'a/b'));
    fs.replaceFile(join(root, 'a/b/f'), 'x');
    fs.replaceFile(join(root, 'e'), 'y');
    await Promise.all([fs.removeLater(join(root, 'a')), fs.removeLater(join(root, 'e'))]);
    expect(fs.list(root)).toEqual([]);
    await fs.removeLater(join(root, 'a'));
  });

  test('setModified changes the modification time', () => {
    const { fs, root } = make();
    const path = join(root, 'old');
    fs.open(path, { create: true }).close();
    fs.setModified(path, 1_600_000_000_000);
    expect(fs.info(path)?.modifiedMs).toBe(1_600_000_000_000);
  });

  test('opening, reading or listing a missing path fails with ENOENT and the path', () => {
    const { fs, root } = make();
    expect(codeOf(() => fs.open(join(root, 'none')))).toBe('ENOENT');
    expect(codeOf(() => fs.readFile(join(root, 'none')))).toBe('ENOENT');
    expect(codeOf(() => fs.list(join(root, 'none')))).toBe('ENOENT');
    expect(() => fs.readFile(join(root, 'none'))).toThrow(join(root, 'none'));
    fs.remove(join(root, 'none'));
  });

  test('only one process can lock a directory', () => {
    const { fs, root } = make();
    const lock = fs.lock(root);
    expect(codeOf(() => fs.lock(root))).toBe('ELOCKED');
    lock.release();
    fs.lock(root).release();
  });
});

describe('creating a directory', () => {
  test('fails where the system allows none, instead of retrying forever', () => {
    expect(codeOf(() => diskFileSystem.makeDirectory('/proc/ottla/data'))).not.toBe('no error');
  });

  test('fails below a file', () => {
    const file = join(mkdtempSync(join(folder, 'fs-')), 'file');
    writeFileSync(file, '');
    expect(codeOf(() => diskFileSystem.makeDirectory(file))).toBe('EEXIST');
    expect(codeOf(() => diskFileSystem.makeDirectory(join(file, 'a', 'b')))).toBe('ENOTDIR');
  });
});

describe('a simulated crash', () => {
  test('keeps synced data and a part of the rest', () => {
    const outcomes = new Set<string>();
    for (let seed = 1; seed <= 50; seed++) {
      const fs = new MemoryFileSystem({ simulateCrashes: true });
      const file = fs.open('/f', { create: true });
      fs.syncDirectory('/');
      file.write([Buffer.from('synced')], 0);
      file.sync();
      file.write([Buffer.from('later')], 6);
      fs.crash(new SeededRandom(seed));
      const content = fs.readFile('/f').toString();
      expect(content.startsWith('synced')).toBe(true);
      expect('syncedlater'.startsWith(content)).toBe(true);
      outcomes.add(content);
    }
    expect([...outcomes]).toEqual(expect.arrayContaining(['synced', 'syncedlater']));
    expect(outcomes.size).toBeGreaterThan(2);
  });

  /** Returns the possible contents of /d after a crash, found with many seeds. */
  function left(work: (fs: MemoryFileSystem) => void): Set<string> {
    const outcomes = new Set<string>();
    for (let seed = 1; seed <= 60; seed++) {
      const fs = new MemoryFileSystem({ simulateCrashes: true });
      fs.makeDirectory('/d');
      fs.syncDirectory('/');
      work(fs);
      const after = fs.afterPowerLoss(new SeededRandom(seed));
      outcomes.add(after.list('/d').join());
    }
    return outcomes;
  }

  test('can lose new files until their directory is synced, even if the files are synced', () => {
    const make = (fs: MemoryFileSystem): void => {
      for (const name of ['a', 'b']) fs.open(`/d/${name}`, { create: true }).sync();
    };
    expect(left(make)).toEqual(new Set(['', 'a', 'b', 'a,b']));
    const sync = (fs: MemoryFileSystem): void => {
      make(fs);
      fs.syncDirectory('/d');
    };
    expect(left(sync)).toEqual(new Set(['a,b']));
  });

  test('can lose renames and removals, each as a whole', () => {
    const work = (fs: MemoryFileSystem): void => {
      for (const name of ['a', 'b']) fs.open(`/d/${name}`, { create: true });
      fs.syncDirectory('/d');
      fs.rename('/d/a', '/d/c');
      fs.remove('/d/b');
    };
    expect(left(work)).toEqual(new Set(['a,b', 'b,c', 'a', 'c']));
  });

  test('can lose a directory with its content', () => {
    const work = (fs: MemoryFileSystem): void => {
      fs.makeDirectory('/d/e');
      fs.replaceFile('/d/e/f', 'synced');
    };
    expect(left(work)).toEqual(new Set(['', 'e']));
  });

  test('keeps either the old or the new content of a replaced file', () => {
    const work = (fs: MemoryFileSystem): void => fs.replaceFile('/d/f', 'x'.repeat(100));
    expect(left(work)).toEqual(new Set(['f']));
  });

  test('a test can make any operation fail', () => {
    const fs = new MemoryFileSystem();
    const file = fs.open('/f', { create: true });
    fs.fault = (operation, path) => {
      if (operation === 'write') throw new FileError('ENOSPC', operation, path);
    };
    expect(codeOf(() => file.write([Buffer.from('x')], 0))).toBe('ENOSPC');
    fs.fault = undefined;
    file.write([Buffer.from('x')], 0);
    expect(file.size()).toBe(1);
  });
});
