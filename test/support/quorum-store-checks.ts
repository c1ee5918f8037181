/** What every store of the controllers must do. Jest runs these checks in memory, the suite `failover` with etcd. */
import assert from 'node:assert/strict';
import {
  MAX_WRITE_BYTES,
  MAX_WRITE_OPERATIONS,
  type Entry,
  type QuorumStore,
  type Version,
  type Write,
} from '../../src/adapters/quorum-store/index.ts';
import { noise } from './store-checks.ts';

export const LIMIT_MS = 30_000;
const ALL = { from: '', to: '~' };

const put = (key: string, text: string): Write['puts'][number] => ({ key, value: Buffer.from(text) });

/** A write that replaces the key `head`. */
export const headWrite = (expected: Version | undefined, text: string, more: Partial<Write> = {}): Write => ({
  key: 'head',
  expected,
  ...more,
  puts: [put('head', text), ...(more.puts ?? [])],
});

/** Resolves to the new version of the first key. */
export async function written(store: QuorumStore, write: Write): Promise<Version> {
  const result = await store.write(write, LIMIT_MS);
  assert.ok(result.kind === 'written', JSON.stringify(result));
  return { revision: result.revision, value: write.puts[0]?.value ?? assert.fail() };
}

export async function entryOf(store: QuorumStore, key: string): Promise<Entry | undefined> {
  const result = await store.get(key, LIMIT_MS);
  assert.ok(result.kind === 'read', JSON.stringify(result));
  return result.entry;
}

async function keysOf(store: QuorumStore, range = ALL, limit = 1000): Promise<string> {
  const result = await store.range(range, limit, LIMIT_MS);
  assert.ok(result.kind === 'read', JSON.stringify(result));
  return [...result.entries.map(({ key }) => key), ...(result.hasMore ? ['...'] : [])].join(' ');
}

/** Each check gets two clients of an empty store. */
export const quorumStoreChecks: Readonly<Record<string, (one: QuorumStore, other: QuorumStore) => Promise<void>>> = {
  async 'a write is read at once by another client, with its revision'(one, other) {
    assert.equal(await entryOf(other, 'head'), undefined);
    const first = await written(one, headWrite(undefined, 'a', { puts: [put('empty', '')] }));
    assert.deepEqual(await entryOf(other, 'head'), { key: 'head', ...first });
    assert.deepEqual(await entryOf(other, 'empty'), { ...put('empty', ''), revision: first.revision });
    assert.ok((await written(other, headWrite(first, 'a'))).revision > first.revision);
  },

  async 'a write with a false condition changes nothing, and returns what the key holds'(one) {
    const earlier = await written(one, headWrite(undefined, 'a', { puts: [put('log/1', 'x')] }));
    const current = await written(one, headWrite(earlier, 'a'));
    const more = { puts: [put('new', 'x')], deletions: [{ from: 'log/', to: 'log0' }] };
    for (const expected of [undefined, earlier, { ...current, value: Buffer.from('of a store that was emptied') }])
      assert.deepEqual(await one.write(headWrite(expected, 'b', more), LIMIT_MS), {
        kind: 'refused',
        current: { key: 'head', ...current },
      });
    assert.deepEqual(await one.write({ ...headWrite(current, 'b'), key: 'absent' }, LIMIT_MS), {
      kind: 'refused',
      current: undefined,
    });
    assert.equal(await keysOf(one), 'head log/1');
  },

  async 'of writes with the same condition, exactly one happens'(one, other) {
    let head: Version | undefined;
    for (let round = 0; round < 20; round++) {
      const results = await Promise.all(
        [one, other, one, other].map((store, at) => store.write(headWrite(head, `${at}`), LIMIT_MS)),
      );
      const kinds = results.map(({ kind }) => kind);
      assert.deepEqual([...kinds].sort(), ['refused', 'refused', 'refused', 'written']);
      head = await entryOf(one, 'head');
      assert.equal(String(head?.value), String(kinds.indexOf('written')));
    }
  },

  async 'a range is ordered and limited, and excludes its end; so does a deletion'(one) {
    const puts = ['log/3', 'log/1', 'log/4', 'log/2', 'snap'].map((key) => put(key, key));
    const head = await written(one, headWrite(undefined, 'a', { puts }));
    assert.equal(await keysOf(one, { from: 'log/2', to: 'log/4' }), 'log/2 log/3');
    assert.equal(await keysOf(one, { from: 'log/', to: 'log0' }, 3), 'log/1 log/2 log/3 ...');
    assert.equal(await keysOf(one, { from: 'log/', to: 'log0' }, 4), 'log/1 log/2 log/3 log/4');
    assert.equal(await keysOf(one, { from: 'log/2', to: 'log/2' }), '');
    const deletions = [
      { from: 'log/1', to: 'log/3' },
      { from: 'log/2', to: 'log/4' },
      { from: 'snap', to: 'log/4' },
    ];
    await written(one, headWrite(head, 'b', { deletions }));
    assert.equal(await keysOf(one), 'head log/4 snap');
  },

  async 'the largest writes are accepted, and larger ones throw'(one, other) {
    const large = (extra: number) => [{ key: 'large', value: noise(MAX_WRITE_BYTES - 'headalarge'.length + extra) }];
    await assert.rejects(one.write(headWrite(undefined, 'a', { puts: large(1) }), LIMIT_MS), /too large/);
    const head = await written(one, headWrite(undefined, 'a', { puts: large(0) }));
    assert.ok((await entryOf(other, 'large'))?.value.equals(large(0)[0]?.value ?? assert.fail()));
    const puts = Array.from({ length: MAX_WRITE_OPERATIONS }, (_, at) => put(`log/${at}`, 'x'));
    await assert.rejects(one.write(headWrite(head, 'b', { puts }), LIMIT_MS), /too many/);
    await written(one, headWrite(head, 'b', { puts: puts.slice(1) }));
  },

  async 'a closed client is unavailable, and writes nothing'(one, other) {
    one.close();
    assert.equal((await one.write(headWrite(undefined, 'a'), LIMIT_MS)).kind, 'unavailable');
    assert.equal((await one.get('head', LIMIT_MS)).kind, 'unavailable');
    assert.equal(await keysOf(other), '');
  },
};
