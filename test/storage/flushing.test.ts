/** The flush configs of topics and broker: when files are synced and recovery points are written. The test advances the clock. */
import { afterEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, SimulatedClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { batchOf, createTopic, produceTo } from '../support/broker.ts';
import { WireClient } from '../support/wire-client.ts';

const machines: Machine[] = [];
afterEach(async () => {
  for (const machine of machines.splice(0)) await machine.stop();
});

/** A broker in memory that records which files are synced or replaced. */
class Machine {
  readonly clock: SimulatedClock;
  readonly fs: MemoryFileSystem;
  readonly #broker: Broker;
  readonly wire: WireClient;
  readonly #done: string[] = [];

  private constructor(clock: SimulatedClock, fs: MemoryFileSystem, broker: Broker, wire: WireClient) {
    this.clock = clock;
    this.fs = fs;
    this.#broker = broker;
    this.wire = wire;
    fs.fault = (operation, path) => {
      if (operation === 'sync' || operation === 'rename') this.#done.push(path);
    };
    machines.push(this);
  }

  static async start(config: Readonly<Record<string, string>>): Promise<Machine> {
    const clock = new SimulatedClock(undefined, setImmediate);
    const fs = new MemoryFileSystem({ clock });
    const { broker, port } = await startBrokerIn({ fs, clock }, { 'offsets.topic.num.partitions': '1', ...config });
    return new Machine(clock, fs, broker, await WireClient.connect(port));
  }

  async stop(): Promise<void> {
    this.wire.close();
    await this.#broker.close();
  }

  async produce(topic: string): Promise<void> {
    expect(await produceTo(this.wire, topic, batchOf(['x']))).toMatchObject({ errorCode: 0 });
  }

  /** Number of syncs and replacements of a file since the last call. */
  async done(file: string, afterMs = 0): Promise<number> {
    this.clock.advance(afterMs);
    for (let i = 0; i < 5; i++) await new Promise((turn) => setImmediate(turn));
    return this.#done.splice(0).filter((path) => path.startsWith(`/data/${file}`)).length;
  }
}

const RECOVERY_POINTS = 'recovery-point-offset-checkpoint.tmp';
const log = (topic: string): string => `${topic}-0/00000000000000000000.log`;

test.each([
  ['flush.messages of a topic', {}, { 'flush.messages': '3' }],
  ['log.flush.interval.messages', { 'log.flush.interval.messages': '3' }, {}],
])(
  '%s: records are synced before the response when there are this many unsynced records',
  async (_name, config, topic) => {
    const machine = await Machine.start(config);
    await createTopic(machine.wire, 'orders', 1, topic);
    for (const expected of [0, 0, 1, 0, 0, 1]) {
      await machine.produce('orders');
      expect(await machine.done(log('orders'))).toBe(expected);
    }
  },
);

test.each([
  ['flush.ms of a topic', {}, { 'flush.ms': '1000' }],
  ['log.flush.interval.ms', { 'log.flush.interval.ms': '1000' }, {}],
])('%s is checked every log.flush.scheduler.interval.ms', async (_name, config, topic) => {
  const machine = await Machine.start({ ...config, 'log.flush.scheduler.interval.ms': '400' });
  await createTopic(machine.wire, 'orders', 1, topic);
  await machine.produce('orders');
  expect(await machine.done(log('orders'), 900)).toBe(0);
  expect(await machine.done(log('orders'), 400)).toBe(1);
  expect(await machine.done(log('orders'), 5000)).toBe(0);
  await machine.produce('orders');
  expect(await machine.done(log('orders'), 400)).toBe(1);
});

test('log.flush.interval.ms defaults to log.flush.scheduler.interval.ms', async () => {
  const machine = await Machine.start({ 'log.flush.scheduler.interval.ms': '1000' });
  await createTopic(machine.wire, 'orders');
  await machine.produce('orders');
  expect(await machine.done(log('orders'), 900)).toBe(0);
  expect(await machine.done(log('orders'), 200)).toBe(1);
});

test('by default records are never synced because of their age', async () => {
  const machine = await Machine.start({});
  await createTopic(machine.wire, 'orders');
  await machine.produce('orders');
  expect(await machine.done(log('orders'), 200_000)).toBe(0);
});

test('recovery points are written every log.flush.offset.checkpoint.interval.ms if they have changed', async () => {
  const machine = await Machine.start({ 'log.flush.offset.checkpoint.interval.ms': '5000' });
  await createTopic(machine.wire, 'orders', 1, { 'flush.messages': '1' });
  await machine.done('', 5000);
  await machine.produce('orders');
  expect(await machine.done(RECOVERY_POINTS, 4000)).toBe(0);
  // One sync and one rename.
  expect(await machine.done(RECOVERY_POINTS, 1000)).toBe(2);
  expect(await machine.done(RECOVERY_POINTS, 60_000)).toBe(0);
});
