import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Slots } from './slots.ts';

test('jobs start in order, also after the limit was raised', async () => {
  let limit = 1;
  const slots = new Slots(() => limit);
  const started: string[] = [];
  const run = (name: string): void => void slots.run(() => new Promise(() => started.push(name)));
  ['a', 'b'].forEach(run);
  limit = 2;
  run('c');
  await nextTurn();
  expect({ started, waiting: slots.waiting }).toEqual({ started: ['a', 'b'], waiting: 1 });
});

test('a job that fails releases its slot', async () => {
  const slots = new Slots(1);
  const results = await Promise.allSettled([slots.run(() => Promise.reject(new Error())), slots.run(async () => 1)]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});
