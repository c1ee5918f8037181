import { expect, test } from '@jest/globals';
import { systemClock } from '../../base/index.ts';
import { MemoryStore } from '../../adapters/object-store/index.ts';
import { CLAIM_KEY, HEARTBEAT_KEY, jsonBytes, WAITING_KEY } from './cluster-objects.ts';
import { prepareTakeover, type Takeover } from './takeover.ts';

const HOUR_MS = 3600_000;
const CLAIM = { clusterId: 'new', metadataTopicId: 'new' };

/** Checks a cluster whose clock is behind, and which writes its next heartbeat when the check waits. */
async function check(behindMs: number): Promise<Takeover> {
  const store = new MemoryStore(systemClock);
  const at = systemClock.now() - behindMs;
  await store.put(HEARTBEAT_KEY, jsonBytes({ at, nextInMs: 30_000 }));
  const beat = (): void => void store.put(HEARTBEAT_KEY, jsonBytes({ at: at + 1, nextInMs: 30_000 }));
  return prepareTakeover(store, systemClock, beat);
}

test('a running cluster is noticed although its clock is hours behind', async () => {
  await expect(check(9 * HOUR_MS)).rejects.toThrow('a cluster still writes to');
});

test('a heartbeat that is days old causes no wait', async () => {
  await expect((await check(48 * HOUR_MS))(CLAIM)).resolves.toBeUndefined();
});

test('a takeover removes the heartbeat of a cluster that has crashed while it waited', async () => {
  const store = new MemoryStore(systemClock);
  await store.put(WAITING_KEY, jsonBytes({ at: 0, sentAt: 1, nextInMs: 30_000 }));
  const takeOver = await prepareTakeover(store, systemClock, () => undefined);
  await takeOver(CLAIM);
  expect(store.objects.has(WAITING_KEY)).toBe(false);
});

test.each([
  [HEARTBEAT_KEY, { at: 2, nextInMs: 0 }],
  [CLAIM_KEY, { clusterId: 'old', metadataTopicId: 'old', holder: 'restarted' }],
])('a cluster that writes %s while the restore reads keeps its claim', async (key, value) => {
  const store = new MemoryStore(systemClock);
  await store.put(CLAIM_KEY, jsonBytes({ clusterId: 'old', metadataTopicId: 'old' }));
  await store.put(HEARTBEAT_KEY, jsonBytes({ at: 1, nextInMs: 0 }));
  const takeOver = await prepareTakeover(store, systemClock, () => undefined);
  await store.put(key, jsonBytes(value));
  await expect(takeOver(CLAIM)).rejects.toThrow('a cluster still writes to');
  expect(String(store.objects.get(CLAIM_KEY)?.bytes)).toContain('"old"');
});
