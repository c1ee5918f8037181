/** `ottla run` reaches the brokers that its command starts. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { ApiVersions, Metadata, Produce } from '../../../src/wire/messages/index.ts';
import { batchOf } from '../../support/broker.ts';
import { COMMAND, endAll, ottla } from '../../support/command.ts';
import { WireClient } from '../../support/wire-client.ts';
import { broker } from './stage.ts';

afterEach(endAll);

const PRELUDE = `
  const { startBroker } = require(${JSON.stringify(join(COMMAND, '../../testing/index.cjs'))});
  const { Kafka } = require('kafkajs');
  const send = async (broker, clientId, acks, count = 1) => {
    const retry = { initialRetryTime: 10, retries: 10 };
    const producer = new Kafka({ clientId, brokers: broker.addresses, logLevel: 0, connectionTimeout: 20000, retry }).producer();
    await producer.connect();
    for (let i = 0; i < count; i++) await producer.send({ topic: 'orders', acks, messages: [{ value: clientId + i }] });
    await producer.disconnect();
  };
  const start = (options) => startBroker({ topics: ['orders'], ...options });`;

async function run(flags: readonly string[], code: string): Promise<{ code: unknown; output: string }> {
  const running = ottla(['run', ...flags, '--', process.execPath, '--eval', `${PRELUDE} (async () => { ${code} })()`]);
  return { code: await running.ended, output: running.output() };
}

test('one report has the findings from before a clear and of a broker that nobody stops, without those allowed or provoked', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-findings-'));
  const { code, output } = await run(
    ['--fail-on-findings', '--all-findings', '--findings-junit', join(folder, 'findings.xml')],
    `const broker = await start({ control: true });
    await send(broker, 'allowed', 1);
    await broker.assertNoFindings({ allow: ['unsafe-acks'] });
    await broker.clear();
    broker.addFault({ api: 'Produce', call: 1, close: 'after' });
    await send(broker, 'provoked', -1);
    console.log('the test sees', (await broker.findings()).map(({ kind }) => kind).join());
    await broker.reset();
    await fetch(broker.controlUrl, { headers: { 'ottla-test': 'pays%20a%20bill' } });
    await send(broker, 'cleared', 1);
    await broker.clear();
    await broker.stop();
    await send(await start(), 'forgotten', 1);
    process.exit();`,
  );
  const xml = readFileSync(join(folder, 'findings.xml'), 'utf8');
  rmSync(folder, { recursive: true });
  expect(output).toContain('the test sees duplicate-write');
  expect(output).toMatch(/ottla: 2 findings[^]*"cleared".*\n {2}Test: pays a bill\n[^]*"forgotten"/);
  expect(xml).toMatch(/failures="1"[^]*Test: pays a bill[^]*forgotten/);
  expect(code).toBe(3);
}, 120_000);

test('a finding has no name of a test once several tests run at a time', async () => {
  const { output } = await run(
    ['--all-findings'],
    `const broker = await start({ control: true });
    for (const [test, client] of [['alone', 'first'], ['', 'second']]) {
      await fetch(broker.controlUrl, { headers: { 'ottla-test': test } });
      await send(broker, client, 1);
    }
    await broker.stop();`,
  );
  expect(output).toMatch(/"first".*\n {2}Test: alone\n[^]*"second"/);
  expect(output.match(/Test:/g)).toHaveLength(1);
}, 120_000);

test('under node:test, a finding names its test, unless several run at a time', async () => {
  const script = `const { describe, test } = require('node:test'); ${PRELUDE}
    const starting = start();
    const writes = (client) => async () => send(await starting, client, 1);
    describe('the till', () => test('pays a bill', writes('first')));
    test('skips itself', (t) => t.skip());
    test('the kitchen', (t) => t.test('makes tea', writes('second')));
    describe('a rush', { concurrency: true }, () => {
      let done;
      test('waits', () => new Promise((resolve) => (done = resolve)));
      test('orders', () => writes('third')().then(() => done()));
    });
    test('closes', async () => (await starting).stop());`;
  const running = ottla(['run', '--all-findings', '--', process.execPath, '--eval', script]);
  expect(await running.ended).toBe(0);
  expect(running.output().match(/client "\w+"|Test: .*/g)).toEqual([
    'client "first"',
    'Test: the till > pays a bill',
    'client "second"',
    'Test: the kitchen > makes tea',
    'client "third"',
  ]);
}, 120_000);

test('a suite without findings passes', async () => {
  const suite = `const broker = await start(); await send(broker, 'shop', -1); await broker.stop();`;
  const { code, output } = await run(['--fail-on-findings'], suite);
  expect([code, output]).toEqual([0, expect.not.stringContaining('ottla:')]);
}, 120_000);

test('a finding is reported although the process of its test was killed', async () => {
  const { output } = await run([], `await send(await start(), 'shop', 1); process.kill(process.pid, 'SIGKILL');`);
  expect(output).toContain('warning unsafe-acks, client "shop"');
}, 120_000);

test('a broker takes --as and --strict unless its test sets them', async () => {
  const { output } = await run(
    ['--as', '3.3', '--strict'],
    `for (const options of [{}, { as: '4.0', strict: false }]) {
      const broker = await startBroker(options);
      const consumer = new Kafka({ brokers: broker.addresses, logLevel: 0, connectionTimeout: 20000 }).consumer({ groupId: 'a' });
      const outcome = await consumer.subscribe({ topic: 'new' }).then(() => 'lenient', () => 'strict');
      const { apiKeys } = broker.requests().find(({ api }) => api === 'ApiVersions').answer;
      console.log(outcome, 'with', apiKeys.some(({ apiKey }) => apiKey === 68) ? 'new' : 'old', 'groups');
      await consumer.disconnect();
      await broker.stop();
    }`,
  );
  expect(output).toContain('strict with old groups\nlenient with new groups');
}, 120_000);

test('--repeat searches the brokers of a suite with turbulence, and prints the command for the failed run', async () => {
  const { code, output } = await run(
    ['--turbulence', '7', '--repeat=5', '--fail-on-findings'],
    `const broker = await start(); await send(broker, 'shop', -1, 12); await broker.stop();`,
  );
  expect(output).toContain('duplicate-write, client "shop"');
  expect(output).toMatch(/to repeat it: ottla run --fail-on-findings --turbulence \d+ -- /);
  expect(code).toBe(3);
}, 120_000);

test('a Writer of kafka-go, which has no id, gets advice in its own terms', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await WireClient.connect(started.port);
  await wire.request(ApiVersions, 0, {}, '');
  await wire.request(Metadata, 8, { topics: [{ name: 'orders' }] }, '');
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf(['coffee']) }] }];
  await wire.request(Produce, 7, { acks: 1, timeoutMs: 1_000, topicData }, '');
  wire.close();
  await expect(started.assertNoFindings()).rejects.toThrow(/client without an id, .*\n.*\n.*kafka\.RequireAll/);
});

test('a first send that needs a retry on Apache Kafka gets a warning, which does not fail the run', async () => {
  const suite = `const broker = await startBroker(); await send(broker, 'till', -1); await broker.stop();`;
  const { code, output } = await run(['--fail-on-findings'], suite);
  expect([code, output]).toEqual([0, expect.stringMatching(/fails-on-kafka.*\n.*topic orders.*unless it may retry/)]);
}, 120_000);
