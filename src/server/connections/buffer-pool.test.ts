import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from '../../base/index.ts';
import { BufferPool } from './buffer-pool.ts';

describe('the pool of large buffers', () => {
  test('reuses a returned buffer for any size with the same power of two', () => {
    const pool = new BufferPool(1 << 20, new SimulatedClock());
    const first = pool.take(100_000);
    pool.recycle(first.subarray(10, 20));
    expect(pool.spareBytes).toBe(131_072);
    const second = pool.take(131_072);
    expect(second.buffer).toBe(first.buffer);
    expect(second).toHaveLength(131_072);
    expect(pool.spareBytes).toBe(0);
  });

  test('never returns a buffer that is in use', () => {
    const pool = new BufferPool(1 << 20, new SimulatedClock());
    const taken = [pool.take(20_000), pool.take(20_000)];
    for (const buffer of taken) pool.recycle(buffer);
    pool.recycle(taken[0] as Buffer);
    const again = [pool.take(20_000), pool.take(20_000), pool.take(20_000)];
    expect(new Set(again.map(({ buffer }) => buffer)).size).toBe(3);
  });

  test('reuses a shared buffer after its last user has returned it', () => {
    const pool = new BufferPool(1 << 20, new SimulatedClock());
    const buffer = pool.take(20_000);
    pool.share(buffer);
    pool.recycle(buffer);
    expect(pool.spareBytes).toBe(0);
    pool.recycle(buffer);
    expect(pool.spareBytes).toBe(32_768);
    pool.share(buffer);
    pool.recycle(buffer);
    expect(pool.spareBytes).toBe(32_768);
  });

  test('keeps no more spare bytes than its limit', () => {
    const pool = new BufferPool(1 << 20, new SimulatedClock());
    const taken = Array.from({ length: 20 }, () => pool.take(100_000));
    for (const buffer of taken) pool.recycle(buffer);
    expect(pool.spareBytes).toBe(8 * 131_072);
  });

  test('frees the buffers that were returned first when it is full, whatever their size', () => {
    const pool = new BufferPool(1 << 23, new SimulatedClock());
    const taken = [pool.take(1 << 20), pool.take(3 << 20), pool.take(2 << 20), pool.take(5 << 20)];
    for (const buffer of taken) pool.recycle(buffer);
    expect(pool.spareBytes).toBe(7 << 20);
    expect(pool.take(5 << 20).buffer).toBe(taken[3]?.buffer);
    expect(pool.take(2 << 20).buffer).toBe(taken[2]?.buffer);
  });

  test.each([10, 33 << 20])('a buffer of %d bytes is not pooled', (size) => {
    const pool = new BufferPool(1 << 26, new SimulatedClock());
    pool.recycle(pool.take(size));
    pool.recycle(Buffer.alloc(100_000));
    expect(pool.spareBytes).toBe(0);
  });

  test('uses a buffer of up to twice the size above 1 MiB', () => {
    const pool = new BufferPool(1 << 26, new SimulatedClock());
    const large = pool.take(8_400_000);
    pool.recycle(large);
    expect(pool.spareBytes).toBe(9 << 20);
    expect(pool.take(4 << 20).buffer).not.toBe(large.buffer);
    expect(pool.take((4 << 20) + 1).buffer).toBe(large.buffer);
  });

  test('frees buffers that were unused for 10 s, and no others', () => {
    const clock = new SimulatedClock();
    const pool = new BufferPool(1 << 20, clock);
    const taken = Array.from({ length: 4 }, () => pool.take(100_000));
    for (const buffer of taken) pool.recycle(buffer);
    const use = (): void => pool.recycle(pool.take(100_000));
    for (let second = 0; second < 20; second++) {
      use();
      clock.advance(1_000);
    }
    expect(pool.spareBytes).toBe(131_072);
    expect(taken.map(({ buffer }) => buffer.byteLength)).toEqual([0, 0, 0, 131_072]);
    use();
    clock.advance(10_000);
    expect(pool.spareBytes).toBe(131_072);
    clock.advance(10_000);
    expect(pool.spareBytes).toBe(0);
  });
});
