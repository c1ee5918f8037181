import { expect, test } from '@jest/globals';
import { systemClock } from '../../base/index.ts';
import { assigned } from '../../metadata/controller/controller-fixture.ts';
import { ReplicatedBrokers } from '../../../test/support/replicated-brokers.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { describeLogDirs } from './describe-log-dirs.ts';

test('DescribeLogDirs returns the lag of a follower that moves to another directory', async () => {
  const world = await ReplicatedBrokers.start({ brokers: 2, paths: ['/data', '/more'] });
  try {
    world.controller.create({ name: 'orders', assignments: assigned([1, 2]) });
    world.publish();
    await world.pass(20);
    for (let i = 0; i < 5; i++) world.produce(world.broker(1), 'orders');
    await world.pass(200);
    const { directories, replicas } = world.broker(2);
    const isInData = directories.log('orders', 0)?.directory.startsWith('/data') === true;
    expect(replicas.move('orders', 0, isInData ? '/more' : '/data')).toBe(0);
    const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '::1' });
    const context = { version: 5, clientId: null, connection, maxReplyBytes: 1 << 20 };
    const answer = describeLogDirs({
      directories,
      replicas,
      clock: systemClock,
      image: () => world.controller.image,
    }).handle({ topics: null }, context, undefined);
    const topics = [isInData ? '/data' : '/more', isInData ? '/more' : '/data'].map((logDir, i) => ({
      logDir,
      topics: [{ name: 'orders', partitions: [{ isFutureKey: i === 1, offsetLag: i === 1 ? 5 : 0 }] }],
    }));
    expect(answer).toMatchObject({ results: isInData ? topics : topics.reverse() });
  } finally {
    await world.stop();
  }
});
