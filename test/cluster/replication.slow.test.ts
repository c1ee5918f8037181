import { afterEach, describe, expect, test } from '@jest/globals';
import { RecordingLogger, ZERO_UUID } from '../../src/base/index.ts';
import { assigned } from '../../src/metadata/controller/controller-fixture.ts';
import { ConfigResourceType } from '../../src/metadata/index.ts';
import { ReplicatedBrokers, type ReplicatedBrokersOptions } from '../support/replicated-brokers.ts';

const opened: ReplicatedBrokers[] = [];
afterEach(async () => {
  for (const world of opened.splice(0)) await world.stop();
});

async function brokers(options: ReplicatedBrokersOptions = {}): Promise<ReplicatedBrokers> {
  const world = await ReplicatedBrokers.start(options);
  opened.push(world);
  world.controller.create({ name: 'orders', assignments: assigned([1, 2, 3].slice(0, options.brokers ?? 3)) });
  world.publish();
  await world.pass(20);
  return world;
}

describe('a partition on several brokers', () => {
  test('followers have the same bytes as the leader', async () => {
    const world = await brokers();
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(200);
    expect(world.acknowledged.get('orders-0')?.size).toBe(5);
    const leader = world.broker(1).committed('orders');
    expect(leader.length).toBeGreaterThan(0);
    for (const id of [2, 3]) expect(world.broker(id).committed('orders').equals(leader)).toBe(true);
  });

  test('a returning follower continues where it was', async () => {
    const world = await brokers();
    world.broker(3).kill();
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(500);
    expect(world.controller.partition('orders').isr).toEqual([1, 2]);
    await world.broker(3).start();
    await world.pass(200);
    expect(world.controller.partition('orders').isr).toEqual([1, 2, 3]);
    expect(world.broker(3).committed('orders').equals(world.broker(1).committed('orders'))).toBe(true);
  });

  test('a former leader deletes records that were never committed', async () => {
    const logger = new RecordingLogger();
    const world = await brokers({ logger });
    world.produce(world.broker(1), 'orders');
    await world.pass(100);
    world.broker(1).isolate();
    // The followers do not get these records.
    for (let i = 0; i < 3; i++) world.produce(world.broker(1), 'orders');
    await world.pass(300);
    const leader = world.leaderOf('orders');
    expect(leader?.id).toBe(2);
    world.produce(world.broker(2), 'orders');
    await world.pass(100);
    world.broker(1).reconnect();
    await world.pass(300);
    expect(logger.lines.map(({ message }) => message)).toContain('truncating a log that differs from the leader');
    expect([...world.broker(1).values('orders').values()]).toEqual(['record 0', 'record 4']);
    expect(
      world
        .broker(1)
        .committed('orders')
        .equals(leader?.committed('orders') ?? Buffer.alloc(0)),
    ).toBe(true);
  });

  test('a follower that was offline too long starts again at the log start offset of its leader', async () => {
    const world = await brokers();
    world.produce(world.broker(1), 'orders');
    await world.pass(100);
    world.broker(3).kill();
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(500);
    const leader = world.broker(1).replicas.leader('orders', 0);
    if (typeof leader === 'number') throw new Error('broker 1 leads');
    leader.log.deleteRecordsBefore(4);
    await world.broker(3).start();
    await world.pass(200);
    expect([...world.broker(3).values('orders').keys()]).toEqual([4, 5]);
    expect(world.broker(3).replicas.replica('orders', 0)).toMatchObject({ logStartOffset: 4, highWatermark: 6 });
  });

  test('followers delete the records that DeleteRecords deleted at the leader', async () => {
    const world = await brokers();
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(100);
    const leader = world.broker(1).replicas.leader('orders', 0);
    if (typeof leader === 'number') throw new Error('broker 1 leads');
    leader.log.deleteRecordsBefore(3);
    await world.pass(150);
    for (const id of [2, 3])
      expect(world.broker(id).replicas.replica('orders', 0)).toMatchObject({ logStartOffset: 3 });
  });

  test('a replica that moves to another broker is copied there and deleted from the first one', async () => {
    const world = await brokers({ brokers: 4 });
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(100);
    const reassigned = world.controller.request('alterPartitionReassignments', {
      timeoutMs: 1000,
      allowReplicationFactorChange: true,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [1, 2, 4] }] }],
    });
    expect(reassigned.errorCode).toBe(0);
    world.publish();
    await world.pass(300);
    expect(world.controller.partition('orders')).toMatchObject({ replicas: [1, 2, 4], isr: [1, 2, 4] });
    expect(world.broker(4).committed('orders').equals(world.broker(1).committed('orders'))).toBe(true);
    expect(world.broker(3).directories.log('orders', 0)).toBeUndefined();
  });

  test('a throttled replica outside the ISR gets no more records than the rate allows', async () => {
    const world = await brokers({ throttledRate: 10_000 });
    const name = 'follower.replication.throttled.replicas';
    expect(world.controller.alter(ConfigResourceType.topic, 'orders', name, 0, '0:3')).toBe(0);
    world.publish();
    world.broker(3).kill();
    await world.pass(300);
    for (let i = 0; i < 20; i++) {
      // Larger than the limit of a fetch, so that the follower needs several.
      world.produce(world.broker(1), 'orders', 0, 600_000);
      await world.pass(5);
    }
    await world.broker(3).start();
    await world.pass(300);
    expect(world.broker(3).committed('orders').length).toBeLessThan(12_000_000);
    expect(world.controller.partition('orders').isr).toEqual([1, 2]);
    expect(world.controller.alter(ConfigResourceType.topic, 'orders', name, 1, null)).toBe(0);
    world.publish();
    await world.pass(300);
    expect(world.controller.partition('orders').isr).toEqual([1, 2, 3]);
  });

  test('a follower moves to another log directory while it follows', async () => {
    const world = await brokers({ paths: ['/data', '/more'] });
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(100);
    const { directories, replicas } = world.broker(3);
    const before = directories.log('orders', 0)?.directory;
    expect(replicas.move('orders', 0, before?.startsWith('/data') === true ? '/more' : '/data')).toBe(0);
    for (let i = 0; i < 5; i++) {
      world.produce(world.broker(1), 'orders');
      await world.pass(10);
    }
    await world.pass(100);
    expect(directories.log('orders', 0)?.directory).not.toBe(before);
    world.produce(world.broker(1), 'orders');
    await world.pass(100);
    expect(world.broker(3).values('orders').size).toBe(11);
    expect(world.broker(3).committed('orders').equals(world.broker(1).committed('orders'))).toBe(true);
  });

  test('a deleted topic is deleted on all brokers', async () => {
    const world = await brokers();
    world.produce(world.broker(1), 'orders');
    await world.pass(100);
    world.controller.request('deleteTopics', {
      topics: [{ name: 'orders', topicId: ZERO_UUID }],
      topicNames: [],
      timeoutMs: 1,
    });
    world.publish();
    await world.pass(50);
    for (const { directories, replicas } of world.brokers) {
      expect(directories.log('orders', 0)).toBeUndefined();
      expect(replicas.counts.replicas).toBe(0);
    }
  });

  test('the only replica of a deleted topic is deleted, also while its broker is fenced', async () => {
    const world = await brokers();
    world.controller.create({ name: 'events', assignments: assigned([2]) });
    world.publish();
    await world.pass(20);
    world.produce(world.broker(2), 'events');
    // The broker leads no partition until it sends its next heartbeat.
    world.controller.heartbeat(2, 'fence');
    expect(world.controller.partition('events').leader).toBe(-1);
    world.publish();
    await world.pass(5);
    expect(world.broker(2).leads('events')).toBe(false);
    const topics = [{ name: 'events', topicId: ZERO_UUID }];
    world.controller.request('deleteTopics', { topics, topicNames: [], timeoutMs: 1 });
    world.publish();
    await world.pass(50);
    expect(world.broker(2).directories.log('events', 0)).toBeUndefined();
  });
});

const SEEDS = Number(process.env['OTTLA_REPLICAS_SEEDS'] ?? 2);
const STEPS = 150;

/** Produces to several partitions while brokers are killed, lose power or are fenced, and then lets them recover. */
async function live(seed: number): Promise<ReplicatedBrokers> {
  const world = await brokers({ seed, maxDelayMs: 5 });
  const { random, controller } = world;
  controller.create({ name: 'events', assignments: assigned([2, 3, 1], [3, 1, 2]) });
  const partitions = [['orders', 0] as const, ['events', 0] as const, ['events', 1] as const];
  world.publish();
  for (let step = 0; step < STEPS; step++) {
    const broker = random.pick(world.brokers);
    const what = random.below(100);
    if (what < 85) {
      for (const [topic, partition] of partitions)
        for (const each of world.brokers) world.produce(each, topic, partition, random.below(200));
    } else if (what < 91 && world.brokers.every(({ isUp }) => isUp)) {
      broker.kill({ power: random.below(2) === 0 });
    } else if (what < 97) {
      for (const each of world.brokers) if (!each.isUp) await each.start();
    } else {
      // A broker that cannot reach the controller still acts as the leader.
      broker.isolate();
      await world.pass(random.below(400));
      broker.reconnect();
    }
    await world.pass(random.below(30));
  }
  for (const each of world.brokers) if (!each.isUp) await each.start();
  await world.pass(1500);
  return world;
}

describe('replicas, while brokers crash and leaders change', () => {
  test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('have the same committed data (seed %d)', async (seed) => {
    const world = await live(seed);
    for (const [topic, partition] of [['orders', 0] as const, ['events', 0] as const, ['events', 1] as const]) {
      expect([...world.controller.partition(topic, partition).isr].sort()).toEqual([1, 2, 3]);
      const [first, ...others] = world.brokers.map((broker) => broker.committed(topic, partition));
      for (const other of others) expect(other.equals(first ?? Buffer.alloc(0))).toBe(true);
      const values = world.broker(1).values(topic, partition);
      const acknowledged = world.acknowledged.get(`${topic}-${partition}`);
      expect(acknowledged?.size).toBeGreaterThan(10);
      for (const [offset, value] of acknowledged ?? []) expect(values.get(offset)).toBe(value);
    }
  });
});
