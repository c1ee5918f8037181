/** The second batch of an idempotent producer must not overtake a first one that was not stored. */
import { expect, test } from '@jest/globals';
import { buildBatch } from '../../src/wire/records/index.ts';
import { broker, client, produceTo } from '../kit/broker.ts';
import { until } from '../kit/until.ts';

function batch(baseSequence: number): Buffer {
  const records = [{ timestampMs: Date.now(), key: null, value: Buffer.from(String(baseSequence)) }];
  return buildBatch({ baseOffset: 0, producerId: 7, producerEpoch: 0, baseSequence, records });
}

test.each([{ error: 'NOT_ENOUGH_REPLICAS' }, { answer: false }] as const)('after the fault %j', async (effect) => {
  const started = await broker({ topics: ['orders'] });
  const [wire, again] = [await client(started), await client(started)];
  started.addFault({ api: 'Produce', topic: 'orders', times: 1, ...effect });
  void Promise.allSettled([0, 1].map((sequence) => produceTo(wire, 'orders', batch(sequence))));
  await until(() => started.requests().length === 2);
  for (const sequence of [0, 1]) await produceTo(again, 'orders', batch(sequence));
  expect(await started.records('orders')).toMatchObject([{ value: '0' }, { value: '1' }]);
});
