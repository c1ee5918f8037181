import { expect, test } from '@jest/globals';
import { append, LogFixture } from '../log-fixture.ts';

test('a copy that starts after a fencing marker has its epoch after a crash', async () => {
  const [kit, other] = [new LogFixture(), new LogFixture()];
  const [source, copy] = [kit.open(), other.open()];
  append(source, kit.marker(7, 1, 'ABORT'), 0, 'coordinator');
  copy.restartAsCopyOf(source, 1);
  await copy.settled;
  other.kill(copy);
  expect(other.open({}, { cleanShutdown: false }).producers).toMatchObject([{ producerId: 7, producerEpoch: 1 }]);
});

test('a copy that starts within an open transaction has its first offset after a crash', async () => {
  const [kit, other] = [new LogFixture(), new LogFixture()];
  const [source, copy] = [kit.open(), other.open()];
  for (const baseSequence of [0, 1])
    append(source, kit.batch(['a'], { producerId: 7, producerEpoch: 0, baseSequence, isTransactional: true }));
  copy.restartAsCopyOf(source, 1);
  await copy.settled;
  other.kill(copy);
  expect(other.open({}, { cleanShutdown: false }).producers).toMatchObject([
    { producerId: 7, currentTransactionFirstOffset: 0, batches: [] },
  ]);
});
