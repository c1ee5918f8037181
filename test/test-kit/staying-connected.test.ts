/** Clients that outlive `clear` and `reset`. */
import { describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { batchesOf } from '../../src/wire/records/index.ts';
import { Clients, PATIENT, send } from '../support/kafkajs-clients.ts';
import { batchOf, broker, client, fetchFrom, produceTo } from '../support/broker.ts';
import { TransactionalClient } from '../support/transactional-client.ts';

describe('clear', () => {
  test.each([
    ['small', 'tea', 'delete'],
    ['large', 'x'.repeat(500_000), 'delete'],
    ['compacted', 'tea', 'compact'],
  ])('lets a consumer that is behind in a %s log continue with the next record', async (_, value, policy) => {
    const started = await broker({ topics: [{ name: 'orders', config: { 'cleanup.policy': policy } }] });
    await started.produce('orders', { key: '1', value });
    await started.clear();
    await started.restore(await started.snapshot());
    await started.produce('orders', { key: '2', value: 'cake' });
    const { errorCode, records, logStartOffset } = await fetchFrom(await client(started), 'orders', 0);
    expect([errorCode, logStartOffset]).toEqual([ErrorCode.NONE, 1]);
    expect([...batchesOf(records as Buffer)].map(({ baseOffset }) => baseOffset)).toEqual([1]);
  });

  test.each([true, false])(
    'lets an open transaction go on without its earlier records (commit: %s)',
    async (commits) => {
      const started = await broker({ topics: ['orders'] });
      const producer = new TransactionalClient(await client(started), 'till');
      await producer.init();
      await producer.send('orders', ['x'.repeat(500_000)]);
      await started.clear();
      await producer.send('orders', ['after']);
      expect(await started.records('orders')).toEqual([]);
      expect(await producer.end(commits)).toBe(ErrorCode.NONE);
      await started.waitForTransaction('till');
      expect(await started.records('orders')).toMatchObject(commits ? [{ value: 'after' }] : []);
    },
  );

  test('releases the requests that faults hold, so that they do not reach the next test', async () => {
    const started = await broker({ topics: ['orders', 'payments'] });
    const faults = [
      started.addFault({ topic: 'orders', delay: '1 h' }),
      started.addFault({ topic: 'payments', answer: false }),
    ];
    const delayed = produceTo(await client(started), 'orders', batchOf(['late']));
    const unanswered = expect(produceTo(await client(started), 'payments', batchOf(['3']))).rejects.toThrow();
    for (const fault of faults) await fault.wait(1, PATIENT);
    await started.clear();
    expect(await delayed).toMatchObject({ errorCode: ErrorCode.NONE });
    await unanswered;
    expect([await started.records('orders'), started.requests()]).toEqual([[], []]);
  });
});

describe('reset', () => {
  const warnings = ({ lines }: RecordingLogger): string[] =>
    lines.map(({ message }) => message).filter((message) => message.includes('Use clear()'));

  test('warns once when a client from before comes back', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ topics: ['orders'], logger });
    const producer = await new Clients(started, { clientId: 'shop' }).producer();
    for (let round = 0; round < 3; round++) {
      await send(producer, 'orders', 'tea');
      await started.reset();
    }
    expect(warnings(logger)).toEqual([expect.stringContaining('the client "shop" was connected before reset()')]);
  });

  test('does not warn about new clients with the same client id', async () => {
    const logger = new RecordingLogger();
    const started = await broker({ topics: ['orders'], logger });
    for (let round = 0; round < 2; round++) {
      await send(await new Clients(started).producer({ idempotent: true }), 'orders', 'tea');
      await (await new Clients(started).consumer(['orders'])).consumer.disconnect();
      await started.reset();
    }
    expect(warnings(logger)).toEqual([]);
  });
});

test('waitForZeroLag tells when records are fetched and only their automatic commit is missing', async () => {
  const started = await broker({ records: { orders: ['tea'] } });
  const fetches = started.addFault({ api: 'Fetch', topic: 'orders', delay: 0 });
  await new Clients(started).consumer(['orders'], { autoCommit: false });
  await fetches.wait(3, PATIENT);
  await expect(started.waitForZeroLag('kitchen', { timeout: 10 })).rejects.toThrow(
    'auto.commit.interval.ms (by default 5000 ms, which is later than this timeout)',
  );
});
