import { expect, test } from '@jest/globals';
import {
  MemoryFileSystem,
  nextTurn,
  OrderedSteps,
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
