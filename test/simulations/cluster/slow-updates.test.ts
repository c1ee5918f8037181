/** A broker gets several changes of the metadata in one update, and serves requests while a slow disk prolongs it. */
import { expect, test } from '@jest/globals';
import { DeleteTopics } from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate } from './cluster.ts';
import { logOf } from './remote-store.ts';

/** The lagging broker is not fenced. */
const configs = { 'broker.session.timeout.ms': '30000' };

test('followers of a recreated topic get no records of the deleted one', () =>
  simulate({ seed: 1, configs }, async (cluster) => {
    const { brokers, controller, network, time } = cluster;
    const [client, [leader]] = [new SimulatedClient(cluster), brokers];
    await client.createTopic([[1, 2]], { 'segment.index.bytes': '12', 'flush.messages': '1' });
    await client.produce(0, 'deleted');
    const synced = time.sleep(15_000);
    leader.fs.slowSync = (path) => (path.includes(TOPIC) ? synced : undefined);
    await client.produceAttempt(0, 'rolls', {})(1);
    network.separate(leader.host, [controller.host]);
    client.anyBroker = () => 2;
    await client.send(2, DeleteTopics, { topicNames: [TOPIC], timeoutMs: 1_000 }, 5);
    await client.createTopic([[1, 2]]);
    network.heal();
    await synced;
    await time.until('the leader has the new topic', () => logOf(leader)?.logEndOffset === 0);
    await client.produce(0, 'new');
    await time.sleep(2_000);
    expect(await client.read(2, 0)).toEqual([{ offset: 0, value: 'new' }]);
  }));
