import { describe, expect, test } from '@jest/globals';
import { underLoad } from './accidents.ts';

describe('under load, no acknowledged record is lost', () => {
  test('when a replaced broker wakes up, which then stops by itself', () =>
    underLoad({ seed: 1, minIsr: 2 }, async (accidents) => {
      const [, old] = accidents.cluster.brokers;
      await accidents.replacedBrokerWakesUp(old);
      expect(old.failure?.message).toContain('another process has registered with node.id 2');
    }));

  test('when the folder of the controller is lost and rebuilt', () =>
    underLoad({ seed: 1, minIsr: 2 }, (accidents) => accidents.lostControllerFolder()));

  test.each(['the leader moves and returns', 'the connection breaks'] as const)(
    'when transaction markers are late, and meanwhile %s',
    (meanwhile) =>
      underLoad({ seed: 1, minIsr: 2 }, async (accidents) => {
        for (let left = 10; left > 0; left--) await accidents.lateMarker(meanwhile);
      }),
  );
});
