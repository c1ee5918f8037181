/** Advances the time while coordinators load or work in slices. */
import { expect, test } from '@jest/globals';
import { nextTurn, systemClock } from '../../src/base/index.ts';
import { startCluster } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { AddPartitionsToTxn, InitProducerId, ListTransactions } from '../../src/wire/messages/index.ts';
import { broker, client } from '../support/broker.ts';
import { findCoordinator } from '../support/requests.ts';
import type { WireClient } from '../support/wire-client.ts';

const IDS = 2_000;
const OPTIONS = { topics: ['orders'], config: { 'transaction.state.log.num.partitions': '1' } };

async function beginTransactions(wire: WireClient): Promise<void> {
  for (let i = 0; i < IDS;) {
    const transactionalId = `id-${i}`;
    const { errorCode, producerId, producerEpoch } = await wire.request(InitProducerId, 2, {
      transactionalId,
      transactionTimeoutMs: 600_000,
    });
    if (errorCode !== ErrorCode.NONE) continue;
    const topics = [{ name: 'orders', partitions: [0] }];
    await wire.request(AddPartitionsToTxn, 4, {
      transactions: [{ transactionalId, producerId, producerEpoch, topics }],
    });
    i++;
  }
}

test('an advance right after a restore aborts the restored transactions', async () => {
  const restored = await broker(OPTIONS);
  const wire = await client(restored);
  await findCoordinator(wire, 'transaction', 'any');
  await beginTransactions(wire);
  await restored.restore(await restored.snapshot());
  await restored.clock.advance('1h');
  const { transactionStates } = await (
    await client(restored)
  ).request(ListTransactions, 0, { stateFilters: ['CompleteAbort'], producerIdFilters: [] });
  expect(transactionStates.length).toBe(IDS);
}, 60_000);

test('an advance ends although the coordinator is paused while it aborts transactions', async () => {
  const cluster = await startCluster({ ...OPTIONS, brokers: 2 });
  try {
    await findCoordinator(await client(cluster.brokers[0]!), 'transaction', 'any');
    const coordinator = await cluster.leader('__transaction_state');
    await beginTransactions(await client(coordinator));
    const advanced = cluster.clock.advance('1h');
    while (cluster.clock.ahead === 0) await nextTurn(systemClock);
    coordinator.pause();
    await expect(advanced).resolves.toBeUndefined();
  } finally {
    await cluster.stop();
  }
}, 60_000);
