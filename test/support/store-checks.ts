/** What every object store must do. Jest runs these checks in memory and in a folder, the suite `tiered` with MinIO. */
import assert from 'node:assert/strict';
import { createCipheriv } from 'node:crypto';
import { listAll, sourceOf, type ObjectStore, type Outcome } from '../../src/adapters/object-store/index.ts';

export const MIB = 2 ** 20;

/** Bytes that look random, the same for each seed. */
export const noise = (size: number, seed = 0): Buffer =>
  createCipheriv('aes-128-ctr', Buffer.alloc(16, seed), Buffer.alloc(16)).update(Buffer.alloc(size));

export function valueOf<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new Error(outcome.message);
  return outcome.value;
}

export const kindOf = (outcome: Outcome<unknown>): string => (outcome.ok ? 'ok' : outcome.kind);

export const keysOf = async (store: ObjectStore, prefix = ''): Promise<string[]> =>
  valueOf(await listAll(store, prefix)).map(({ key }) => key);

const textOf = async (store: ObjectStore, key: string): Promise<string> => String(valueOf(await store.get(key)).bytes);

/** Each check gets an empty store. */
export const storeChecks: Readonly<Record<string, (store: ObjectStore) => Promise<void>>> = {
  async 'an object is written, replaced and deleted'(store) {
    const key = 'a b/é+&%.x';
    valueOf(await store.put(key, Buffer.from('one')));
    const version = valueOf(await store.put(key, Buffer.from('three')));
    assert.equal(await textOf(store, key), 'three');
    assert.equal(valueOf(await store.get(key)).version, version);
    assert.equal(valueOf(await store.head(key)).size, 5);
    assert.equal((await keysOf(store)).join(), key);
    valueOf(await store.delete(key));
    valueOf(await store.delete(key));
    assert.equal((await keysOf(store)).length, 0);
  },

  async 'a missing object is absent'(store) {
    const outcomes = [await store.get('a'), await store.head('a'), await store.read('a', 0, [Buffer.alloc(1)])];
    assert.equal(outcomes.map(kindOf).join(), 'absent,absent,absent');
    valueOf(await store.abortUploads('a'));
  },

  async 'uploads of any size are read back in ranges'(store) {
    for (const size of [0, 1, 8 * MIB, 17 * MIB + 3]) {
      const bytes = noise(size, size % 251);
      valueOf(await store.upload('a', sourceOf(bytes)));
      assert.equal(valueOf(await store.head('a')).size, size);
      const start = Math.floor(size / 3);
      const targets = [Buffer.alloc(start), Buffer.alloc(size - 2 * start)];
      valueOf(await store.read('a', start, targets));
      assert.ok(Buffer.concat(targets).equals(bytes.subarray(start)), `${size} bytes differ`);
    }
  },

  async 'a range beyond the end is damage'(store) {
    valueOf(await store.put('a', Buffer.alloc(10)));
    for (const position of [6, 10, 50])
      assert.equal(kindOf(await store.read('a', position, [Buffer.alloc(5)])), 'damaged');
  },

  async 'an upload whose source fails rejects, and leaves no object'(store) {
    const read = async (_: Buffer, position: number): Promise<void> => {
      if (position >= 9 * MIB) throw new Error('the segment is gone');
    };
    // More often than a store has buffers.
    for (let i = 0; i < 5; i++) await assert.rejects(store.upload('a', { size: 20 * MIB, read }), /segment is gone/);
    assert.equal((await keysOf(store)).length, 0);
  },

  async 'of several writers with the same condition, one succeeds'(store) {
    const race = async (round: string, condition: Parameters<ObjectStore['put']>[2]): Promise<string> => {
      const outcomes = await Promise.all([0, 1, 2].map((i) => store.put('a', Buffer.from(round + i), condition)));
      assert.equal(outcomes.map(kindOf).sort().join(), 'conflict,conflict,ok');
      assert.equal(await textOf(store, 'a'), round + outcomes.findIndex(({ ok }) => ok));
      return valueOf(await store.get('a')).version;
    };
    await race('second', { version: await race('first', 'absent') });
  },

  async 'a list has the keys with the prefix in order, also beyond one page'(store) {
    const many = Array.from({ length: 1003 }, (_, i) => `t/${i % 2}/${i}`);
    const keys = [...many, 't-1/a', 't0', 'u'];
    for (let at = 0; at < keys.length; at += 20)
      await Promise.all(keys.slice(at, at + 20).map(async (key) => valueOf(await store.put(key, Buffer.from('x')))));
    assert.equal((await keysOf(store, 't')).join(), [...many, 't-1/a', 't0'].sort().join());
    assert.equal((await keysOf(store, 't/1/99')).join(), 't/1/99,t/1/991,t/1/993,t/1/995,t/1/997,t/1/999');
    assert.equal((await keysOf(store, 'v/')).length, 0);
  },
};
