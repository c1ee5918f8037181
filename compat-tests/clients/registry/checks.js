// The checks for JavaScript libraries. The program of each library passes functions that serialize and deserialize orders.
import { deepStrictEqual, rejects } from 'node:assert';
import { readFileSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';

/** For each version of the schema (first, compatible, incompatible), an order and the schema in each format. */
export const orders = JSON.parse(readFileSync(new URL('orders.json', import.meta.url), 'utf8'));

const VALIDATION = [
  { name: 'confluent.value.schema.validation', value: 'true' },
  { name: 'ottla.schema.content.validation', value: 'value' },
];

async function check(title, run) {
  let error;
  try {
    await run();
  } catch (thrown) {
    error = String(thrown?.stack ?? thrown);
  }
  console.log(JSON.stringify({ title, error }));
}

/** Returns the first `count` values of a topic. */
async function consume(kafka, topic, count) {
  const consumer = kafka.consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const values = [];
  let timer;
  try {
    await new Promise((resolve, reject) => {
      timer = setTimeout(() => reject(new Error(`${values.length} of ${count} records in 20 s`)), 20_000);
      const eachMessage = async ({ message }) => {
        if (values.push(message.value) === count) resolve();
      };
      consumer.run({ eachMessage }).catch(reject);
    });
  } finally {
    clearTimeout(timer);
    await consumer.disconnect();
  }
  return values;
}

/**
 * @param formats two functions for each format: `write(topic, version)` registers a version of the schema and returns its order as bytes,
 *   `read(topic, bytes)` returns the order
 */
export async function checkFormats(library, bootstrapServers, registryUrl, formats) {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const admin = kafka.admin();
  await Promise.all([producer.connect(), admin.connect()]);
  for (const [format, { write, read }] of Object.entries(formats)) {
    const topic = `${library}-${format}`;
    await admin.createTopics({ topics: [{ topic, configEntries: VALIDATION }] });
    const registeredVersions = async () => (await fetch(`${registryUrl}/subjects/${topic}-value/versions`)).json();
    await check(`${format}: the producer registers schemas, and the consumer finds them`, async () => {
      for (const version of ['first', 'compatible'])
        await producer.send({ topic, messages: [{ value: await write(topic, version) }] });
      const received = [];
      for (const value of await consume(kafka, topic, 2)) {
        const { id, note } = await read(topic, value);
        received.push(note ? { id, note } : { id });
      }
      deepStrictEqual(received, [orders.first.order, orders.compatible.order]);
      deepStrictEqual(await registeredVersions(), [1, 2]);
    });
    await check(`${format}: the topic refuses a value that is cut off`, async () => {
      const value = (await write(topic, 'compatible')).subarray(0, -1);
      await rejects(producer.send({ topic, messages: [{ value }] }), { type: 'INVALID_RECORD' });
    });
    await check(`${format}: an incompatible schema is rejected with status 409`, async () => {
      const failure = await write(topic, 'incompatible').then(
        () => undefined,
        (error) => error,
      );
      if (failure?.status !== 409) throw failure ?? new Error('the schema was accepted');
      deepStrictEqual(await registeredVersions(), [1, 2]);
    });
  }
  await Promise.all([producer.disconnect(), admin.disconnect()]);
}
