/** The console shares the event loop of its broker. */
import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';

const RESPONSES = 200;

test.each([1, 10])('%i series of requests of the console leave turns to other clients', async (series) => {
  let workMs = 0;
  const { broker } = await startBrokerIn({ clock: { ...systemClock, elapsed: () => systemClock.elapsed() + workMs } });
  let inTurn = 0;
  let mostInTurn = 0;
  const requestAll = async (): Promise<void> => {
    for (let left = RESPONSES / series; left > 0; left--) {
      await broker.forConsole.request(Metadata, { topics: [] });
      if (inTurn === 0) systemClock.endOfTurn(() => (inTurn = 0));
      mostInTurn = Math.max(mostInTurn, ++inTurn);
      workMs += 2;
    }
  };
  await Promise.all(Array.from({ length: series }, requestAll));
  await broker.close();
  expect(mostInTurn).toBeLessThan(RESPONSES / 5);
});
