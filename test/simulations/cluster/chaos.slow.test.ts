import { describe, test } from '@jest/globals';
import { runSeed } from './accidents.ts';

/** Each seed is another run; set a higher number for a long search. */
const SEEDS = Number(process.env['OTTLA_CLUSTER_SEEDS'] ?? 2);
const FIRST_SEED = Number(process.env['OTTLA_CLUSTER_FIRST_SEED'] ?? 1);
/** Seeds that have failed. A change of timing gives a seed other events, so each fault of the broker also has a test of its own. */
const FAILED_SEEDS = [8, 16, 40, 86, 158, 273, 298, 7001, 7005, 7040, 7078, 7532, 219122];
/** A long search tries all of them. */
const KEPT_SEEDS = FAILED_SEEDS.slice(0, SEEDS);

describe('a cluster of three brokers with one accident after another', () => {
  test.each([...new Set([...Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index), ...KEPT_SEEDS])])(
    'keeps exactly the acknowledged records, in order, on all replicas (seed %i)',
    (seed) => runSeed(seed),
  );
});
