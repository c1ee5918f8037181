/** After its first lines, `produce` copies plain lines straight into their batches. */
import { expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const ODD = [' indented', '\ufeffmarked', '', ' \t', 'ü', 'x'.repeat(9_000)];
const lines = Array.from({ length: 6_000 }, (_, at) =>
  at % 100 === 99 ? (ODD[at % 7] ?? '-') : `line ${at}`.padEnd(at % 200, '.'),
);
const values = lines.filter((line) => line.trim() !== '').map((line) => line.replace('\ufeff', ''));

test.each([
  '',
  ' -p 1',
  ' -X batch.size=4000',
  ' -X partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
])('each line is one record, in the order of its partition:%s', async (flags) => {
  const own = await broker({ topics: [{ name: 'lines', partitions: 2 }] });
  const { code, err } = await commandsFor(own.bootstrapServers).run(`produce lines${flags}`, {
    input: lines.join('\r\n'),
  });
  expect([code, err]).toEqual([0, expect.stringContaining(`Skipped ${lines.length - values.length} blank lines`)]);
  const records = await own.records('lines');
  expect(records.map(({ value }) => value).sort()).toEqual(values.toSorted());
  const numbers = [0, 1].map((partition) =>
    records.flatMap((each) => (each.partition === partition ? (/\d+/.exec(each.value ?? '') ?? []) : [])).map(Number),
  );
  expect(numbers).toEqual(numbers.map((some) => some.toSorted((one, other) => one - other)));
  expect(numbers.map(({ length }) => length > 1_000)).toEqual([flags !== ' -p 1', true]);
});

test('a line that the broker refuses is named, and those before it are sent', async () => {
  const own = await broker({ topics: [{ name: 'lines', config: { 'max.message.bytes': '5000' } }] });
  const input = `${'small\n'.repeat(3_000)}${'x'.repeat(6_000)}\nlater\n`;
  const { code, err } = await commandsFor(own.bootstrapServers).run('produce lines', { input });
  expect([code, err]).toEqual([1, expect.stringContaining('line 3001:')]);
  expect(await own.records('lines')).toHaveLength(3_000);
});
