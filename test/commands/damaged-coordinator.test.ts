import { expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import { FIELD } from '../../src/wire/records/index.ts';
import { startBrokerIn } from '../kit/broker-in.ts';
import { commandsFor } from '../kit/client-command.ts';

const CONFIGS = { 'offsets.topic.num.partitions': '1' };
const SEGMENT = `/data/__consumer_offsets-0/${'0'.repeat(20)}.log`;

test.each([
  ['cannot be opened', (): number => FIELD.magic, /broker 1 cannot read __consumer_offsets-0/],
  ['cannot be loaded', (size: number): number => size - 5, /a coordinator of broker 1 does not answer/],
])(
  'if the log of a coordinator %s, the groups do not count as none, and the cluster not as healthy',
  async (_, positionIn, problem) => {
    const fs = new MemoryFileSystem();
    const first = await startBrokerIn({ fs, clock: systemClock }, CONFIGS);
    const { json } = commandsFor(`127.0.0.1:${first.port}`);
    await json('topics create orders');
    await json('groups reset kitchen -t orders --to 0 --execute');
    await first.broker.close();
    const bytes = Buffer.from(fs.readFile(SEGMENT));
    bytes[positionIn(bytes.length)]! ^= 0xff;
    fs.replaceFile(SEGMENT, bytes);

    const { broker, port } = await startBrokerIn({ fs, clock: systemClock }, CONFIGS);
    const { run } = commandsFor(`127.0.0.1:${port}`);
    const [groups, health] = await Promise.all([run('groups list --timeout 2s'), run('cluster health')]);
    await broker.close();
    expect(groups).toMatchObject({ code: 1, err: expect.stringContaining('COORDINATOR_') });
    expect([health.code, health.out + health.err]).toEqual([1, expect.stringMatching(problem)]);
  },
  30_000,
);
