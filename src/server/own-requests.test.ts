import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../base/index.ts';
import { Metadata } from '../wire/messages/index.ts';
import { sharingTurns, type OwnRequests } from './own-requests.ts';

/** A broker that takes 10 ms for each request. */
function slowBroker(): { request: () => Promise<unknown>; turn: () => number; turnsOfRequests: number[] } {
  let turn = 0;
  const clock = new SimulatedClock(0, (then) =>
    setImmediate(() => {
      turn++;
      then();
    }),
  );
  const turnsOfRequests: number[] = [];
  const answer = (): Promise<object> => {
    turnsOfRequests.push(turn);
    clock.advance(10);
    return Promise.resolve({});
  };
  const request = sharingTurns(answer as OwnRequests, clock);
  return { request: () => request(Metadata, { topics: null }), turn: () => turn, turnsOfRequests };
}

test('concurrent slow requests begin in different turns', async () => {
  const { request, turnsOfRequests } = slowBroker();
  await Promise.all([request(), request(), request()]);
  expect(new Set(turnsOfRequests).size).toBe(3);
});

test('the response to a slow request arrives in a later turn', async () => {
  const { request, turn, turnsOfRequests } = slowBroker();
  await request();
  expect(turnsOfRequests).not.toContain(turn());
});
