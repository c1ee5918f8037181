import { expect, test } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';
import { AdvancingClock } from '../../src/base/index.ts';
import { connectTcp, type Connect, type Link } from '../../src/adapters/network/index.ts';
import { AlterReplicaLogDirs, DescribeLogDirs } from '../../src/wire/messages/index.ts';
import { client, createTopic } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

test('AlterReplicaLogDirs: a move continues when a controller is available again, even after minutes', async () => {
  const quorum = await controller();
  const clock = new AdvancingClock();
  const links = new Set<Link>();
  let isCut = false;
  const connect: Connect = async (to, events) => {
    const link = await connectTcp(to, events);
    // The cut can begin while the connection opens.
    if (isCut) {
      link.close();
      throw new Error('connection refused');
    }
    links.add(link);
    return link;
  };
  const { port } = await member(1, quorum, { clock, connect, configs: { 'log.dirs': '/a,/b' } });
  const wire = await client({ port });
  await createTopic(wire, 'orders', 1);
  /** The directory of the replica, and whether it is being moved. */
  const where = async (): Promise<(string | boolean)[]> => {
    const { results } = await wire.request(DescribeLogDirs, 4, { topics: null });
    return results.flatMap(({ logDir, topics }) =>
      topics.flatMap(({ name, partitions }) =>
        name === 'orders' ? partitions.flatMap(({ isFutureKey }) => [logDir, isFutureKey]) : [],
      ),
    );
  };
  const [from] = await where();
  const to = from === '/a' ? '/b' : '/a';
  isCut = true;
  for (const link of links) link.close();
  const dirs = [{ path: to, topics: [{ name: 'orders', partitions: [0] }] }];
  const { results } = await wire.request(AlterReplicaLogDirs, 2, { dirs });
  expect(results[0]?.partitions[0]?.errorCode).toBe(0);
  for (let minutes = 0; minutes < 3; minutes++) {
    clock.advance(61_000);
    await sleep(100);
  }
  expect(await where()).toHaveLength(4);
  isCut = false;
  clock.advance(11_000);
  await until(async () => (await where()).length <= 2);
  expect(await where()).toEqual([to, false]);
});
