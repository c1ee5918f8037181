import { expect, test } from '@jest/globals';
import { silentLogger, systemClock } from '../../base/index.ts';
import { failure } from '../../adapters/object-store/index.ts';
import { StoreStatus } from './store-status.ts';

test.each(['copy', 'delete'] as const)('a failed %s counts until that of its own partition succeeds', (work) => {
  const status = new StoreStatus(systemClock, silentLogger);
  status.refused(work, { topic: 'orders', partition: 0 }, failure('denied', 'no access'));
  status.succeeded(work, { topic: 'bills', partition: 0 }, 1);
  status.succeeded(work, { topic: 'orders', partition: 1 }, 1);
  expect(status.failure?.kind).toBe('denied');
  status.succeeded(work, { topic: 'orders', partition: 0 }, 1);
  expect(status.failure).toBeUndefined();
});
