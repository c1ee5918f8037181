/** The CPU time of producing, reading and matching many records with the built test broker. `--records 1000` is a quick form. */
import { createRequire } from 'node:module';
import { parseArgs } from 'node:util';
import type * as Testing from '../src/testing/index.ts';

const { startBroker } = createRequire(import.meta.url)('../dist/testing/index.cjs') as typeof Testing;
const count = Number(parseArgs({ options: { records: { type: 'string', default: '1000000' } } }).values.records);

const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] };
const KINDS: Readonly<Record<string, (id: number) => Testing.RecordToProduce>> = {
  text: String,
  JSON: (id) => ({ value: { id } }),
  Avro: (id) => ({ value: { id }, schema: true }),
};

async function cpuSeconds(expected: number, work: () => Promise<readonly unknown[]>): Promise<string> {
  const start = process.cpuUsage();
  const { length } = await work();
  if (length !== expected) throw new Error(`${length} records instead of ${expected}`);
  const { user, system } = process.cpuUsage(start);
  return `${((user + system) / 1e6).toFixed(1)} s`;
}

console.log(`| ${count} records | produce | records | waitForRecords |\n| --- | --: | --: | --: |`);
for (const [name, recordOf] of Object.entries(KINDS)) {
  const broker = await startBroker({ schemas: { 'orders-value': { schema } } });
  const times = [
    await cpuSeconds(count, () =>
      broker.produce(
        'orders',
        Array.from({ length: count }, (_, id) => recordOf(id)),
      ),
    ),
    await cpuSeconds(count, () => broker.records('orders')),
    await cpuSeconds(1, () => broker.waitForRecords('orders', recordOf(count - 1))),
  ];
  console.log(`| ${name} | ${times.join(' | ')} |`);
  await broker.stop();
}
console.log(`\nPeak memory: ${Math.round(process.resourceUsage().maxRSS / 1024)} MiB`);
