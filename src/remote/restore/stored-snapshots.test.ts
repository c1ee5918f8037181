import { expect, test } from '@jest/globals';
import { valueOf } from '../../../test/support/store-checks.ts';
import { systemClock } from '../../base/index.ts';
import { MemoryStore } from '../../adapters/object-store/index.ts';
import { earlierSnapshots, keepEarlier } from './stored-snapshots.ts';

const HOUR_MS = 3600_000;

test('the store keeps the 24 newest of the earlier snapshots, and the first of 14 days', async () => {
  const store = new MemoryStore(systemClock);
  await store.put('_cluster/snapshots/notes.txt', Buffer.from('of the operator'));
  for (let hours = 0; hours < 20 * 24; hours++) await keepEarlier(store, Buffer.from('x'), hours * HOUR_MS);
  const names = valueOf(await earlierSnapshots(store));
  expect([names.length, names[0], store.objects.size]).toEqual([13 + 24, '1970-01-07T00-00-00.000Z', 13 + 24 + 1]);
});
