import { expect, test } from '@jest/globals';
import { MemoryFileSystem, silentLogger, SimulatedClock } from '../../base/index.ts';
import { followController } from './image-state.ts';

test('the state follows the controller without a sync', () => {
  const fs = new MemoryFileSystem();
  const clock = new SimulatedClock();
  const operations: string[] = [];
  fs.fault = (operation) => void operations.push(operation);
  let hasProblem = false;
  followController({ OTTLA_IMAGE_STATE: '/state' }, () => hasProblem, { fs, clock, logger: silentLogger });
  const states = [true, false].map((problem) => {
    hasProblem = problem;
    clock.advance(1_000);
    return fs.readFile('/state').toString();
  });
  expect(states).toEqual(['degraded\n\n', '\n\n']);
  expect(operations.filter((operation) => operation.includes('sync'))).toEqual([]);
});
