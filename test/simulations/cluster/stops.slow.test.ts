import { expect, test } from '@jest/globals';
import { simulate } from './cluster.ts';

test.each([
  ['hands its partitions over if the controller returns', true],
  ['ends within half a simulated minute if the controller stays away', false],
])('a broker that stops without a controller %s', (_, returns) =>
  simulate({ seed: 1 }, async (cluster) => {
    const { time, controller, brokers } = cluster;
    await cluster.down(controller);
    const startMs = time.clock.elapsed();
    const stopping = cluster.down(brokers[0]);
    await time.sleep(10_000);
    if (returns) await cluster.up(controller);
    await stopping;
    expect(time.clock.elapsed() - startMs).toBeLessThan(30_000);
    expect(cluster.log.join().includes('may still lead partitions')).toBe(!returns);
  }),
);

test('a broker that has stopped without a controller need not wait for its old session', () =>
  simulate({ seed: 1 }, async (cluster) => {
    const { controller, brokers } = cluster;
    for (const node of [controller, brokers[0]]) await cluster.down(node);
    for (const node of [controller, brokers[0]]) await cluster.up(node);
    expect(cluster.log.filter((line) => line.includes('another broker with node.id'))).toEqual([]);
  }));
