import { expect, test } from '@jest/globals';
import { AdvancingClock } from '../../src/base/index.ts';
import { connectTcp, type Connect, type Link } from '../../src/adapters/network/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { CreateTopics, Metadata, WriteTxnMarkers } from '../../src/wire/messages/index.ts';
import { client } from '../support/broker.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

/** Connects to other nodes. `cut` closes all connections, and later ones at once, except those to the controller. */
function cuttableNetwork(controllerPort: number) {
  const links = new Set<Link>();
  let isCut = false;
  const connect: Connect = async (to, events) => {
    if (to.port === controllerPort) return connectTcp(to, events);
    const link = await connectTcp(to, events);
    links.add(link);
    if (isCut) link.close();
    return link;
  };
  const cut = (): void => {
    isCut = true;
    for (const link of links) link.close();
  };
  return { connect, cut };
}

test('WriteTxnMarkers: a marker times out after request.timeout.ms if a follower does not replicate it', async () => {
  const quorum = await controller();
  const clock = new AdvancingClock();
  const { connect, cut } = cuttableNetwork(quorum.port);
  const configs = { 'request.timeout.ms': '20000', 'replica.lag.time.max.ms': '1000000000' };
  const leader = await member(1, quorum, { clock, configs });
  await member(2, quorum, { connect });
  const wire = await client(leader);
  await wire.request(CreateTopics, 7, {
    topics: [
      {
        name: 'orders',
        numPartitions: -1,
        replicationFactor: -1,
        assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
        configs: [],
      },
    ],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  await until(() => leader.broker.image().topics.partition('orders', 0)?.leader === 1);
  cut();
  const marker = {
    producerId: 7,
    producerEpoch: 0,
    transactionResult: true,
    coordinatorEpoch: 0,
    topics: [{ name: 'orders', partitionIndexes: [0] }],
  };
  const written = wire.request(WriteTxnMarkers, 1, { markers: [marker] });
  const later = async () => (await client(leader)).request(Metadata, 12, { topics: [] });
  await later();
  clock.advance(19_000);
  expect(await Promise.race([written, later()])).toHaveProperty('brokers');
  clock.advance(1_000);
  expect((await written).markers[0]?.topics).toMatchObject([
    { name: 'orders', partitions: [{ partitionIndex: 0, errorCode: ErrorCode.REQUEST_TIMED_OUT }] },
  ]);
});
