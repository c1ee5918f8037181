import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { keysOf, kindOf, noise, storeChecks, valueOf } from '../../../test/support/store-checks.ts';
import {
  diskFileSystem,
  FileError,
  MemoryFileSystem,
  nextTurn,
  SeededRandom,
  SimulatedClock,
  systemClock,
  type FileSystem,
} from '../../base/index.ts';
import { FolderStore, MemoryStore, openStore, sourceOf, type ObjectStore } from './index.ts';
import { failureOf } from './s3-failure.ts';

const random = new SeededRandom(1);
const folderOn = (fs: FileSystem): FolderStore => new FolderStore('/remote', { fs, clock: systemClock, random });
const disk = mkdtempSync(join(tmpdir(), 'ottla-store-'));
afterAll(() => rmSync(disk, { recursive: true }));

const stores: Readonly<Record<string, () => Promise<ObjectStore>>> = {
  memory: async () => new MemoryStore(systemClock),
  'a folder with a prefix': () =>
    openStore(
      { kind: 'folder', path: '/remote', prefix: 'one/two-' },
      { fs: new MemoryFileSystem(), clock: systemClock, random },
    ),
};

describe.each(Object.entries(stores))('%s', (_, open) => {
  test.each(Object.entries(storeChecks))('%s', async (_, check) => check(await open()), 60_000);
});

describe('a folder on disk', () => {
  const withFewSyncs = Object.entries(storeChecks).filter(([name]) => !name.startsWith('a list'));
  test.each(withFewSyncs)(
    '%s',
    (_, check) =>
      check(new FolderStore(mkdtempSync(join(disk, 'a')), { fs: diskFileSystem, clock: systemClock, random })),
    60_000,
  );

  test('only the creation of its folder and a write with a condition make calls that block the event loop', async () => {
    const blocking: string[] = [];
    const watched = <T extends object>(target: T): T =>
      new Proxy(target, {
        get(_, name: string) {
          const method: unknown = Reflect.get(target, name);
          if (typeof method !== 'function') return method;
          if (!name.endsWith('Later')) blocking.push(name);
          if (name !== 'openLater') return method.bind(target) as unknown;
          return (...args: Parameters<FileSystem['openLater']>) => diskFileSystem.openLater(...args).then(watched);
        },
      });
    const root = join(mkdtempSync(join(disk, 'a')), 'new');
    const store = new FolderStore(root, { fs: watched(diskFileSystem), clock: systemClock, random });
    valueOf(await store.upload('t/0/a', sourceOf(noise(600_000))));
    valueOf(await store.get('t/0/a'));
    valueOf(await store.head('t/0/a'));
    valueOf(await store.read('t/0/a', 5, [Buffer.alloc(10)]));
    expect(await keysOf(store)).toEqual(['t/0/a']);
    valueOf(await store.abortUploads('t/0/a'));
    valueOf(await store.delete('t/0/a'));
    expect(blocking.splice(0)).toEqual(['info', 'info', 'makeDataDirectory', 'syncDirectory']);
    valueOf(await store.put('claim', Buffer.from('x'), 'absent'));
    expect(blocking).toEqual(['lock', 'readFile', 'rename']);
  });

  test('an upload, a read and a deletion call no synchronous function of Node', () => {
    const sourceUrl = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href);
    const code = `import fs from 'node:fs';
      import { syncBuiltinESMExports } from 'node:module';
      import { diskFileSystem, SeededRandom, systemClock } from ${sourceUrl('../../base/index.ts')};
      import { FolderStore } from ${sourceUrl('./folder-store.ts')};
      const store = new FolderStore(process.argv[1], { fs: diskFileSystem, clock: systemClock, random: new SeededRandom(1) });
      const calls = [];
      for (const [name, original] of Object.entries(fs).filter(([name]) => name.endsWith('Sync')))
        fs[name] = (...args) => (calls.push(name), original(...args));
      syncBuiltinESMExports();
      const outcomes = [await store.put('t/a', Buffer.from('x')), await store.get('t/a'), await store.delete('t/a')];
      diskFileSystem.list(process.argv[1]);
      console.log(JSON.stringify([outcomes.map(({ ok }) => ok), calls]));`;
    const root = mkdtempSync(join(disk, 'a'));
    const output = execFileSync(process.execPath, ['--input-type=module', '-e', code, root]);
    // The one call shows that calls are noticed.
    expect(JSON.parse(String(output))).toEqual([[true, true, true], ['readdirSync']]);
  }, 60_000);

  test('a deletion does not use the queue of local removals, which a mount that hangs would block', async () => {
    const fs: FileSystem = { ...diskFileSystem, removeLater: () => Promise.reject(new Error('the queue was used')) };
    const store = new FolderStore(mkdtempSync(join(disk, 'a')), { fs, clock: systemClock, random });
    valueOf(await store.put('a', Buffer.from('x')));
    valueOf(await store.delete('a'));
    expect(await keysOf(store)).toEqual([]);
  });

  test('a call that has not returned for 30 s makes the store slow, until it returns', async () => {
    const clock = new SimulatedClock();
    let resume!: (info: undefined) => void;
    const resumed = new Promise<undefined>((done) => (resume = done));
    const store = new FolderStore('/remote', { fs: { ...diskFileSystem, infoLater: () => resumed }, clock, random });
    const head = store.head('a');
    await nextTurn(systemClock);
    clock.advance(29_000);
    expect(store.hanging()).toBeUndefined();
    clock.advance(1_000);
    expect(store.hanging()?.kind).toBe('slow');
    resume(undefined);
    await head;
    expect(store.hanging()).toBeUndefined();
  });

  test('a mount that hangs takes three threads of the pool at most', async () => {
    let calls = 0;
    const store = folderOn({ ...diskFileSystem, infoLater: () => new Promise(() => calls++) });
    for (let i = 0; i < 20; i++) void store.head(`key-${i}`);
    await nextTurn(systemClock);
    expect(calls).toBe(3);
  });
});

describe('a folder', () => {
  test('after a power loss at any step, an object is absent or whole, and whole once its upload has succeeded', async () => {
    const bytes = noise(600_000);
    const fs = new MemoryFileSystem({ simulateCrashes: true });
    const during: MemoryFileSystem[] = [];
    fs.fault = () => void during.push(...[1, 2, 3].map(() => fs.afterPowerLoss(random)));
    valueOf(await folderOn(fs).upload('t/0/a', sourceOf(bytes)));
    const stateOf = async (after: MemoryFileSystem): Promise<string> => {
      const store = folderOn(after);
      const object = await store.get('t/0/a');
      valueOf(await store.abortUploads('t/0/a'));
      if (after.info('/remote/.uploads') !== undefined) expect(after.list('/remote/.uploads')).toEqual([]);
      return object.ok ? String(object.value.bytes.equals(bytes)) : object.kind;
    };
    expect(new Set(await Promise.all(during.map(stateOf)))).toEqual(new Set(['absent', 'true']));
    for (let i = 0; i < 10; i++) expect(await stateOf(fs.afterPowerLoss(random))).toBe('true');
  });

  test.each([
    ['ENOSPC', 'full', 'the folder /remote is full'],
    ['EACCES', 'denied', 'the folder /remote denies access'],
    ['EIO', 'unreachable', 'the folder /remote cannot be used'],
  ])('%s is the failure %s, and keeps the old content', async (code, kind, message) => {
    const fs = new MemoryFileSystem();
    const store = folderOn(fs);
    await store.put('a', Buffer.from('old'));
    fs.fault = (operation, path) => {
      if (operation === 'write') throw new FileError(code, operation, path);
    };
    expect(await store.put('a', Buffer.from('new'))).toEqual({
      ok: false,
      kind,
      message: expect.stringContaining(message),
    });
    expect(String(valueOf(await store.get('a')).bytes)).toBe('old');
    expect(fs.list('/remote/.uploads')).toEqual([]);
  });

  test('a folder that vanishes is not created again, and its objects do not count as deleted', async () => {
    const fs = new MemoryFileSystem();
    const store = folderOn(fs);
    await store.put('a', Buffer.from('x'));
    fs.rename('/remote', '/away');
    const outcomes = [await store.put('b', Buffer.from('x')), await store.get('a'), await store.delete('a')];
    expect(outcomes.map(kindOf)).toEqual(['unreachable', 'unreachable', 'unreachable']);
    fs.rename('/away', '/remote');
    expect(await keysOf(store)).toEqual(['a']);
  });

  test('the empty mount point of a lost disk is not used, but the disk is when it returns as another device', async () => {
    const fs = new MemoryFileSystem();
    let device = 1;
    fs.infoLater = (path) => Promise.resolve(fs.info(path)).then((info) => info && { ...info, device });
    const store = folderOn(fs);
    await store.put('a', Buffer.from('x'));
    fs.rename('/remote', '/away');
    fs.makeDirectory('/remote');
    device = 2;
    const outcomes = [await store.put('b', Buffer.from('x')), await store.get('a'), await store.delete('a')];
    expect(outcomes.map(kindOf)).toEqual(['unreachable', 'unreachable', 'unreachable']);
    expect(fs.list('/remote')).toEqual([]);
    fs.rename('/remote', '/empty');
    fs.rename('/away', '/remote');
    device = 3;
    expect(await keysOf(store)).toEqual(['a']);
  });

  test('a folder that vanishes during a call does not make its objects absent', async () => {
    const fs = new MemoryFileSystem();
    const store = folderOn(fs);
    await store.put('a', Buffer.from('x'));
    const calls = [store.get('a'), store.head('a'), store.delete('a'), store.put('b', Buffer.from('x'))];
    fs.rename('/remote', '/away');
    expect((await Promise.all(calls)).map(kindOf)).toEqual(calls.map(() => 'unreachable'));
    expect(fs.info('/remote')).toBeUndefined();
  });

  test('the first write removes files that a crash left a day ago', async () => {
    const fs = new MemoryFileSystem();
    fs.makeDirectory('/remote/.uploads');
    for (const name of ['old', 'new']) fs.replaceFile(`/remote/.uploads/${name}`, 'x');
    fs.setModified('/remote/.uploads/old', systemClock.now() - 25 * 3600_000);
    await folderOn(fs).put('a', Buffer.from('x'));
    expect(fs.list('/remote/.uploads')).toEqual(['new']);
  });
});

describe('faults in memory', () => {
  test('an operation waits, fails, and may have its effect nevertheless', async () => {
    const clock = new SimulatedClock();
    const store = new MemoryStore(clock);
    store.fault = ({ key }) => ({ delayMs: 100, fail: 'slow', hasEffect: key === 'b' });
    const writes = Promise.all(['a', 'b'].map((key) => store.put(key, Buffer.from('x'))));
    expect(store.objects.size).toBe(0);
    clock.advance(100);
    expect((await writes).map(kindOf)).toEqual(['slow', 'slow']);
    expect([...store.objects.keys()]).toEqual(['b']);
  });
});

describe('errors of S3', () => {
  test.each([
    [{ name: 'XMinioAdminBucketQuotaExceeded', $metadata: { httpStatusCode: 400 } }, 'full'],
    [{ name: 'QuotaExceeded', $metadata: { httpStatusCode: 403 } }, 'full'],
    [{ name: 'CredentialsProviderError' }, 'denied'],
    [{ name: 'ExpiredToken', $metadata: { httpStatusCode: 400 } }, 'denied'],
    [{ name: 'TimeoutError' }, 'slow'],
    [{ name: 'TimeoutError', code: 'ECONNRESET' }, 'unreachable'],
    [{ name: 'InternalError', $metadata: { httpStatusCode: 500 } }, 'unreachable'],
  ])('%j is %s', (error, kind) => {
    expect(failureOf('s3://b', error).kind).toBe(kind);
  });

  test('the message is one short line', () => {
    const { message } = failureOf('s3://b', { name: 'Odd', message: `${'x'.repeat(9999)}\nmore` });
    expect(message).toMatch(/^s3:\/\/b cannot be reached \(Odd: x{200}\)$/);
  });
});
