import { expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock } from '../base/index.ts';
import type { Input, Message, MessagePair } from '../wire/index.ts';
import { Metadata, OffsetFetch } from '../wire/messages/index.ts';
import { ownRequests } from './own-requests.ts';
import { Pipeline } from './pipeline.ts';
import { route } from './route.ts';

const NAMES = Array.from({ length: 2_000 }, (_, index) => `${index}`.padEnd(200, 'x'));

/** Gets the response of a route. `replyOf` gets a function that takes 1 ms. */
function answered<Q extends Message, P extends Message>(
  api: MessagePair<Q, P>,
  version: number,
  request: Input<Q>,
  replyOf: (takeTime: () => void) => Input<P>,
) {
  const turns = [0];
  const clock: SimulatedClock = new SimulatedClock(0, (then) => {
    turns.push(clock.elapsed());
    setImmediate(then);
  });
  const logger = new RecordingLogger();
  const options = { logger, clock, metrics: undefined, maxReplyBytes: 1, maxUnsentBytes: 1 };
  const pipeline = new Pipeline([route(api, {}, () => replyOf(() => clock.advance(1)))], options);
  const response = ownRequests(pipeline, { listener: 'PLAINTEXT', clock })(api, request, { version });
  return { response, logger, longestTurnMs: () => Math.max(...turns.map((at, i) => at - (turns[i - 1] ?? 0))) };
}

/** Encoding a topic takes 1 ms. */
const serve = (names: readonly (string | null)[]) =>
  answered(Metadata, 9, { topics: null }, (takeTime) => ({
    brokers: [],
    topics: names.map((name) => ({
      errorCode: 0,
      name,
      get partitions() {
        takeTime();
        return [];
      },
    })),
  }));

test('a long response is encoded in several turns, and arrives whole', async () => {
  const { response, longestTurnMs } = serve(NAMES);
  expect((await response).topics.map(({ name }) => name)).toEqual(NAMES);
  expect(longestTurnMs()).toBeLessThan(NAMES.length / 4);
});

test('the offsets of many groups are encoded in several turns, and arrive whole', async () => {
  const { response, longestTurnMs } = answered(OffsetFetch, 9, {}, (takeTime) => ({
    groups: NAMES.map((groupId) => ({
      groupId,
      get topics() {
        takeTime();
        return [];
      },
    })),
  }));
  expect((await response).groups.map(({ groupId }) => groupId)).toEqual(NAMES);
  expect(longestTurnMs()).toBeLessThan(NAMES.length / 4);
});

test.each([
  ['first', [null, ...NAMES]],
  ['last', [...NAMES, null]],
])('a long response whose %s entry cannot be encoded is refused with a logged reason', async (_, names) => {
  const { response, logger } = serve(names);
  await expect(response).rejects.toThrow('Metadata could not be answered');
  expect(logger.lines).toMatchObject([
    { fields: { error: { message: 'MetadataResponse.entry.name must not be null' } } },
  ]);
});
