/** What the broker has refused, as findings and in `ottla explain`. The suite `explain` of compat-tests has the table of clients. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { startCluster, type TestBroker } from '../../../src/test-kit/index.ts';
import { endAll, ottla } from '../../support/command.ts';
import { callsTo } from '../../support/console.ts';
import { Clients, PATIENT, send } from '../../support/kafkajs-clients.ts';
import { eventually } from '../../support/until.ts';
import { broker, kindsOf } from './stage.ts';

afterEach(endAll);

const topics = [{ name: 'invoices', config: { 'max.message.bytes': '2000' } }];
const LARGE = 'x'.repeat(5_000);

/** The lines of `ottla explain`, as the console has them. */
async function explained(started: TestBroker): Promise<string> {
  const clients = await callsTo(await started.openConsole()).call('clients', {});
  return clients.flatMap(({ clientId, facts }) => facts?.map((line) => [clientId, ...line].join(' '))).join('\n');
}

describe.each([
  ['a broker', undefined],
  ['a cluster', startCluster],
] as const)('%s', (_, start) => {
  test('reports a refused write once with the config that refused it, and as a finding with a time', async () => {
    const started = await broker({ topics }, start);
    const producer = await new Clients(started, { clientId: 'billing' }).producer();
    await send(producer, 'invoices', 'small');
    expect(await kindsOf(started)).toEqual([]);
    for (let count = 0; count < 2; count++) await expect(send(producer, 'invoices', LARGE)).rejects.toThrow();
    expect((await explained(started)).split('\n')).toEqual([
      expect.stringMatching(/^billing writes invoices \(1 record, /),
      expect.stringMatching(
        /^billing refused Produce for invoices: MESSAGE_TOO_LARGE \(2 times, .*: max.message.bytes is 2000, and the batch for invoices-0 has 50\d\d/,
      ),
    ]);
    expect(await started.findings()).toMatchObject([
      { kind: 'refused-write', severity: 'error', count: 2, at: expect.any(String), client: { id: 'billing' } },
    ]);
  });
});

test('a refused write is found although its producer waits for no response', async () => {
  const started = await broker({ topics });
  const producer = await new Clients(started).producer();
  await producer.send({ topic: 'invoices', acks: 0, messages: [{ value: LARGE }] });
  await eventually(async () => expect(await kindsOf(started)).toContain('error refused-write'));
});

test('an injected error is no finding, and explain says that it was injected', async () => {
  const started = await broker({ topics });
  started.addFault({ api: 'Produce', error: 'MESSAGE_TOO_LARGE' });
  await expect(send(await new Clients(started).producer(), 'invoices', 'small')).rejects.toThrow();
  expect(await kindsOf(started)).toEqual([]);
  expect(await explained(started)).toMatch(/MESSAGE_TOO_LARGE .*: a fault of the test/);
});

test('what a client did with a deleted topic or group is forgotten', async () => {
  const started = await broker({ topics: [...topics, 'orders'] });
  const clients = new Clients(started);
  const producer = await clients.producer();
  await send(producer, 'invoices', 'small');
  await send(producer, 'orders', 'tea');
  const { consumer } = await clients.consumer(['orders']);
  await started.waitForZeroLag('kitchen', PATIENT);
  await consumer.disconnect();
  expect(await explained(started)).toMatch(/invoices[^]*kitchen/);
  const admin = await clients.admin();
  await admin.deleteTopics({ topics: ['invoices'] });
  await admin.deleteGroups(['kitchen']);
  const text = await explained(started);
  expect(text).toMatch(/writes +orders/);
  expect(text).not.toMatch(/invoices|kitchen/);
});

(process.platform === 'linux' ? test : test.skip)(
  'a failed ottla run shows what its clients did',
  async () => {
    const code = `
      const kafka = new (require('kafkajs').Kafka)({ clientId: 'shop', brokers: [process.env.KAFKA_BROKERS], logLevel: 0 });
      const producer = kafka.producer();
      producer.connect().then(() => producer.send({ topic: 'orders', messages: [{ value: 'x'.repeat(2e6) }] })).catch(() => process.exit(9))`;
    const run = ottla(['run', '--topics', 'orders', '--', process.execPath, '--eval', code]);
    expect([await run.ended, run.output()]).toEqual([
      9,
      expect.stringMatching(/shop.*\n +refused +Produce for orders: MESSAGE_TOO_LARGE/),
    ]);
  },
  120_000,
);

test('a refused timestamp and a refused record of one topic are two findings', async () => {
  const config = { 'cleanup.policy': 'compact', 'message.timestamp.before.max.ms': '60000' };
  const started = await broker({ topics: [{ name: 'prices', config }] });
  const producer = await new Clients(started).producer();
  for (const message of [{ value: 'no key' }, { key: 'tea', value: 'old', timestamp: '1' }])
    await expect(producer.send({ topic: 'prices', messages: [message] })).rejects.toThrow();
  expect((await started.findings()).map(({ message }) => message)).toEqual([
    expect.stringContaining('INVALID_RECORD'),
    expect.stringContaining('INVALID_TIMESTAMP'),
  ]);
});
