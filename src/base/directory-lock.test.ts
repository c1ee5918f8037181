import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { until } from '../../test/support/until.ts';
import { lockDirectory } from './directory-lock.ts';
import { systemFileLocks, type FileLocks } from './file-locks.ts';
import { FileError } from './index.ts';

let root: string;
let directory: string;
let lockFile: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'ottla-lock-'));
});
beforeEach(() => {
  directory = mkdtempSync(join(root, 'data-'));
  lockFile = join(directory, '.lock');
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

const isLocked = (locks: FileLocks): boolean => {
  try {
    lockDirectory(directory, locks).release();
    return false;
  } catch (error) {
    if (error instanceof FileError && error.code === 'ELOCKED') return true;
    throw error;
  }
};

/** A file system without locks. */
const none: FileLocks = {
  tryLock: () => {
    throw Object.assign(new Error('no locks available'), { code: 'ENOLCK' });
  },
};
const kinds: [string, FileLocks][] = [
  ['of the system', systemFileLocks],
  ['by process id', none],
];

describe.each(kinds)('a directory lock %s', (_kind, locks) => {
  test('excludes other processes until it is released', () => {
    const lock = lockDirectory(directory, locks);
    expect(isLocked(locks)).toBe(true);
    expect(isLocked(locks)).toBe(true);
    lock.release();
    lock.release();
    expect(isLocked(locks)).toBe(false);
  });

  test('writes the process id, for a broker without file locks', () => {
    const lock = lockDirectory(directory, locks);
    expect(readFileSync(lockFile, 'utf8')).toMatch(new RegExp(`^${process.pid} \\d*( |\\n)`));
    lock.release();
  });

  test.each([
    ['a process that has ended', '999999999 1\n'],
    ['a process whose id another program has now', `${process.ppid} 1\n`],
    ['an earlier process with the id of this one', `${process.pid} 1\n`],
  ])('replaces the lock of %s', (_holder, content) => {
    writeFileSync(lockFile, content);
    expect(isLocked(locks)).toBe(false);
  });
});

describe('a lock on the whole file', () => {
  test('is free when the process that held it has ended, even if another process has its id', () => {
    writeFileSync(lockFile, `${process.ppid} \n`);
    const lock = lockDirectory(directory);
    expect(lock.warning).toBeUndefined();
    lock.release();
  });

  test('without file locks, a running process holds the lock by its id', () => {
    writeFileSync(lockFile, `${process.ppid} \n`);
    expect(isLocked(none)).toBe(true);
  });

  test('falls back to the process id, with a warning, if the file system has no locks', () => {
    const lock = lockDirectory(directory, none);
    expect(lock.warning).toContain('locked by process id only');
    expect(isLocked(none)).toBe(true);
    lock.release();
  });
});

if (process.platform === 'linux') {
  describe('a killed process that its parent has not waited for (a zombie)', () => {
    let parent: ChildProcess;
    // The whole process group, because the child also holds the pipe to this process.
    afterEach(() => {
      if (parent.pid !== undefined) process.kill(-parent.pid, 'SIGKILL');
    });

    test('holds no lock', async () => {
      // Node replaces the shell and, unlike a shell, never waits for its child.
      const idle = `"$0" --eval 'setTimeout(() => {}, 60_000)'`;
      parent = spawn('/bin/sh', ['-c', `${idle} & echo $!; exec ${idle}`, process.execPath], {
        stdio: ['ignore', 'pipe', 'ignore'],
        detached: true,
      });
      const [line] = (await once(parent.stdout as NodeJS.ReadableStream, 'data')) as [Buffer];
      const pid = Number(line.toString());
      await until(() => readlinkSync(`/proc/${parent.pid}/exe`) === process.execPath);
      const stat = (): string => readFileSync(`/proc/${pid}/stat`, 'utf8');
      // Read once, because the name before the last `)` changes when the child starts Node.
      const started = stat().split(') ').at(-1)?.split(' ')[19];
      writeFileSync(lockFile, `${pid} ${started}\n`);
      expect(isLocked(none)).toBe(true);
      process.kill(pid, 'SIGKILL');
      await until(() => stat().includes(') Z '));
      expect(isLocked(none)).toBe(false);
    });
  });
}
