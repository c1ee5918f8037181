import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { partitionOf, subtopologyOf, taskOf } from './tasks.ts';

const ids = fc.oneof(
  fc.constantFrom('0', '00', '-1', '1_0', '2047', '2048', ''),
  fc.nat(3000).map(String),
  fc.string(),
);
const partitions = fc.oneof(fc.constantFrom(0, -1, 2 ** 20 - 1, 2 ** 20), fc.integer());

test('a task keeps its subtopology id and its partition, whether or not the id is a number', async () => {
  await fc.assert(
    fc.property(ids, partitions, (id, partition) => {
      const task = taskOf(id, partition);
      expect([subtopologyOf(task), partitionOf(task)]).toEqual([id, partition]);
    }),
  );
});
