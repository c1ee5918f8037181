import { expect, test } from '@jest/globals';
import { RecordingLogger, SimulatedClock } from '../base/index.ts';
import { Metadata } from '../wire/messages/index.ts';
import { ownRequests } from './own-requests.ts';
import { Pipeline } from './pipeline.ts';
import { route } from './route.ts';

const NAMES = Array.from({ length: 2_000 }, (_, index) => `${index}`.padEnd(200, 'x'));

/** Encoding a topic takes 1 ms. */
function serve(names: readonly (string | null)[]) {
  const turns = [0];
  const clock: SimulatedClock = new SimulatedClock(0, (then) => {
    turns.push(clock.elapsed());
    setImmediate(then);
  });
  const topics = names.map((name) => ({
    errorCode: 0,
    name,
    get partitions() {
      clock.advance(1);
      return [];
    },
  }));
  const logger = new RecordingLogger();
  const options = { logger, clock, metrics: undefined, maxReplyBytes: 1, maxUnsentBytes: 1 };
  const pipeline = new Pipeline([route(Metadata, {}, () => ({ brokers: [], topics }))], options);
  const response = ownRequests(pipeline, { listener: 'PLAINTEXT', clock })(Metadata, { topics: null }, { version: 9 });
  return { response, logger, longestTurnMs: () => Math.max(...turns.map((at, i) => at - (turns[i - 1] ?? 0))) };
}

test('a long response is encoded in several turns, and arrives whole', async () => {
  const { response, longestTurnMs } = serve(NAMES);
  expect((await response).topics.map(({ name }) => name)).toEqual(NAMES);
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
