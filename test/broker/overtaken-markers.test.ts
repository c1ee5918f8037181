import { expect, test } from '@jest/globals';
import { systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { WriteTxnMarkers } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client, createTopic, fetchFrom } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

test('a marker that its repetition overtakes between two slices does not commit the next transaction', async () => {
  const pauses: Promise<void>[] = [];
  const clock = { ...systemClock, interruption: () => pauses.shift() };
  const running = await startBrokerIn({ clock }, { 'transaction.state.log.num.partitions': '1' });
  await using _ = { [Symbol.asyncDispose]: () => running.broker.close() };
  const [first, second] = [await client(running), await client(running)];
  await createTopic(second, 'orders', 2);
  const producer = new TransactionalClient(second, 'app', 'v1');
  await producer.init();
  await producer.add('orders');
  await producer.send('orders', ['committed']);
  const commit = async (wire: WireClient, partitionIndexes: number[]): Promise<number | undefined> => {
    const { producerId, producerEpoch } = producer;
    const topics = [{ name: 'orders', partitionIndexes }];
    const markers = [{ producerId, producerEpoch, transactionResult: true, coordinatorEpoch: 0, topics }];
    const response = await wire.request(WriteTxnMarkers, 1, { markers }, 'broker-1-txn-marker-sender');
    return response.markers[0]?.topics[0]?.partitions.at(-1)?.errorCode;
  };
  // The broker trusts the connection of the previous request.
  await commit(first, [1]);

  let resume = (): void => {};
  pauses.push(new Promise((done) => (resume = done)));
  const late = commit(first, [1, 0]);
  await until(() => pauses.length === 0);
  expect(await commit(second, [0])).toBe(ErrorCode.NONE);
  const { baseOffset } = await producer.send('orders', ['open']);
  resume();

  expect(await late).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect(await fetchFrom(second, 'orders', 0)).toMatchObject({ lastStableOffset: baseOffset });
});
