/** The second batch of a producer must not overtake a first one that was not stored. */
import { expect, test } from '@jest/globals';
import { encodeRequestFrame } from '../../src/wire/index.ts';
import { Produce } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { batchOf, broker, client, produceTo } from '../support/broker.ts';
import { until } from '../support/until.ts';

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

test('without idempotence, after a request without an answer', async () => {
  const started = await broker({ topics: ['orders'] });
  const [wire, again] = [await client(started), await client(started)];
  const fault = started.addFault({ api: 'Produce', times: 1, answer: false });
  const values = ['tea', 'milk'];
  void Promise.allSettled(values.map((value) => produceTo(wire, 'orders', batchOf([value]))));
  await until(() => started.requests().length === values.length);
  expect(fault.count).toBe(1);
  for (const value of values) await produceTo(again, 'orders', batchOf([value]));
  expect(await started.records('orders')).toMatchObject(values.map((value) => ({ value })));
});

/** Two requests with acks=0, for one write to the socket. */
const teaAndMilk = Buffer.concat(
  ['tea', 'milk'].flatMap((value, correlationId) => {
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf([value]) }] }];
    const body = { transactionalId: null, acks: 0, timeoutMs: 5_000, topicData };
    return encodeRequestFrame(Produce.request, 9, { correlationId, clientId: 'till' }, body);
  }),
);

test('with acks=0, no request is handled behind one that closes the connection', async () => {
  const started = await broker({ topics: ['orders'] });
  // While its code is cold, the broker begins only one request in a turn.
  for (let round = 0; round < 10; round++) {
    const wire = await client(started);
    started.addFault({ api: 'Produce', times: 1, close: 'before' });
    wire.send(teaAndMilk);
    await wire.frame();
  }
  expect(await started.records('orders')).toEqual([]);
});

test('with acks=0, requests are handled behind one without an answer', async () => {
  const started = await broker({ topics: ['orders'] });
  started.addFault({ api: 'Produce', times: 1, answer: false });
  (await client(started)).send(teaAndMilk);
  expect(await started.waitForRecords('orders')).toMatchObject([{ value: 'milk' }]);
});
