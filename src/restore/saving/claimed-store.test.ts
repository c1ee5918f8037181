import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from '../../base/index.ts';
import { emptyImage, Topics } from '../../metadata/index.ts';
import { MemoryStore, sourceOf } from '../../object-store/index.ts';
import { claimedStore, type ClaimedStore } from './claimed-store.ts';

const BYTES = Buffer.from('bytes');

function ofCluster(store: MemoryStore, id: string, recorded: readonly string[] = []): ClaimedStore {
  const topics = Topics.EMPTY.with([{ name: '__remote_log_metadata', id, partitions: [] }], []);
  return claimedStore(
    store,
    new SimulatedClock(),
    () => ({ ...emptyImage('same'), topics }),
    () => Promise.resolve(recorded),
  );
}

describe('a claimed store', () => {
  test('accepts the writes of only one of two clusters that start together', async () => {
    const store = new MemoryStore(new SimulatedClock());
    const outcomes = await Promise.all(['a', 'b'].map((id) => ofCluster(store, id).put(id, BYTES)));
    expect(outcomes).toMatchObject([{ ok: true }, { ok: false, kind: 'conflict' }]);
    expect(await ofCluster(store, 'b').delete('a')).toMatchObject({ ok: false });
    expect([...store.objects.keys()]).toEqual(['_cluster/claim.json', 'a']);
  });

  test('writes nothing while the claim cannot be read', async () => {
    const store = new MemoryStore(new SimulatedClock());
    store.fault = ({ name }) => (name === 'get' ? { fail: 'denied' } : undefined);
    expect(await ofCluster(store, 'a').upload('a', sourceOf(BYTES))).toMatchObject({ ok: false, kind: 'denied' });
    expect(store.objects.size).toBe(0);
  });

  test('without a claim is taken by a cluster with segments only if it has one of them', async () => {
    const store = new MemoryStore(new SimulatedClock());
    const claimed = ofCluster(store, 'a', ['first', 'second']);
    expect(await claimed.checkClaim()).toMatchObject({ ok: false, kind: 'conflict' });
    await store.put('second', BYTES);
    expect(await claimed.checkClaim()).toMatchObject({ ok: true });
  });

  test('uploads a segment after the snapshot', async () => {
    const store = new MemoryStore(new SimulatedClock());
    const claimed = ofCluster(store, 'a');
    claimed.beforeUpload = async () => void (await claimed.put('snapshot', BYTES));
    await claimed.upload('segment', sourceOf(BYTES));
    expect([...store.objects.keys()]).toEqual(['_cluster/claim.json', 'snapshot', 'segment']);
  });
});
