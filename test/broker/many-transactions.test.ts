/** The periodic work for many transactional ids leaves turns of the event loop to other clients. */
import { expect, test } from '@jest/globals';
import { nextTurn, systemClock } from '../../src/base/index.ts';
import { AddPartitionsToTxn, InitProducerId, ListOffsets, ListTransactions } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { client, createTopic } from '../support/broker.ts';
import { findCoordinator } from '../support/requests.ts';
import { until } from '../support/until.ts';

const IDS = 600;
const TIMEOUT_MS = 600_000;

test('transactions that time out together get their markers in several turns', async () => {
  let aheadMs = 0;
  const running = await startBrokerIn(
    { clock: { ...systemClock, now: () => systemClock.now() + aheadMs } },
    {
      'transaction.state.log.num.partitions': '1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '20',
    },
  );
  const { request } = running.broker;
  const wire = await client(running);
  await createTopic(wire, 'orders');
  await findCoordinator(wire, 'transaction', 'any');
  for (let i = 0; i < IDS; i++) {
    const transactionalId = `id-${i}`;
    const { producerId, producerEpoch } = await request(InitProducerId, {
      transactionalId,
      transactionTimeoutMs: TIMEOUT_MS,
    });
    const topics = [{ name: 'orders', partitions: [0] }];
    await request(AddPartitionsToTxn, { transactions: [{ transactionalId, producerId, producerEpoch, topics }] });
  }

  aheadMs = TIMEOUT_MS + 1;
  const markers = new Set<number | undefined>();
  for (; !markers.has(IDS); await nextTurn(systemClock)) {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
    markers.add((await request(ListOffsets, { replicaId: -1, topics })).topics[0]?.partitions[0]?.offset);
  }
  const aborted = () => request(ListTransactions, { stateFilters: ['CompleteAbort'], producerIdFilters: [] });
  await until(async () => (await aborted()).transactionStates.length === IDS, 'the end of all transactions');
  await running.broker.close();
  expect(markers.size).toBeGreaterThan(3);
});
