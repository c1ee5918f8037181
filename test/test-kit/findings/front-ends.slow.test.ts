/** The ways to get findings, and when they are forgotten. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { controlApp } from '../../../src/test-kit/control/control-app.ts';
import { matchers, type FindingOptions, type TestBroker } from '../../../src/test-kit/index.ts';
import { Produce } from '../../../src/wire/messages/index.ts';
import { batchOf, client } from '../../support/broker.ts';
import { COMMAND, endAll, ottla, SHELL } from '../../support/command.ts';
import { Clients } from '../../support/kafkajs-clients.ts';
import { broker, kindsOf } from './stage.ts';

afterEach(endAll);

const headers = { 'content-type': 'application/json', host: 'localhost' };

async function writeUnsafely(started: TestBroker, ...clientIds: string[]): Promise<void> {
  const wire = await client(started);
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf(['coffee']) }] }];
  for (const clientId of clientIds) await wire.request(Produce, 9, { acks: 1, timeoutMs: 1_000, topicData }, clientId);
}

/** Each resolves to the text of the failure, or to nothing if the test would pass. */
const FRONT_ENDS: Readonly<Record<string, (started: TestBroker, options: FindingOptions) => Promise<string>>> = {
  assertNoFindings: (started, options) => started.assertNoFindings(options).then(() => '', String),
  toHaveNoFindings: (started, options) =>
    matchers.toHaveNoFindings(started, options).then(({ pass, message }) => (pass ? '' : message()), String),
  'the control API': async (started, options) => {
    const response = await controlApp(started).request('/findings', {
      method: 'POST',
      headers,
      body: JSON.stringify(options),
    });
    const { findings, text, error } = (await response.json()) as { findings?: []; text?: string; error?: string };
    return findings?.length === 0 ? '' : (text ?? error ?? '');
  },
};

test.each(Object.entries(FRONT_ENDS))('%s fails for a finding, unless its kind is allowed', async (_, failureOf) => {
  const started = await broker({ topics: ['orders'] });
  expect(await failureOf(started, {})).toBe('');
  await writeUnsafely(started, 'shop\x1b[2J\x9b');
  expect(await failureOf(started, { allow: ['read-aborted'] })).toMatch(
    /warning unsafe-acks, client "shop\\u001b\[2J\\u009b", at \S+Z\n.*orders with acks=1.*\n {2}Fix: Set acks=all.\n {2}Request: .* Produce v9/,
  );
  expect(await failureOf(started, { allow: ['unsafe-acks'] })).toBe('');
  expect(await failureOf(started, { allow: ['unsafe-ack' as 'unsafe-acks'] })).toMatch(/read-aborted/);
  expect(await failureOf(started, { allowed: [] } as FindingOptions)).toMatch(/has no allowed/);
});

test.each(['clear', 'reset'] as const)('%s removes the findings, and reading them does not', async (forget) => {
  const started = await broker({ topics: ['orders'] });
  await writeUnsafely(started, 'shop');
  expect([await kindsOf(started), await kindsOf(started)]).toEqual([['warning unsafe-acks'], ['warning unsafe-acks']]);
  await started[forget]();
  expect(await kindsOf(started)).toEqual([]);
  await writeUnsafely(started, 'shop');
  expect(await started.findings()).toMatchObject([{ count: 1 }]);
});

test('keeps 1,000 findings of a kind, says that there are more, and fails a test with one example', async () => {
  const started = await broker();
  const topicMessages = Array.from({ length: 1_020 }, (_, at) => ({
    topic: `orders-${at}`,
    messages: [{ value: 'tea' }],
  }));
  await started.createTopics(...topicMessages.map(({ topic }) => topic));
  await (await new Clients(started).producer()).sendBatch({ acks: 1, topicMessages });
  const findings = await started.findings();
  expect([findings.length, findings.at(-1)]).toMatchObject([
    1_001,
    { kind: 'incomplete', count: 20, evidence: { kind: 'unsafe-acks' } },
  ]);
  const text = await started.assertNoFindings().then(() => '', String);
  expect(text).toMatch(/2 findings [^]*, 1000 times, last at \S+Z\n.*\n {2}The same for 1000 topics: orders-\d+, /);
  expect(text.split('\n').length).toBeLessThan(20);
});

test('a stopped broker refuses to give findings, instead of reporting none', async () => {
  const started = await broker();
  await started.stop();
  await expect(started.findings()).rejects.toThrow('the broker is stopped');
});

test('the console shows the findings', async () => {
  const started = await broker({ topics: ['orders'] });
  await writeUnsafely(started, 'shop');
  const response = await fetch(`${await started.openConsole()}/api/findings`, { method: 'POST' });
  expect(await response.json()).toMatchObject([{ kind: 'unsafe-acks', client: { id: 'shop' } }]);
});

(process.platform === 'linux' ? describe : describe.skip)('ottla run', () => {
  const APPLICATION = `
    const { Kafka, logLevel } = require('kafkajs');
    const producer = new Kafka({ clientId: '<shop>', brokers: [process.env.KAFKA_BROKERS], logLevel: logLevel.NOTHING }).producer();
    producer.connect().then(() => producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'coffee' }] })).then(() => producer.disconnect())`;
  const RESET = `fetch(process.env.OTTLA_CONTROL_URL + '/reset', { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' })`;
  const node = (code: string): string[] => ['--', process.execPath, '--eval', code];

  test('fails for a finding from before a reset, prints it, and writes JUnit XML', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-findings-'));
    const path = join(folder, 'reports/findings.xml');
    const flags = ['--fail-on-findings', '--findings-junit', path, '--allow-findings', 'read-aborted'];
    const run = ottla(['run', ...flags, ...node(`${APPLICATION}.then(() => ${RESET})`)]);
    expect([await run.ended, run.output()]).toEqual([
      3,
      expect.stringMatching(/ottla: 1 finding.*\n\nwarning unsafe-acks/),
    ]);
    const xml = readFileSync(path, 'utf8');
    rmSync(folder, { recursive: true });
    expect(xml).toMatch(/tests="17" failures="1" errors="0" skipped="1"/);
    expect(xml).toMatch(/name="unsafe-acks"><failure type="warning".*&#60;shop&#62;/);
  }, 120_000);

  test.each([
    { flags: [], kinds: ['fails-on-kafka', 'unsafe-acks'], ending: 'To see each finding, add --all-findings' },
    {
      flags: ['--all-findings'],
      kinds: ['unsafe-acks', 'unsafe-acks', 'fails-on-kafka'],
      ending: 'Request:',
    },
  ])(
    'with the flags $flags, prints $kinds',
    async ({ flags, kinds, ending }) => {
      const suite = `
      const kafka = new (require('kafkajs').Kafka)({ brokers: [process.env.KAFKA_BROKERS], logLevel: 0 });
      const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'kitchen' })];
      (async () => {
        await producer.connect();
        for (const topic of ['a', 'b', 'c']) await producer.send({ topic, acks: 1, messages: [{ value: 'tea' }] });
        const other = new (require('kafkajs').Kafka)({ clientId: 'other', brokers: [process.env.KAFKA_BROKERS], logLevel: 0 }).producer();
        await other.connect().then(() => other.send({ topic: 'a', acks: 1, messages: [{ value: 'tea' }] }));
        for (const topic of ['declared', 'missing']) await consumer.subscribe({ topic });
        process.exit();
      })()`;
      const run = ottla(['run', '--topics', 'declared:2', 'a', 'b', 'c', ...flags, ...node(suite)]);
      expect(await run.ended).toBe(0);
      expect(run.output().match(/(?<=^warning )[a-z-]+/gm)).toEqual(kinds);
      expect(run.output().trimEnd().split('\n').at(-1)).toContain(ending);
      expect(run.output()).not.toContain('declared');
    },
    120_000,
  );

  test('fails if no client has connected', async () => {
    const run = ottla(['run', '--fail-on-findings', ...node('0')]);
    expect([await run.ended, run.output()]).toEqual([3, expect.stringContaining('no client has connected')]);
  }, 120_000);

  test('prints the turbulence from before a reset if the command fails', async () => {
    const run = ottla([
      'run',
      '--turbulence',
      '1',
      ...node(`${APPLICATION}.then(() => ${RESET}).finally(() => process.exit(9))`),
    ]);
    expect([await run.ended, run.output()]).toEqual([
      9,
      expect.stringMatching(/Before clear or reset 1: .*\n\[\n +\{"api"/),
    ]);
  }, 120_000);

  test('passes with an allowed kind, which ottla explain findings still shows', async () => {
    const script = `"$0" --eval "$1" && "$0" "${COMMAND}" explain findings`;
    const run = ottla([
      'run',
      '--fail-on-findings',
      '--allow-findings',
      'unsafe-acks',
      '--',
      SHELL,
      '-c',
      script,
      process.execPath,
      APPLICATION,
    ]);
    expect([await run.ended, run.output()]).toEqual([0, expect.stringMatching(/^1 finding.*\n\nwarning unsafe-acks/m)]);
    expect(run.output()).not.toContain('ottla: 1 finding');
  }, 120_000);

  test.each([
    { flags: ['--allow-findings', 'unsafe-ack'], code: 2, says: "no kind of finding 'unsafe-ack'" },
    { flags: ['--repeat', '2', '--findings-junit', 'findings.xml'], code: 2, says: 'needs --fail-on-findings' },
    { flags: ['--findings-junit', join(COMMAND, 'findings.xml')], code: 1, says: 'main.js' },
  ])(
    'refuses $flags.0 before the command runs',
    async ({ flags, code, says }) => {
      const run = ottla(['run', ...flags, '--', 'echo', 'has run']);
      expect([await run.ended, run.output()]).toEqual([code, expect.stringContaining(says)]);
      expect(run.output()).not.toContain('has run');
    },
    120_000,
  );
});
