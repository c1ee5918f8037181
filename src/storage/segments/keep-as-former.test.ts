import { expect, test } from '@jest/globals';
import {
  FileError,
  MemoryFileSystem,
  nextTurn,
  OrderedSteps,
  runSteps,
  SeededRandom,
  systemClock,
  type DiskSteps,
} from '../../base/index.ts';
import { keepingEndAsFormer } from './keep-as-former.ts';

test.each(['in the background', 'on the event loop'])('the copy of several chunks can end %s', async (where) => {
  const fs = new MemoryFileSystem();
  const path = '/log/00000000000000000000.log';
  const bytes = new SeededRandom(1).bytes(2_500_000);
  fs.makeDirectory('/log');
  fs.replaceFile(path, bytes);
  const events: unknown[] = [];
  function* truncating(): DiskSteps {
    yield* keepingEndAsFormer({ fs, directory: '/log' }, 0, 7, (name) => events.push(name));
    fs.open(path).write([Buffer.alloc(bytes.length)], 7);
  }
  const steps = new OrderedSteps((error) => events.push(error));
  const ended = steps.add(truncating());
  if (where === 'on the event loop') steps.finish();
  await ended;
  await nextTurn(systemClock);
  expect(events).toEqual(['former-00000000000000000000.1']);
  expect(fs.readFile('/log/former-00000000000000000000.1').equals(bytes.subarray(7))).toBe(true);
});

test('a copy on the event loop that fills the disk is removed', () => {
  const fs = new MemoryFileSystem();
  fs.makeDirectory('/log');
  fs.replaceFile('/log/00000000000000000000.log', 'batches');
  fs.fault = (operation, path) => {
    if (operation === 'write') throw new FileError('ENOSPC', operation, path);
  };
  expect(() => runSteps(keepingEndAsFormer({ fs, directory: '/log' }, 0, 1, () => {}))).toThrow('ENOSPC');
  expect(fs.list('/log')).toEqual(['00000000000000000000.log']);
});
