import { afterEach, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { endAll, ottla, printed } from '../support/command.ts';
import { SAVED_FORMS, script, scriptsFor } from '../support/kafka-script.ts';

afterEach(endAll);

const CONSUME = 'console-consumer --topic a --from-beginning';

test.each(SAVED_FORMS)('headers, keys and nulls of lines in %s reach the consumer', async (_, saved) => {
  const run = scriptsFor(await broker());
  const reader = ['parse.key=true', 'parse.headers=true', 'null.marker=-'].join(' --reader-property ');
  await run(`console-producer --topic a --reader-property ${reader}`, { input: saved('h:1,h:-\tké\tv\n-\t-\t-\n') });
  expect(
    await run(
      `${CONSUME} --max-messages 2 --formatter-property print.key=true --formatter-property print.headers=true`,
    ),
  ).toEqual({
    code: 0,
    out: 'h:1,h:null\tké\tv\nNO_HEADERS\tnull\tnull\n',
    err: 'Processed a total of 2 messages\n',
  });
});

test('older spellings work, and a group continues after the last printed record', async () => {
  const kafka = await broker();
  await script(`console-producer --broker-list ${kafka.bootstrapServers} --topic a`, { input: '1\n2\n3' });
  const line = 'console-consumer --new-consumer --whitelist a|b --from-beginning --group g --max-messages 1';
  for (const out of ['1\n', '2\n']) expect(await scriptsFor(kafka)(line)).toMatchObject({ out });
  expect((await script(`get-offsets --broker-list ${kafka.bootstrapServers} --topic a --time -1`)).out).toBe('a:0:3\n');
});

test.each([
  ['--timeout 5', 0, 'from line 2', 2],
  ['--sync', 1, 'RecordTooLargeException', 1],
  ['--property parse.key=true', 1, 'line number 2', 1],
])('after a bad line, the producer with %s exits with %i', async (flags, code, reason, sent) => {
  const run = scriptsFor(await broker({ config: { 'message.max.bytes': 500 } }));
  const input = `k\t1\n${'x'.repeat(1_000)}\nk\t3\n`;
  expect(await run(`console-producer --topic a ${flags}`, { input })).toMatchObject({
    code,
    err: expect.stringContaining(reason),
  });
  expect((await run('get-offsets --topic a')).out).toBe(`a:0:${sent}\n`);
});

test('the consumer exits with 0 after --timeout-ms', async () => {
  expect(await scriptsFor(await broker())(`${CONSUME} --timeout-ms 50`)).toEqual({
    code: 0,
    out: '',
    err: expect.stringMatching(/TimeoutException.*\nProcessed a total of 0 messages\n$/),
  });
});

test.each([
  [false, '\x1b[2J\n'],
  [true, '\\u001b[2J\n'],
])('with isTerminal %s, a control character is printed as %j', async (isTerminal, expected) => {
  const kafka = await broker();
  await scriptsFor(kafka)('console-producer --topic a', { input: '\x1b[2J' });
  const { out } = await scriptsFor(kafka)(`${CONSUME} --max-messages 1`, { isTerminal });
  expect(out).toBe(expected);
});

test('after a signal the consumer commits and leaves, and the producer drops an unfinished line', async () => {
  const kafka = await broker({ topics: ['a'] });
  const start = (line: string) =>
    ottla(`kafka-${line} --bootstrap-server ${kafka.bootstrapServers}`.split(' '), { stdin: 'pipe' });
  const [producer, consumer] = [start('console-producer --topic a'), start(`${CONSUME} --group g`)];
  producer.process.stdin?.write('first\nunfini');
  await printed(consumer, /first\n/);
  producer.process.kill('SIGTERM');
  consumer.process.kill('SIGINT');
  expect([await producer.ended, await consumer.ended]).toEqual([143, 130]);
  expect((await scriptsFor(kafka)('consumer-groups --describe --group g')).out).toMatch(/^g +a +0 +1 +1 +0 +- /m);
}, 60_000);

test('the consumer ends at a closed pipe, and does not commit what it could not print', async () => {
  const kafka = await broker();
  await scriptsFor(kafka)('console-producer --topic a', { input: 'first' });
  const consumer = ottla(`kafka-${CONSUME} --group g --bootstrap-server ${kafka.bootstrapServers}`.split(' '));
  consumer.process.stdout?.destroy();
  expect(await consumer.ended).toBe(0);
  expect((await scriptsFor(kafka)(`${CONSUME} --group g --max-messages 1`)).out).toBe('first\n');
}, 60_000);
