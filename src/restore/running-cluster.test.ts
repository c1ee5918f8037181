import { expect, test } from '@jest/globals';
import { systemClock } from '../base/index.ts';
import { MemoryStore } from '../object-store/index.ts';
import { HEARTBEAT_KEY, jsonBytes } from './cluster-objects.ts';
import { refuseRunningCluster } from './running-cluster.ts';

const HOUR_MS = 3600_000;

/** Checks a cluster whose clock is behind, and which writes its next heartbeat when the check waits. */
async function check(behindMs: number): Promise<void> {
  const store = new MemoryStore(systemClock);
  const at = systemClock.now() - behindMs;
  await store.put(HEARTBEAT_KEY, jsonBytes({ at, nextInMs: 30_000 }));
  const beat = (): void => void store.put(HEARTBEAT_KEY, jsonBytes({ at: at + 1, nextInMs: 30_000 }));
  return refuseRunningCluster(store, systemClock, beat);
}

test('a running cluster is noticed although its clock is hours behind', async () => {
  await expect(check(9 * HOUR_MS)).rejects.toThrow('a cluster still writes to');
});

test('a heartbeat that is days old causes no wait', async () => {
  await expect(check(48 * HOUR_MS)).resolves.toBeUndefined();
});
