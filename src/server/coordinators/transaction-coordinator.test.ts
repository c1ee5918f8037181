import { expect, test } from '@jest/globals';
import { SimulatedClock, silentLogger } from '../../base/index.ts';
import { ShardSet } from '../../coordinator/index.ts';
import { LeaderFixture, partitionOf } from '../../replication/leader-fixture.ts';
import { transactionRecordSerializer, transactionsMachine } from '../../transactions/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { transactionCoordinator } from './transaction-coordinator.ts';

const config = {
  maxTimeoutMs: 900_000,
  abortTimedOutIntervalMs: 10_000,
  idExpirationMs: 604_800_000,
  removeExpiredIntervalMs: 3_600_000,
  transactionVersion: 2,
  maxRecordBytes: 1_048_588,
};
const turns = async (fixture: LeaderFixture): Promise<void> => {
  for (let i = 0; i < 20; i++) {
    fixture.endTurn();
    await new Promise((resolve) => setImmediate(resolve));
  }
};

test('without enough in-sync replicas, a transaction is described while its write waits to be committed', async () => {
  const fixture = new LeaderFixture(partitionOf({ replicas: [1, 2] }), { minInSyncReplicas: 2 });
  const { leader } = fixture;
  const clock = new SimulatedClock(fixture.clock.now(), (then) => setImmediate(then));
  const shards = new ShardSet({
    topic: '__transaction_state',
    machine: () => transactionsMachine(() => config),
    serializer: transactionRecordSerializer(() => 2),
    compressionType: 'none',
    clock,
    logger: silentLogger,
  });
  shards.elected(0, leader);
  await turns(fixture);
  const transactions = transactionCoordinator(
    shards,
    {
      current: () => undefined,
      hasOfflineLog: () => false,
      paused: () => undefined,
      makeDurable: () => Promise.resolve(true),
      partitionsWhenCreated: () => 1,
    },
    { next: () => Promise.resolve(7) },
  );
  const describe = () => transactions.request('describeTransaction', 'app', { transactionalId: 'app' });
  const lose = (partitionEpoch: number) => leader.update(partitionOf({ replicas: [1, 2], isr: [1], partitionEpoch }));

  lose(8);
  expect(await describe()).toMatchObject({ errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND });
  leader.update(partitionOf({ replicas: [1, 2], partitionEpoch: 9 }));
  const request = { transactionalId: 'app', timeoutMs: 60_000, expected: undefined };
  const initialized = transactions.requestForProducer('initProducerId', request);
  await turns(fixture);
  lose(10);
  expect(await describe()).toMatchObject({ errorCode: 0, transactionState: 'Empty' });
  expect(await Promise.race([initialized, turns(fixture).then(() => 'waiting')])).toBe('waiting');
  leader.update(partitionOf({ replicas: [1, 2], partitionEpoch: 11 }));
  fixture.fetch(2, 1);
  expect(await initialized).toMatchObject({ errorCode: 0, producerId: 7 });
  expect(await describe()).toMatchObject({ errorCode: 0, transactionState: 'Empty' });
  shards.close();
});
