/** `ottla hunt` with a service of kafkajs that reads and writes Avro. compat-tests/test-kit/hunt has Protobuf and JSON Schema too. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { bundled, endHunts, runHunt } from '../support/hunts.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-hunt-schemas-'));
afterAll(async () => {
  await endHunts();
  rmSync(folder, { recursive: true });
});

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const FIELDS = Object.entries({ id: 'string', amount: 'int', at: 'long' }).map(([name, type]) => ({ name, type }));
const schema = { type: 'record', name: 'Order', fields: FIELDS };
const library = (name: string): string => `require(${JSON.stringify(join(process.cwd(), 'node_modules', name))})`;

const program = bundled(
  saved(
    'billing.cjs',
    `const { Kafka } = ${library('kafkajs')};
  const { Type } = ${library('avsc')};
  const { setTimeout: sleep } = require('node:timers/promises');
  const mode = process.argv[2];
  const kafka = new Kafka({ clientId: 'billing', brokers: [process.env.KAFKA_BROKERS], logLevel: 0, connectionTimeout: 30000, retry: { retries: 20 } });
  const [consumer, producer] = [kafka.consumer({ groupId: 'billing' }), kafka.producer()];
  const types = {};
  const load = (id) => new Promise((done, fail) => require('node:http').get(process.env.SCHEMA_REGISTRY_URL + '/schemas/ids/' + id, done).on('error', fail)).then(require('node:stream/consumers').json);
  const insist = (id) => load(id).catch(() => sleep(100).then(() => insist(id)));
  let total = 0;
  async function eachMessage({ message: { value } }) {
    const id = value.readInt32BE(1);
    try {
      types[id] ??= Type.forSchema(JSON.parse((await (mode === 'skipping' ? load : insist)(id)).schema));
    } catch {
      return console.log('a bad record');
    }
    const order = types[id].fromBuffer(value.subarray(5));
    const bill = types[id].toBuffer({ ...order, amount: mode === 'adding' ? (total += order.amount) : order.amount, at: Date.now() });
    const framed = Buffer.concat([mode === 'opaque' ? Buffer.of(0xff) : value.subarray(0, 5), bill]);
    await producer.send({ topic: 'bills', messages: [{ key: order.id, value: framed }] });
  }
  producer.connect().then(() => consumer.subscribe({ topic: 'orders', fromBeginning: true })).then(() => consumer.run({ eachMessage }));`,
  ),
);

const orders = Array.from({ length: 6 }, (_, at) => ({
  value: { id: `order-${at}`, amount: 10, at: 0 },
  schema: true,
}));
const input = saved('input.json', JSON.stringify({ schemas: { 'orders-value': { schema } }, records: { orders } }));
const OUTAGE = { registryOutage: '1 s', topic: 'orders', newSchema: 3 };
const KILL = { api: 'OffsetCommit', call: 1, kill: 'after' };

(process.platform === 'linux' ? describe : describe.skip)('ottla hunt with Avro', () => {
  test.concurrent.each([
    [
      'finds a wrong value beside a time, and prints it as JSON',
      'adding',
      KILL,
      3,
      /Expected: .*"amount":30,.*\nActual: .*"amount":10,/,
    ],
    [
      'finds the records that are skipped without the registry',
      'skipping',
      OUTAGE,
      3,
      /new schema id 2[^]*prints: a bad record[^]*works again/,
    ],
    [
      'passes a service that waits for the registry',
      'patient',
      OUTAGE,
      0,
      /Control: with higher numbers in .*, 1 of 6 records of bills changed/,
    ],
    ['cannot judge values that vary and have no schema', 'opaque', KILL, 1, /cannot judge, because nothing noticed/],
  ])(
    '%s',
    async (_, mode, rule, code, text) => {
      const faults = ['--faults', saved(`${mode}.json`, JSON.stringify([rule])), '--runs', '1', '--wait', '1s'];
      const result = await runHunt(['--app', `${process.execPath} ${program} ${mode}`, '--input', input, ...faults]);
      expect(result).toEqual([code, expect.stringMatching(text)]);
    },
    300_000,
  );
});
