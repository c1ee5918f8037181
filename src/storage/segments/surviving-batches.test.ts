import { expect, jest, test } from '@jest/globals';
import { MemoryFileSystem } from '../../base/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { survivingBatches } from './surviving-batches.ts';

const batchOf = (baseOffset: number, value: Buffer): Buffer =>
  buildBatch({ baseOffset, records: [{ timestampMs: 0, key: null, value }] });

test.each([2, 4, 8])('the search after damage does not take small integers of %i bytes for batches', (width) => {
  const value = Buffer.alloc(900_000);
  for (let at = 0; at < value.length; at += width) value.writeUInt16LE(((at / width) ** 2 % 7919) % 1000, at);
  const file = new MemoryFileSystem().open('/segment', { create: true });
  file.write([batchOf(0, value).subarray(0, -5000), batchOf(1, Buffer.from('later'))], 0);
  const read = jest.spyOn(file, 'read');
  expect([...survivingBatches(file, 0)].map(({ kind }) => kind)).toEqual(['damage', 'batch']);
  expect(read.mock.calls.reduce((sum, [target]) => sum + target.length, 0)).toBeLessThan(100 * file.size());
});
