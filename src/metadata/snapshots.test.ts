import { expect, test } from '@jest/globals';
import { MemoryFileSystem, silentLogger, SimulatedClock } from '../base/index.ts';
import { STATIC_VOTERS } from './quorum-voters.ts';
import { snapshotFileName } from './snapshot.ts';
import { Snapshots } from './snapshots.ts';

test('the next snapshot removes the file of one that a stop has interrupted', async () => {
  const fs = new MemoryFileSystem();
  fs.makeDirectory('/log');
  let isClosed = false;
  const services = { fs, clock: new SimulatedClock(), logger: silentLogger, directory: '/log' };
  const options = { ...services, isClosed: () => isClosed, voters: () => STATIC_VOTERS, syncLog: async () => {} };
  const open = (): Snapshots => new Snapshots({ ...options, maxBytesBetween: 1, maxAgeMs: 0 }, 0, undefined);
  fs.slowSync = () => void (isClosed = true);
  expect(await open().store({ endOffset: 5, epoch: 1 }, Buffer.from('first'))).toBe(false);
  [fs.slowSync, isClosed] = [undefined, false];
  const next = { endOffset: 9, epoch: 2 };
  await open().store(next, Buffer.from('second'));
  expect(fs.list('/log')).toEqual([snapshotFileName(next)]);
});
