import { describe, expect, test } from '@jest/globals';
import { EndTxn, InitProducerId } from '../../../src/wire/messages/index.ts';
import type { Machine } from './cluster.ts';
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

describe.each(['at the end of its log', 'in a part with unexplained gaps'])(
  'a last leader that has lost an abort marker %s',
  (place) => {
    async function loseMarker(stage: Stage, { fs }: Machine): Promise<void> {
      await transact(stage, 'aborted');
      if (place !== 'at the end of its log') await stage.produce();
      await stage.stopAll();
      for (const name of fs.list('/a/orders-0')) if (name.startsWith(MARKER_SEGMENT)) fs.remove(`/a/orders-0/${name}`);
      if (place !== 'at the end of its log') fs.remove('/a/gapless-offset-checkpoint');
      await stage.start(...stage.cluster.brokers);
    }

    test('lets a complete replica lead, and copies the marker', () =>
      staged(async (stage, first) => {
        await stage.create([1, 2]);
        await loseMarker(stage, first);
        expect(stage.partition?.leader).toBe(2);
        await transact(stage, 'committed');
        await stage.expectAllRecords();
      }));

    test('leads only after a repair if no other replica has the transaction', () =>
      staged(async (stage, first, second) => {
        await stage.create([1, 2]);
        await stage.cluster.down(second);
        await loseMarker(stage, first);
        expect(stage.partition?.leader).toBe(-1);
        await stage.cluster.down(first);
        repairDisk(stage.cluster, first.fs, '/a');
        await stage.start(first);
        await transact(stage, 'committed');
        await stage.expectAllRecords();
      }));
  },
);
