import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock } from '../../base/index.ts';
import type { Chunk } from '../../wire/index.ts';
import { BufferPool } from './buffer-pool.ts';
import { Connection } from './connection.ts';
import { ConnectionContext } from './connection-context.ts';
import { ConnectionMetrics } from './connection-metrics.ts';
import { LoopTurn } from './loop-turn.ts';
import type { Pipeline } from '../pipeline.ts';
import { RequestMemory } from './request-memory.ts';

const soon = (): Promise<void> => new Promise((done) => setImmediate(done));

/** The objects that all connections of a broker share. `endTurn` ends a turn of the event loop. */
function shared({ needsShortTurns = false } = {}) {
  const waiting: (() => void)[] = [];
  const clock = new SimulatedClock(undefined, (then) => waiting.push(then));
  const endTurn = async (): Promise<void> => {
    for (const then of waiting.splice(0)) then();
    await soon();
  };
  return { clock, endTurn, memory: new RequestMemory(-1, clock), loopTurn: new LoopTurn(clock, () => needsShortTurns) };
}

/** A connection on which each request takes `requestMs`. */
function connected({
  requestMs,
  reply = [Buffer.from('answer')],
  isPipelined = false,
  maxRequestBytes = 1000,
  among: { clock, endTurn, memory, loopTurn } = shared(),
}: {
  readonly requestMs: number;
  readonly reply?: readonly Chunk[] | Promise<readonly Chunk[]>;
  readonly isPipelined?: boolean;
  readonly maxRequestBytes?: number;
  readonly among?: ReturnType<typeof shared>;
}) {
  let begun = 0;
  const pipeline: Pick<Pipeline, 'begin' | 'isPipelined' | 'outstanding' | 'isCrowded'> = {
    isCrowded: false,
    isPipelined: () => isPipelined,
    outstanding: () => () => undefined,
    begin: () => {
      begun++;
      clock.advance(requestMs);
      return { ready: undefined, reply: Promise.resolve(reply), timing: undefined };
    },
  };
  const taking: (() => void)[] = [];
  const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => void taking.push(done) });
  const context = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '127.0.0.1' });
  const connection = new Connection(socket as Socket, context, {
    pipeline: pipeline,
    limits: { maxRequestBytes, maxPipelined: 64, maxUnsentBytes: 1_000_000 },
    clock,
    logger: new RecordingLogger(),
    pool: new BufferPool(0, clock),
    memory,
    loopTurn,
    metrics: new ConnectionMetrics(),
  });
  connection.open();
  return {
    begun: () => begun,
    advance: (ms: number): void => clock.advance(ms),
    disconnect: async (): Promise<void> => {
      socket.destroy();
      await soon();
    },
    isClosed: () => socket.destroyed,
    /** Simulates a client that reads the oldest unread write. */
    take: async (): Promise<void> => {
      taking.shift()?.();
      await soon();
    },
    receive: async (bytes: Buffer): Promise<void> => {
      socket.push(bytes);
      await soon();
    },
    endTurn,
  };
}

const frames = (count: number): Buffer => Buffer.concat(Array<Buffer>(count).fill(Buffer.from([0, 0, 0, 2, 0, 3])));

describe('many requests on one connection', () => {
  test('use the event loop for 2 ms, then other connections continue', async () => {
    const { begun, receive, endTurn } = connected({ requestMs: 1 });
    await receive(frames(5));
    expect(begun()).toBe(2);
    await endTurn();
    expect(begun()).toBe(4);
    await endTurn();
    expect(begun()).toBe(5);
  });

  test('all begin in one turn if they take no time', async () => {
    const { begun, receive } = connected({ requestMs: 0 });
    await receive(frames(500));
    expect(begun()).toBe(500);
  });
});

describe('many connections', () => {
  test('use the event loop for 6 ms together, then timers and other sockets continue', async () => {
    const among = shared();
    const all = [1, 2, 3, 4].map(() => connected({ requestMs: 2, among }));
    const begun = (): number[] => all.map((each) => each.begun());
    for (const each of all) await each.receive(frames(1));
    expect(begun()).toEqual([1, 1, 1, 0]);
    await among.endTurn();
    expect(begun()).toEqual([1, 1, 1, 1]);
  });

  test('have 1 ms after a full turn while the thread pool reads files, and continue in order', async () => {
    const among = shared({ needsShortTurns: true });
    const all = [1, 2, 3, 4].map(() => connected({ requestMs: 1, among }));
    const begun = (): number[] => all.map((each) => each.begun());
    for (const each of all) await each.receive(frames(10));
    expect(begun()).toEqual([2, 2, 2, 0]);
    for (let turn = 0; turn < 8; turn++) await among.endTurn();
    expect(begun()).toEqual([4, 4, 4, 2]);
  });
});

describe('producers that send faster than the disk writes', () => {
  const MIB = 1 << 20;
  const frame = (bytes: number): Buffer => {
    const bytesWithSize = Buffer.alloc(4 + bytes);
    bytesWithSize.writeInt32BE(bytes);
    return bytesWithSize;
  };

  test('wait at their next connection while closed ones have left more than 64 MiB', async () => {
    const among = shared();
    let written: (reply: readonly Chunk[]) => void = () => undefined;
    const reply = new Promise<readonly Chunk[]>((resolve) => (written = resolve));
    const send = async (bytes: number) => {
      const producer = connected({ requestMs: 0, isPipelined: true, maxRequestBytes: 40 * MIB, reply, among });
      await producer.receive(frame(bytes));
      return producer;
    };
    const earlier = [await send(40 * MIB), await send(40 * MIB), await send(10)];
    expect(earlier.map(({ begun }) => begun())).toEqual([1, 1, 1]);
    for (const { disconnect } of earlier) await disconnect();
    const delayed = await send(10);
    expect(delayed.begun()).toBe(0);
    delayed.advance(5_000);
    await among.endTurn();
    expect(delayed.begun()).toBe(1);
    written([]);
    await soon();
    expect((await send(10)).begun()).toBe(1);
  });

  test('start no further requests while 64 MiB are unanswered, except one on each connection', async () => {
    const among = shared();
    let written: (reply: readonly Chunk[]) => void = () => undefined;
    const reply = new Promise<readonly Chunk[]>((resolve) => (written = resolve));
    const connect = () => connected({ requestMs: 0, isPipelined: true, maxRequestBytes: 40 * MIB, reply, among });
    const [first, second] = [connect(), connect()];
    await first.receive(Buffer.concat([frame(40 * MIB), frame(40 * MIB), frame(10)]));
    expect(first.begun()).toBe(2);
    await second.receive(Buffer.concat([frame(10), frame(10)]));
    expect(second.begun()).toBe(1);
    written([]);
    await soon();
    expect([first.begun(), second.begun()]).toEqual([3, 2]);
  });
});

describe('a large response', () => {
  const MIB = 1 << 20;

  /** Records of four MiB. Counts the bytes that were read. */
  function records() {
    const state = { readBytes: 0, left: 4 * MIB };
    const chunk: Chunk = {
      length: 4 * MIB,
      read(target) {
        const count = Math.min(target.length, state.left);
        state.readBytes += count;
        state.left -= count;
        return count;
      },
    };
    return { state, chunk };
  }

  test('is read from disk as the client receives it; the next request begins after the last byte was sent', async () => {
    const { state, chunk } = records();
    const { begun, receive, take } = connected({ requestMs: 0, reply: [chunk] });
    await receive(frames(2));
    expect(state.readBytes).toBe(MIB);
    await take();
    expect(state.readBytes).toBe(2 * MIB);
    await take();
    await take();
    expect([state.readBytes, begun()]).toEqual([4 * MIB, 1]);
    await take();
    expect(begun()).toBe(2);
  });

  test('closes the connection if its data was deleted', async () => {
    const { state, chunk } = records();
    const { receive, take, isClosed } = connected({ requestMs: 0, reply: [chunk] });
    await receive(frames(1));
    state.left = 0;
    expect(isClosed()).toBe(false);
    await take();
    expect(isClosed()).toBe(true);
  });

  test('yields to other connections after 2 ms', async () => {
    const { state, chunk } = records();
    const { receive, take, endTurn, advance } = connected({ requestMs: 0, reply: [chunk] });
    await receive(frames(1));
    advance(2);
    await take();
    expect(state.readBytes).toBe(MIB);
    await endTurn();
    expect(state.readBytes).toBe(2 * MIB);
  });
});

describe('Produce requests of a client that may have gone', () => {
  test('begin two at a time, and more with each response that is written', async () => {
    const { begun, receive, take } = connected({ requestMs: 0, isPipelined: true });
    await receive(frames(100));
    expect(begun()).toBe(2);
    await take();
    expect(begun()).toBe(4);
  });

  test('all begin if they have no response', async () => {
    const { begun, receive } = connected({ requestMs: 0, isPipelined: true, reply: [] });
    await receive(frames(100));
    expect(begun()).toBe(100);
  });
});
