import { describe, expect, test } from '@jest/globals';
import { ClusterUnderChaos } from './chaos.ts';

/** Each seed is another run; set a higher number for a long search. */
const SEEDS = Number(process.env['OTTLA_CLUSTER_SEEDS'] ?? 2);
const FIRST_SEED = Number(process.env['OTTLA_CLUSTER_FIRST_SEED'] ?? 1);
const FAULTS = 6;

describe('a cluster of three brokers that fail one at a time', () => {
  test.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'keeps every acknowledged record at its offset, on all replicas (seed %i)',
    async (seed) => {
      const chaos = await ClusterUnderChaos.start(seed);
      try {
        await chaos.run(FAULTS);
        expect(chaos.acknowledged.size).toBeGreaterThan(10);
        for (const [offset, value] of chaos.acknowledged)
          expect([offset, chaos.read.get(offset)]).toEqual([offset, value]);
      } finally {
        await chaos.cluster.stop();
      }
      const [first, ...others] = chaos.logs();
      for (const log of others) expect(log).toBe(first);
    },
    120_000,
  );
});
