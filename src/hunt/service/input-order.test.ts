import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import type { RecordToAppend } from '../../operations/target/index.ts';
import { inOrder, type InputOrder } from './input-order.ts';

/** The timestamp of each is its index. */
const recordsWith = (keys: readonly (string | null)[]): RecordToAppend[] =>
  keys.map((key, timestampMs) => ({ key: key === null ? null : Buffer.from(key), value: null, timestampMs }));

const NO_KEYS = Array<null>(8).fill(null);

test.each<[InputOrder, readonly (string | null)[], string]>([
  ['in turns', NO_KEYS, '0:0 1:0 2:1 3:1 4:2 5:2 6:0 7:0'],
  ['by partition', NO_KEYS, '0:0 1:0 6:0 7:0 4:2 5:2 2:1 3:1'],
  ['in turns', ['tea', 'soup', 'tea', 'soup', 'tea', 'soup'], '0:2 2:2 1:0 3:0 4:2 5:0'],
  ['as given', ['tea', 'soup', 'tea'], '0:undefined 1:undefined 2:undefined'],
])('sends records %s with the keys %j', (order, keys, expected) => {
  const sent = inOrder(recordsWith(keys), 3, order);
  expect(sent.map(({ timestampMs, partition }) => `${timestampMs}:${partition}`).join(' ')).toBe(expected);
});

test('a record keeps the partition that its file names', () => {
  const records = recordsWith(['tea', null]).map((record) => ({ ...record, partition: 1 }));
  expect(inOrder(records, 3, 'in turns')).toEqual(records);
});

test.each(['in turns', 'by partition'] as const)(
  '%s, each key has all its records in the order of the file',
  async (order) => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom('a', 'b', 'c', 'd', 'e')),
        fc.integer({ min: 1, max: 5 }),
        (keys, partitions) => {
          const byKey = (records: readonly RecordToAppend[]): object =>
            Object.groupBy(
              records.map(({ key, timestampMs }) => ({ key, timestampMs })),
              ({ key }) => String(key),
            );
          expect(byKey(inOrder(recordsWith(keys), partitions, order))).toEqual(byKey(recordsWith(keys)));
        },
      ),
    );
  },
);
