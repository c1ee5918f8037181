/**
 * Measures what schema validation costs: the CPU time of one broker for records of 1 KiB, in topics without it, with the check of ids, and
 * with the check of the content. The topics alternate. Needs `npm run build` before.
 *
 *   node bench/validation.ts [--rounds 5] [--seconds 2]
 */
import { parseArgs } from 'node:util';
import { Broker, freePort } from '../compat-tests/support/brokers.ts';
import { httpTransport, RegistryClient, Serde } from '../src/schemas/serde/index.ts';
import { produce } from './load/produce.ts';
import { createTopics } from './load/topic.ts';
import { median } from './slope.ts';

const { values: options } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '2' } },
});

/** Twenty fields with 50 bytes each. */
const names = Array.from({ length: 20 }, (_, at) => `f${at}`);
const order = Object.fromEntries(names.map((name) => [name, 'x'.repeat(48)]));
const SCHEMAS = {
  AVRO: JSON.stringify({ type: 'record', name: 'Order', fields: names.map((name) => ({ name, type: 'string' })) }),
  PROTOBUF: `syntax = "proto3"; message Order { ${names.map((name, at) => `string ${name} = ${at + 1};`).join(' ')} }`,
  JSON: JSON.stringify({
    required: names,
    properties: Object.fromEntries(names.map((name) => [name, { type: 'string' }])),
  }),
};
const content = { 'ottla.schema.content.validation': 'value' };
const TOPICS = [
  { name: 'none', schemaType: 'AVRO', configs: {} },
  { name: 'ids', schemaType: 'AVRO', configs: { 'confluent.value.schema.validation': 'true' } },
  { name: 'avro', schemaType: 'AVRO', configs: content },
  { name: 'protobuf', schemaType: 'PROTOBUF', configs: content },
  { name: 'json', schemaType: 'JSON', configs: content },
] as const;

const listener = `127.0.0.1:${await freePort()}`;
const broker = await Broker.start('ottla', { 'ottla.schema.registry.listener': listener });
const target = { host: '127.0.0.1', port: broker.port };
const registry = new RegistryClient(httpTransport({ url: `http://${listener}` }));
await createTopics(
  target,
  TOPICS.map(({ name, configs }) => ({ name, partitions: 1, configs })),
);
const costs = new Map<string, number[]>();
for (let round = 0; round < Number(options.rounds); round++)
  for (const { name, schemaType } of round % 2 === 0 ? TOPICS : [...TOPICS].reverse()) {
    await registry.request('POST', `/subjects/${name}-value/versions`, { schemaType, schema: SCHEMAS[schemaType] });
    const value = (await new Serde(registry).encoder({ subject: `${name}-value` }))(order);
    const figures = await produce({
      ...target,
      topic: name,
      value,
      recordBytes: value.length,
      recordsPerBatch: 16,
      partitions: 1,
      partitionsPerRequest: 1,
      connections: 1,
      inFlight: 5,
      acks: -1,
      compression: 'none',
      seconds: Number(options.seconds),
      warmUpSeconds: 1,
      brokerPid: broker.pid,
    });
    costs.set(name, [...(costs.get(name) ?? []), figures['broker cpu s/GB'] ?? NaN]);
  }
await broker.dispose();
console.log('| check | CPU s/GB | ratio |\n| --- | --: | --: |');
for (const [name, each] of costs) {
  const range = `${Math.min(...each).toFixed(1)}–${Math.max(...each).toFixed(1)}`;
  const ratio = median(each.map((cost, round) => cost / (costs.get('none')?.[round] ?? NaN)));
  console.log(`| ${name} | ${median(each).toFixed(1)} (${range}) | ${ratio.toFixed(2)} |`);
}
process.exit();
