import { expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { broker as testBroker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const CONFIGS = { 'offsets.topic.num.partitions': '2' };
/** Has the group `b`, but not `a`. */
const SEGMENT = `/data/__consumer_offsets-0/${'0'.repeat(20)}.log`;

test.each([
  ['cannot be opened', (): number => FIELD.magic, /broker 1 cannot read __consumer_offsets-0/],
  [
    'cannot be loaded',
    (size: number): number => size - 5,
    /broker 1 has found damage or a loss in __consumer_offsets-0/,
  ],
])(
  'if the log of a coordinator %s, the list of groups does not count as complete, nor the cluster as healthy',
  async (_, positionIn, problem) => {
    const fs = new MemoryFileSystem();
    const first = await startBrokerIn({ fs, clock: systemClock }, CONFIGS);
    const { json } = commandsFor(`127.0.0.1:${first.port}`);
    await json('topics create orders');
    for (const group of ['a', 'b']) await json(`groups reset ${group} -t orders --to 0 --execute`);
    await first.broker.close();
    const bytes = Buffer.from(fs.readFile(SEGMENT));
    bytes[positionIn(bytes.length)]! ^= 0xff;
    fs.replaceFile(SEGMENT, bytes);

    const { broker, port } = await startBrokerIn({ fs, clock: systemClock }, CONFIGS);
    const { run } = commandsFor(`127.0.0.1:${port}`);
    const [groups, health] = await Promise.all([run('groups list'), run('cluster health')]);
    await broker.close();
    expect(groups).toMatchObject({
      code: 1,
      out: expect.stringMatching(/^a /m),
      err: expect.stringContaining('a coordinator of broker 1'),
    });
    expect([health.code, health.out + health.err]).toEqual([1, expect.stringMatching(problem)]);
  },
  30_000,
);

test('a cluster with intact logs is not healthy if a coordinator does not answer', async () => {
  const started = await testBroker();
  started.addFault({ api: 'ListTransactions', error: 'COORDINATOR_NOT_AVAILABLE' });
  expect(await commandsFor(`127.0.0.1:${started.port}`).run('cluster health')).toMatchObject({
    code: 1,
    out: expect.stringContaining('a coordinator of broker 1 does not answer'),
  });
}, 30_000);
