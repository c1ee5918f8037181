import { expect, test } from '@jest/globals';
import { silentLogger, systemClock } from '../base/index.ts';
import { failure } from '../object-store/index.ts';
import { StoreStatus } from './store-status.ts';

test.each(['copy', 'delete'] as const)('a failed %s counts until that of its own topic succeeds', (work) => {
  const status = new StoreStatus(systemClock, silentLogger);
  status.refused(work, 'orders', failure('denied', 'no access'));
  status.succeeded(work, 'bills', 1);
  expect(status.failure?.kind).toBe('denied');
  status.succeeded(work, 'orders', 1);
  expect(status.failure).toBeUndefined();
});
