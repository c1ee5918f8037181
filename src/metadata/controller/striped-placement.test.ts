import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { SeededRandom } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { Broker } from '../brokers.ts';
import { Controller } from './controller-fixture.ts';
import { StripedPlacement } from './striped-placement.ts';

function broker(id: number, rack: string | null, fenced = false): Broker {
  return {
    id,
    rack,
    fenced,
    epoch: id,
    incarnationId: '',
    endpoints: [],
    supportedFeatures: [],
    inControlledShutdown: false,
    directories: [],
    cordonedDirectories: [],
  };
}

function place(brokers: readonly Broker[], partitions: number, replicationFactor: number, seed = 1): number[][] {
  const placement = new StripedPlacement(brokers, new SeededRandom(seed));
  return Array.from({ length: partitions }, () => placement.next(replicationFactor));
}

const timesOf = (ids: readonly number[], id: number): number => ids.filter((each) => each === id).length;

describe('replicas are placed', () => {
  const racks = ['east', 'north', 'west'];
  const nine = Array.from({ length: 9 }, (_, i) => broker(i, racks[i % 3] ?? null));
  const rackOf = (id: number): string | null => nine[id]?.rack ?? null;

  test('in as many racks as a partition has replicas', () => {
    for (const replicas of place(nine, 100, 3)) expect(new Set(replicas.map(rackOf)).size).toBe(3);
  });

  test('so that racks have equally many leaders, and brokers equally many replicas', () => {
    const all = place(nine, 90, 3);
    const leaders = all.map(([leader]) => rackOf(leader ?? -1));
    for (const rack of racks) expect(leaders.filter((each) => each === rack)).toHaveLength(30);
    for (const { id } of nine) expect(timesOf(all.flat(), id)).toBe(30);
  });

  test('so that brokers have equally many leaders without racks', () => {
    const leaders = place(
      [4, 2, 9].map((id) => broker(id, null)),
      30,
      2,
    ).map(([leader]) => leader ?? -1);
    for (const id of [2, 4, 9]) expect(timesOf(leaders, id)).toBe(10);
  });

  test('so that a rack with one broker has one replica of every partition', () => {
    const lopsided = [broker(1, 'a'), broker(2, 'b'), broker(3, 'b'), broker(4, 'b')];
    for (const replicas of place(lopsided, 40, 2)) expect(replicas).toContain(1);
    for (const replicas of place(lopsided, 40, 4)) expect([...replicas].sort()).toEqual([1, 2, 3, 4]);
  });

  test('on fenced brokers last within a rack, and never first', () => {
    const brokers = [broker(1, null, true), broker(2, null), broker(3, null, true), broker(4, null)];
    for (const replicas of place(brokers, 40, 3)) {
      expect([2, 4]).toContain(replicas[0]);
      expect([2, 4]).toContain(replicas[1]);
    }
    // A fenced broker is used if its rack has no other.
    const fencedRack = [broker(1, 'a'), broker(2, 'a'), broker(3, 'b', true)];
    for (const replicas of place(fencedRack, 40, 2)) expect(replicas[1]).toBe(3);
  });

  test('on a single broker for any number of partitions', () => {
    expect(place([broker(7, 'a')], 3, 1)).toEqual([[7], [7], [7]]);
  });

  test('on different brokers, with an unfenced one first, in any cluster', async () => {
    const anyBroker = fc.record({ rack: fc.constantFrom(null, 'a', 'b', 'c'), fenced: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(anyBroker, { minLength: 1, maxLength: 9 }), fc.nat(), fc.nat(), (drawn, extra, seed) => {
        const brokers = [broker(100, null), ...drawn.map(({ rack, fenced }, id) => broker(id, rack, fenced))];
        const replicationFactor = 1 + (extra % brokers.length);
        const unfenced = new Set(brokers.filter(({ fenced }) => !fenced).map(({ id }) => id));
        for (const replicas of place(brokers, 25, replicationFactor, seed)) {
          expect(new Set(replicas).size).toBe(replicationFactor);
          expect(unfenced.has(replicas[0] ?? -1)).toBe(true);
        }
      }),
      { numRuns: 200 },
    );
  });
});

describe('the replicas of new topics and partitions', () => {
  test('are in different racks', () => {
    const controller = new Controller({}, []);
    for (const id of [1, 2, 3, 4]) controller.join(id, id % 2 === 0 ? 'even' : 'odd');
    controller.create({ name: 'orders', numPartitions: 8, replicationFactor: 2 });
    controller.grow('orders', 16);
    const { partitions = [] } = controller.image.topics.byName('orders') ?? {};
    expect(partitions).toHaveLength(16);
    for (const { replicas } of partitions) expect(new Set(replicas.map((id) => id % 2)).size).toBe(2);
  });

  test('cannot be placed while all brokers are fenced', () => {
    const controller = new Controller({}, [1, 2]);
    for (const id of [1, 2]) controller.heartbeat(id, 'fence');
    expect(controller.errorOf({ name: 'orders', numPartitions: 1, replicationFactor: 1 })).toBe(
      ErrorCode.INVALID_REPLICATION_FACTOR,
    );
  });
});
