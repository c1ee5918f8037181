import { expect, test } from '@jest/globals';
import { EndTxn, InitProducerId } from '../../../src/wire/messages/index.ts';
import { repairDisk } from './damage.ts';
import { staged, type Stage } from './loss-stage.ts';

const transactionalId = 'orders';
/** Follows three records and the aborted one. */
const MARKER_SEGMENT = '00000000000000000004';

async function transact({ client, cluster, sent }: Stage, value: 'aborted' | 'committed'): Promise<void> {
  const coordinator = (): Promise<number> => client.coordinatorOf(transactionalId);
  const { producerId, producerEpoch } = await client.retry(async () =>
    client.send(await coordinator(), InitProducerId, { transactionalId, transactionTimeoutMs: 60_000 }, 4),
  );
  const sender = { transactionalId, producerId, producerEpoch };
  expect(await client.produce(0, value, { ...sender, baseSequence: 0 })).toMatchObject({ errorCode: 0 });
  await cluster.time.sleep(1_000);
  await client.retry(async () =>
    client.send(await coordinator(), EndTxn, { ...sender, committed: value === 'committed' }, 5),
  );
  await cluster.time.sleep(2_000);
  if (value === 'committed') sent.push(value);
}

test('a repair after a crash during a compaction loses no record or marker', () =>
  staged(async (stage, first) => {
    await stage.create([1]);
    await transact(stage, 'committed');
    await stage.produce();
    stage.cluster.kill(first);
    const { fs } = first;
    const paths = fs.list('/a/orders-0').map((name) => `/a/orders-0/${name}`);
    for (const path of paths)
      if (path.includes(MARKER_SEGMENT) && !path.endsWith('.snapshot')) fs.rename(path, `${path}.swap`);
    repairDisk(stage.cluster, fs, '/a');
    await stage.start(first);
    await stage.expectAllRecords();
  }));
