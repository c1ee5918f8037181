import { expect, test } from '@jest/globals';
import { entryOf, headWrite, quorumStoreChecks, written } from '../../../test/support/quorum-store-checks.ts';
import { SimulatedClock, systemClock } from '../../base/index.ts';
import { MemoryQuorum, type QuorumFault } from './index.ts';

test.each(Object.entries(quorumStoreChecks))('%s', async (_, check) => {
  const quorum = new MemoryQuorum(systemClock);
  await expect(check(quorum.connect(1), quorum.connect(2))).resolves.toBeUndefined();
});

test.each<[QuorumFault, boolean, boolean]>([
  [{ loses: 'request' }, false, false],
  [{ loses: 'response' }, true, true],
  [{ responseDelayMs: 150 }, true, true],
  [{ requestDelayMs: 150 }, false, true],
])('a write with %j is unknown; it has happened at its time limit: %s, and later: %s', async (fault, then, later) => {
  const clock = new SimulatedClock();
  const quorum = new MemoryQuorum(clock);
  quorum.fault = () => fault;
  const result = quorum.connect(1).write(headWrite(undefined, 'a'), 100);
  clock.advance(100);
  expect([(await result).kind, quorum.peek('head') !== undefined]).toEqual(['unknown', then]);
  clock.advance(100);
  await new Promise(setImmediate);
  expect(quorum.peek('head') !== undefined).toBe(later);
});

test('a client that is cut off waits in vain, while another writes', async () => {
  const clock = new SimulatedClock();
  const quorum = new MemoryQuorum(clock);
  quorum.cutOff.add(1);
  const read = quorum.connect(1).get('head', 100);
  await written(quorum.connect(2), headWrite(undefined, 'a'));
  clock.advance(100);
  expect((await read).kind).toBe('unavailable');
});

test('the revisions of an emptied store repeat', async () => {
  const quorum = new MemoryQuorum(systemClock);
  const store = quorum.connect(1);
  const { revision } = await written(store, headWrite(undefined, 'a'));
  quorum.empty();
  await written(store, headWrite(undefined, 'b'));
  expect((await entryOf(store, 'head'))?.revision).toBe(revision);
});
