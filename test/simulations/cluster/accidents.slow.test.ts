import { describe, expect, test } from '@jest/globals';
import { underLoad, type Accidents } from './accidents.ts';

async function freezeEachBroker(accidents: Accidents): Promise<void> {
  for (const broker of accidents.cluster.brokers) {
    await accidents.cluster.untilInSync();
    await accidents.frozenLeader(broker);
  }
}

test("with Apache Kafka's window of five batches, the retry of a batch from a frozen leader is refused", async () => {
  // Only some seeds reach the race, and any change of the broker's timing changes which.
  const untilFailure = async (): Promise<void> => {
    for (let seed = 1; seed <= 8; seed++)
      await underLoad({ seed, minIsr: 2, overtakes: true, configs: { 'ottla.strict': 'true' } }, freezeEachBroker);
  };
  await expect(untilFailure()).rejects.toThrow(/^seed \d: .* got OUT_OF_ORDER_SEQUENCE_NUMBER/);
});

describe('under load, no acknowledged record is lost', () => {
  test('when a replaced broker wakes up, which then stops by itself', () =>
    underLoad({ seed: 1, minIsr: 2 }, async (accidents) => {
      const [, old] = accidents.cluster.brokers;
      await accidents.replacedBrokerWakesUp(old);
      expect(old.failure?.message).toContain('another process has registered with node.id 2');
    }));

  test('when the folder of the controller is lost and rebuilt', () =>
    underLoad({ seed: 1, minIsr: 2 }, (accidents) => accidents.lostControllerFolder()));

  test('when a leader freezes, and producers continue with the next one', () =>
    underLoad({ seed: 1, minIsr: 2, overtakes: true }, freezeEachBroker));

  test.each(['the leader moves and returns', 'the connection breaks'] as const)(
    'when transaction markers are late, and meanwhile %s',
    (meanwhile) =>
      underLoad({ seed: 1, minIsr: 2 }, async (accidents) => {
        for (let left = 10; left > 0; left--) await accidents.lateMarker(meanwhile);
      }),
  );
});
