import { describe, expect, test } from '@jest/globals';
import { SESSION_MS, SimulatedPartition } from './simulated-partition-fixture.ts';

const SEEDS = Number(process.env['OTTLA_REPLICATION_SEEDS'] ?? 4);
const STEPS = 300;

/** Produces, crashes, restarts and fences brokers at random, and then lets them recover. */
async function live(seed: number): Promise<SimulatedPartition> {
  const world = new SimulatedPartition(seed);
  const { random, controller } = world;
  await world.pass(200);
  for (let step = 0; step < STEPS; step++) {
    const broker = random.pick(world.brokers);
    const what = random.below(100);
    if (what < 88) for (const each of world.brokers) world.produce(each);
    else if (what < 91) {
      if (world.brokers.every(({ isUp }) => isUp)) broker.crash();
    } else if (what < 94) {
      for (const each of world.brokers) if (!each.isUp) each.restart();
    } else if (what < 97 && broker.isUp) {
      // The controller fences a broker without heartbeats and elects another leader, while the broker still acts as leader.
      controller.heartbeat(broker.id, 'fence');
      world.publish();
    } else if (what === 98) world.lossPercent = random.pick([0, 5, 40]);
    await world.pass(random.below(40));
  }
  world.lossPercent = 0;
  await world.pass(2 * SESSION_MS);
  for (const broker of world.brokers) broker.restart();
  for (let waited = 0; waited < 20 && world.partition.isr.length < 3; waited++) await world.pass(1000);
  await world.pass(1000);
  return world;
}

describe('a replicated partition, while brokers crash and messages are lost', () => {
  test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('keeps acknowledged records (seed %d)', async (seed) => {
    const world = await live(seed);
    expect([...world.partition.isr].sort()).toEqual([1, 2, 3]);
    expect(world.acknowledged.size).toBeGreaterThan(10);
    const [first, ...others] = world.brokers.map((broker) => broker.committed());
    for (const other of others) expect(other).toEqual(first);
    for (const [offset, value] of world.acknowledged) expect(first?.get(offset)).toBe(value);
    world.close();
  });
});
