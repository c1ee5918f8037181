import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { kindOf, MIB, noise, valueOf } from '../../../test/support/store-checks.ts';
import { randomUuid, SeededRandom, SimulatedClock } from '../../base/index.ts';
import type { SegmentOptions } from '../../config/index.ts';
import { MemoryStore, sourceOf, type ByteSource, type Outcome } from '../../adapters/object-store/index.ts';
import { keyOf, RemoteSegments, type RemoteSegment, type SegmentData } from './index.ts';
import { INDEX_KINDS } from './remote-segment.ts';

const TOPIC_ID = 'AQIDBAUGBwgJCgsMDQ4PEA';
const CONTENT = noise(41 * MIB);
const indexes: SegmentData['indexes'] = {
  offset: noise(16, 1),
  timestamp: noise(24, 2),
  producerSnapshot: noise(10, 3),
  leaderEpoch: Buffer.from('0\n1\n0 0\n'),
  transaction: Buffer.alloc(0),
};

/** Remote segments in memory. The segment with start offset N has the bytes of `CONTENT` from N. */
class Bucket {
  readonly clock = new SimulatedClock();
  readonly store = new MemoryStore(this.clock);
  readonly segments: RemoteSegments;
  /** The sizes of the requests for records. */
  readonly downloads: number[] = [];
  readonly #random = new SeededRandom(1);

  constructor(options: SegmentOptions = {}) {
    this.segments = new RemoteSegments(this.store, this.clock, options);
    const read = this.store.read.bind(this.store);
    this.store.read = (key, position, targets) => {
      if (key.endsWith('.log')) this.downloads.push(targets.reduce((sum, { length }) => sum + length, 0));
      return read(key, position, targets);
    };
  }

  get downloaded(): number {
    return this.downloads.reduce((sum, bytes) => sum + bytes, 0);
  }

  segment(sizeInBytes: number, startOffset = 0, partition = 0): RemoteSegment {
    return {
      ...{ topic: 'a-b.c', topicId: TOPIC_ID, partition, id: randomUuid(this.#random), startOffset, sizeInBytes },
      ...{ endOffset: startOffset + 9, maxTimestampMs: 5, brokerId: 1, eventTimestampMs: 7 },
      leaderEpochs: [{ epoch: 2, startOffset }],
      isTransactionIndexEmpty: true,
    };
  }

  copy(segment: RemoteSegment): Promise<Outcome> {
    return this.segments.copy(segment, { log: sourceOf(contentOf(segment, 0, Infinity)), indexes });
  }

  async add(...of: Parameters<Bucket['segment']>): Promise<RemoteSegment> {
    const segment = this.segment(...of);
    valueOf(await this.copy(segment));
    return segment;
  }

  object(...of: Parameters<typeof keyOf>): { bytes: Buffer } {
    return this.store.objects.get(keyOf(...of)) as { bytes: Buffer };
  }

  /** Advances the clock until the promise has settled. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    const watched = work.finally(() => (isOver = true));
    for (await turn(); !isOver; await turn()) this.clock.advance(this.clock.untilNext() ?? 0);
    return watched;
  }

  async expectRead(segment: RemoteSegment, at: number, length: number, next: RemoteSegment[] = []): Promise<void> {
    const bytes = valueOf(await this.segments.read(segment, at, length, next));
    expect(bytes.equals(contentOf(segment, at, length))).toBe(true);
  }

  async replay(segments: readonly RemoteSegment[]): Promise<void> {
    for (const [i, segment] of segments.entries())
      for (let at = 0; at < segment.sizeInBytes; at += 1_000_000)
        await this.expectRead(segment, at, MIB, segments.slice(i + 1));
  }
}

const contentOf = ({ startOffset, sizeInBytes }: RemoteSegment, at: number, length: number): Buffer =>
  CONTENT.subarray(startOffset, startOffset + sizeInBytes).subarray(at, at + length);

function flip({ bytes }: { bytes: Buffer }, at: number, bit = 1): void {
  bytes.writeUInt8(bytes.readUInt8(at) ^ bit, at);
}

describe("the layout of Aiven's plug-in", () => {
  test('a segment is three objects: its bytes, its joined indexes and a manifest', async () => {
    const bucket = new Bucket({ chunkBytes: 400 });
    const segment = await bucket.add(1000, 42, 3);
    const start = `a-b.c-${TOPIC_ID}/3/00000000000000000042-${segment.id}`;
    expect([...bucket.store.objects.keys()]).toEqual([`${start}.log`, `${start}.indexes`, `${start}.rsm-manifest`]);
    expect(bucket.object(segment, 'log').bytes).toEqual(CONTENT.subarray(42, 1042));
    expect(JSON.parse(String(bucket.object(segment, 'rsm-manifest').bytes))).toEqual({
      version: '1',
      chunkIndex: {
        type: 'fixed',
        originalChunkSize: 400,
        originalFileSize: 1000,
        transformedChunkSize: 400,
        finalTransformedChunkSize: 200,
      },
      segmentIndexes: {
        offset: { position: 0, size: 16 },
        timestamp: { position: 16, size: 24 },
        producerSnapshot: { position: 40, size: 10 },
        leaderEpoch: { position: 50, size: 8 },
        transaction: null,
      },
      compression: false,
      remoteLogSegmentMetadata: expect.objectContaining({ endOffset: 51, segmentLeaderEpochs: { 2: 42 } }),
    });
    expect(valueOf(await bucket.segments.describe(segment))).toEqual(segment);
    for (const kind of INDEX_KINDS) expect(valueOf(await bucket.segments.index(segment, kind))).toEqual(indexes[kind]);
  });

  const asByPlugin = (bucket: Bucket, segment: RemoteSegment, change: object = {}): void => {
    const object = bucket.object(segment, 'rsm-manifest');
    const json = JSON.parse(String(object.bytes), (key, value: unknown) =>
      key === 'crc32c' ? undefined : value,
    ) as object;
    object.bytes = Buffer.from(JSON.stringify({ ...json, ...change }));
  };

  test('a segment without checksums is read', async () => {
    const bucket = new Bucket();
    const segment = await bucket.add(1000);
    asByPlugin(bucket, segment);
    await bucket.expectRead(segment, 10, 100);
  });

  test.each([
    [{ compression: true }, 'rsm.config.compression.enabled=true'],
    [{ encryption: { aad: 'AA==' } }, 'rsm.config.encryption.enabled=true'],
    [{ version: '2' }, 'another version'],
  ])('a segment with %j is refused by name', async (change, message) => {
    const bucket = new Bucket();
    const segment = await bucket.add(1000);
    asByPlugin(bucket, segment, change);
    expect(await bucket.segments.read(segment, 0, 10)).toMatchObject({ message: expect.stringContaining(message) });
  });

  test('any value in any field of a manifest gives metadata or damage', async () => {
    const bucket = new Bucket();
    const segment = await bucket.add(1000);
    asByPlugin(bucket, segment);
    const object = bucket.object(segment, 'rsm-manifest');
    const text = String(object.bytes);
    const names = [...text.matchAll(/"(\w+)":/g)].map(([, name]) => name);
    await fc.assert(
      fc.asyncProperty(fc.constantFrom(...names), fc.jsonValue(), async (name, other) => {
        object.bytes = Buffer.from(
          JSON.stringify(JSON.parse(text), (key, value: unknown) => (key === name ? other : value)),
        );
        bucket.segments.forget(segment);
        expect(['ok', 'damaged']).toContain(kindOf(await bucket.segments.index(segment, 'timestamp')));
      }),
    );
  });
});

describe('failures', () => {
  test.each([0, 1, 2])('a copy that fails at object %i is incomplete, and delete removes the rest', async (step) => {
    const bucket = new Bucket();
    const { store, segments } = bucket;
    const whole = await bucket.add(10);
    await store.put('_cluster/other', Buffer.from('x'));
    let writes = 0;
    store.fault = () => (writes++ === step ? { fail: 'full' } : undefined);
    const segment = bucket.segment(100, 10);
    expect(kindOf(await bucket.copy(segment))).toBe('full');
    const complete = valueOf(await segments.list('')).filter(({ isComplete }) => isComplete);
    expect(complete).toMatchObject([{ name: { id: whole.id, topic: 'a-b.c' }, sizeInBytes: 10 }]);
    valueOf(await segments.delete(segment));
    expect([store.objects.size, store.unfinishedUploads.size]).toEqual([4, 0]);
  });

  test('a changed byte fails the reads of its block, until the object is repaired', async () => {
    const bucket = new Bucket();
    const segment = await bucket.add(3 * MIB);
    flip(bucket.object(segment, 'log'), MIB + 7);
    expect(await bucket.segments.read(segment, 0, 3 * MIB)).toMatchObject({
      kind: 'damaged',
      message: expect.stringContaining('the checksum of bytes 1048576 to 2097151 is wrong'),
    });
    await bucket.expectRead(segment, 2 * MIB, MIB);
    flip(bucket.object(segment, 'log'), MIB + 7);
    await bucket.expectRead(segment, 0, 3 * MIB);
  });

  test.each(['indexes', 'rsm-manifest'] as const)('no changed bit of the object .%s changes a result', async (kind) => {
    const bucket = new Bucket();
    const segment = await bucket.add(100);
    const object = bucket.object(segment, kind);
    const results = (): Promise<Outcome<unknown>[]> =>
      Promise.all([
        bucket.segments.describe(segment),
        ...INDEX_KINDS.map((each) => bucket.segments.index(segment, each)),
      ]);
    const expected = JSON.stringify(await results());
    for (let at = 0; at < object.bytes.length; at++) {
      flip(object, at, 1 << (at % 8));
      bucket.segments.forget(segment);
      const found = await results();
      if (!found.map(kindOf).includes('damaged')) expect(JSON.stringify(found)).toBe(expected);
      flip(object, at, 1 << (at % 8));
    }
  });

  test('a deleted segment is not served from the cache', async () => {
    const bucket = new Bucket();
    const segment = await bucket.add(100);
    await bucket.expectRead(segment, 0, 100);
    await bucket.segments.delete(segment);
    expect(kindOf(await bucket.segments.read(segment, 0, 100))).toBe('absent');
  });
});

describe('the cache', () => {
  test('a single read downloads one block, which later and concurrent reads share until it expires', async () => {
    const bucket = new Bucket({ blockCache: { retentionMs: 5000 } });
    const segment = await bucket.add(10 * MIB);
    await Promise.all([0, 500].map((at) => bucket.expectRead(segment, 3 * MIB + at, 1000)));
    await bucket.expectRead(segment, 3 * MIB + 9000, 1000);
    expect(bucket.downloads).toEqual([MIB]);
    bucket.clock.advance(10_000);
    await bucket.expectRead(segment, 3 * MIB, 1000);
    expect(bucket.downloads).toEqual([MIB, MIB]);
  });

  test('a replay downloads each byte once, and seldom waits, also across segments', async () => {
    const bucket = new Bucket();
    const segments = await Promise.all([0, 1, 2, 3, 4, 5].map((i) => bucket.add(20 * MIB + 5, i)));
    bucket.store.fault = () => ({ delayMs: 50 });
    const start = bucket.clock.elapsed();
    await bucket.finish(bucket.replay(segments));
    expect(bucket.downloaded).toBe(6 * (20 * MIB + 5));
    // Without reading ahead, it would wait for each of the 126 blocks.
    expect((bucket.clock.elapsed() - start) / 50).toBeLessThan(12);
  });

  test('replays of several partitions share a small cache without downloading twice', async () => {
    const bucket = new Bucket({ blockCache: { size: 24 * MIB } });
    const segments = await Promise.all([0, 1, 2, 3, 4, 5].map((i) => bucket.add(12 * MIB, i, i)));
    bucket.store.fault = () => ({ delayMs: 50 });
    await bucket.finish(Promise.all(segments.map((segment) => bucket.replay([segment]))));
    expect(bucket.downloaded).toBe(6 * 12 * MIB);
  });

  test('it holds no more than its size, and reads no further ahead than allowed', async () => {
    const bucket = new Bucket({ blockCache: { size: 4 * MIB }, readAheadBytes: 0 });
    const segment = await bucket.add(9 * MIB);
    await bucket.expectRead(segment, 0, 8 * MIB);
    expect(bucket.downloaded).toBe(8 * MIB);
    await bucket.expectRead(segment, 0, 8 * MIB);
    expect(bucket.downloaded).toBeGreaterThanOrEqual(12 * MIB);
  });

  test('concurrent reads return the right bytes or a failure, with any size of the cache and a flaky store', async () => {
    for (const blocks of [0, 1, 3, 9]) {
      const random = new SeededRandom(blocks);
      const bucket = new Bucket({ blockCache: { size: blocks * MIB } });
      const segments = [await bucket.add(6 * MIB + 1, 1), await bucket.add(5 * MIB, 2), await bucket.add(77, 3)];
      bucket.store.fault = () => ({ delayMs: random.below(100), ...(random.chance(10) && { fail: 'slow' }) });
      const kinds = new Set<string>();
      const reader = async (): Promise<void> => {
        for (let i = 0; i < 25; i++) {
          const segment = random.pick(segments);
          const [at, length] = [random.below(segment.sizeInBytes + 9), random.below(3 * MIB)];
          if (random.chance(10)) bucket.segments.forget(segment);
          const read = await bucket.segments.read(segment, at, length, segments);
          kinds.add(read.ok ? String(read.value.equals(contentOf(segment, at, length))) : read.kind);
        }
      };
      await bucket.finish(Promise.all([reader(), reader(), reader(), reader()]));
      expect(kinds).toEqual(new Set(['true', 'slow']));
    }
  }, 60_000);
});

test('copies share the upload rate', async () => {
  const bucket = new Bucket({ uploadBytesPerSecond: MIB });
  const start = bucket.clock.elapsed();
  await bucket.finish(Promise.all([bucket.add(3 * MIB), bucket.add(3 * MIB)]));
  expect(bucket.clock.elapsed() - start).toBe(5000);
});

describe('a manifest', () => {
  test('with a fraction in its time, as release 0.1.0 wrote for records without one, is read', async () => {
    const bucket = new Bucket();
    const segment = { ...bucket.segment(10), maxTimestampMs: 5.25 };
    valueOf(await bucket.copy(segment));
    expect(valueOf(await bucket.segments.describe(segment)).maxTimestampMs).toBe(5);
  });

  test('of a longer prefix is no segment of this one, although its key looks so', async () => {
    const bucket = new Bucket();
    const segment = await bucket.add(10);
    const seen = { ...segment, topic: `2${segment.topic}` };
    await bucket.store.put(keyOf(seen, 'rsm-manifest'), bucket.object(segment, 'rsm-manifest').bytes);
    expect(kindOf(await bucket.segments.describe(seen))).toBe('conflict');
  });
});

test.each(['log', 'indexes', 'rsm-manifest'] as const)(
  'the repair of a lost %s object looks complete only when its indexes fit the manifest',
  async (lost) => {
    for (const refused of ['.indexes', '.rsm-manifest']) {
      const bucket = new Bucket();
      const { store, segments } = bucket;
      const segment = await bucket.add(100);
      const data = { log: sourceOf(contentOf(segment, 0, Infinity)), indexes: { ...indexes, offset: noise(24, 4) } };
      store.objects.delete(keyOf(segment, lost));
      store.fault = ({ name, key }) => (name === 'put' && key.endsWith(refused) ? { fail: 'denied' } : undefined);
      await segments.repair(segment, data);
      store.fault = undefined;
      if (!(await segments.checkObjects(segment)).ok) valueOf(await segments.repair(segment, data));
      expect(valueOf(await segments.index(segment, 'timestamp'))).toEqual(indexes.timestamp);
      await bucket.expectRead(segment, 0, 100);
    }
  },
);

describe('two replicas with different indexes repair a segment', () => {
  async function emptied(): Promise<{
    bucket: Bucket;
    segment: RemoteSegment;
    repair: (seed: number) => Promise<Outcome>;
  }> {
    const bucket = new Bucket();
    const segment = await bucket.add(100);
    bucket.store.objects.clear();
    const log = sourceOf(contentOf(segment, 0, Infinity));
    const repair = (seed: number): Promise<Outcome> =>
      bucket.segments.repair(segment, { log, indexes: { ...indexes, offset: noise(24, seed) } });
    return { bucket, segment, repair };
  }

  test('the indexes of one with the manifest of the other need another repair', async () => {
    const { bucket, segment, repair } = await emptied();
    valueOf(await repair(4));
    const first = bucket.object(segment, 'indexes').bytes;
    bucket.store.objects.clear();
    valueOf(await repair(5));
    await bucket.store.put(keyOf(segment, 'indexes'), first);
    expect(kindOf(await bucket.segments.checkObjects(segment))).toBe('absent');
    valueOf(await repair(4));
    expect(valueOf(await bucket.segments.index(segment, 'offset'))).toEqual(noise(24, 4));
  });

  test('a reader that has cached the former manifest gets the new indexes', async () => {
    const { bucket, segment, repair } = await emptied();
    valueOf(await repair(4));
    valueOf(await bucket.segments.describe(segment));
    bucket.store.objects.clear();
    valueOf(await repair(5));
    expect(valueOf(await bucket.segments.index(segment, 'offset'))).toEqual(noise(24, 5));
  });

  test('the slower one keeps the indexes of the faster one', async () => {
    const { bucket, segment, repair } = await emptied();
    const source = sourceOf(contentOf(segment, 0, Infinity));
    const log: ByteSource = { size: source.size, read: (...given) => repair(4).then(() => source.read(...given)) };
    valueOf(await bucket.segments.repair(segment, { log, indexes }));
    expect(valueOf(await bucket.segments.index(segment, 'offset'))).toEqual(noise(24, 4));
  });
});

test("a compressed segment of Aiven's plug-in is checked for its objects, and is not written again", async () => {
  const bucket = new Bucket();
  const { store, segments } = bucket;
  const segment = await bucket.add(100);
  const manifest = { version: '1', compression: true, remoteLogSegmentMetadata: { remoteLogSegmentId: {} } };
  await store.put(keyOf(segment, 'rsm-manifest'), Buffer.from(JSON.stringify(manifest)));
  await store.put(keyOf(segment, 'log'), Buffer.alloc(10));
  expect(await segments.checkObjects(segment)).toMatchObject({ ok: true });
  store.objects.delete(keyOf(segment, 'log'));
  await segments.repair(segment, { log: sourceOf(contentOf(segment, 0, Infinity)), indexes });
  expect(await segments.checkObjects(segment)).toMatchObject({ kind: 'absent' });
});
