/** compat-tests/tools/kafka-scripts/record-cases.ts compares these scripts with the originals. */
import { expect, test } from '@jest/globals';
import { startCluster } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { fileWith, SAVED_FORMS, scriptsFor } from '../support/kafka-script.ts';

const PERF = 'producer-perf-test --topic a --throughput -1 --num-records';
const SHARE = 'console-share-consumer --topic a --group g --formatter-property print.delivery=true';
const FROM_START = 'configs --alter --group g --add-config share.auto.offset.reset=earliest';

test('the performance tests count the records that were written and read', async () => {
  const kafka = await broker({ topics: [{ name: 'a', partitions: 3 }] });
  const run = scriptsFor(kafka);
  const sent = await run(`${PERF} 2048 --record-size 512 --warmup-records 48 --command-property acks=1 linger.ms=0`);
  expect(sent).toMatchObject({ code: 0, err: '' });
  expect(sent.out).toMatch(
    /\n2048 records sent, \d+\.\d{6} records\/sec .* ms 99\.9th\.\n2000 steady state records sent/,
  );
  expect(new Set((await kafka.records('a')).map(({ value }) => /^[A-Z]{512}$/.exec(value ?? '')?.[0])).size).toBe(2048);
  const read = await run(
    "consumer-perf-test --topic a --num-records 2048 --timeout 50000 --hide-header --date-format 'T''s'",
  );
  expect(read).toEqual({ code: 0, out: expect.stringMatching(/^T's, T's, 1\.0000, [\d.]+, 2048, /), err: '' });
});

test('the consumer test says if its group did not form in time', async () => {
  const kafka = await broker({ records: { a: ['one'] } });
  kafka.addFault({ api: 'JoinGroup', answer: false });
  expect(await scriptsFor(kafka)('consumer-perf-test --topic a --num-records 1 --timeout 50')).toMatchObject({
    out: expect.stringContaining('WARNING: Exiting before'),
    err: expect.stringContaining('no partitions within 50 ms'),
  });
});

test('a refused record is not counted, and aborts its transaction', async () => {
  const kafka = await broker({ topics: [{ name: 'a', config: { 'max.message.bytes': 200 } }] });
  const run = scriptsFor(kafka);
  expect(await run(`${PERF} 2 --record-size 300`)).toEqual({
    code: 0,
    out: expect.stringMatching(/^0 records sent/),
    err: expect.stringContaining('RecordTooLargeException'),
  });
  const file = fileWith(`${'small\n'.repeat(9)}${'x'.repeat(300)}`);
  expect(await run(`${PERF} 99 --payload-file ${file} --transactional-id t`)).toMatchObject({ code: 1 });
  expect(await run(`${PERF} 3 --payload-monotonic --transactional-id u --transaction-duration-ms 1`)).toMatchObject({
    code: 0,
  });
  const committed = await run(
    'console-consumer --topic a --from-beginning --isolation-level read_committed --max-messages 3',
  );
  expect(committed.out).toBe('0\n1\n2\n');
});

test.each(SAVED_FORMS)('a payload file can be in %s', async (_, saved) => {
  const kafka = await broker();
  await scriptsFor(kafka)(`${PERF} 20 --payload-file ${fileWith(saved('é\nb\n'))}`);
  expect(new Set((await kafka.records('a')).map(({ value }) => value))).toEqual(new Set(['é', 'b']));
});

test('the share consumer releases, rejects and accepts records, and skips transaction markers', async () => {
  const run = scriptsFor(await broker({ topics: ['a'] }));
  await run(FROM_START);
  await run(`${PERF} 3 --payload-monotonic --transactional-id t`);
  await run('console-producer --topic a', { input: 'last' });
  expect((await run(`${SHARE} --max-messages 1 --release`)).out).toBe('Delivery:1\t0\n');
  expect((await run(`${SHARE} --max-messages 1 --reject`)).out).toBe('Delivery:2\t0\n');
  expect(await run(`${SHARE} --max-messages 3`)).toEqual({
    code: 0,
    out: expect.stringMatching(/^Delivery:\d\t1\nDelivery:\d\t2\nDelivery:\d\tlast\n$/),
    err: 'Processed a total of 3 messages\n',
  });
  await run('console-producer --topic a', { input: 'new' });
  expect((await run(`${SHARE} --max-messages 1`)).out).toBe('Delivery:1\tnew\n');
});

test('the share consumer reads from all brokers, also after lost connections', async () => {
  const cluster = await startCluster({ topics: [{ name: 'a', partitions: 3 }] });
  try {
    const run = scriptsFor(cluster);
    await run(FROM_START);
    await run(`${PERF} 30 --payload-monotonic --key-distribution range --record-key-range 30`);
    cluster.addFault({ api: 'ShareFetch', close: 'before', times: 2 });
    const { out } = await run('console-share-consumer --topic a --group g --max-messages 30');
    expect(new Set(out.trim().split('\n')).size).toBe(30);
  } finally {
    await cluster.stop();
  }
});

test('the formatter of offsets prints commits as JSON, and names a record of another topic', async () => {
  const run = scriptsFor(
    await broker({
      records: { a: [{ key: '\0\u0001\u007f', value: 'one' }] },
      config: { 'offsets.topic.num.partitions': 1 },
    }),
  );
  const formatter = '--partition 0 --offset 0 --formatter org.apache.kafka.tools.consumer.OffsetsMessageFormatter';
  await run('consumer-groups --reset-offsets --group g --topic a --to-latest --execute');
  const { out } = await run(`console-consumer --topic __consumer_offsets --max-messages 1 ${formatter}`);
  expect(JSON.parse(out)).toMatchObject({
    key: { type: 1, data: { group: 'g', topic: 'a', partition: 0 } },
    value: { data: { offset: 1, metadata: '' } },
  });
  expect(await run(`console-consumer --topic a ${formatter}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('Could not read record at offset 0'),
  });
});
